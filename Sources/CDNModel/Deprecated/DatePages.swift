// The memory behind `SegmentDates`: which page lies where.
//
//   blocks | 65 pages that all files share | pages of dates and of the index, in the order in which they were needed
//
// Most of what a cache was ever asked for has been evicted long since, and viewers go through a file from its beginning.
// Shared page k says just that, of the first k of its segments; page 0 is the empty one. So the tables grow with what is
// resident, and not with the days that a cache has seen.

internal import Glibc

/// The tables of one `DatedContent`, and the room in them.
@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
final class DatePages {
  let dates: SegmentDates
  private let layout: ContentLayout
  /// Size of the one block that the tables lie in: they are read at random, so huge pages pay.
  private let byteCount: Int
  /// The page of the layout that lies at each place, from 1; 0 at every other place.
  private let names: UnsafeMutablePointer<UInt32>
  // One thread at a time comes here, and calls nothing that comes back: no access has to be looked at while it runs.
  /// Places that have been taken, and those of them that are free again.
  @exclusivity(unchecked) private var used = DatePages.shared
  @exclusivity(unchecked) private var free: [UInt32] = []
  /// Words of the index that are free.
  @exclusivity(unchecked) private var words = 0..<0
  /// Segments in whose pages something was evicted since these were looked at.
  @exclusivity(unchecked) private var thinned: [SegmentKey] = []

  private static var shared: Int { SegmentRow.longest + 1 }
  /// Entries below this one are shared, and never written.
  static var firstOwnEntry: Int { shared << ContentLayout.pageBits }
  /// Words by which the index grows at least.
  private static var indexGrowth: Int { 1_024 }

  /// Tables in which nothing has been touched.
  init(_ layout: ContentLayout) {
    self.layout = layout
    // The index has a word for each page, and leaves fewer free than the file needs that made it grow.
    let places = Self.shared + layout.pageCount + (2 * layout.pageCount + Self.indexGrowth) / 16 + 1
    let blockBytes = (layout.fileCount * 4 + 63) & ~63
    byteCount = blockBytes + places << ContentLayout.pageBits
    let tables = ZeroedMemory.allocate(byteCount: byteCount, isFilledInOrder: true)
    dates = SegmentDates(
      blocks: tables.bindMemory(to: UInt32.self, capacity: layout.fileCount), pages: tables + blockBytes,
      front: .allocate(capacity: 1), ranks: layout.ranks, representations: layout.representations)
    dates.front.initialize(to: SegmentDates.Front())
    names = .allocate(capacity: places)
    names.initialize(repeating: 0, count: Self.shared)
    for place in 0..<Self.shared { memset(page(place), Int32(SegmentDates.evicted), place) }
  }

  deinit {
    ZeroedMemory.free(dates.blocks, byteCount: byteCount)
    dates.front.deallocate()
    names.deallocate()
  }

  /// The entries at which a date may stand.
  var entries: Range<Int> { Self.firstOwnEntry..<used << ContentLayout.pageBits }

  /// Bytes of the tables that have been written.
  var usedBytes: Int { page(used) - UnsafeMutableRawPointer(dates.blocks) }

  private func page(_ place: Int) -> UnsafeMutableRawPointer { dates.pages + place << ContentLayout.pageBits }

  /// The segment whose date stands at an entry; `nil` where none does.
  func key(at entry: Int) -> SegmentKey? {
    let name = names[entry >> ContentLayout.pageBits]
    return name == 0 ? nil : layout.firstSegment(ofPage: name - 1).advanced(by: entry & 63)
  }

  /// Gives a segment and its neighbours a page of their own in place of a shared one; answers its entry.
  @inline(never)
  func addPage(for key: SegmentKey) -> Int {
    let file = dates.file(of: key)
    if dates.blocks[file] == 0 {
      let needed = Int(layout.firstPages[file + 1] - layout.firstPages[file])
      if needed > words.count {
        let pages = (max(needed, Self.indexGrowth) + 15) / 16
        words = takePlaces(pages) * 16..<used * 16
      }
      dates.blocks[file] = UInt32(words.lowerBound)
      words = words.dropFirst(needed)
    }
    let place = free.popLast().map(Int.init) ?? takePlaces(1)
    names[place] = 1 + layout.firstPages[file] + UInt32(key.segment >> ContentLayout.pageBits)
    page(place).copyMemory(from: dates.pages + dates.entry(of: key) & ~63, byteCount: SegmentRow.longest)
    dates.pages.storeBytes(of: UInt32(place), toByteOffset: dates.index(of: key), as: UInt32.self)
    return place << ContentLayout.pageBits | key.segment & 63
  }

  private func takePlaces(_ count: Int) -> Int {
    defer { used += count }
    ZeroedMemory.grew(dates.blocks, from: usedBytes, to: usedBytes + count << ContentLayout.pageBits)
    (names + used).initialize(repeating: 0, count: count)
    return used
  }

  /// A segment that had a date was evicted.
  func thin(around key: SegmentKey) { thinned.append(key) }

  /// Frees the pages that say no more than a shared one; entries that were looked up before are void afterwards.
  func release() {
    for key in thinned {
      let first = dates.entry(of: key) & ~63
      let evicted = dates.entries(like: SegmentDates.evicted, from: first, atMost: SegmentRow.longest)
      let rest = SegmentRow.longest - evicted
      guard first >= Self.firstOwnEntry,
        rest == 0 || dates.entries(like: 0, from: first + evicted, atMost: rest) == rest
      else { continue }
      dates.pages.storeBytes(of: UInt32(evicted), toByteOffset: dates.index(of: key), as: UInt32.self)
      names[first >> ContentLayout.pageBits] = 0
      free.append(UInt32(first >> ContentLayout.pageBits))
    }
    thinned.removeAll(keepingCapacity: true)
  }

  /// Becomes what other tables of the same layout are.
  ///
  /// - Precondition: nothing has been touched here.
  func copy(_ other: DatePages) {
    precondition(layout === other.layout && used == Self.shared, "a copy goes into fresh tables of the same layout")
    ZeroedMemory.grew(dates.blocks, from: 0, to: other.usedBytes)
    memcpy(dates.blocks, other.dates.blocks, other.usedBytes)
    names.initialize(from: other.names, count: other.used)
    dates.front.pointee = other.dates.front.pointee
    (used, free, words, thinned) = (other.used, other.free, other.words, other.thinned)
  }
}
