import Findings
import IngestModel
import MediaFormats
package import NetModel
import PlayerModel
import Reporting
package import Platform
package import Scenarios
package import SimEngine
package import TextFormats

/// A scenario ready to run: decoded, checked, its media measured.
package struct ScenarioFile: Sendable {
  /// Path as the user gave it.
  package let path: String
  /// The checked scenario.
  package private(set) var scenario: Scenario { didSet { decidedSample = DecidedSample() } }
  /// Who is played, once that has been decided.
  var decidedSample = DecidedSample()
  /// Segment sizes of its ladder.
  package let pattern: SegmentPattern
  /// Where those sizes come from; `nil` without a catalog.
  package let mediaDescription: MediaDescription?
  /// The capacity trace that edge links follow, if it names one.
  package let edgeTrace: CapacityTrace?
  /// How its traces and tables of viewers were read, for the user.
  package private(set) var notes: [String]
  /// Every file that was opened to make it, apart from the scenario itself.
  private(set) var openedFiles: [OpenedFile] = []
  /// The checksum of the scenario's own text, before any override.
  private(set) var textChecksum = ""
  /// The overrides that have been applied, in order.
  package private(set) var overrides: [ScenarioOverride] = []
  /// The simulated time after which it and all its variants stop.
  private var cutoff: SimDuration?
  /// The period of the file that `--days` or `--shadow` has replaced, for it and all its variants.
  var writtenPeriod: WrittenPeriod?
  /// That of the study which it and all its variants belong to.
  package private(set) var sharedWarmUp: SharedWarmUp?
  package var purpose = RunPurpose()
  /// The requested `duration`, and the message for the user if the run was extended.
  package var extended: (from: SimDuration, note: String)?
  /// What it has read, for its variants.
  private let inputCache: InputCache
  /// The hash of the segment sizes of each encode.
  private let sizeHashes: [String]
  /// The text with overrides, from which configurations of a comparison are made.
  package let document: JSONText

  /// Reads a scenario file, applies overrides and measures the ladder that it names.
  ///
  /// - Parameter overrides: values to replace, each with the words that asked for it, for messages.
  /// - Throws: `FileError` where a file is missing, `InputError` with every finding about the scenario or its media.
  package init(path: String, overrides: [ScenarioOverride] = []) throws {
    try self.init(Self.document(at: path), overrides: overrides)
  }

  /// The text of a scenario file.
  package static func document(at path: String) throws -> JSONText {
    try OutputDirectory.recover(Self.path(of: ".", beside: path))
    let bytes = try InputFile.text(path, limit: InputLimits.scenarioBytes)
    let lines = String(decoding: bytes.prefix(8_192), as: UTF8.self).split(whereSeparator: \.isNewline)
    let first = lines.lazy.map { $0.drop(while: \.isWhitespace) }.first { !$0.isEmpty && !$0.hasPrefix("#") }
    if first?.first != "{", first?.prefixMatch(of: /---|%YAML|[A-Za-z_]+:(\s|$)/) != nil {
      throw InputError(
        InputPlace(source: path), "this is YAML, and a scenario is JSON, which may have // comments",
        suggestion: "convert it: yq -o json FILE > scenario.json")
    }
    let document = try JSONText(lenient: bytes, source: path)
    try FormatVersion.scenario.check(document)
    return document
  }

  /// The scenario of a text that has been read.
  package init(_ document: JSONText, overrides: [ScenarioOverride], inputs: InputCache = InputCache()) throws {
    self = try Self.load(document, overrides, variantOf: nil, inputs: inputs)
  }

  /// The same scenario with further overrides.
  package func with(_ overrides: [ScenarioOverride]) throws -> ScenarioFile {
    let file = try Self.load(document, overrides, variantOf: self, inputs: inputCache)
    guard let cutoff else { return file }
    guard let shortened = file.ending(after: cutoff) else {
      throw InputError(
        file.document.place(of: "warmup") ?? InputPlace(source: path), "must end before --until, or nothing is measured"
      )
    }
    return shortened
  }

  /// A variant that has a text of its own.
  func reading(_ text: JSONText) throws -> ScenarioFile {
    var base = self
    base.writtenPeriod = nil
    return try Self.load(text, [], variantOf: base, inputs: inputCache)
  }

  private static func load(
    _ text: JSONText, _ overrides: [ScenarioOverride], variantOf base: ScenarioFile?, inputs: InputCache
  ) throws -> ScenarioFile {
    let loaded = try OpenedFiles.recording {
      // A variant also has what the earlier overrides have read.
      OpenedFiles.note(base?.openedFiles ?? [])
      var document = text
      try document.apply(overrides, scenarioAt: text.source, inputs: inputs)
      do {
        return try ScenarioFile(path: text.source, document: document, inputs: inputs)
      } catch let refusal as InputError {
        guard let shares = try document.balanceVendorShares(after: (base?.overrides ?? []) + overrides),
          var balanced = try? ScenarioFile(path: text.source, document: document, inputs: inputs)
        else { throw refusal }
        balanced.notes.append("so that the vendors' shares add up, \(shares)")
        return balanced
      }
    }
    var file = loaded.value
    try file.refuseOptionsThatNeverStart()
    file.openedFiles = loaded.files
    if base == nil { FitWarning.repeatStored(in: file.document, tables: loaded.files) }
    file.textChecksum = base?.textChecksum ?? RunInput.checksum(ofScenario: text)
    file.overrides = (base?.overrides ?? []) + overrides
    file.writtenPeriod = base?.writtenPeriod ?? WrittenPeriod(of: text, replacedBy: overrides)
    return file.sharing(base?.sharedWarmUp).withEventsInPlace
  }

  /// The same scenario in the steady state, with the warm-up of a study if it belongs to one.
  package func sharing(_ warmUp: SharedWarmUp?) -> ScenarioFile {
    var file = changed { $0 = $0.inSteadyState(pattern: pattern, sharing: warmUp) }
    file.sharedWarmUp = warmUp
    return file
  }

  /// The same scenario, ended sooner; what would happen later is left out, not an error.
  ///
  /// - Returns: `nil` if nothing would be observed, because the warm-up does not end before.
  package func ending(after duration: SimDuration) -> ScenarioFile? {
    guard duration > scenario.warmup else { return nil }
    var file = self
    file.cutoff = min(duration, cutoff ?? duration)
    file.scenario.duration = min(duration, scenario.duration)
    if duration < scenario.duration { file.purpose.isCutShort = true }
    return file
  }

  /// The same scenario, in which some keys may be varied although an override has set them.
  package func allowingVariation(of paths: [String]) -> ScenarioFile {
    var file = self
    for index in overrides.indices where paths.contains(overrides[index].path) {
      file.overrides[index].isDefault = true
    }
    return file
  }

  /// The same scenario with other values, tables included, which no text says.
  package func changed(_ change: (inout Scenario) -> Void) -> ScenarioFile {
    var file = self
    change(&file.scenario)
    return file
  }

  private init(path: String, document: JSONText, inputs: InputCache) throws {
    var tables = try ScenarioTables(document, beside: path, inputs: inputs)
    var scenario = try SettingsDecoder.decode(Scenario.self, from: tables.counted)
    tables.fillTitles(&scenario)
    if scenario.kind == .platform {
      let media = try CatalogMedia(&scenario.catalog, in: document, beside: path, inputs: inputs)
      try Self.check(&scenario, against: media, path: path)
      pattern = try Self.pattern(of: scenario, media, path: path, inputs: inputs)
      sizeHashes = media.titles.map(\.sizesSHA256)
      mediaDescription = MediaDescription(media, beside: path)
    } else {
      pattern = .none
      sizeHashes = []
      mediaDescription = nil
    }
    try tables.fill(&scenario)
    scenario.adaptDefaults(to: document.root)
    var notes = tables.notes
    if let needed = scenario.sitesOfWholeCacheGroups {
      let (kept, all) = (scenario.simulatedEdgeSites, scenario.cdn.edge.sites)
      notes.append(
        "scale.fraction keeps \(kept) of \(all) sites, but they share a cache with others, so \(needed) are simulated")
      scenario.scale.fraction = Double(needed) / Double(all)
    }
    edgeTrace = try Self.edgeTrace(of: scenario, beside: path, in: document, inputs: inputs, notes: &notes)
    try Self.readLines(of: &scenario, beside: path, inputs: inputs, notes: &notes)
    inputCache = inputs
    self.path = path
    self.document = document
    self.scenario = scenario
    self.notes = notes
  }

  /// Checks a scenario against its media, and drops heights that belong to a replaced ladder.
  private static func check(_ scenario: inout Scenario, against media: CatalogMedia, path: String) throws {
    if media.areOutdated(heights: scenario.catalog.heights) { scenario.catalog.heights = [] }
    media.reportNotes()
    try media.checkLanguages()
    try media.checkLadders(of: scenario.catalog)
    let qualities = media.titles.reduce(0) { max($0, $1.pattern.keptRungs(in: scenario.catalog)) }
    try checkRules(of: scenario, media.document, path: path, qualities: qualities)
    media.warnOfUnusedSettings(in: scenario)
  }

  /// The segment sizes, with the keyframes and frames that the scenario needs.
  private static func pattern(
    of scenario: Scenario, _ media: CatalogMedia, path: String, inputs: InputCache
  ) throws -> SegmentPattern {
    var pattern = media.pattern
    if let name = scenario.ingest?.chunks.media, !name.isEmpty {
      let place = media.document.root["ingest"]?["chunks"]?["media"]?.place ?? InputPlace(source: path)
      let file = Self.path(of: name, beside: path)
      guard let source = KeyframeSource(try inputs.value(of: [file]) { try KeyframeTimes(path: file) }) else {
        throw InputError(place, "the video of \(name) has zero duration")
      }
      pattern.keyframes = source
    }
    if scenario.player.frameSample > 0 {
      guard scenario.catalog.hasManifest else {
        throw InputError(media.place(of: "manifest"), "player.frame_sample needs the frames of real media")
      }
      let manifest = media.titles[0].path
      let segment = pattern.segmentDuration
      let frames: FramePattern = try inputs.value(of: [manifest, "\(segment.nanoseconds)"]) {
        try FramePattern(manifest: manifest, segmentDuration: segment)
      }
      pattern.frames = frames
    }
    return pattern
  }

  /// Checks that the ladder has what players ask for by number.
  private static func checkRules(
    of scenario: Scenario, _ document: JSONText, path: String, qualities: Int
  ) throws(InputError) {
    let mix = scenario.player.mix
    let key = mix.isEmpty ? "abr" : "mix"
    let place = document.root["player"]?[key]?.place ?? InputPlace(source: path, path: "player.\(key)")
    for rule in mix.isEmpty ? [scenario.player.abr] : mix.map(\.player) {
      guard let specification = try? AbrSpecification(parsing: rule) else { continue }
      if let message = specification.objection(toQualities: qualities) { throw InputError(place, message) }
      specification.warnOfUnusedRungs(among: qualities, at: place)
    }
  }

  private static func edgeTrace(
    of scenario: Scenario, beside path: String, in document: JSONText, inputs: InputCache, notes: inout [String]
  ) throws -> CapacityTrace? {
    let name = scenario.network.edgeTrace
    guard !name.isEmpty else { return nil }
    let place = document.root["network"]?["edge_trace"]?.place ?? InputPlace(source: path, path: "network.edge_trace")
    let units = try TraceUnits(scenario.network.edgeTraceUnits)
    let file = Self.path(of: name, beside: path)
    let recorded = try reading(askedForBy: place) {
      try inputs.value(of: [file, scenario.network.edgeTraceUnits]) { try ThroughputTrace(path: file, units: units) }
    }
    notes.append("\(recorded.source): \(recorded.summary), scaled to network.edge_link")
    let trace = try CapacityTrace(recorded)
    guard trace.meanCapacity > .zero else { throw InputError(place, "the trace has no capacity at any time") }
    return trace
  }

  /// Reads a file that a scenario names; where it is missing, the error tells who asked for it.
  static func reading<Content>(askedForBy place: InputPlace, _ read: () throws -> Content) throws -> Content {
    do {
      return try read()
    } catch let error as FileError where error.operation == .find {
      let advice = ExampleScenarios.mediaFolder(of: error.path).map {
        "; a copy of an example needs its folder \($0)/ beside it, and 'simrun init NAME' copies both"
      }
      throw FileError(.find, path: error.path, reason: "\(error.reason), referenced by \(place)\(advice ?? "")")
    }
  }

  /// A path in a scenario is relative to the scenario's folder.
  package static func path(of name: String, beside scenario: String) -> String {
    guard !name.hasPrefix("/"), let slash = scenario.lastIndex(of: "/") else { return name }
    return scenario[...slash] + name
  }
}

extension ScenarioFile {
  /// SHA-256 of all that a run is made from, besides its seed: the resolved scenario and the files that it has read.
  package var inputSHA256: String {
    var hash = SHA256()
    hash.update(Scenario.settings.resolved(scenario).text().utf8)
    for file in openedFiles { hash.update(" \(file.checksum)".utf8) }
    hash.update(sizeHashes.joined().utf8)
    if let keyframes = pattern.keyframes { hash.update("\(keyframes)".utf8) }
    if let period = purpose.requestedPeriod {
      hash.update(" \(period.duration.nanoseconds) \(period.warmup.nanoseconds) \(period.weekday.rawValue)".utf8)
    }
    return hash.hexadecimal()
  }

  /// The scenario with all its defaults, as JSON that decodes to the same scenario.
  ///
  /// It leaves out the omitted history and prices, whose defaults depend on other keys, so that an edit has the same effect on both.
  package var resolvedText: String {
    var resolved = Scenario.settings.resolved(scenario.withoutChosenWarmUp)
    for key in scenario.cdn.prices.keysWithDependentDefaults { resolved["cdn"]?["prices"]?[key] = nil }
    return resolved.text(indented: true)
  }
}
