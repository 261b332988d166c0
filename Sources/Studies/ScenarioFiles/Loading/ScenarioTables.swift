import CDNModel
import Glibc
import Reporting
import Scenarios
import SimEngine
import TextFormats
import ViewingData

/// The tables that a scenario names in the place of numbers and distributions: sites, titles, sessions, and what caches
/// hold.
struct ScenarioTables {
  /// The scenario's text with what tables list in the place of their names, so that every rule about it holds.
  private(set) var counted: JSONText

  private let inputs: InputCache
  private let path: String
  private var audiences: [AudienceTable] = []
  private var siteTable = ""
  /// Whether a table or packaged titles give the lengths; `counted` then has a placeholder for them.
  private var hasOwnLengths = false
  private var titles: (name: String, rows: [ListedTitle])?

  /// Reads the tables that have numbers.
  ///
  /// - Parameter path: the scenario's; names are relative to its folder.
  /// - Throws: `FileError` for a missing table, `InputError` with its line.
  init(_ document: JSONText, beside path: String, inputs: InputCache) throws {
    counted = document
    self.inputs = inputs
    self.path = path
    if let node = document.root["cdn"]?["edge"]?["sites"], case .text(let name) = node.content {
      let (source, bytes) = try read(name, askedForBy: node.place)
      siteTable = name
      counted.root.replace(
        ["cdn", "edge", "sites"], with: try SiteSettings.settings.list(fromTable: bytes, source: source))
    }
    try listViewerSites(of: document)
    if let node = document.root["catalog"]?["titles"], case .text(let name) = node.content {
      let (source, bytes) = try read(name, askedForBy: node.place)
      titles = (name, try inputs.value(of: [source]) { try ListedTitle.table(bytes, source: source) })
      try counted.set(path: "catalog.titles", to: "\(titles?.rows.count ?? 0)", origin: source)
    }
    let packaged = try ManifestFolders.expand(in: &counted, beside: path, inputs: inputs)
    if packaged > 0, document.root["catalog"]?["titles"] == nil {
      try counted.set(path: "catalog.titles", to: "\(packaged)", origin: path)
    }
    hasOwnLengths = titles != nil || packaged > 0 && (document.root["catalog"]?["lengths"]?.value ?? []) == []
    if hasOwnLengths {
      try counted.set(path: "catalog.lengths", to: "[{\"share\": 1, \"mean\": \"10min\"}]", origin: path)
    }
    for tier in ["edge", "regional", "shield"] { try inlineFormula(of: tier, in: document) }
    try inlineAudiences(of: document)
  }

  /// Reads the tables of live viewers.
  private mutating func inlineAudiences(of document: JSONText) throws {
    guard case .array(let channels)? = document.root["live"]?.content else { return }
    for (number, audience) in channels.map({ $0["audience"] }).enumerated() {
      guard let node = audience?["table"], case .text(let name) = node.content, !name.isEmpty else { continue }
      guard audience?["curve"]?.value ?? [] == [] else {
        throw InputError(node.place, "the audience has both a table and a curve", suggestion: "remove one of them")
      }
      let source = try source(of: name, askedForBy: node.place)
      let table = try ScenarioFile.reading(askedForBy: node.place) {
        try AudienceTable(ofChannel: number, channels[number], source: source, in: &counted, inputs: inputs)
      }
      audiences.append(table)
    }
  }

  /// What was read from the tables of live viewers; of many, only the largest.
  var notes: [String] {
    guard audiences.count > 3, let largest = audiences.max(by: { $0.peak < $1.peak }) else {
      return audiences.map(\.note)
    }
    return ["\(largest.note); it is the largest of \(audiences.count) tables of viewers"]
  }

  /// Gives the channels their curves of several days, and warns of a curve that misses its event.
  private func fillAudiences(_ scenario: inout Scenario) throws(InputError) {
    for table in audiences {
      scenario.live[table.number].audience.days = table.days
      scenario.live[table.number].audience.hasTable = true
      scenario.live[table.number].audience.isFitted = table.isFitted
    }
    let billed = scenario.duration + .day * Int64(scenario.liveCycleDays + 1)
    for (number, channel) in scenario.live.enumerated() {
      let place = InputPlace(source: path, path: "live[\(number)]")
      if scenario.liveCycleDays > 1, !channel.audience.isFitted,
        billed / channel.piece >= Double(SegmentKey.segmentLimit)
      {
        throw InputError(
          place, "the channel would have more than \(SegmentKey.segmentLimit) segments or parts",
          suggestion: "a shorter table")
      }
      guard channel.missesCurve(in: scenario) else { continue }
      InputWarnings.post(
        place, "the audience curve misses all or part of the event, so its viewers and its bill are probably wrong",
        suggestion: LiveAudienceSettings.adviceOnMissedEvent)
    }
  }

  /// With no sites of its own, a platform takes the places of its viewers from its table of sessions.
  ///
  /// As in a fitted scenario, the largest comes first, and each is a region of its own name.
  private mutating func listViewerSites(of document: JSONText) throws {
    guard let node = document.root["cdn"]?["edge"]?["sites"], Double(node.value.plainText) == 0 else { return }
    let tables = ["sessions", "like"].compactMap { document.root["viewers"]?[$0] }
    guard let table = tables.first(where: { $0.value != "" }), case .text(let name) = table.content else { return }
    let source = try source(of: name, askedForBy: table.place)
    let counts = try ScenarioFile.reading(askedForBy: table.place) {
      try inputs.value(of: [source]) { () -> [String: Int] in
        let reader = try TableReader(TextInput(path: source), columns: ["arrived_s", "site"])
        let column = try reader.header.find(["site"], optional: [], others: .ignore).required[0]
        var counts: [String: Int] = [:]
        while let row = try reader.next() { counts[row[column], default: 0] += 1 }
        return counts
      }
    }
    let names = counts.keys.filter { !$0.isEmpty }.sorted { (counts[$1] ?? 0, $0) < (counts[$0] ?? 0, $1) }
    let sites = JSONValue.array((names.isEmpty ? ["viewers"] : names).map { ["name": .text($0), "region": .text($0)] })
    try counted.set(path: "cdn.edge.sites", to: sites.text(), origin: node.place.source)
    try counted.set(path: "cdn.edge.owned", to: "false", origin: node.place.source)
  }

  /// Replaces the name of a formula's file by its content, so that the resolved scenario says what was run.
  ///
  /// A name on the command line may also be relative to the working directory.
  private mutating func inlineFormula(of tier: String, in document: JSONText) throws {
    guard let node = document.root["cdn"]?[tier]?["policy"], case .text(let policy) = node.content,
      let formula = FormulaText(policy), let name = formula.fileName
    else { return }
    let isHere = node.place.source != document.source && access(name, F_OK) == 0
    let source = isHere ? name : ScenarioFile.path(of: name, beside: path)
    let bytes = try ScenarioFile.reading(askedForBy: node.place) {
      try inputs.value(of: [source]) { try InputFile.text(source, limit: FormulaText.largestFile) }
    }
    counted.root.replace(
      ["cdn", tier, "policy"], with: JSONNode(.text(try formula.inlining(bytes, source: source)), at: node.place))
  }

  /// Puts the titles into the scenario that was decoded from `counted`.
  func fillTitles(_ scenario: inout Scenario) {
    if hasOwnLengths { scenario.catalog.lengths = [] }
    guard let titles else { return }
    scenario.catalog.titleTable = titles.name
    scenario.catalog.listed = titles.rows
  }

  /// Reads the tables that refer to sites and titles.
  mutating func fill(_ scenario: inout Scenario) throws {
    scenario.cdn.edge.siteTable = siteTable
    try fillAudiences(&scenario)
    func place(_ keys: String...) -> InputPlace { place(keys) }
    func place(_ keys: [String]) -> InputPlace {
      let node = keys.reduce(counted.root as JSONNode?) { $0?[$1] }
      return node?.place ?? InputPlace(source: path, path: keys.joined(separator: "."))
    }
    let isReplay = !scenario.viewers.sessions.isEmpty
    let table = isReplay ? scenario.viewers.sessions : scenario.viewers.like
    let content = scenario.cdn.edge.contentTable
    guard !table.isEmpty else {
      if content.isEmpty { return }
      throw InputError(
        place("cdn", "edge", "content"), "cache content from a log requires a table of sessions",
        suggestion: "\"viewers\": {\"like\": \"sessions.csv\"}")
    }
    let key = isReplay ? "sessions" : "like"
    guard !scenario.cdn.edge.listed.isEmpty, let titles else {
      throw InputError(
        place("viewers", key), "sessions name their site and title, so sites and titles need tables too",
        suggestion: "\"cdn\": {\"edge\": {\"sites\": \"sites.csv\"}}, \"catalog\": {\"titles\": \"titles.csv\"}")
    }
    let (siteNames, titleNames) = (
      scenario.cdn.edge.listed.indices.map { scenario.cdn.edge.name(ofSite: $0) }, titles.rows.map(\.name)
    )
    let source = try source(of: table, askedForBy: place("viewers", key))
    let name = [source] + siteNames + [""] + titleNames
    let recording = try ScenarioFile.reading(askedForBy: place("viewers", key)) {
      try inputs.value(of: name) {
        try SessionTable(TextInput(path: source), sites: siteNames, titles: titleNames).read()
      }
    }
    RecordedTableChecks(scenario: scenario, totals: recording.totals, path: path, document: counted).warn()
    scenario.use(recording)
    scenario.postponeSkippedEvents()
    let conflicts = scenario.conflictsWithRecording.map { keys, message, suggestion in
      InputDiagnostic(place: place(keys), message: message, suggestion: suggestion)
    }
    if !conflicts.isEmpty { throw InputError(conflicts) }
    if !content.isEmpty, scenario.cdn.edge.ownsSites {
      let (source, bytes) = try read(content, askedForBy: place("cdn", "edge", "content"))
      scenario.cdn.edge.content = try inputs.value(of: [source] + name) {
        try ListedContent.table(bytes, source: source, sites: siteNames, titles: titleNames)
      }
    }
  }

  private func source(of name: String, askedForBy place: InputPlace) throws -> String {
    guard !name.isEmpty, !name.unicodeScalars.contains(where: { $0.value < 32 }) else {
      throw InputError(
        place, "this is not a table name", suggestion: "a file beside the scenario, like \"sites.csv\"")
    }
    return ScenarioFile.path(of: name, beside: path)
  }

  private func read(_ name: String, askedForBy place: InputPlace) throws -> (source: String, bytes: [UInt8]) {
    let source = try source(of: name, askedForBy: place)
    let bytes = try ScenarioFile.reading(askedForBy: place) {
      try inputs.value(of: [source]) { try InputFile.text(source) }
    }
    return (source, bytes)
  }
}
