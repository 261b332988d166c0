import TextFormats

// Infers the units that column names do not state, from the size of the values.
//
// A unit is accepted only if no other one is plausible.
extension ValueHistograms {
  /// Gives every column with values its unit.
  ///
  /// - Throws: `InputError` if several units are plausible, or none is.
  func resolve(_ columns: inout ExportColumns) throws(InputError) {
    let source = columns.place.source
    if columns.hasCounts, columns[.plays] == nil, let sum = columns[.watch], sum.unit == nil {
      throw InputError(
        InputPlace(source: source, path: "column \(sum.index + 1)"),
        "'\(sum.name)' seems to sum up the watch time of several sessions, and has no unit",
        suggestion: Self.options(columns, .watch, ColumnRole.watch.units, sum) + ", or --rows sessions")
    }
    // Without a count, the rows hold a mean whose unit is known.
    let watch = columns.hasCounts && columns[.plays] == nil ? Histogram() : self.watch
    let watchRole: ColumnRole = columns[.watch] == nil ? .meanWatch : .watch
    func units(_ role: ColumnRole, _ value: Double?, in plausible: ClosedRange<Double>) -> [StatedUnit] {
      guard let value, let column = columns[role] else { return [] }
      guard let unit = column.unit else { return role.units.filter { plausible ~= value * $0.factor } }
      if columns.vendor == nil, !(plausible.lowerBound / 3...plausible.upperBound * 3).contains(value * unit.factor) {
        InputWarnings.post(
          InputPlace(source: source),
          "the column '\(column.name)' is read as \(unit.label), but its values of about \(Self.text(value)) are unlikely",
          suggestion: Self.options(columns, role, role.units.filter { $0 != unit }, column))
      }
      return [unit]
    }
    func choose(_ role: ColumnRole, _ value: Double?, among units: [StatedUnit]) throws(InputError) {
      guard let value, var column = columns[role], column.unit == nil else { return }
      guard units.count == 1 else {
        let cause = units.isEmpty ? "fit no unit" : "may be \(units.map { $0.label }.joined(separator: " or "))"
        throw InputError(
          InputPlace(source: source, path: "column \(column.index + 1)"),
          "the unit of '\(column.name)' is ambiguous: its values of about \(Self.text(value)) \(cause)",
          suggestion: Self.options(columns, role, units.isEmpty ? role.units : units, column))
      }
      column.unit = units[0]
      column.isGuess = true
      columns[role] = column
    }

    var lengthUnits = units(.length, length.typical, in: 10...21_600)
    // Clips in milliseconds have the numbers of long films in seconds.
    let leastWatchS: Double = lengthUnits == [.seconds, .milliseconds] ? 1 : 10
    var watchUnits = units(watchRole, watch.typical, in: leastWatchS...14_400)
    if let watched = watch.typical, let whole = length.typical, !watchUnits.isEmpty, !lengthUnits.isEmpty {
      // The samples of a view are a tiny share of the title, which matters only if it decides between units.
      let isSettled =
        lengthUnits.count == 1
        && (watchUnits == [.milliseconds] || columns[watchRole]?.unit != nil && columns.isGiven(watchRole))
      func fit(_ watch: StatedUnit, _ length: StatedUnit) -> Bool {
        (isSettled ? 0 : 0.03)...1.5 ~= watched * watch.factor / (whole * length.factor)
      }
      watchUnits = watchUnits.filter { unit in columns[watchRole]?.unit != nil || lengthUnits.contains { fit(unit, $0) }
      }
      lengthUnits = lengthUnits.filter { unit in watchUnits.contains { fit($0, unit) } }
    }
    try choose(watchRole, watch.typical, among: watchUnits)
    try choose(.length, length.typical, among: lengthUnits)
    try choose(.bitrate, bitrate.typical, among: units(.bitrate, bitrate.typical, in: 90...80_000))
    let lengthS = length.typical.map { $0 * (columns[.length]?.unit?.factor ?? 1) }
    let positions = lengthS.map { 0.03 * $0...1.5 * $0 } ?? 10...14_400
    if columns[.position]?.unit == nil {
      try choose(.position, position.typical, among: units(.position, position.typical, in: positions))
    }
    // A view that began at the start ends at its watch time.
    guard columns[.endPosition]?.unit == nil, let watched = watch.typical else { return }
    let watchedS = watched * (columns[watchRole]?.unit?.factor ?? 1)
    let ends = units(.endPosition, endPosition.typical, in: 0.5 * watchedS...20 * watchedS)
    if ends.count == 1 || columns.isGiven(.endPosition) {
      try choose(.endPosition, endPosition.typical, among: ends)
    } else {
      columns[.endPosition] = nil
    }
  }

  private static func text(_ value: Double) -> String {
    NumberText.shortest(value < 10 ? (value * 1_000).rounded() / 1_000 : value.rounded())
  }

  private static func options(
    _ columns: ExportColumns, _ role: ColumnRole, _ units: [StatedUnit], _ column: ExportColumns.Column
  ) -> String {
    units.map { columns.advice([(role, $0, "\(column.index + 1)")]) }.joined(separator: " or ")
  }
}
