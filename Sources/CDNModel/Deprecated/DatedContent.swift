// What a cache holds, by the date of its last use: a byte a segment that was ever touched.

internal import Glibc
public import SimEngine

/// A least-recently-used cache that knows roughly when a segment was used last: to ten seconds, or a 252nd of the run.
///
/// Sites that begin with the same files share what they begin with, and each keeps a byte for every segment that was
/// touched since, in pages of 64, where `LRUCache` takes 30. Of two segments the one whose last use has the earlier date
/// is evicted first; within a date no file is favoured, and among what was never touched the order is that of the files.
///
/// - Complexity: O(1) a request; an eviction by date passes each page once a date.
@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
public final class DatedContent: ReactiveStore, @unchecked Sendable {
  /// What changes, behind one address.
  struct Ledger: BitwiseCopyable {
    var residentBytes: Int64
    var evictions: UInt64 = 0
    /// Where the next segment to be evicted by its date is looked for: in which part of the tables, and from which entry on.
    private(set) var oldestDate = 1
    var part: UInt8 = 0
    var searchedTo = 0
    /// Segments that have a date.
    var datedCount = 0
    /// Evictions of what was used within two minutes: there an order by dates says little.
    var hastyEvictions: UInt64 = 0

    /// The segments of another date are the next to go.
    mutating func search(date: Int) { (oldestDate, part, searchedTo) = (date, UInt8(date) &* 37, 0) }
  }

  /// Where changes are noted, while they may have to be taken back.
  private struct Notes: BitwiseCopyable {
    /// Its owner keeps it.
    var trial: Unmanaged<ContentTrial>?
    /// Its list.
    var changes: UnsafeMutablePointer<ContentTrial.Changes>?
  }

  @usableFromInline let layout: ContentLayout
  /// Most bytes that may be resident.
  public let capacity: Int64
  /// What is resident.
  public let dates: SegmentDates
  private let pages: DatePages
  /// Resident segments by date.
  private let counts: UnsafeMutablePointer<Int32>
  private let ledger: UnsafeMutablePointer<Ledger>
  private let notes: UnsafeMutablePointer<Notes>

  /// Where room has to be made, a 65 536th of the capacity more is.
  private static var slackBits: Int64 { 16 }

  /// A cache filled as its layout says.
  public init(_ layout: ContentLayout, capacity: Int64) {
    precondition(layout.filledBytes <= capacity, "a cache begins with no more than it can hold")
    self.layout = layout
    self.capacity = capacity
    pages = DatePages(layout)
    dates = pages.dates
    counts = .allocate(capacity: 256)
    counts.initialize(repeating: 0, count: 256)
    ledger = .allocate(capacity: 1)
    ledger.initialize(to: Ledger(residentBytes: layout.filledBytes))
    notes = .allocate(capacity: 1)
    notes.initialize(to: Notes())
  }

  deinit {
    counts.deallocate()
    ledger.deallocate()
    notes.deallocate()
  }

  /// Holds from now on what another cache does, with the same dates.
  ///
  /// - Precondition: both have the same layout and capacity, and nothing has been asked of this one.
  public func copy(_ other: DatedContent) {
    precondition(capacity == other.capacity, "a copy has the capacity of its original")
    pages.copy(other.pages)
    counts.update(from: other.counts, count: 256)
    ledger.pointee = other.ledger.pointee
  }

  /// Bytes of memory that its tables take.
  public var tableBytes: Int { pages.usedBytes }

  /// The date of a moment of simulated time in nanoseconds.
  @inlinable
  public func date(of now: Int64) -> UInt8 {
    let since = SimDuration(nanoseconds: max(0, now - layout.start))
    return UInt8(truncatingIfNeeded: 1 + min(252, since.quotient(dividingBy: .nanoseconds(layout.dateNanoseconds))))
  }

  // MARK: - Requests

  /// Whether a segment is resident; if so it was used at a date.
  public func touch(_ key: SegmentKey, date: UInt8) -> Bool {
    let row = dates.row(from: key)
    if row.isResident { touch(row, date: date) }
    return row.isResident
  }

  /// How many segments from one on are resident before the first that is not; they were used at a date.
  public func touch(from key: SegmentKey, atMost most: Int, date: UInt8) -> Int {
    var count = 0
    while count < most, case let row = dates.row(from: key.advanced(by: count), atMost: most - count), row.isResident {
      touch(row, date: date)
      count += row.count
    }
    return count
  }

  /// Segments that have just been found resident were used at a date.
  @inlinable @inline(__always)
  public func touch(_ row: SegmentRow, date: UInt8) {
    precondition(row.isResident)
    // Viewers are taken one after the other, so a later use may be known already.
    if row.date < date { setDate(of: row, to: date) }
  }

  /// Whether a segment is resident; notes nothing.
  public func contains(_ key: SegmentKey) -> Bool { dates.row(from: key).isResident }

  /// Whether a segment was ever resident.
  public func knows(_ key: SegmentKey) -> Bool { knows(dates.row(from: key)) }

  private func knows(_ row: SegmentRow) -> Bool { row.date != 0 || dates.ranks[dates.file(of: row.first)] >= 0 }

  /// Why segments are not there that were asked for; `bytes` are those of all of them.
  public func cause(ofMissing row: SegmentRow, bytes: Int64) -> EdgeOutcome {
    if capacity == 0 { return .notPlacedMiss }
    if bytes > capacity, bytes / Int64(row.count) > capacity { return .oversizeMiss }
    return knows(row) ? .capacityMiss : .compulsoryMiss
  }

  /// Takes a fetched segment in, used at a date; whether it is resident afterwards.
  public func admit(_ key: SegmentKey, bytes: Int64, date: UInt8) -> Bool {
    let row = dates.row(from: key)
    return row.isResident || insert(row, bytes: bytes, date: date) == bytes
  }

  /// Takes in segments that have just been found missing, of so many bytes together; answers the bytes that were stored.
  public func insert(_ row: SegmentRow, bytes: Int64, date: UInt8) -> Int64 {
    precondition(!row.isResident)
    if bytes > capacity { return row.count > 1 && capacity > 0 ? insertEach(of: row, date: date) : 0 }
    let isFull = ledger.pointee.residentBytes + bytes > capacity
    // As managers of caches do, a little more than is needed: the next few find room.
    if isFull { evict(downTo: max(0, capacity - bytes - capacity >> Self.slackBits), at: date) }
    setDate(of: row, to: date)
    ledger.pointee.residentBytes += bytes
    // What a trial changes has to stay in its place.
    if isFull, notes.pointee.changes == nil { pages.release() }
    return bytes
  }

  @inline(never)
  private func insertEach(of row: SegmentRow, date: UInt8) -> Int64 {
    (0..<row.count).reduce(0) { stored, offset in
      let key = row.first.advanced(by: offset)
      return stored + insert(dates.row(from: key), bytes: layout.catalog.bytes(of: key), date: date)
    }
  }

  // MARK: - Entries

  @usableFromInline
  func setDate(of row: SegmentRow, to date: UInt8) {
    let count = Int32(truncatingIfNeeded: row.count)
    if row.date == 0 || row.date == SegmentDates.evicted {
      ledger.pointee.datedCount += row.count
    } else {
      counts[Int(row.date)] -= count
    }
    counts[Int(date)] += count
    if Int(date) < ledger.pointee.oldestDate { ledger.pointee.search(date: Int(date)) }
    let entry = row.entry < DatePages.firstOwnEntry ? pages.addPage(for: row.first) : row.entry
    change(row.count, from: entry, were: row.date, to: date)
  }

  @inline(__always)
  private func change(_ count: Int, from entry: Int, were earlier: UInt8, to date: UInt8) {
    notes.pointee.changes?.pointee.note(count, from: entry, were: earlier)
    if count == 1 {
      dates.pages.storeBytes(of: date, toByteOffset: entry, as: UInt8.self)
    } else {
      memset(dates.pages + entry, Int32(date), count)
    }
  }

  /// Tells of every resident segment that has a date.
  private func forEachDated(_ body: (SegmentKey, _ entry: Int, _ date: UInt8) -> Void) {
    for entry in pages.entries {
      let date = dates.pages.load(fromByteOffset: entry, as: UInt8.self)
      if date != 0, date != SegmentDates.evicted, let key = pages.key(at: entry) { body(key, entry, date) }
    }
  }

  // MARK: - Evictions

  /// Evicts until no more than `most` bytes are resident: first what has not been touched since the start, in the order of
  /// the files, then by dates.
  private func evict(downTo most: Int64, at today: UInt8) {
    let catalog = layout.catalog
    while ledger.pointee.residentBytes > most, Int(dates.front.pointee.file) < layout.files.count {
      evictUntouched(of: layout.files[Int(dates.front.pointee.file)], downTo: most, catalog)
    }
    while ledger.pointee.residentBytes > most {
      let (key, entry, date) = oldest()
      let row = dates.entries(like: date, from: entry, atMost: SegmentRow.longest)
      let count = evict(row, from: key, downTo: most, catalog)
      ledger.pointee.searchedTo = entry + count
      ledger.pointee.datedCount -= count
      counts[Int(date)] -= Int32(count)
      change(count, from: entry, were: date, to: SegmentDates.evicted)
      pages.thin(around: key)
      if Int(date) + layout.hastyDates >= Int(today) { ledger.pointee.hastyEvictions += UInt64(count) }
    }
  }

  /// Counts as many of some segments in a row as evicted as it takes; answers how many.
  private func evict(_ count: Int, from key: SegmentKey, downTo most: Int64, _ catalog: any SegmentCatalog) -> Int {
    let gone = catalog.segments(from: key, atMost: count, covering: ledger.pointee.residentBytes - most)
    ledger.pointee.residentBytes -= gone.bytes
    ledger.pointee.evictions += UInt64(gone.count)
    return gone.count
  }

  private func evictUntouched(of file: SegmentKey, downTo most: Int64, _ catalog: any SegmentCatalog) {
    let count = catalog.segments(ofTitle: file.title)
    var segment = Int(dates.front.pointee.segment)
    while segment < count, ledger.pointee.residentBytes > most {
      let key = SegmentKey(title: file.title, representation: file.representation, segment: segment)
      let row = dates.row(from: key, atMost: count - segment)
      segment += row.date == 0 ? evict(row.count, from: key, downTo: most, catalog) : row.count
    }
    let isOver = segment == count
    dates.front.pointee.segment = isOver ? 0 : Int32(segment)
    if isOver { dates.front.pointee.file += 1 }
  }

  /// The next segment of the oldest date.
  ///
  /// Popular files were asked for first, and lie together at the front of the tables. Taken from the front they would be the
  /// first of every date to go, which costs up to 0.4 points of hits where a disk turns over in minutes. So the tables are
  /// searched in 256 parts, each a golden section further than the last, and from another one at each date.
  private func oldest() -> (key: SegmentKey, entry: Int, date: UInt8) {
    precondition(ledger.pointee.datedCount > 0, "an empty cache has room for whatever it can hold")
    while counts[ledger.pointee.oldestDate] == 0 { ledger.pointee.search(date: ledger.pointee.oldestDate + 1) }
    let date = UInt8(ledger.pointee.oldestDate)
    let end = pages.entries.upperBound
    let partBits = max(ContentLayout.pageBits, Int.bitWidth - end.leadingZeroBitCount - 8)
    // What got this date while it was looked for may lie behind: the search comes round to it.
    for _ in 0...256 {
      let first = Int(ledger.pointee.part) << partBits
      let limit = min(end, first + 1 << partBits)
      var entry = max(first, ledger.pointee.searchedTo)
      while entry < limit, let found = memchr(dates.pages + entry, Int32(date), limit - entry) {
        entry = found - dates.pages
        if let key = pages.key(at: entry) { return (key, entry, date) }
        entry = (entry | 63) + 1
      }
      ledger.pointee.part &+= 157
      ledger.pointee.searchedTo = 0
    }
    preconditionFailure("a date that is counted stands in the tables")
  }

  // MARK: - Trials

  /// From now on every change is noted in `trial`, until `endTrial` takes them all back or keeps them.
  public func beginTrial(_ trial: ContentTrial) {
    trial.begin(ledger.pointee, dates, counts: counts)
    notes.pointee = Notes(trial: .passUnretained(trial), changes: trial.changes)
  }

  /// Ends what `beginTrial` began; pages that were taken meanwhile stay in any case.
  public func endTrial(isKept: Bool) {
    guard let trial = notes.pointee.trial?.takeUnretainedValue() else { return }
    notes.pointee = Notes()
    if isKept { pages.release() } else { ledger.pointee = trial.takeBack(dates, counts: counts) }
  }

  // MARK: - As a store

  /// Whether a segment is resident; if so it was used at `now`.
  public func lookup(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool { touch(key, date: date(of: now)) }

  /// Takes a fetched segment in, used at `now`.
  public func admit(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool {
    admit(key, bytes: bytes, date: date(of: now))
  }

  /// Sum of the sizes of the resident segments.
  public var residentBytes: Int64 { ledger.pointee.residentBytes }

  /// Number of resident segments.
  ///
  /// - Complexity: O(segments of the files that the cache began with).
  public var residentCount: Int { ledger.pointee.datedCount + untouched.count }

  /// Segments evicted so far.
  public var evictions: UInt64 { ledger.pointee.evictions }

  /// Segments evicted so soon after their last use that dates could not tell which of them was used last.
  public var hastyEvictions: UInt64 { ledger.pointee.hastyEvictions }

  /// Counts hasty evictions from now on.
  func restartCounters() { ledger.pointee.hastyEvictions = 0 }

  /// Forgets everything, as after a failure that lost the disks.
  public func removeAll() {
    dates.front.pointee = SegmentDates.Front(file: Int32(layout.files.count))
    forEachDated { _, entry, date in change(1, from: entry, were: date, to: SegmentDates.evicted) }
    for date in 0..<256 { counts[date] = 0 }
    ledger.pointee.datedCount = 0
    ledger.pointee.residentBytes = 0
  }

  /// Resident segments that were not touched since the start.
  private var untouched: [SegmentKey] {
    var keys: [SegmentKey] = []
    for file in layout.files.dropFirst(Int(dates.front.pointee.file)) {
      for segment in 0..<layout.catalog.segments(ofTitle: file.title) {
        let key = SegmentKey(title: file.title, representation: file.representation, segment: segment)
        let row = dates.row(from: key)
        if row.date == 0, row.isResident { keys.append(key) }
      }
    }
    return keys
  }

  /// Checks that entries, counts and bytes agree.
  ///
  /// - Throws: `InvariantViolation` naming the first disagreement.
  /// - Complexity: O(n).
  public func validate() throws(InvariantViolation) {
    var found = [Int32](repeating: 0, count: 256)
    var bytes = untouched.reduce(0) { $0 + layout.catalog.bytes(of: $1) }
    forEachDated { key, _, date in
      found[Int(date)] += 1
      bytes += layout.catalog.bytes(of: key)
    }
    for date in 0..<256 where counts[date] != found[date] {
      throw InvariantViolation("\(found[date]) segments have the date \(date), \(counts[date]) are counted")
    }
    for date in 1..<max(1, ledger.pointee.oldestDate) where found[date] > 0 {
      throw InvariantViolation("\(found[date]) segments of the date \(date) would never be evicted")
    }
    if bytes != residentBytes { throw InvariantViolation("residents sum to \(bytes), accounted \(residentBytes)") }
    if bytes > capacity { throw InvariantViolation("\(bytes) bytes resident in \(capacity)") }
  }
}
