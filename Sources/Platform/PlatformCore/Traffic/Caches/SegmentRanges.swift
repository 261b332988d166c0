import CDNModel
import SimEngine

/// A set of segments or live objects, most of which follow each other in their files.
struct SegmentRanges: Sendable {
  /// For each file, its place in `ranges`.
  private var files = SegmentTable<Int>()
  /// Ascending and without touching.
  private var ranges: [[Range<Int>]] = []

  /// Older gaps of a file are forgotten.
  private static let mostRanges = 256

  func contains(_ key: SegmentKey) -> Bool {
    guard let file = files[key.file] else { return false }
    let next = ranges[file].partitioningIndex { $0.upperBound > key.segment }
    return next < ranges[file].count && ranges[file][next].contains(key.segment)
  }

  /// Notes a request for successive objects, and calls `body` with each stretch of them that is new.
  mutating func request(_ count: Int, from key: SegmentKey, _ body: (_ first: SegmentKey, _ count: Int) -> Void) {
    guard count > 0 else { return }
    let file = files[key.file] ?? ranges.count
    if file == ranges.count {
      files.set(file, for: key.file)
      ranges.append([])
    }
    let wanted = key.segment..<key.segment + count
    if let last = ranges[file].last, last.contains(wanted) { return }
    let first = ranges[file].partitioningIndex { $0.upperBound >= wanted.lowerBound }
    let end = ranges[file].partitioningIndex { $0.lowerBound > wanted.upperBound }
    var (next, merged) = (wanted.lowerBound, wanted)
    for known in ranges[file][first..<end] {
      if known.lowerBound > next { body(key.at(next), known.lowerBound - next) }
      next = max(next, known.upperBound)
      merged = min(merged.lowerBound, known.lowerBound)..<max(merged.upperBound, known.upperBound)
    }
    if next < wanted.upperBound { body(key.at(next), wanted.upperBound - next) }
    ranges[file].replaceSubrange(first..<end, with: CollectionOfOne(merged))
    if ranges[file].count > Self.mostRanges { ranges[file].removeFirst() }
  }
}
