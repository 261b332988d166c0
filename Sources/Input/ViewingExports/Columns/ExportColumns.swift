import TextFormats

/// The columns that are read from a file: those that the user names, and otherwise the best by names and values.
struct ExportColumns {
  struct Column {
    let index: Int
    let name: String
    var unit: StatedUnit?
    /// Whether its role or its unit was inferred from the values.
    var isGuess = false
    /// Whether its values show their units, as `1:02:03`, `25 min` and `3.2 Mbit/s` do.
    var hasUnits = false
  }

  let samples: [ColumnSample]
  let vendor: Vendor?
  let options: ExportOptions
  /// The header.
  let place: InputPlace
  private var columns: [ColumnRole: Column] = [:]
  /// The columns that the user has given, as `--columns` names them.
  private var givenOptions: [ColumnRole: String] = [:]
  /// The column with the time of day or the hour, where the time column has only the date.
  var timeOfDay: Column?
  /// The columns of the series and the season, where the title is only the name of an episode.
  var titlePrefixes: [Int] = []
  /// The column with a name for people, where the title is an id.
  var titleLabel: Int?
  /// The value of the event column in the rows that are plays.
  private(set) var startEvent: String?
  /// Whether a row sums up several plays.
  var hasCounts = false
  /// The mean watch time, where it and their sum give the number of plays.
  private(set) var meanBesideSum: Column?

  subscript(role: ColumnRole) -> Column? {
    get { columns[role] }
    set { columns[role] = newValue }
  }

  init(_ rows: any ExportRows, options: ExportOptions, source: String) throws(InputError) {
    samples = ColumnSample.all(of: rows)
    vendor = Vendor(keys: samples.map(\.key))
    place = InputPlace(source: source, line: max(1, rows.line))
    self.options = options
    try takeGivenColumns()
    try takeColumnsByName()
    try chooseTimeAndTitle()
    chooseSite()
    chooseDuration()
    choosePosition()
    chooseStreamType()
    chooseMediaType()
    if self[.watch] != nil {
      if self[.plays] == nil, self[.meanWatch]?.unit != nil { meanBesideSum = self[.meanWatch] }
      self[.meanWatch] = nil
    }
    chooseViewID()
    try chooseRowKind()
    chooseMeanOrSum()
    try chooseEvent()
    try refuseTruncatedTitles()
    warnOfGivenColumns()
  }

  func sample(_ role: ColumnRole) -> ColumnSample? { self[role].map { samples[$0.index] } }
  func isGiven(_ role: ColumnRole) -> Bool { options.columns[role] != nil }

  func column(_ sample: ColumnSample, isGuess: Bool = false) -> Column {
    let shown = sample.filled.lazy.compactMap(ExportCells.unit).first
    return Column(
      index: sample.index, name: sample.name, unit: shown ?? sample.meaning?.unit ?? vendor?.unit(of: sample.key),
      isGuess: isGuess, hasUnits: shown != nil)
  }

  /// The columns without a role.
  var unassigned: [ColumnSample] {
    let taken = ColumnRole.allCases.map { self[$0]?.index } + [timeOfDay?.index, titleLabel] + titlePrefixes
    return samples.filter { !taken.contains($0.index) }
  }

  /// The columns whose names suit a role and whose values do not contradict it, the best first.
  func candidates(_ role: ColumnRole) -> [ColumnSample] {
    let given = ColumnRole.allCases.filter { $0 != role && $0 != .media && isGiven($0) }.map { self[$0]?.index }
    // Vendors export every column, including those that a customer leaves empty.
    func rank(_ sample: ColumnSample) -> Int {
      (sample.meaning?.rank ?? 0) + (sample.content == .empty ? 2_000 : sample.filledShare < 0.5 ? 1_000 : 0)
    }
    return samples.filter {
      $0.meaning?.role == role && !given.contains($0.index) && (role.units.isEmpty || !$0.isFlag)
        && ($0.content != .date || role.units.isEmpty || role == .time || role == .endTime)
    }.sorted { rank($0) < rank($1) }
  }

  private mutating func takeGivenColumns() throws(InputError) {
    for role in ColumnRole.allCases {
      guard let given = options.columns[role], given.name != "none" else { continue }
      let index = samples.firstIndex { $0.key == TableLayout.key(given.name) } ?? UInt16(given.name).map { Int($0) - 1 }
      guard let index, samples.indices.contains(index) else {
        throw InputError(
          place, "there is no column '\(given.name)'",
          suggestion: NameSuggestion.phrase(for: given.name, in: samples.map(\.name)) ?? columnList)
      }
      var chosen = column(samples[index])
      if !chosen.hasUnits { chosen.unit = given.unit ?? chosen.unit }
      chosen.unit = chosen.unit.flatMap { role.units.first?.kind == $0.kind ? $0 : nil }
      self[role] = chosen
      givenOptions[role] = samples[index].option
    }
  }

  private mutating func takeColumnsByName() throws(InputError) {
    for role in ColumnRole.allCases where !isGiven(role) {
      guard let best = candidates(role).first else { continue }
      guard samples.count(where: { $0.key == best.key }) == 1 else {
        throw InputError(
          place, "the column '\(best.name)' appears twice", suggestion: advice([(role, nil, "\(best.index + 1)")]))
      }
      self[role] = column(best)
    }
    if !isGiven(.endTime), sample(.endTime)?.hasTimes == false { self[.endTime] = nil }
    // One value in all rows is a default, and no id.
    for role in [ColumnRole.view, .viewer] where !isGiven(role) {
      if let ids = sample(role), ids.distinct == 1, ids.filled.count >= 500 { self[role] = nil }
    }
  }

  /// Takes the site if most players report it, and else the country.
  private mutating func chooseSite() {
    if let site = sample(.site), !isGiven(.site), !site.values.isEmpty,
      self[.country] != nil ? isGiven(.country) || site.filledShare < 0.8 : site.filledShare < 0.2
    {
      self[.site] = nil
    }
    if self[.site] != nil { self[.country] = nil }
  }

  /// A column called duration is the length if it is the same in all rows of a title, and else the watch time.
  private mutating func chooseDuration() {
    let rank = ColumnRole.meanings["duration"]?.rank
    guard vendor != .tautulli, let title = sample(.title),
      let duration = candidates(.watch).first(where: { $0.key.contains("duration") && $0.meaning?.rank == rank }),
      !isGiven(.watch) || self[.watch]?.index != duration.index
    else { return }
    let isWatch = self[.watch]?.index == duration.index
    if isWatch { self[.watch]?.isGuess = true }
    let isLength =
      vendor == .youTube
      || duration.isDetermined(by: title) && (!isWatch || duration.isAttribute(of: title) || self[.plays] != nil)
    guard isLength, self[.length] == nil, !isGiven(.length) else { return }
    if isWatch { self[.watch] = nil }
    self[.length] = column(duration, isGuess: vendor != .youTube)
  }

  /// A column called position may be a rank, and is where the view ended if it is never less than the watch time.
  private mutating func choosePosition() {
    if !isGiven(.position), sample(.position)?.hasRanks(by: sample(.time)) == true { self[.position] = nil }
    guard let position = sample(.position), let watch = sample(.watch), !isGiven(.position), !isGiven(.endPosition),
      self[.endPosition] == nil, ["position", "offset"].contains(where: position.key.hasPrefix)
    else { return }
    let ratio = self[.watch]?.unit.flatMap { unit in self[.position]?.unit.map { unit.factor / $0.factor } } ?? 1
    let pairs = zip(position.numbers, watch.numbers).filter { $0 >= 0 && $1 > 0 }
    guard pairs.count >= 20, pairs.count(where: { $0 < 0.9 * ratio * $1 }) * 10 <= pairs.count else { return }
    self[.endPosition] = column(position, isGuess: true)
    self[.position] = nil
  }

  /// Prefers a column that shows live rows, even if its name is unknown.
  private mutating func chooseStreamType() {
    guard !isGiven(.live) else { return }
    let named = candidates(.live)
    let unnamed = unassigned.filter {
      $0.meaning == nil && $0.distinct <= 6 && $0.filled.contains(where: CellWords.isOnDemand)
    }
    func showsLive(_ sample: ColumnSample) -> Bool {
      sample.filled.contains { CellWords.isLive($0) || sample.isFlag && CellWords.truth($0) == true }
    }
    if let shown = (named + unnamed).first(where: showsLive) {
      self[.live] = column(shown, isGuess: shown.meaning == nil)
    }
  }

  /// Takes a column that shows music or other media without video, or else one whose name says that it might.
  private mutating func chooseMediaType() {
    guard !isGiven(.media) else { return }
    let named = (ColumnRole.mediaTypes + ColumnRole.contentTypes).compactMap { key in samples.first { $0.key == key } }
    let unnamed = unassigned.filter { sample in
      sample.meaning == nil && sample.distinct <= 8 && sample.filled.contains(where: CellWords.isVideo)
        && Set(sample.filled).count { CellWords.isVideo($0) || sample.isOtherMedia($0) } * 3 >= sample.distinct * 2
    }
    let shown = (named + unnamed).first(where: \.showsOtherMedia)
    self[.media] = (shown ?? named.first).map { chosen in
      column(chosen, isGuess: !named.contains { $0.index == chosen.index })
    }
  }

  /// A column called id is the view's only if it is not the title's, and does not number the rows of a table of counts.
  private mutating func chooseViewID() {
    guard let ids = sample(.view), ids.key == "id", !isGiven(.view), let title = sample(.title) else { return }
    if timeStep > 0 || self[.plays] != nil || ids.isDetermined(by: title) { self[.view] = nil }
  }

  /// A watch time beside a count is a mean if it does not grow with the count.
  private mutating func chooseMeanOrSum() {
    guard let plays = sample(.plays), let watch = sample(.watch), !isGiven(.watch), vendor == nil else { return }
    let rows = zip(plays.numbers, watch.numbers).filter { $0 > 0 && $1 > 0 }.sorted(by: <)
    guard rows.count >= 40 else { return }
    func medians(_ rows: ArraySlice<(Double, Double)>) -> (plays: Double, watch: Double) {
      (rows.map(\.0).sorted()[rows.count / 2], rows.map(\.1).sorted()[rows.count / 2])
    }
    let few = medians(rows.prefix(rows.count / 4))
    let many = medians(rows.suffix(rows.count / 4))
    guard many.plays >= 4 * few.plays, 0.5...1.5 ~= many.watch / few.watch else { return }
    self[.meanWatch] = column(watch, isGuess: true)
    self[.watch] = nil
  }

  /// Of a player's events, only the starts are plays; sessions with a watch time have it in their other events.
  private mutating func chooseEvent() throws(InputError) {
    guard let events = sample(.event) else { return }
    startEvent = CellWords.startEvent(among: events.filled)
    if isGiven(.event), startEvent == nil {
      throw InputError(place, "the column '\(events.name)' has no event like 'start' or 'play' in its first rows")
    }
    if !isGiven(.event), startEvent == nil || !hasCounts && self[.watch] != nil {
      self[.event] = nil
      startEvent = nil
    }
  }

  private func refuseTruncatedTitles() throws(InputError) {
    guard let ids = sample(.title), ids.hasTruncatedIDs else { return }
    throw roundedTitles(as: ids.filled[0], at: place)
  }

  func roundedTitles(as id: String, at place: InputPlace) -> InputError {
    InputError(
      place,
      "a spreadsheet has rounded the ids in the column '\(self[.title]?.name ?? "")', as in '\(id.shortened(to: 40))'",
      suggestion: "use the file as it was exported, or \(advice([(.title, nil, "COLUMN")]))")
  }

  /// Warns where the values contradict `--columns`.
  private func warnOfGivenColumns() {
    if isGiven(.plays), let plays = sample(.plays), plays.hasRanks(by: sample(.time)) {
      InputWarnings.post(place, "the column '\(plays.name)' is read as the plays, but its values look like ranks")
    }
    guard !hasCounts, self[.view] == nil, let title = sample(.title), let time = sample(.time) ?? sample(.endTime)
    else { return }
    for role in [ColumnRole.view, .viewer] where isGiven(role) && self[role] == nil {
      guard let ids = candidates(role).first, role == .view || timeStep == 0 else { continue }
      let views = ids.values.indices.filter { !ids.values[$0].isEmpty }.map {
        [ids.values[$0], title.values[$0], role == .view ? "" : time.values[$0]]
      }
      guard (views.count - Set(views).count) * 100 > views.count else { continue }
      InputWarnings.post(
        place, "the column '\(ids.name)' shows repeated views, which may count twice with \(role.rawValue)=none")
    }
  }

  /// A `--columns` option with some choices, and with what the user has already given for the other roles.
  func advice(_ choices: [(role: ColumnRole, unit: StatedUnit?, column: String)]) -> String {
    let given = ColumnRole.allCases.filter { role in isGiven(role) && !choices.contains { $0.role == role } }.map {
      (role: $0, unit: options.columns[$0]?.unit, column: givenOptions[$0] ?? "none")
    }
    let pairs = (given + choices).map { "\($0.role.rawValue)\($0.unit.map { "_" + $0.suffix } ?? "")=\($0.column)" }
    return "--columns \(pairs.joined(separator: ","))"
  }

  /// Whether times without a zone are UTC and not local times.
  var isUTC: Bool { vendor == .mux || sample(.time)?.key.hasSuffix("utc") == true }

  var columnList: String {
    "the columns are \(samples.prefix(30).map(\.name).joined(separator: ", ").shortened(to: 400))"
  }

  /// Each role with its column and unit.
  var summary: [String] {
    ColumnRole.allCases.compactMap { role in
      guard let column = self[role], samples[column.index].content != .empty else { return nil }
      if role == .endTime, self[.time] != nil, !watchesUntilEnd { return nil }
      if role == .media, !isGiven(.media), !samples[column.index].showsOtherMedia { return nil }
      var names = [column.name]
      if role == .time, let timeOfDay { names.append(timeOfDay.name) }
      if role == .title { names.insert(contentsOf: titlePrefixes.map { samples[$0].name }, at: 0) }
      let unit = role == .time || role == .endTime ? nil : column.unit?.suffix
      let notes = [unit, column.isGuess ? "guess" : nil].compactMap(\.self)
      return "\(role.rawValue)=\(names.joined(separator: " and "))"
        + (notes.isEmpty ? "" : " (\(notes.joined(separator: ", ")))")
    }
  }
}
