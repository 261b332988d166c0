import TextFormats

// The two columns that every export needs.

extension ExportColumns {
  /// - Throws: `InputError` with a `--columns` line if the values leave a choice, or if neither has a known name.
  mutating func chooseTimeAndTitle() throws(InputError) {
    if !isGiven(.title) { refineTitle() }
    if !isGiven(.time) { refineTime() }
    let hasTime = self[.time] != nil || self[.endTime] != nil
    if self[.title] == nil, !isGiven(.title), hasTime, case let found = unnamedTitles, found.count == 1,
      found[0].distinct >= 3, found[0].distinct * 5 <= found[0].filled.count * 4
    {
      self[.title] = column(found[0], isGuess: true)
    }
    if self[.time] == nil, !isGiven(.time), self[.title] != nil, case let found = unnamedTimes, found.count == 1 {
      self[.time] = column(found[0], isGuess: true)
    }
    guard self[.time] != nil || self[.endTime] != nil, self[.title] != nil else { throw notRecognised }
    joinDateAndTimeOfDay()
  }

  // MARK: - The title

  /// Replaces a title column that lumps several titles together.
  private mutating func refineTitle() {
    guard var title = sample(.title) else { return }
    let named = candidates(.title).filter { $0.filledShare >= 0.5 }
    let ids = unassigned.filter { $0.meaning == nil && $0.isNamedAsID && $0.filledShare >= 0.9 }
    for other in named + ids where other.distinct > title.distinct {
      let repeats = other.distinct * 2 <= other.filled.count
      // An id stays, because its name may be translated or changed.
      let isFiner =
        title.isNamedAsID || vendor == .youTube
        ? title.distinct <= 2 && other.distinct > 5 && other.meaning != nil
        : other.meaning != nil || repeats && other.distinct <= 3 * title.distinct
      if isFiner, title.isDetermined(by: other) { title = other }
    }
    // Some title is played twice in hundreds of sessions, so an id that never repeats is that of the row.
    if title.distinct >= 200, title.distinct == title.filled.count, timeStep == 0, self[.plays] == nil {
      title = named.first { $0.distinct * 2 <= $0.filled.count } ?? title
    }
    if title.index != self[.title]?.index { self[.title] = column(title, isGuess: true) }
    let isID = title.isNamedAsID || vendor == .youTube
    if isID {
      titleLabel = named.first { !$0.isNamedAsID && $0.index != title.index && $0.content == .text }?.index
    } else {
      titlePrefixes = unassigned.filter { part in
        ColumnRole.episodeParts.contains(part.key) && [.text, .number].contains(part.content)
          && !(part.isDetermined(by: title)
            && zip(title.values, part.values).allSatisfy { $1.isEmpty || $0.contains($1) })
      }.map(\.index)
    }
  }

  /// The columns of unknown names that may be the title, the likeliest first.
  private var unnamedTitles: [ColumnSample] {
    func repeats(_ sample: ColumnSample) -> Int { sample.distinct * 5 <= sample.filled.count * 4 ? sample.distinct : 0 }
    return unassigned.filter {
      $0.meaning == nil && ($0.content == .text || $0.content == .number && $0.isNamedAsID) && $0.filledShare >= 0.5
    }.sorted { repeats($0) > repeats($1) }
  }

  // MARK: - The time

  /// Passes over a column that has no times, or that dates the title.
  private mutating func refineTime() {
    func suits(_ sample: ColumnSample) -> Bool {
      guard sample.content != .text, sample.content != .clock else { return false }
      if sample.content == .number, !sample.numbers.contains(where: { ExportTimes.seconds(number: $0) != nil }) {
        return false
      }
      return sample.distinct < 3 || self.sample(.title).map(sample.isAttribute) != true
    }
    guard let first = sample(.time), first.content != .clock, !suits(first) else { return }
    if let other = candidates(.time).first(where: { $0.content != .empty && suits($0) }) {
      self[.time] = column(other)
    } else if case let found = unnamedTimes, found.count == 1 {
      self[.time] = column(found[0], isGuess: true)
    }
  }

  /// The columns of unknown names that may be the time of the play.
  private var unnamedTimes: [ColumnSample] {
    unassigned.filter { sample in
      sample.meaning == nil && sample.hasTimes && sample.filledShare >= 0.5
        && !["publish", "upload", "release", "export"].contains { sample.key.contains($0) }
        && (sample.distinct < 3 || self.sample(.title).map(sample.isAttribute) != true)
    }
  }

  private mutating func joinDateAndTimeOfDay() {
    func isDateOnly(_ sample: ColumnSample) -> Bool {
      sample.content != .clock
        && sample.filled.first.map { $0.count <= 8 || !$0.contains(":") && Double($0) == nil } == true
    }
    func isHour(_ sample: ColumnSample) -> Bool {
      ["hour", "hourofday"].contains(sample.key)
        && (sample.content == .clock || sample.hasWholeNumbers && !sample.numbers.contains { $0 > 23 })
    }
    let named = [sample(.time)].compactMap(\.self) + candidates(.time)
    guard let clock = named.first(where: { $0.content == .clock }) ?? samples.first(where: isHour),
      let date = named.first(where: { $0.content != .clock }), isDateOnly(date)
    else { return }
    timeOfDay = column(clock)
    self[.time] = column(date)
  }

  // MARK: - Tables that are not recognised

  @_optimize(none)
  private var notRecognised: InputError {
    let missing = [ColumnRole.time, .title].filter { self[$0] == nil && ($0 == .title || self[.endTime] == nil) }
    guard samples.count(where: { ExportTimes.isDate($0.name) }) < 3 else {
      return InputError(
        place, "the table has a column for each date", suggestion: "unpivot it into the columns date, title and plays")
    }
    var pairs = missing.map { role in
      "\(role.rawValue)=" + ((role == .time ? unnamedTimes : unnamedTitles).first?.option ?? "COLUMN")
    }
    let amounts = unassigned.filter {
      $0.meaning == nil && ($0.content == .number || $0.content == .clock) && !$0.hasTimes && !$0.isNamedAsID
    }
    if self[.watch] == nil, self[.plays] == nil, let amount = amounts.first {
      let hasOnlyDates = (sample(.time) ?? unnamedTimes.first).map { ExportTimes.step(of: $0) == 86_400 } ?? false
      pairs.append("\(hasOnlyDates && amount.hasWholeNumbers ? "plays" : "watch")=\(amount.option)")
    }
    return InputError(
      place,
      "no column is recognised as the \(missing.map(\.rawValue).joined(separator: " or the ")); \(columnList)",
      suggestion: "start from --columns \(pairs.joined(separator: ","))")
  }
}
