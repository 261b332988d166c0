package import TextFormats

/// The indices of the columns, for the loop over the rows.
package struct RowLayout {
  /// A column, and the unit to which its values are converted if they have their own.
  package typealias Amount = (index: Int?, unit: StatedUnit?)
  package var hasCounts = false
  package var time = 0
  package var timeOfDay: Int?
  /// Set if the watch time is the time from the start to the end.
  package var endTime: Int?
  package var title = 0
  package var isTitleID = false
  package var titlePrefixes: [Int] = []
  package var titleLabel: Int?
  package var plays: Int?
  package var watch: Amount = (nil, nil)
  /// Columns in the unit of `watch` that stand in for an empty cell.
  package var otherWatches: [Int] = []
  /// The column that stands in for a watch time of 0: Mux counts content time only while it knows the picture's size.
  package var playingTime: Int?
  /// The mean watch time beside their sum, and the seconds of its unit.
  package var meanWatch: (duration: Amount, seconds: Float) = ((nil, nil), 1)
  package var isWatchMean = false
  /// Whether an empty watch time means that nothing was played.
  package var isEmptyUnplayed = false
  /// Flags, each with the value that says that nothing was played.
  package var failures: [(index: Int, value: Bool)] = []
  package var position: Amount = (nil, nil)
  package var endPosition: Amount = (nil, nil)
  package var length: Amount = (nil, nil)
  package var bitrate: Amount = (nil, nil)
  package var device: Int?
  package var viewer: Int?
  package var view: Int?
  package var hasTruncatedViewIDs = false
  /// The columns of `ExportRow.otherIDs`.
  package var otherIDs: [Int] = []
  /// Whether a viewer and a time identify a view.
  package var hasExactTimes = false
  /// Whether the id may be that of a visit or of a file's row, so that each start is another view.
  package var isVisitID = false
  package var live: Int?
  package var isLiveFlag = false
  package var media: Int?
  /// Whether `music` there means audio, and no genre.
  package var listsMediaTypes = false
  package var event: Int?
  package var startEvent: [UInt8] = []
  package var site: Int?
  package var dimensions: [Int] = []

  package init() {}
}
