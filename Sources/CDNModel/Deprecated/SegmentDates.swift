// The tables of a `DatedContent`, for reading.
//
//   file --> blocks --> its part of the index --> place of a page --> a date for each of 64 segments
//
// Viewers go through a file in its order, so neighbours mostly have the same date: they are found, used, fetched and evicted
// a row at a time.

public import CPrefetch

/// Segments that follow one another in a file, of which a cache knows the same.
@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
@frozen public struct SegmentRow: BitwiseCopyable, Sendable {
  /// The most segments of one: a page of the tables.
  @inlinable public static var longest: Int { 1 << ContentLayout.pageBits }

  /// The first of them.
  public let first: SegmentKey
  /// How many there are; any smaller number above 0 makes a row, too.
  public var count: Int
  /// Where the first date stands; in a shared page if nothing near it has a date.
  @usableFromInline let entry: Int
  /// Of their last use; 0 if they are as at the start.
  @usableFromInline let date: UInt8
  /// Whether the cache holds them.
  public let isResident: Bool

  @inlinable
  init(first: SegmentKey, count: Int, entry: Int, date: UInt8, isResident: Bool) {
    self.first = first
    self.count = count
    self.entry = entry
    self.date = date
    self.isResident = isResident
  }
}

/// What a `DatedContent` holds; borrowed from it, so that threads which read the same cache count no references.
@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
@frozen public struct SegmentDates: BitwiseCopyable {
  /// How far the files that the cache began with have been evicted.
  @frozen @usableFromInline
  struct Front: BitwiseCopyable {
    /// Place of the file among them, and its first segment that is left.
    @usableFromInline var file: Int32 = 0
    @usableFromInline var segment: Int32 = 0
  }

  /// Where the index of each file begins in `pages`, in words; 0 while none of its segments was touched.
  @usableFromInline let blocks: UnsafeMutablePointer<UInt32>
  /// Pages of dates and of the index, as `DatePages` lays them out.
  @usableFromInline let pages: UnsafeMutableRawPointer
  @usableFromInline let front: UnsafeMutablePointer<Front>
  /// As the layout has them.
  @usableFromInline let ranks: UnsafeMutablePointer<Int32>
  @usableFromInline let representations: Int

  /// The date of a segment that was evicted.
  @inlinable static var evicted: UInt8 { 255 }

  /// The row that begins with a segment; notes nothing.
  ///
  /// - Parameter most: the segments that are of interest, at least 1.
  @inlinable @inline(__always)
  public func row(from key: SegmentKey, atMost most: Int = 1) -> SegmentRow {
    let entry = entry(of: key)
    let date = pages.load(fromByteOffset: entry, as: UInt8.self)
    var count = most == 1 ? 1 : entries(like: date, from: entry, atMost: most)
    var isResident = date != Self.evicted
    if date == 0 {
      // What was not touched is there if it was at the start, and eviction has not come so far.
      let (rank, front) = (ranks[file(of: key)], front.pointee)
      isResident = rank >= front.file
      if rank == front.file, key.segment < front.segment {
        isResident = false
        count = min(count, Int(front.segment) - key.segment)
      }
    }
    return SegmentRow(first: key, count: count, entry: entry, date: date, isResident: isResident)
  }

  /// The tables that lead to a date, each read to find the place in the next.
  public enum Table: Sendable {
    /// Files, the pages of a file, the dates of a page.
    case files, pages, dates
  }

  /// Has what a table says of a segment fetched into the processor's cache; waits for the tables before it.
  @inlinable @inline(__always)
  public func prefetch(_ key: SegmentKey, in table: Table) {
    switch table {
    case .files:
      prefetch_line(blocks + file(of: key))
      prefetch_line(ranks + file(of: key))
    case .pages: prefetch_line(pages + index(of: key))
    case .dates: prefetch_line(pages + entry(of: key))
    }
  }

  @inlinable @inline(__always)
  func file(of key: SegmentKey) -> Int { key.title &* representations &+ key.representation }

  /// Where the place of a segment's page stands, in bytes; in the empty page if its file was not touched.
  @inlinable @inline(__always)
  func index(of key: SegmentKey) -> Int {
    let block = Int(blocks[file(of: key)])
    return block == 0 ? 0 : (block &+ key.segment >> ContentLayout.pageBits) &* 4
  }

  /// Where the date of a segment stands.
  @inlinable @inline(__always)
  func entry(of key: SegmentKey) -> Int {
    Int(pages.load(fromByteOffset: index(of: key), as: UInt32.self)) << ContentLayout.pageBits | key.segment & 63
  }

  /// How many entries in a row have a date, up to the end of their page; eight are compared at a time.
  @inlinable @inline(__always)
  func entries(like date: UInt8, from entry: Int, atMost most: Int) -> Int {
    let end = min(entry &+ most, (entry | 63) &+ 1)
    let same = 0x0101_0101_0101_0101 &* UInt64(date)
    var word = entry & ~7
    var others = (pages.load(fromByteOffset: word, as: UInt64.self).littleEndian ^ same) & (.max &<< (entry & 7 &* 8))
    while others == 0, word &+ 8 < end {
      word &+= 8
      others = pages.load(fromByteOffset: word, as: UInt64.self).littleEndian ^ same
    }
    return min(end, word &+ others.trailingZeroBitCount >> 3) &- entry
  }
}
