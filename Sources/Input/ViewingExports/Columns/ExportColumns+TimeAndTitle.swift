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
    try joinDateAndTimeOfDay()
  }

  // MARK: - The title

  /// Replaces a title column that lumps several titles together.
  private mutating func refineTitle() {
    guard var title = sample(.title) else { return }
    let named = candidates(.title).filter { $0.filledShare >= 0.5 }
    let ids = unassigned.filter {
      $0.meaning == nil && $0.isNamedAsID && $0.filledShare >= 0.9 && !belongsToOneView($0)
    }
    for other in named + ids where other.distinct > title.distinct {
      let repeats = other.distinct * 2 <= other.filled.count
      // An id stays, because its name may be translated or changed.
      let isFiner =
        title.isNamedAsID || vendor == .youTube
        ? title.distinct <= 2 && other.distinct > 5 && other.meaning != nil
          || namesEpisodes(other, of: title) && other.filled.count >= title.filled.count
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
    }
    titlePrefixes = unassigned.filter { part in
      guard [.text, .number].contains(part.content) else { return false }
      if !isID, ColumnRole.episodeParts.contains(part.key) {
        return
          !(part.isDetermined(by: title)
          && zip(title.values, part.values).allSatisfy { $1.isEmpty || $0.contains($1) })
      }
      // Films have no episode, and the episodes of each series may be numbered from 1.
      return !part.isDetermined(by: title)
        && (ColumnRole.episodeNumbers.contains(part.key)
          || namesEpisodes(part, of: title) && title.isDetermined(by: part))
    }.map(\.index)
  }

  /// Whether an id that splits the titles names their episodes, and not their renditions, views or rows.
  private func namesEpisodes(_ id: ColumnSample, of series: ColumnSample) -> Bool {
    guard id.isNamedAsID, id.meaning == nil || id.meaning?.role == .title else { return false }
    if id.key.contains("episode") || id.words.contains("ep") { return true }
    guard id.distinct < id.filled.count || timeStep > 0, !belongsToOneView(id) else { return false }
    return id.meaning != nil || sample(.length).map { $0.isAttribute(of: id) && !$0.isDetermined(by: series) } == true
  }

  /// Whether the rows of each value have one viewer, or follow each other closely and never return.
  private func belongsToOneView(_ id: ColumnSample) -> Bool {
    if let viewers = sample(.viewer), viewers.distinct > 5 { return viewers.isAttribute(of: id) }
    guard timeStep == 0, let times = sample(.time).map(ExportTimes.seconds(of:)) else { return false }
    let rows = zip(id.values, times).compactMap { value, time in time.map { (value, $0) } }.sorted {
      $0.1 < $1.1
    }
    guard let first = rows.first, let last = rows.last, last.1 - first.1 > 7_200 else { return false }
    let series = Dictionary(grouping: rows, by: \.0).values.filter { $0.count > 1 }
    return series.count { zip($0, $0.dropFirst()).allSatisfy { $1.1 - $0.1 <= 300 } } * 10 > series.count * 8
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

  /// - Throws: `InputError` if a time of day has no date, or several that it may belong to.
  private mutating func joinDateAndTimeOfDay() throws(InputError) {
    func isDateOnly(_ sample: ColumnSample) -> Bool {
      sample.content != .clock
        && (sample.filled.first.map { $0.count <= 8 || !$0.contains(":") && Double($0) == nil } == true
          || ExportTimes.step(of: sample) == 86_400)
    }
    func isHour(_ sample: ColumnSample) -> Bool {
      ["hour", "hourofday"].contains(sample.key)
        && (sample.content == .clock || sample.hasWholeNumbers && !sample.numbers.contains { $0 > 23 })
    }
    let named = [sample(.time)].compactMap(\.self) + candidates(.time)
    var date = named.first { $0.content != .clock && $0.content != .empty }
    if date == nil, let clock = sample(.time), clock.content == .clock {
      let dates = unnamedTimes
      guard dates.count == 1 else {
        throw InputError(
          place, "the column '\(clock.name)' has only the time of day, and no column is recognised as its date",
          suggestion: (dates.isEmpty ? ["COLUMN"] : dates.map(\.option)).map { advice([(.time, nil, $0)]) }
            .joined(separator: " or "))
      }
      date = dates[0]
      self[.time] = column(dates[0], isGuess: true)
    }
    guard let date, isDateOnly(date),
      let clock = named.first(where: { $0.content == .clock }) ?? samples.first(where: isHour)
        ?? samples.first(where: hasTimesOfDay)
    else { return }
    timeOfDay = column(clock)
    if self[.time]?.index != date.index { self[.time] = column(date) }
    if self[.watch]?.index == clock.index {
      self[.watch] = candidates(.watch).first { $0.index != clock.index }.map { column($0) }
    }
  }

  /// Whether a column like `clock` or `play_time` has times of day: they are too long for a view, or in order.
  private func hasTimesOfDay(_ sample: ColumnSample) -> Bool {
    guard sample.content == .clock, self[.plays] == nil,
      sample.meaning == nil || !isGiven(.watch) && ["viewtime", "playtime", "watchtime"].contains(sample.key),
      !ColumnRole.allCases.contains(where: { isGiven($0) && self[$0]?.index == sample.index })
    else { return false }
    let times = sample.filled.compactMap { Array($0.utf8).withUnsafeBytes(DateText.readTimeOfDay) }
    guard times.count * 100 >= sample.filled.count * 99, sample.distinct >= 10 else { return false }
    let falls = zip(times, times.dropFirst()).count(where: >)
    let rises = zip(times, times.dropFirst()).count(where: <)
    // `12:30` may be minutes and seconds.
    let hasHours = sample.filled.allSatisfy { $0.count { $0 == ":" } == 2 || ExportCells.seconds(ofClock: $0) == nil }
    let isLong = hasHours && times.sorted()[times.count / 2] >= 6 * 3_600_000_000
    // Daily sums of watch time may be long or sorted too, but there a title has one row a day.
    let rows = zip(self.sample(.time)?.values ?? [], self.sample(.title)?.values ?? []).map { [$0, $1] }
    return Set(rows).count * 10 < rows.count * 9 && (isLong || min(falls, rises) * 10 <= max(falls, rises))
      || sample.meaning == nil
        && ["clock", "tod", "timeofday", "uhrzeit", "zeit", "heure", "hora"].contains(sample.key)
  }

  // MARK: - Tables that are not recognised

  private var notRecognised: InputError {
    let missing = [ColumnRole.time, .title].filter { self[$0] == nil && ($0 == .title || self[.endTime] == nil) }
    guard samples.count(where: { ExportTimes.isDate($0.name) }) < 3 else {
      return InputError(
        place, "the table has a column for each date", suggestion: "unpivot it into the columns date, title and plays")
    }
    let time = sample(.time) ?? unnamedTimes.first
    let title = sample(.title) ?? unnamedTitles.first
    if time != nil, title == nil, samples.count == 2, let count = sample(.plays) {
      return InputError(
        place, "the table has no titles, and '\(count.name)' may count requests, plays or concurrent viewers",
        suggestion: "for concurrent viewers, give --columns viewers=\(count.option); plays need a column of titles")
    }
    let choices = missing.map {
      (role: $0, unit: StatedUnit?.none, column: ($0 == .time ? time : title)?.option ?? "COLUMN")
    }
    return InputError(
      place,
      "no column is recognised as the \(missing.map(\.rawValue).joined(separator: " or the ")); \(columnList)",
      suggestion: "start from \(advice(choices + proposedAmounts(time: time, title: title)))")
  }

  /// The count and the watch time that the values support; `COLUMN` leaves a choice open.
  private func proposedAmounts(time: ColumnSample?, title: ColumnSample?)
    -> [(role: ColumnRole, unit: StatedUnit?, column: String)]
  {
    let numbers = unassigned.filter { number in
      number.meaning == nil && [.number, .clock].contains(number.content) && !number.hasTimes && !number.isNamedAsID
        && !hasTimesOfDay(number) && title.map(number.isAttribute) != true
    }
    let amounts = numbers.filter { $0.mayBeAmount(time: time) }
    func choice(_ role: ColumnRole, among found: [ColumnSample]) -> (ColumnRole, StatedUnit?, String) {
      found.count == 1 ? (role, role == .watch ? found[0].namedUnit : nil, found[0].option) : (role, nil, "COLUMN")
    }
    let durations = amounts.filter(\.isNamedAsDuration)
    let mayBeSums =
      time.map(ExportTimes.step) ?? 0 > 0 && !namesViewers
      && !samples.contains { $0.content == .clock && $0.meaning?.role == .time || hasTimesOfDay($0) }
    var choices: [(role: ColumnRole, unit: StatedUnit?, column: String)] = []
    if mayBeSums, self[.plays] == nil {
      let counts = amounts.filter(\.mayBeCount)
      let named = counts.filter(\.isNamedAsCount)
      if !named.isEmpty || self[.watch] == nil && (!counts.isEmpty || durations.isEmpty && !numbers.isEmpty) {
        choices.append(choice(.plays, among: named.isEmpty ? counts : named))
      }
    }
    let watches = durations.isEmpty && !mayBeSums ? amounts.filter { !$0.isNamedAsCount } : durations
    if self[.watch] == nil, self[.meanWatch] == nil, !watches.isEmpty { choices.append(choice(.watch, among: watches)) }
    return choices
  }
}
