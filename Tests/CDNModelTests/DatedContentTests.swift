import Testing

@testable import CDNModel

/// The cache that knows roughly when a segment was used last, beside the list that knows the order.
@Suite("Dated content")
struct DatedContentTests {
  /// Titles of 1 to 200 segments in three representations, each segment with a size of its own.
  @available(*, deprecated)
  private final class Segments: SegmentCatalog {
    let titleCount = 40
    let representationCount = 3
    func segments(ofTitle title: Int) -> Int { 1 + title * 37 % 200 }
    func bytes(of key: SegmentKey) -> Int64 { 500 + Int64(key.rawValue * 7_919 % 1_000) }
    func segments(from key: SegmentKey, atMost most: Int, covering wanted: Int64) -> (count: Int, bytes: Int64) {
      var (count, sum) = (0, Int64(0))
      while count < most, sum < wanted { (count, sum) = (count + 1, sum + bytes(of: key.advanced(by: count))) }
      return (count, sum)
    }
    func fileBytes(_ file: SegmentKey) -> Int64 {
      (0..<segments(ofTitle: file.title)).reduce(0) {
        $0 + bytes(of: SegmentKey(title: file.title, representation: file.representation, segment: $1))
      }
    }
  }

  private static let minute: Int64 = 60_000_000_000
  @available(*, deprecated)
  private var catalog: Segments { Segments() }

  @available(*, deprecated)
  private func content(filled titles: [Int], capacity: Int64) -> DatedContent {
    let files = titles.map { SegmentKey.wholeFile(title: $0, representation: 1) }
    let layout = ContentLayout(
      catalog, filledWith: files.map { ($0, catalog.fileBytes($0)) }, during: 0..<(200 * Self.minute))
    return DatedContent(layout, capacity: capacity)
  }

  @available(*, deprecated)
  private func randomKey(_ random: inout TestRandom) -> SegmentKey {
    let title = random.skewed(catalog.titleCount)
    return SegmentKey(
      title: title, representation: random.below(3), segment: random.below(catalog.segments(ofTitle: title)))
  }

  @Test("segments in a row are found like one after the other", arguments: 1...6)
  @available(*, deprecated)
  func rows(seed: UInt64) throws {
    var random = TestRandom(seed: seed)
    let (rows, single) = (
      content(filled: [1, 5, 9], capacity: 400_000), content(filled: [1, 5, 9], capacity: 400_000)
    )
    for step in 0..<5_000 {
      let date = rows.date(of: Int64(step / 30) * Self.minute)
      let key = randomKey(&random)
      let end = min(catalog.segments(ofTitle: key.title), key.segment + 1 + random.below(90))
      func segment(_ number: Int) -> SegmentKey {
        SegmentKey(title: key.title, representation: key.representation, segment: number)
      }
      let found = (key.segment..<end).prefix { single.touch(segment($0), date: date) }.count
      #expect(rows.touch(from: key, atMost: end - key.segment, date: date) == found)
      guard key.segment + found < end else { continue }
      let missing = segment(key.segment + found)
      for content in [rows, single] { _ = content.admit(missing, bytes: catalog.bytes(of: missing), date: date) }
    }
    #expect(rows.residentBytes == single.residentBytes && rows.evictions == single.evictions)
    try rows.validate()
  }

  @Test(
    "rows are all there or all missing, are taken in whole or one by one, and a trial takes them back",
    arguments: [1_200, 20_000, 400_000] as [Int64])
  @available(*, deprecated)
  func insertsRows(capacity: Int64) throws {
    var random = TestRandom(seed: 3)
    let content = content(filled: capacity < 400_000 ? [] : [1, 5, 9], capacity: capacity)
    let trial = ContentTrial()
    var longest = 0
    for step in 0..<1_500 {
      let (key, date) = (randomKey(&random), content.date(of: Int64(step / 10) * Self.minute))
      let row = content.dates.row(from: key, atMost: catalog.segments(ofTitle: key.title) - key.segment)
      let keys = (0..<row.count).map(key.advanced)
      #expect(keys.allSatisfy { content.contains($0) == row.isResident })
      longest = max(longest, row.count)
      guard !row.isResident else { continue }
      let (sizes, before, isKept) = (keys.map(catalog.bytes), content.residentBytes, step % 3 > 0)
      content.beginTrial(trial)
      let stored = content.insert(row, bytes: sizes.reduce(0, +), date: date)
      #expect(stored == sizes.filter { $0 <= capacity }.reduce(0, +))
      if sizes.reduce(0, +) <= capacity { #expect(keys.allSatisfy(content.contains)) }
      // No more is evicted than the last segment that it took.
      #expect(content.residentBytes > min(before + stored - 1, capacity - 1_510))
      content.endTrial(isKept: isKept)
      if !isKept { #expect(content.residentBytes == before && !keys.contains(where: content.contains)) }
      if step % 100 == 0 { try content.validate() }
    }
    #expect(longest > 50)
  }

  @Test(
    "it evicts nothing that was used at a later date than something it keeps, and its accounts agree", arguments: 1...6)
  @available(*, deprecated)
  func evictsOldest(seed: UInt64) throws {
    var random = TestRandom(seed: seed)
    let content = content(filled: [1, 5, 9], capacity: 400_000)
    var used: [SegmentKey: UInt8] = [:]
    for step in 0..<40_000 {
      let date = content.date(of: Int64(step / 300) * Self.minute)
      let key = randomKey(&random)
      if !content.touch(key, date: date) {
        #expect(!content.contains(key))
        // To look through all that was ever used takes longer than everything else here.
        let isLookedAt = step % 97 == 0
        let before = isLookedAt ? used.filter { content.contains($0.key) } : [:]
        #expect(content.admit(key, bytes: catalog.bytes(of: key), date: date))
        if isLookedAt {
          let gone = before.filter { !content.contains($0.key) }.map(\.value).max() ?? 0
          let kept = before.filter { content.contains($0.key) }.map(\.value).min() ?? .max
          #expect(gone <= kept, "step \(step)")
        }
      }
      used[key] = date
      #expect(content.knows(key))
    }
    try content.validate()
  }

  /// Visits that go through files from their beginning; answers all that they asked for.
  @discardableResult
  @available(*, deprecated)
  private func visit(_ contents: [DatedContent], minutes: Range<Int>, _ random: inout TestRandom) -> Set<SegmentKey> {
    var asked: Set<SegmentKey> = []
    for minute in minutes {
      let first = SegmentKey(title: random.below(catalog.titleCount), representation: random.below(3), segment: 0)
      for key in (0...random.below(catalog.segments(ofTitle: first.title))).map(first.advanced) {
        asked.insert(key)
        for content in contents where !content.lookup(key, bytes: 0, now: Int64(minute) * Self.minute) {
          _ = content.admit(key, bytes: catalog.bytes(of: key), now: Int64(minute) * Self.minute)
        }
      }
    }
    return asked
  }

  @available(*, deprecated)
  private var allKeys: [SegmentKey] {
    (0..<catalog.titleCount * 3).flatMap { file in
      (0..<catalog.segments(ofTitle: file / 3)).map {
        SegmentKey(title: file / 3, representation: file % 3, segment: $0)
      }
    }
  }

  @Test("what has been evicted takes no pages, and is known all the same")
  @available(*, deprecated)
  func releasesPages() throws {
    var random = TestRandom(seed: 2)
    let (small, large) = (content(filled: [], capacity: 300_000), content(filled: [], capacity: 1 << 40))
    let asked = visit([small, large], minutes: 0..<200, &random)
    #expect(allKeys.allSatisfy { small.knows($0) == asked.contains($0) })
    let fixed = content(filled: [], capacity: 1).tableBytes + 4_096
    #expect((small.tableBytes - fixed) * 5 < large.tableBytes - fixed, "\(small.tableBytes) \(large.tableBytes)")
    try small.validate()
  }

  @Test("a copy holds and evicts what its original does, and goes its own way")
  @available(*, deprecated)
  func copies() throws {
    var random = TestRandom(seed: 4)
    let layout = content(filled: [1, 5], capacity: 900_000).layout
    let (original, copy) = (DatedContent(layout, capacity: 900_000), DatedContent(layout, capacity: 900_000))
    visit([original], minutes: 0..<100, &random)
    copy.copy(original)
    visit([original, copy], minutes: 100..<150, &random)
    let held = allKeys.map(original.contains)
    #expect(allKeys.map(copy.contains) == held && copy.evictions == original.evictions)
    visit([copy], minutes: 150..<200, &random)
    #expect(allKeys.map(original.contains) == held && allKeys.map(copy.contains) != held)
    try copy.validate()
  }

  @Test("it hits as often as an LRU list")
  @available(*, deprecated)
  func likeAList() {
    var random = TestRandom(seed: 11)
    let content = content(filled: [], capacity: 500_000)
    var list = LRUCache(capacityBytes: 500_000)
    var hits = (dated: 0, list: 0)
    let count = 40_000
    for step in 0..<count {
      let key = randomKey(&random)
      let bytes = catalog.bytes(of: key)
      let date = content.date(of: Int64(step / 200) * Self.minute)
      if content.touch(key, date: date) { hits.dated += 1 } else { _ = content.admit(key, bytes: bytes, date: date) }
      if list.lookup(key) { hits.list += 1 } else { list.admit(key, bytes: bytes) }
    }
    #expect(hits.list > count / 4 && hits.list < count * 9 / 10, "\(hits)")
    #expect(abs(hits.dated - hits.list) < count / 200, "\(hits)")
  }

  @Test("within a date, what was first ever to be asked for is no sooner evicted than the rest")
  @available(*, deprecated)
  func favoursNoFile() {
    let keys = allKeys
    let bytes = keys.reduce(0) { $0 + catalog.bytes(of: $1) }
    let content = content(filled: [], capacity: bytes / 2)
    // The early ones nearly fill it; half of them have to go for the late ones.
    let (early, late) = (keys.prefix(keys.count / 2 - 100), keys.suffix(keys.count / 4))
    for key in early { _ = content.admit(key, bytes: catalog.bytes(of: key), date: 2) }
    for key in late { _ = content.admit(key, bytes: catalog.bytes(of: key), date: 3) }
    for half in [early.prefix(early.count / 2), early.suffix(early.count / 2)] {
      let kept = Double(half.count(where: content.contains)) / Double(half.count)
      #expect(abs(kept - 0.5) < 0.15, "\(kept)")
    }
  }

  @Test("viewers who are taken one after the other bring earlier dates again, also when the disk turns over meanwhile")
  @available(*, deprecated)
  func earlierDates() throws {
    var random = TestRandom(seed: 5)
    let content = content(filled: [], capacity: 20_000)
    for step in 0..<20_000 {
      let date = content.date(of: Int64(step / 500 + step / 50 % 2) * Self.minute)
      let key = randomKey(&random)
      if !content.touch(key, date: date) { #expect(content.admit(key, bytes: catalog.bytes(of: key), date: date)) }
      if step % 50 == 0 { try content.validate() }
    }
    #expect(content.hastyEvictions > 1_000)
  }

  @Test("what it begins with is there until it is evicted, the first file first, and is known afterwards")
  @available(*, deprecated)
  func filled() throws {
    let bytes = [1, 5, 9].reduce(0) { $0 + catalog.fileBytes(.wholeFile(title: $1, representation: 1)) }
    let content = content(filled: [5, 1, 9], capacity: bytes)
    #expect(content.residentBytes == bytes)
    let first = SegmentKey(title: 5, representation: 1, segment: 0)
    let second = SegmentKey(title: 5, representation: 1, segment: 1)
    #expect(content.contains(first) && !content.contains(SegmentKey(title: 5, representation: 0, segment: 0)))
    // Who was touched stays when the others of its file go.
    #expect(content.touch(first, date: 1))
    let new = SegmentKey(title: 20, representation: 0, segment: 0)
    #expect(!content.knows(new) && content.admit(new, bytes: catalog.bytes(of: new), date: 1))
    #expect(content.contains(first) && !content.contains(second) && content.knows(second))
    try content.validate()
  }

  @Test("a trial that is taken back leaves no trace", arguments: 1...4)
  @available(*, deprecated)
  func trials(seed: UInt64) throws {
    var random = TestRandom(seed: seed)
    let content = content(filled: [2, 3, 30], capacity: 300_000)
    let trial = ContentTrial()
    func play(_ steps: Int, at minute: Int, _ random: inout TestRandom) -> [Bool] {
      (0..<steps).map { _ in
        let key = randomKey(&random)
        let date = content.date(of: Int64(minute) * Self.minute)
        return content.touch(key, date: date) || !content.admit(key, bytes: catalog.bytes(of: key), date: date)
      }
    }
    for minute in 0..<60 {
      let (before, evictions) = (content.residentBytes, content.evictions)
      content.beginTrial(trial)
      var copy = random
      let tried = play(700, at: minute, &copy)
      content.endTrial(isKept: false)
      #expect(content.residentBytes == before && content.evictions == evictions)
      // Outside a trial pages are freed sooner, and their places tell the order within a date.
      content.beginTrial(trial)
      #expect(play(700, at: minute, &random) == tried)
      content.endTrial(isKept: true)
    }
    try content.validate()
  }
}
