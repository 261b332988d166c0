/// One row of an export; NaN is a missing value.
struct ExportRow: BitwiseCopyable {
  /// Seconds since 1970.
  var time = 0.0
  /// For a table without a count, the watch time of all plays until their number is estimated.
  var plays = 1.0
  /// A hash of the view's id, or 0; in a table of counts, a hash of the dimensions.
  var identity: UInt64 = 0
  /// Hashes of cells without a role, or 0: the possible ids of the view, or in a table of counts the other labels.
  var otherIDs = SIMD2<UInt32>.zero
  /// A hash of the viewer's id, or 0.
  var viewer: UInt32 = 0
  var title: Int32 = 0
  var site: Int32 = 0
  /// For one play; infinite where the cell is impossible.
  var watch = Float.nan
  var position = Float.nan
  var endPosition = Float.nan
  var length = Float.nan
  var bitrate = Float.nan
  var line: UInt32 = 0
  var file: UInt16 = 0
  /// The days that have to be added to `time` if the month comes first in its date.
  var daysIfMonthFirst: Int16 = 0
  /// A bit for each dimension that is blank or says `All`, as a subtotal may.
  var openDimensions: UInt16 = 0
  /// Why it is no play of a title.
  var omission: RowLedger.Reason?
  var isPhone = false
  /// Whether a spreadsheet has rounded the id of its view or viewer.
  var hasRoundedID = false

  /// The watch time of all of its plays in whole seconds, or their number if that is unknown.
  var weight: Double { max(1, (plays * Double(watch > 0 ? min(86_400, watch) : 1)).rounded()) }

  /// The watch time of all of its plays; 0 if it is unknown or impossible.
  var watchedS: Double { 0...86_400 ~= watch ? plays * Double(watch) : 0 }

  /// Whether it is live, and says for how long it was watched.
  var isLiveView: Bool { omission == .live && watchedS > 0 }

  /// The bit rate as a whole number; players report 0 or a few bit/s where they know none.
  var kbps: Double? { bitrate >= 10 ? min(500_000, Double(bitrate).rounded()) : nil }

  /// Orders rows by time and watch time, and then by their other values, so that the order in the file is irrelevant.
  static func precedes(_ left: ExportRow, _ right: ExportRow) -> Bool {
    func rank(_ value: Float) -> Float { value.isFinite ? value : -1 }
    guard left.time == right.time else { return left.time < right.time }
    return (rank(left.watch), left.plays, rank(left.bitrate), rank(left.endPosition), rank(left.length), left.site) < (
      rank(right.watch), right.plays, rank(right.bitrate), rank(right.endPosition), rank(right.length), right.site
    )
  }
}
