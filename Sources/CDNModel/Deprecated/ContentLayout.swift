/// The segments that there are, for tables with an entry for each.
@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
public protocol SegmentCatalog: AnyObject, Sendable {
  /// Titles.
  var titleCount: Int { get }
  /// Files that a title may have.
  var representationCount: Int { get }
  /// Segments of every file of a title.
  func segments(ofTitle title: Int) -> Int
  /// Bytes of a segment.
  func bytes(of key: SegmentKey) -> Int64
  /// As few segments from one on as have at least `bytes` together, or else `count` of them.
  func segments(from key: SegmentKey, atMost count: Int, covering bytes: Int64) -> (count: Int, bytes: Int64)
}

/// What all `DatedContent` of one tier have in common: where segments lie in their tables, the files that they begin
/// with, and how fine their dates are.
@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
public final class ContentLayout: Sendable {
  /// The segments that there are.
  public let catalog: any SegmentCatalog
  /// The files that a cache begins with, the first to be evicted first.
  public let files: [SegmentKey]
  /// Bytes of these files.
  public let filledBytes: Int64
  @usableFromInline let representations: Int
  /// The page of the first segment of each file, and after the last file the number of pages.
  @usableFromInline nonisolated(unsafe) let firstPages: UnsafeMutablePointer<UInt32>
  /// Place of each file among `files`; -1 where it is not one of them.
  @usableFromInline nonisolated(unsafe) let ranks: UnsafeMutablePointer<Int32>
  /// The file that every 32nd page belongs to.
  private let milestones: [UInt32]
  let fileCount: Int
  @usableFromInline let start: Int64
  /// Width of a date in nanoseconds.
  @usableFromInline let dateNanoseconds: Int64

  /// The least width of a date in nanoseconds: finer ones would only cost an eviction more looking.
  private static var leastDate: Int64 { 10_000_000_000 }
  /// Dates of two minutes, the present one aside.
  var hastyDates: Int { max(1, Int(120_000_000_000 / dateNanoseconds) - 1) }

  /// Segments of a page of the tables: a cache line.
  @inlinable static var pageBits: Int { 6 }

  /// - Parameters:
  ///   - files: what caches begin with, the first to be evicted first, with the bytes of each.
  ///   - time: simulated time that the caches will see, in nanoseconds; dates are ten seconds wide, or a 252nd of this.
  public init(
    _ catalog: any SegmentCatalog, filledWith files: [(file: SegmentKey, bytes: Int64)], during time: Range<Int64>
  ) {
    self.catalog = catalog
    self.files = files.map(\.file)
    filledBytes = files.reduce(0) { $0 + $1.bytes }
    representations = catalog.representationCount
    fileCount = catalog.titleCount * representations
    firstPages = .allocate(capacity: fileCount + 1)
    ranks = .allocate(capacity: fileCount)
    ranks.initialize(repeating: -1, count: fileCount)
    var page: UInt32 = 0
    var milestones: [UInt32] = []
    for title in 0..<catalog.titleCount {
      let pages = UInt32((catalog.segments(ofTitle: title) + 63) >> Self.pageBits)
      for representation in 0..<representations {
        let file = title * representations + representation
        (firstPages + file).initialize(to: page)
        page += pages
        while milestones.count * 32 < page { milestones.append(UInt32(file)) }
      }
    }
    (firstPages + fileCount).initialize(to: page)
    self.milestones = milestones
    start = time.lowerBound
    dateNanoseconds = max(Self.leastDate, Int64(time.count) / 252 + 1)
    for (rank, entry) in files.enumerated() { ranks[file(of: entry.file)] = Int32(rank) }
  }

  deinit {
    firstPages.deallocate()
    ranks.deallocate()
  }

  /// Pages that every segment would take.
  var pageCount: Int { Int(firstPages[fileCount]) }

  @inlinable @inline(__always)
  func file(of key: SegmentKey) -> Int { key.title * representations + key.representation }

  /// The segment with which a page begins.
  func firstSegment(ofPage page: UInt32) -> SegmentKey {
    var file = Int(milestones[Int(page / 32)])
    while firstPages[file + 1] <= page { file += 1 }
    return SegmentKey(
      title: file / representations, representation: file % representations,
      segment: Int(page - firstPages[file]) << Self.pageBits)
  }
}
