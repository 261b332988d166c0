/// Finds the columns or rows of a table of viewers that add up others.
enum AudienceSums {
  /// The curves that add up to a total; `nil` unless there are at least `least` nonzero ones.
  static func parts(of total: [Double], among curves: [[Double]], least: Int) -> [Int]? {
    // A dashboard rounds each of its values.
    func slack(_ row: Int) -> Double { 1 + min(0.01 * total[row], Double(curves.count) + 0.002 * total[row]) }
    let candidates = curves.indices.filter { curve in
      !total.indices.contains { curves[curve][$0] > total[$0] + slack($0) } && curves[curve].contains { $0 > 0 }
    }
    guard candidates.count >= least else { return nil }
    // A few empty cells are gaps in the data, and many are times off air.
    let filled = total.indices.filter { !total[$0].isNaN }
    let complete = filled.filter { row in !candidates.contains { curves[$0][row].isNaN } }
    let known = complete.count * 2 > filled.count ? complete : filled
    let busy = known.filter { total[$0] > 0 }
    let probes = stride(from: 0, to: busy.count, by: busy.count / 16 + 1).map { busy[$0] }
    func sum(_ parts: some Sequence<Int>, _ row: Int) -> Double {
      parts.reduce(0) { $0 + .maximum(0, curves[$1][row]) }
    }
    var budget = 400_000 / (candidates.count * curves.count) + 1
    /// Tries the chosen curves with all open ones, and then with subsets of those.
    func search(_ chosen: [Int], _ open: ArraySlice<Int>) -> [Int]? {
      budget -= 1
      let all = chosen + open
      guard budget >= 0, all.count >= least,
        probes.allSatisfy({ sum(chosen, $0) <= total[$0] + slack($0) && sum(all, $0) >= total[$0] - slack($0) })
      else { return nil }
      if known.allSatisfy({ abs(sum(all, $0) - total[$0]) <= slack($0) }),
        known.reduce(0, { $0 + abs(sum(all, $1) - total[$1]) - 0.02 * total[$1] }) < 0
      {
        return all
      }
      return open.first.flatMap { search(chosen + [$0], open.dropFirst()) ?? search(chosen, open.dropFirst()) }
    }
    return search([], candidates[...])
  }

  /// Whether a name suits a sum, so that leaving it out needs no warning.
  static func isNamedAsSum(_ name: String) -> Bool {
    name.split { !$0.isLetter && $0 != "*" }.contains { CellWords.isTotal(String($0)) || CellWords.isAll(String($0)) }
  }
}
