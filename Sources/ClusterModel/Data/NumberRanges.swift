// Numbers that come in ascending order and mostly in a row, as ranges.

/// A set of numbers: writes of a stream that no client was told of.
struct NumberRanges {
  private var ranges: [ClosedRange<Int64>] = []

  /// Adds a number greater than all in it.
  mutating func append(_ number: Int64) {
    if let last = ranges.last, last.upperBound == number - 1 {
      ranges[ranges.count - 1] = last.lowerBound...number
    } else {
      ranges.append(number...number)
    }
  }

  /// Adds the lowest missing numbers of an interval, and returns how many; O(ranges).
  @discardableResult
  mutating func insert(after bound: Int64, through last: Int64, atMost limit: Int64 = .max) -> Int64 {
    guard bound < last, limit > 0 else { return 0 }
    let start = ranges.firstIndex { $0.upperBound >= bound } ?? ranges.count
    var next = start
    var lowest = bound + 1
    var highest = bound
    var added: Int64 = 0
    while true {
      while next < ranges.count, ranges[next].lowerBound <= highest + 1 {
        lowest = min(lowest, ranges[next].lowerBound)
        highest = ranges[next].upperBound
        next += 1
      }
      let gapEnd = next < ranges.count ? min(last, ranges[next].lowerBound - 1) : last
      let count = min(gapEnd - highest, limit - added)
      guard count > 0 else { break }
      highest += count
      added += count
    }
    ranges.replaceSubrange(start..<next, with: [lowest...highest])
    return added
  }

  /// Takes a number out if it is in it; O(ranges after it).
  mutating func remove(_ number: Int64) {
    guard let index = ranges.lastIndex(where: { $0.lowerBound <= number }), ranges[index].contains(number) else {
      return
    }
    let range = ranges.remove(at: index)
    if number < range.upperBound { ranges.insert((number + 1)...range.upperBound, at: index) }
    if number > range.lowerBound { ranges.insert(range.lowerBound...(number - 1), at: index) }
  }

  /// How many are greater than a bound; O(ranges above it).
  func count(after bound: Int64) -> Int64 {
    var count: Int64 = 0
    for range in ranges.reversed() {
      guard range.upperBound > bound else { break }
      count += range.upperBound - max(range.lowerBound - 1, bound)
    }
    return count
  }
}
