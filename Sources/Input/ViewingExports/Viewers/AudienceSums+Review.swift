import TextFormats

extension AudienceSums {
  /// Leaves out each curve that adds up those that differ from it in one label, or all others, and what exceeds it.
  static func review(_ all: [(labels: [String], series: AudienceSeries)]) -> [(isLeftOut: Bool, doubt: String?)] {
    let curves = curves(of: all.map(\.series))
    let sizes = all.map(\.series.size)
    var found = all.map { _ in (isLeftOut: false, doubt: String?.none) }
    func find(in family: [Int], name: (Int) -> String) {
      let largest = family.sorted { sizes[$0] > sizes[$1] }.prefix(30).filter { !found[$0].isLeftOut }
      for part in largest {
        let others = family.filter { $0 != part }.map { curves[$0] }
        found[part].isLeftOut = parts(of: curves[part], among: others, least: isNamedAsSum(name(part)) ? 1 : 2) != nil
      }
      guard let total = largest.first, found[total].isLeftOut || isWhole(name(total)) else { return }
      let rest = family.filter { $0 != total && !found[$0].isLeftOut }
      if !rest.isEmpty, !found[total].isLeftOut { found[total] = (true, ColumnChoice.doubtfulSum) }
      guard let excess = excess(of: rest.map { all[$0].series }, over: all[total].series, named: name(total)) else {
        return
      }
      for part in excess.dropped.isEmpty ? [total] : excess.dropped.map({ rest[$0] }) {
        found[part] = (true, excess.doubt)
      }
      if excess.dropped.count == rest.count { found[total] = (false, nil) }
    }
    for label in all.first?.labels.indices ?? 0..<0 {
      // determinism: the families are disjoint.
      for family in Dictionary(grouping: all.indices, by: { all[$0].labels[..<label] + all[$0].labels[(label + 1)...] })
        .values
      {
        find(in: family) { all[$0].labels[label] }
      }
    }
    find(in: all.indices.filter { !found[$0].isLeftOut }) { _ in "" }
    return found
  }

  /// Whether a name suits a sum, so that leaving it out needs no warning.
  static func isNamedAsSum(_ name: String) -> Bool {
    name.split { !$0.isLetter && $0 != "*" }.contains { CellWords.isTotal(String($0)) || CellWords.isAll(String($0)) }
  }
}
