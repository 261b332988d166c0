// The real sizes of a title's segments, where a file told them.

/// A borrowed table of segment sizes: one row a segment, one column a quality.
///
/// Titles without a table are assumed to have segments of exactly bitrate times duration. Titles of one catalog share a
/// table: each begins at a row of its own, scales it, and sees some of its columns. Like `LadderView`, a view must not
/// outlive the table's owner.
@frozen public struct SegmentSizes: BitwiseCopyable {
  @usableFromInline let bits: UnsafePointer<Double>
  /// Bits that every quality of a row has on top, unscaled: audio that comes with the video.
  @usableFromInline let common: UnsafePointer<Double>?
  @usableFromInline let scale: Double
  @usableFromInline let stretch: Double
  @usableFromInline let stride: Int32
  @usableFromInline let firstRow: Int32
  /// Number of rows; later segments repeat the table from its start.
  @usableFromInline let rows: Int
  /// Number of qualities.
  @usableFromInline let columns: Int

  /// A table over `rows * columns` sizes in bits that the caller keeps alive.
  @inlinable package init(bits: UnsafePointer<Double>, rows: Int, columns: Int) {
    self.init(bits: bits, rows: rows, columns: columns, stride: columns, firstRow: 0, scale: 1, common: nil)
  }

  /// What one title sees of a table that several share.
  ///
  /// - Parameters:
  ///   - bits: the first quality's size in row 0; the caller keeps the table alive.
  ///   - stride: numbers from one row to the next.
  ///   - firstRow: the row of the title's first segment.
  ///   - scale: factor on every size of the table.
  ///   - common: bits of each row that come on top, whatever the quality.
  ///   - stretch: playing time of the title's segments relative to those of the table, a factor on both.
  @inlinable package init(
    bits: UnsafePointer<Double>, rows: Int, columns: Int, stride: Int, firstRow: Int, scale: Double,
    common: UnsafePointer<Double>?, stretch: Double = 1
  ) {
    precondition(rows > 0 && columns > 0, "a size table has rows and columns")
    precondition(stride >= columns && (0..<rows).contains(firstRow))
    self.bits = bits
    self.common = common
    self.scale = scale
    self.stretch = stretch
    self.stride = Int32(truncatingIfNeeded: stride)
    self.firstRow = Int32(truncatingIfNeeded: firstRow)
    self.rows = rows
    self.columns = columns
  }

  /// Size of a segment in bits.
  @inlinable @inline(__always)
  func bits(segment: Int, quality: Int) -> Double {
    precondition(segment >= 0 && quality >= 0 && quality < columns)
    let position = Int(firstRow) + segment
    let row = position < rows ? position : Int(UInt32(position) % UInt32(truncatingIfNeeded: rows))
    let own = bits[row * Int(stride) + quality] * scale
    guard let common else { return own * stretch }
    return (own + common[row]) * stretch
  }
}
