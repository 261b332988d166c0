/// Chooses the columns of a table of viewers that are channels.
///
/// Values show sums and other units. Names decide between the measures of one subject, such as its plays and its viewers.
struct ColumnChoice {
  private(set) var columns: [AudienceColumn]
  /// The columns that may have been misread, by what was done with them.
  private(set) var doubts: [(name: String, treatment: String)] = []

  /// The columns that add up others, or are named so.
  private(set) var totals: [AudienceColumn] = []

  /// - Parameter wantsOne: whether a sum is taken for its parts, if it alone is named as the audience.
  init(_ all: [AudienceColumn], wantsOne: Bool) {
    columns = all
    guard all.count > 1 else { return }
    for column in all
    where column.isTraffic || column.isNamedAsOtherUnit && (column.isBitRate || column.differsInKind(from: all)) {
      let isCertain = column.isBitRate || all.contains(where: \.isNamedAsAudience)
      leaveOut(column, isCertain ? nil : Self.doubtfulUnit)
    }
    let parts = removeSums(wantsOne: wantsOne)
    // An audience rises and falls, so a constant beside one describes the query, unless its name or a sum says otherwise.
    for column in columns where column.isConstant && !column.isNamedAsAudience && !parts.contains(column.index) {
      guard columns.contains(where: { !$0.isConstant && $0.largest > 0 }) else { break }
      leaveOut(column, all.contains(where: \.isNamedAsAudience) ? nil : "left out as a constant, and no audience")
    }
    totals += columns.filter { AudienceSums.isWhole($0.name) }
    chooseMeasure()
    for column in columns where columns.count > 1 && column.differsInKind(from: columns) {
      if column.hasFractions {
        leaveOut(column, Self.doubtfulUnit)
      } else {
        doubts.append((column.name, Self.doubtfulChannel))
      }
    }
  }

  static let doubtfulSum = "left out as a sum of other channels"
  private static let doubtfulUnit = "left out as another unit than viewers"
  static let doubtfulChannel = "read as a channel, but may be another measure"

  private mutating func leaveOut(_ column: AudienceColumn, _ doubt: String? = nil) {
    guard columns.count > 1 else { return }
    columns.removeAll { $0.index == column.index }
    if let doubt { doubts.append((column.name, doubt)) }
  }

  /// - Returns: the indices of the columns that are part of a sum.
  private mutating func removeSums(wantsOne: Bool) -> [Int] {
    var summed: [Int] = []
    for column in columns {
      let others = columns.filter { $0.index != column.index }
      let isNamed = AudienceSums.isNamedAsSum(column.name) || column.subject.isEmpty
      guard let found = AudienceSums.parts(of: column.values, among: others.map(\.values), least: isNamed ? 1 : 2)
      else {
        continue
      }
      let parts = found.map { others[$0] }
      if !column.isConstant { summed += parts.map(\.index) }
      // New and returning viewers are no channels.
      if column.isPlainAudience, wantsOne || parts.contains(where: \.subject.isEmpty) {
        for part in parts where !part.isPlainAudience { leaveOut(part) }
      } else if parts.allSatisfy({ !$0.subject.isEmpty || $0.rank == .unknown }) || !isNamed {
        leaveOut(column, isNamed ? nil : Self.doubtfulSum)
        totals.append(column)
      }
    }
    return summed
  }

  private mutating func chooseMeasure() {
    let all = columns
    let best = all.filter { column in
      !all.contains { $0.subject == column.subject && $0.preference.lexicographicallyPrecedes(column.preference) }
    }
    let audiences = best.filter(\.isNamedAsAudience)
    let subjects = best.filter { !$0.subject.isEmpty || $0.rank == .unknown }
    if let plain = best.first(where: \.isPlainAudience), !audiences.contains(where: { $0.rank < plain.rank }),
      audiences.count <= 2 || plain.rank == .concurrent
    {
      columns = best.filter(\.isPlainAudience)
    } else if let rank = audiences.map(\.rank).min() {
      // Beside `News viewers` and `Sport viewers`, `Max viewers` is a channel too.
      columns = audiences.filter {
        !$0.subject.isEmpty || rank > .concurrent && $0.words.count > 1 && audiences.count > 2
      }
    } else {
      columns = subjects.count > 1 || subjects.count == best.count ? subjects : best.filter(\.subject.isEmpty)
    }
    let hasChannels = columns.contains { !$0.subject.isEmpty }
    for column in all {
      if columns.contains(where: { $0.index == column.index }) {
        let isCount = column.rank < .unknown && column.words.last != column.subject.last
        let isMeasure =
          column.subject.isEmpty || audiences.isEmpty && (isCount || column.isNamedAsOtherUnit)
        if columns.count > 1, isMeasure { doubts.append((column.name, Self.doubtfulChannel)) }
      } else if column.subject.isEmpty ? hasChannels : !columns.contains(where: { $0.subject == column.subject }),
        hasChannels || column.isNamedAsAudience || columns[0].rank > .concurrent && !column.isNamedAsOtherUnit
      {
        doubts.append((column.name, "left out as another measure, but may be a channel"))
      }
    }
  }
}
