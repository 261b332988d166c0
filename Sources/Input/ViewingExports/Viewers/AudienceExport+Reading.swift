package import TextFormats

// Recognises a table of viewers, and finds out what its columns are.
extension AudienceExport {
  /// What CloudWatch has measured in each column.
  private static func metrics(of input: TextInput) throws -> [Substring] {
    let lines = String(decoding: try input.sample().text.prefix(16_384), as: UTF8.self).lowercased()
    return lines.split(whereSeparator: \.isNewline).first { $0.contains("full label") }?.split { ",;\t".contains($0) }
      ?? []
  }

  private static func rows(of input: TextInput) throws -> any ExportRows {
    let words = ["concurren", "simultan", "ccv", "viewers", "audience", "plays", "views", "value"]
    // CloudWatch describes its metrics in several rows, of which the last has the user's labels.
    let isCloudWatch = try !metrics(of: input).isEmpty
    let hints = TableLayout.Hints(allowsBareData: true) { key in
      isCloudWatch ? key == "label" : AudienceTimes.isName(key) || words.contains { key.contains($0) }
    }
    return try input.exportRows(givenNames: [], hints: hints)
  }

  /// Whether the beginning of a text is such a table, and not sessions, counts of plays or a log.
  package static func recognises(_ sample: [UInt8]) -> Bool {
    guard let rows = try? rows(of: TextInput(decoded: sample)), rows.names.count > 1,
      !rows.names.map(TableLayout.key).contains(where: {
        $0 != "id" && [.view, .viewer].contains(ColumnRole.meanings[$0]?.role)
      })
    else { return false }
    let samples = ColumnSample.all(of: rows)
    let time = AudienceTimes(samples, order: nil, keepsZones: false)
    let others = samples.filter { !time.uses($0) && $0.content != .empty }
    let roles = Set(others.compactMap(\.meaning?.role))
    let numbers = others.compactMap(AudienceColumn.init)
    let stepS = time.timeOfDay == nil ? ExportTimes.step(of: samples[time.column]) : 0
    let hasPlays = !roles.isDisjoint(with: [.watch, .meanWatch, .plays])
    guard let best = numbers.map(\.rank).min(), stepS < 86_400, !hasPlays || !roles.contains(.title) else {
      return false
    }
    // A number for each title and hour may also count its plays.
    let mayBePlays =
      roles.contains(.title) && time.end == nil && !others.contains { AudienceLabels($0).namesChannels }
      && (stepS > 0 || best > .viewers && time.timeOfDay.map { samples[$0].hasWholeHours } == true)
    if mayBePlays, best >= .viewers { return false }
    if best <= .viewers, !roles.contains(.view), time.end == nil || time.hasAdjacentIntervals { return true }
    let texts = others.filter { AudienceColumn($0) == nil && !$0.isIndex && !$0.hasTimes && $0.filledShare > 0.5 }
    let labels = texts.filter { $0.distinct > 3 || $0.meaning != nil || numbers.count == 1 }
    let hasAudience = numbers.contains { column in
      let own = samples[column.index]
      return own.distinct > 1 && own.meaning == nil && !own.isNamedAsCount && !column.isNamedAsOtherUnit
    }
    guard !hasPlays || numbers.count(where: { $0.rank == .unknown }) > 1,
      hasAudience && !hasPlays || time.end == nil && labels.allSatisfy({ AudienceLabels($0).namesPlaces })
    else { return false }
    return [labels, texts].contains { time.isRegular(in: samples, for: $0) }
  }

  /// - Parameter zone: into which the times are converted; `nil` to take them as they are written.
  package init(_ input: TextInput, zone: LocalTime?, dateOrder: DateOrder? = nil) throws {
    let metrics = try Self.metrics(of: input)
    let rows = try Self.rows(of: input)
    let samples = ColumnSample.all(of: rows)
    let source = InputPlace(source: input.source)
    guard !rows.sample.isEmpty else { throw InputError(source, "the table has no rows") }
    try rows.refuseColumnsOfDates(source: input.source)
    var time = AudienceTimes(samples, order: dateOrder, keepsZones: zone != nil)
    let others = samples.filter { !time.uses($0) }
    var end = time.end.map { AudienceTimes([samples[$0]], order: dateOrder, keepsZones: zone != nil) }
    var columns = others.compactMap(AudienceColumn.init)
    let columnNames = columns.filter { !$0.name.isEmpty || samples[$0.index].content != .empty }.map(\.name)
    for index in columns.indices where metrics.count == samples.count {
      columns[index].isTraffic = AudienceColumn.namesTraffic(String(metrics[columns[index].index]))
    }
    let labels = others.filter { AudienceColumn($0) == nil && !$0.hasTimes && !$0.isIndex }.map(AudienceLabels.init)
    self.init(clock: time.clock, source: source, columnNames: columnNames, columns: columns, labels: labels)
    try read(rows, samples: samples, time: &time, end: &end)
    if let zone { try convert(to: zone, hasZone: time.hasZone) }
  }

  private mutating func convert(to zone: LocalTime, hasZone: Bool) throws(InputError) {
    guard clock != .elapsed else { return InputWarnings.post(source, "the time zone has no effect on elapsed times") }
    guard clock == .dates || zone.isFixed else {
      throw InputError(source, "the times have no date, which \(zone.name) needs", suggestion: "an offset, like +02:00")
    }
    if !hasZone, zone.name != LocalTime.utc.name {
      InputWarnings.post(
        source, "the times have no zone, so they were read as UTC and converted to \(zone.name)",
        suggestion: "omit the time zone if they are local times")
    }
    shift(to: zone)
  }
}
