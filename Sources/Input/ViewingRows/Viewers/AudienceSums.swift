import TextFormats

/// Finds the columns or rows of a table of viewers that add up others.
package enum AudienceSums {
  /// The share by which a sum may differ from its parts over the whole table.
  private static let tolerance = 0.02

  /// The curves that add up to a total; `nil` unless there are at least `least` nonzero ones.
  package static func parts(of total: [Double], among curves: [[Double]], least: Int) -> [Int]? {
    // A dashboard rounds each of its values.
    let rounding = Double(min(curves.count, 7) + 1) / 2
    func slack(_ row: Int) -> Double {
      max(rounding, 1 + min(0.01 * total[row], Double(curves.count) + 0.002 * total[row]))
    }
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
        known.reduce(0, { $0 + abs(sum(all, $1) - total[$1]) - tolerance * total[$1] }) < 0
      {
        return all
      }
      return open.first.flatMap { search(chosen + [$0], open.dropFirst()) ?? search(chosen, open.dropFirst()) }
    }
    return search([], candidates[...])
  }

  /// The values of some series at the same times.
  package static func curves(of all: [AudienceSeries]) -> [[Double]] {
    let times = all.count > 1 ? Set(all.flatMap(\.times)).sortedOutOfLine() : []
    let probed = stride(from: 0, to: times.count, by: times.count * all.count / 2_000_000 + 1).map { times[$0] }
    return all.map { probed.isEmpty ? [] : $0.values(at: probed) }
  }

  /// The channels by which a table exceeds its total, as it does if it also divides that by device; all, if none add up to it.
  package static func excess(of channels: [AudienceSeries], over total: AudienceSeries, named name: String) -> (
    dropped: [Int], doubt: String
  )? {
    var curves = curves(of: channels + [total])
    let whole = curves.removeLast()
    let sizes = curves.map { zip($0, whole).reduce(0.0) { $0 + ($1.1.isNaN ? 0 : .maximum(0, $1.0)) } }
    let most = (1 + tolerance) * whole.reduce(0.0) { $0 + .maximum(0, $1) }
    guard sizes.reduce(0, +) > most, sizes.allSatisfy({ $0 <= most }) else { return nil }
    let first = parts(of: whole, among: curves, least: 1) ?? []
    let rest = curves.indices.filter { !first.contains($0) }
    // `All sports` may be the sum of only some channels.
    return isWhole(name) || parts(of: whole, among: rest.map { curves[$0] }, least: 1) != nil
      ? (rest, "left out, because the channels would exceed '\(name.isEmpty ? total.name : name)'")
      : ([], "left out as a subtotal, because the channels add up to more")
  }

  /// Where a second breakdown of the same viewers seems to begin: the channels from there on add up to those before.
  package static func secondBreakdown(in channels: [AudienceSeries]) -> Int? {
    // Copies of one curve add up to each other by chance.
    guard channels.count >= 4, Set(channels.map(\.size)).count == channels.count else { return nil }
    let curves = curves(of: channels)
    let half = channels.reduce(0) { $0 + $1.size } / 2
    var (sum, size) = (curves[0].map { _ in 0.0 }, 0.0)
    for start in 1..<channels.count - 1 {
      for row in sum.indices { sum[row] += .maximum(0, curves[start - 1][row]) }
      size += channels[start - 1].size
      guard start >= 2, abs(size - half) < tolerance * half else { continue }
      if parts(of: sum, among: Array(curves[start...]), least: channels.count - start) != nil { return start }
    }
    return nil
  }

  /// Whether a name stands for the whole audience: `Total`, `All` or `Total viewers`.
  package static func isWhole(_ name: String) -> Bool {
    let words = ColumnSample.words(of: name)
    return CellWords.isTotal(name)
      || ["total", "all"].contains(words.first) && words.dropFirst().allSatisfy(AudienceColumn.measureWords.contains)
  }
}
