internal import TextFormats

/// Finds the rungs of a ladder whose renditions have other names in every title, as with `video=1399000`.
enum RungMerging {
  struct Rendition {
    var name: String
    /// The titles that have it.
    var titles: Set<Int32>
    var meanBytes: Double
  }

  /// For each rendition the one that stands for its rung.
  static func representatives(of renditions: [Rendition]) -> [Int] {
    var byTitle: [Int32: [Int]] = [:]
    for (index, rendition) in renditions.enumerated() {
      for title in rendition.titles.sortedOutOfLine() { byTitle[title, default: []].append(index) }
    }
    let ladders = byTitle.keys.sortedOutOfLine().compactMap { byTitle[$0] }
    let rungs = ladders.map(\.count).max() ?? 0
    let used = renditions.indices.filter { !renditions[$0].titles.isEmpty }
    var result = Array(renditions.indices)
    guard used.count > rungs + 2, 2 * used.count > 3 * rungs else { return result }
    let named = renditions.map { rate(in: $0.name) }
    let hasRates = used.allSatisfy { named[$0] != nil }
    let rates = renditions.indices.map { hasRates ? named[$0] ?? 0 : renditions[$0].meanBytes }
    var groups = used.sortedOutOfLine { (rates[$0], $0) < (rates[$1], $1) }.map { [$0] }
    if hasRates { groups = joiningNeighbours(groups, rates, renditions) }
    let isOwn = used.count { renditions[$0].titles.count == 1 } * 2 > used.count
    if groups.count > 2 * rungs && isOwn && rungs > 1 { groups = byRank(ladders, rungs: rungs, rates) }
    for group in groups {
      for index in group { result[index] = group[group.count / 2] }
    }
    return result
  }

  /// For each rendition the first one of which it is a copy.
  ///
  /// A part of the path that does not change the bit rate, such as the name of a mirror, makes no rendition.
  ///
  /// - Parameter names: the parts of the path that name each rendition.
  static func originals(_ entries: [MediaAddresses.Entry], bytes: [Int64], names: [[String]]) -> [Int] {
    let count = names.count
    var result = Array(0..<count)
    guard count <= 200 else { return result }
    var segments: [SIMD2<Int32>: [Int]] = [:]
    var pairs = [SizeComparison](repeating: SizeComparison(), count: count * count)
    for (object, entry) in entries.enumerated().prefix(100_000)
    where entry.kind == .video && entry.rendition >= 0 && entry.segment >= 0 {
      for distance: Int32 in -1...1 {
        for other in segments[SIMD2(entry.title, entry.segment + distance), default: []].prefix(32) {
          let (one, two) = entries[other].rendition < entry.rendition ? (other, object) : (object, other)
          pairs[Int(entries[one].rendition) * count + Int(entries[two].rendition)]
            .add(bytes[one], bytes[two], isSameSegment: distance == 0)
        }
      }
      segments[SIMD2(entry.title, entry.segment), default: []].append(object)
    }
    for two in 0..<count {
      let original = (0..<two).first { one in
        let sharesPart = names[two].count > 1 && zip(names[one], names[two]).contains { $0 == $1 }
        return pairs[one * count + two].isCopy || sharesPart && pairs[one * count + two].hasOneRate
      }
      if let original { result[two] = result[original] }
    }
    return result
  }

  /// The sizes of two renditions at the same and at neighbouring positions.
  private struct SizeComparison {
    private var (same, other, neighbours) = (0, 0, 0)
    /// Whether the sizes that agreed differ from each other.
    private var (first, varies) = (Int64(0), false)
    private var sums = SIMD2<Double>()

    mutating func add(_ one: Int64, _ two: Int64, isSameSegment: Bool) {
      if !isSameSegment {
        (neighbours, sums) = (neighbours + 1, sums + SIMD2(Double(one), Double(two)))
      } else if abs(one - two) > 200 {
        other += 1
      } else {
        if same == 0 { first = one }
        (same, varies) = (same + 1, varies || abs(one - first) > 1000)
      }
    }

    var isCopy: Bool { same >= 3 && varies && same > 9 * other }
    /// Whether no segment can be compared, and neighbouring ones have the same mean size.
    var hasOneRate: Bool { same + other == 0 && neighbours >= 20 && sums.max() < 1.07 * sums.min() }
  }

  /// The largest number in a name that could be a bit rate or a height; nil for an identifier with many numbers.
  private static func rate(in name: String) -> Double? {
    let numbers = name.split { !$0.isASCII || !$0.isNumber }.compactMap { Double($0) }
    return numbers.count <= 4 ? numbers.max().flatMap { $0 >= 100 && $0 < 1e9 ? $0 : nil } : nil
  }

  /// Joins renditions within a tenth of each other, unless a title has both.
  private static func joiningNeighbours(_ sorted: [[Int]], _ rates: [Double], _ renditions: [Rendition]) -> [[Int]] {
    var groups: [[Int]] = []
    var titles: Set<Int32> = []
    for index in sorted.joined() {
      if let last = groups.last?.last, rates[index] < 1.1 * rates[last],
        titles.isDisjoint(with: renditions[index].titles)
      {
        groups[groups.count - 1].append(index)
      } else {
        groups.append([index])
        titles = []
      }
      titles.formUnion(renditions[index].titles)
    }
    return groups
  }

  /// Takes the rungs from the titles that show all of them, and gives other titles the nearest ones in their order.
  private static func byRank(_ ladders: [[Int]], rungs: Int, _ rates: [Double]) -> [[Int]] {
    let sorted = ladders.map { $0.sortedOutOfLine { (rates[$0], $0) < (rates[$1], $1) } }
    let whole = sorted.filter { $0.count == rungs }
    let usual = (0..<rungs).map { rung in whole.map { rates[$0[rung]] }.sortedOutOfLine()[whole.count / 2] }
    var groups = [[Int]](repeating: [], count: rungs)
    var isPlaced = [Bool](repeating: false, count: rates.count)
    for ladder in whole + sorted.filter({ $0.count < rungs }) {
      var lowest = 0
      for (position, index) in ladder.enumerated() {
        func distance(_ rung: Int) -> Double { max(rates[index], usual[rung]) / max(1, min(rates[index], usual[rung])) }
        let rung = (lowest...(rungs - ladder.count + position)).min { distance($0) < distance($1) } ?? lowest
        if !isPlaced[index] { groups[rung].append(index) }
        (isPlaced[index], lowest) = (true, rung + 1)
      }
    }
    return groups.map { $0.sortedOutOfLine { (rates[$0], $0) < (rates[$1], $1) } }
  }
}
