import TextFormats

// Whether a row is one session, or sums up several.

extension ExportColumns {
  /// Sets `hasCounts`, and finds a count of an unknown name.
  ///
  /// - Throws: `InputError` with the options that choose, if the values allow two readings.
  mutating func chooseRowKind() throws(InputError) {
    if options.rows == .sessions {
      guard !isGiven(.plays) || self[.plays] == nil else {
        throw InputError(InputPlace(source: "--rows sessions"), "a session has no count, but --columns names 'plays'")
      }
      self[.plays] = nil
      return
    }
    if options.rows == nil, !isGiven(.plays), countDescribesSessions { self[.plays] = nil }
    if self[.plays] == nil { try findCount() }
    hasCounts = hasCounts || self[.plays] != nil
    guard options.rows == nil else { return }
    try refuseListOfTitles()
    try refusePossibleViewers()
  }

  /// Several times a day, a number that is not named as the plays of a title may be its concurrent viewers.
  private func refusePossibleViewers() throws(InputError) {
    guard let plays = sample(.plays), !isGiven(.plays), timeStep < 86_400, !namesViewers, plays.distinct > 1,
      self[.watch] ?? self[.meanWatch] == nil,
      plays.meaning == nil
        ? !plays.isNamedAsCount : self[.title]?.isGuess == true && ["count", "sessions", "streams"].contains(plays.key)
    else { return }
    throw InputError(
      place, "'\(plays.name)' may count the plays that begin in each period, or the viewers who watch at once",
      suggestion: "\(advice([(.plays, nil, plays.option)])) or --columns viewers=\(plays.option)")
  }

  /// The time between rows if they have only dates or whole hours, and else 0.
  var timeStep: Double {
    guard let timeOfDay else { return (sample(.time) ?? sample(.endTime)).map(ExportTimes.step) ?? 0 }
    return samples[timeOfDay.index].hasWholeHours ? 3_600 : 0
  }

  /// The columns that may split the plays of a title and a time, such as the country and the device.
  var dimensions: [ColumnSample] {
    let named =
      [ColumnRole.site, .country, .device, .live, .event].compactMap(sample)
      + [sample(.media)].compactMap(\.self).filter { $0.index != self[.live]?.index }
    return named
      + unassigned.filter {
        [.text, .flag, .empty].contains($0.content) && $0.meaning?.role != .title
          && $0.distinct <= max(8, $0.values.count / 4)
      }
  }

  /// The columns besides the dimensions that may tell two rows of a title and a time apart, such as a city.
  var otherLabels: [ColumnSample] {
    let split = dimensions.map(\.index)
    return unassigned.filter { label in
      !split.contains(label.index) && sample(.title).map(label.isAttribute) != true
        && (label.content == .text || label.isNamedAsID && label.distinct < label.filled.count)
    }
  }

  /// Up to two columns that may be the id of a view with several rows; `ViewSamples` tests them on all rows.
  var possibleViewIDs: [ColumnSample] {
    guard !hasCounts, !isGiven(.view), timeStep == 0, self[.view] == nil || hasVisitIDs, let title = sample(.title)
    else { return [] }
    let ids = ([sample(.view)].compactMap(\.self) + unassigned).filter { id in
      (id.meaning == nil || id.meaning?.role == .view) && id.filledShare >= 0.9 && !id.hasTimes
        && (id.content == .text || id.hasWholeNumbers && (id.isNamedAsID || id.distinct * 2 <= id.filled.count))
        && id.distinct > title.distinct && title.isDetermined(by: id) && sample(.viewer)?.isDetermined(by: id) != false
    }
    // The id of a view repeats, and that of a row does not.
    return Array(
      ids.sorted { ($0.distinct, $0.isNamedAsID ? 0 : 1) < ($1.distinct, $1.isNamedAsID ? 0 : 1) }.prefix(2))
  }

  /// Whether the view's id may be that of a visit or of a file's row, so that each start is another view.
  var hasVisitIDs: Bool {
    !isGiven(.view)
      && (sample(.view)?.key == "id"
        || sample(.view)?.key == "sessionid" && sample(.time)?.key.contains("start") == true)
  }

  var namesViewers: Bool { [ColumnRole.view, .viewer].contains { sample($0)?.filled.isEmpty == false } }

  /// Whether the count stands beside single sessions, as a title's counter does, or as a 1 in every row.
  private var countDescribesSessions: Bool {
    guard let plays = sample(.plays), plays.content == .number else { return false }
    let isOne = plays.numbers.allSatisfy { !($0 > 1) } && self[.watch] != nil
    guard namesViewers else {
      let watches = zip(plays.numbers, sample(.watch)?.numbers ?? [])
      let isCounter =
        self[.watch] != nil && sample(.title).map(plays.isAttribute) == true
        || watches.count(where: >) * 2 > plays.numbers.count
      return (isOne || isCounter) && timeStep == 0 && plays.numbers.count >= 20
    }
    return isOne || sample(.view)?.filled.isEmpty == false || timeStep == 0
  }

  /// Whether no two rows share a title, a time and all dimensions, although so many sessions would now and then.
  private var lacksRepeats: Bool {
    guard let title = sample(.title), let time = sample(.time) ?? sample(.endTime) else { return false }
    let parts =
      [time] + dimensions.filter { !$0.isAttribute(of: title) }
      + [timeOfDay].compactMap { $0.map { samples[$0.index] } }
    // A row that joined downloads repeat has the same amounts again, which two sessions seldom have.
    let amounts = samples.filter {
      [.number, .clock].contains($0.content) && !$0.hasTimes && !$0.isAttribute(of: title)
    }
    var seen: Set<[String]> = []
    let rows = title.values.indices.filter { row in
      !title.values[row].isEmpty && (amounts.isEmpty || seen.insert(samples.map { $0.values[row] }).inserted)
    }
    let cells = rows.map { row in parts.map { $0.values[row] } }
    let keys = zip(rows, cells).map { row, cell in
      cell + ([title.index] + titlePrefixes).map { samples[$0].values[row] }
    }
    guard Set(keys).count == rows.count else { return false }
    func pairs(_ values: [some Hashable]) -> Double {
      var seen: [AnyHashable: Double] = [:]
      return values.reduce(0) { sum, value in
        seen[value, default: 0] += 1
        return sum + seen[value, default: 1] - 1
      }
    }
    let expectedRepeats = pairs(rows.map { title.values[$0] }) * pairs(cells) / max(1, pairs(rows.map { _ in 0 }))
    return expectedRepeats >= 5 || rows.count >= 200 * Set(cells).count
  }

  private mutating func findCount() throws(InputError) {
    guard let title = sample(.title), !title.values.isEmpty else { return }
    let maySum = options.rows != nil || timeStep > 0 && !namesViewers
    let areSums = options.rows != nil || maySum && lacksRepeats
    let time = sample(.time) ?? sample(.endTime)
    let amounts = unassigned.filter { !isGiven(.plays) && $0.content == .number && $0.mayBeAmount(time: time) }
    let named = amounts.filter { $0.hasWholeNumbers && $0.isNamedAsCount }
    let varying = amounts.filter { !$0.isAttribute(of: title) }
    let counts = named.isEmpty ? varying.filter(\.mayBeCount) : named
    let isCount =
      named.isEmpty ? areSums && self[.watch] == nil : maySum
    if isCount, counts.count == 1 {
      self[.plays] = column(counts[0], isGuess: true)
    } else if areSums || maySum && meanBesideSum != nil, named.isEmpty, self[.watch] != nil {
      hasCounts = !isGiven(.plays) || options.rows != nil
    } else if isCount && !counts.isEmpty || maySum && self[.watch] == nil && !varying.isEmpty {
      let shown = (counts.isEmpty ? varying : counts).prefix(4)
      let choices = shown.map { advice([$0.mayBeCount ? (.plays, nil, $0.option) : (.watch, $0.namedUnit, $0.option)]) }
      throw InputError(
        place,
        "a row may be one session, or sum up several in \(shown.map { "'\($0.name)'" }.joined(separator: " or "))",
        suggestion: (choices + ["--rows sessions"]).joined(separator: " or "))
    } else if options.rows != nil {
      throw InputError(
        place, "no column has a count or a watch time; \(columnList)", suggestion: advice([(.plays, nil, "COLUMN")]))
    } else if maySum, self[.watch] == nil {
      try refuseOtherNumbers(time: time, title: title)
    }
  }

  /// Dates with a rank, an average or another number that is no count may sum up any number of plays.
  private func refuseOtherNumbers(time: ColumnSample?, title: ColumnSample) throws(InputError) {
    let others = unassigned.filter {
      $0.content == .number && !$0.isNamedAsID && !$0.hasTimes && !$0.isAttribute(of: title)
        && ($0.meaning == nil && !isGiven(.plays) || $0.hasRanks(by: time))
    }
    guard let number = sample(.meanWatch) ?? others.first else { return }
    let isMean = self[.meanWatch] != nil || number.isNamedAsMean
    let kind = isMean ? "is an average" : number.isRank(by: time) ? "is a rank" : "does not look like a count"
    throw InputError(
      place, "'\(number.name)' \(kind), and no column is recognised as the number of plays",
      suggestion: "export the plays too, or give \(advice([(.plays, nil, "COLUMN")]))"
        + (isMean ? "" : " or --rows sessions"))
  }

  /// A list of titles with their dates of release would put all plays of a title on one day.
  private func refuseListOfTitles() throws(InputError) {
    guard hasCounts, let title = sample(.title), let time = sample(.time), title.distinct >= 20,
      title.distinct == title.filled.count, time.distinct * 4 > title.distinct
    else { return }
    throw InputError(
      place, "each title has only one row, so '\(time.name)' may be the date of its release, and not of its plays",
      suggestion: "export the plays by day and title, or confirm the dates with --rows counts")
  }
}
