package import TextFormats

// Decides which columns and rows of a table of viewers are channels.
extension AudienceExport {
  /// The channels, and the columns that they were read from.
  ///
  /// - Parameters:
  ///   - name: the name or number of the column; `nil` to choose it.
  ///   - option: how the user names it, for messages.
  ///   - label: that of the only channel to return.
  ///   - wantsOne: whether the caller needs a single curve.
  package func channels(column name: String?, option: String, label: String? = nil, wantsOne: Bool = false)
    throws(InputError)
    -> (series: [AudienceSeries], columns: [String], sums: [String])
  {
    if clock == .timesOfDay, name ?? label == nil, case let days = columns.filter(\.isNamedAsDay),
      days.count > max(1, columns.count / 2)
    {
      throw InputError(columnsOfDays: days.map(\.name), source: source.source)
    }
    let named = columns.filter { $0.name == label }
    let choice = ColumnChoice(name == nil && named.isEmpty ? withoutRunningTotals : named, wantsOne: wantsOne)
    var chosen = name == nil ? choice.columns : columns.filter { $0.name == name?.shortened(to: 60) }
    if let name, chosen.isEmpty {
      chosen = columns.filter { TableLayout.key($0.name) == TableLayout.key(name) || Int(name) == $0.index + 1 }
    }
    guard chosen.count == 1 || chosen.count > 1 && (groups.count == 1 || labels.allSatisfy(\.namesPlaces)) else {
      let problem =
        name.map { "there is no column of numbers '\($0.shortened(to: 60))'" }
        ?? (chosen.isEmpty
          ? "the table has a running total, and no column of concurrent viewers"
          : "it is not clear which column has the concurrent viewers: "
            + chosen.prefix(3).map { "'\($0.name)' reaches \(NumberText.shortest($0.largest))" }.joined(separator: ", "))
      throw InputError(source, problem, suggestion: "set \(option) to one of \(Self.list(columnNames))")
    }
    var series: [AudienceSeries] = []
    var doubts = choice.doubts + doubtfulLabels.map { ($0, "ignored, but may name sources whose viewers add up") }
    for column in chosen where column.isTraffic && name == nil {
      // A stored scenario must still open.
      guard wantsOne else {
        throw InputError(
          source, "'\(column.name)' measures requests or traffic, not concurrent viewers",
          suggestion: "export the viewers; if these are viewers, set \(option) to '\(column.name)'")
      }
      doubts.append((column.name, ColumnChoice.doubtfulChannel))
    }
    doubts += labels.flatMap(\.texts).filter { label ?? $0 == $0 && AudienceColumn.namesTraffic($0) }.map {
      ($0, ColumnChoice.doubtfulChannel)
    }
    var sums: [String] = []
    let totals = choice.totals.compactMap { column -> AudienceSeries? in
      let parts = groups.compactMap { try? AudienceSeries(column.name, rows: $0.rows, of: column, in: self) }
      return parts.dropFirst().reduce(into: parts.first) { $0?.add($1) }
    }
    var missing: [(name: String, rows: [Int])] = []
    for column in chosen {
      var parts: [(labels: [String], series: AudienceSeries)] = []
      for (labels, rows) in groups {
        let name = chosen.count > 1 || labels.first ?? "" == "" ? column.name : labels[0]
        guard label ?? name == name, let own = try AudienceSeries(name, rows: rows, of: column, in: self) else {
          continue
        }
        parts.append((labels, own))
      }
      for ((labels, own), (isSum, doubt)) in zip(parts, AudienceSums.review(parts)) {
        let name = chosen.count > 1 && groups.count == 1 ? own.name : labels.joined(separator: ", ")
        // A total may include channels that the table does not list.
        if isSum || chosen.count > 1 && own.name != label && AudienceSums.isWhole(own.name) {
          sums.append(name)
          doubts.removeAll { $0.name == name }
          if doubt != nil || !isSum || !AudienceSums.isNamedAsSum(name) {
            doubts.append((name, doubt ?? ColumnChoice.doubtfulSum))
          }
          continue
        }
        if case let rows = own.rowsWithMissingData, !rows.isEmpty { missing.append((own.name, rows)) }
        if groups.count > 1, let index = series.firstIndex(named: own.name) {
          series[index].add(own)
        } else {
          series.append(own)
        }
      }
    }
    let relays = AudienceSeries.relays(in: series)
    warn(aboutMissing: missing.filter { part in !relays.joined().contains { series[$0].name == part.name } })
    if chosen.count > 1, let total = totals.max(by: { $0.size < $1.size }),
      let excess = AudienceSums.excess(of: series, over: total, named: total.name)
    {
      let dropped = excess.dropped.map { series[$0].name }
      series.removeAll { dropped.contains($0.name) }
      if series.isEmpty { (series, chosen) = ([total], choice.totals.filter { $0.name == total.name }) }
      sums = sums.filter { $0 != series[0].name } + dropped
      doubts =
        doubts.filter { $0.name != total.name || !CellWords.isTotal($0.name) }
        + (dropped.isEmpty ? [total.name] : dropped).map { ($0, excess.doubt) }
    }
    if totals.isEmpty, sums.isEmpty, let start = AudienceSums.secondBreakdown(in: series) {
      let doubt = "read as channels, but they add up to the others, so each viewer may count twice"
      doubts += series[start...].map { ($0.name, doubt) }
    }
    let sizes = series.map(\.size)
    let wholeSize = sizes.reduce(0, +)
    for (own, size) in zip(series, sizes)
    where series.count > 1 && size > 0.48 * wholeSize && AudienceSums.isNamedAsSum(own.name) {
      doubts.append((own.name, "read as a channel, but may include the others"))
    }
    for (treatment, all) in Dictionary(grouping: doubts, by: \.treatment).sorted(by: { $0.key < $1.key }) {
      InputWarnings.post(
        source, "\(Self.list(Set(all.map(\.name)).sorted(), limit: 50)): \(treatment)",
        suggestion: "if that is wrong, edit the table, or choose one column with \(option)")
    }
    guard !series.isEmpty else {
      throw InputError(
        source, "the table has no channel" + (label.map { " '\($0.shortened(to: 60))'" } ?? ""),
        suggestion: "it has \(Self.list(groups.count > 1 ? labels[0].texts : columnNames))")
    }
    return (AudienceSeries.joiningRelays(series).map(\.overIntervals), chosen.map(\.name), sums)
  }

  private func warn(aboutMissing parts: [(name: String, rows: [Int])]) {
    guard let firstRow = parts.compactMap({ $0.rows.min() }).min() else { return }
    let names = Self.list(Set(parts.map(\.name)).sorted())
    let cells = parts.reduce(0) { $0 + $1.rows.count }
    let subject = cells == 1 ? "a cell without a number counts" : "\(cells) cells without a number count"
    InputWarnings.post(
      place(ofRow: firstRow), "\(names): \(subject) as no viewers, which lowers the viewing hours",
      suggestion: "fill in the viewers, or 0 for a time off air")
  }

  package static func list(_ names: [String], limit: Int = 5) -> String {
    names.prefix(limit).map { "'\($0.shortened(to: 30))'" }.joined(separator: ", ")
      + (names.count > limit ? " and \(names.count - limit) more" : "")
  }
}
