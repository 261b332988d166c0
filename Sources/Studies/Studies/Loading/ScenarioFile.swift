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
import ViewingData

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
  /// The capacity trace that edge links follow, if it names one.
  package let edgeTrace: CapacityTrace?
  /// How its trace was read, for the user.
  package let notes: [String]
  /// Every file that was opened to make it, apart from the scenario itself.
  private(set) var openedFiles: [OpenedFile] = []
  /// The checksum of the scenario's own text, before any override.
  private(set) var textChecksum = ""
  /// The overrides that have been applied, in order.
  private(set) var overrides: [ScenarioOverride] = []
  /// The simulated time after which it and all its variants stop.
  private var cutoff: SimDuration?
  private let tableTexts: [String: [UInt8]]
  private let recordings: [[String]: SessionRecording]
  /// The text with overrides, from which configurations of a comparison are made.
  let document: JSONText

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
    let document = try JSONText(readingFile: path, limit: InputLimits.scenarioBytes)
    try FormatVersion.scenario.check(document)
    return document
  }

  /// The scenario of a text that has been read.
  package init(_ document: JSONText, overrides: [ScenarioOverride]) throws {
    self = try Self.load(document, overrides, variantOf: nil)
  }

  /// The same scenario with further overrides.
  package func with(_ overrides: [ScenarioOverride]) throws -> ScenarioFile {
    let file = try Self.load(document, overrides, variantOf: self)
    guard let cutoff else { return file }
    guard let shortened = file.ending(after: cutoff) else {
      throw InputError(
        file.document.place(of: "warmup") ?? InputPlace(source: path), "must end before --until, or nothing is measured"
      )
    }
    return shortened
  }

  private static func load(_ text: JSONText, _ overrides: [ScenarioOverride], variantOf base: ScenarioFile?) throws
    -> ScenarioFile
  {
    let loaded = try OpenedFiles.recording {
      // A variant takes some tables from memory.
      OpenedFiles.note(base?.openedFiles ?? [])
      var document = text
      try document.apply(overrides, scenarioAt: text.source)
      return try ScenarioFile(
        path: text.source, document: document, tableTexts: base?.tableTexts ?? [:], recordings: base?.recordings ?? [:])
    }
    var file = loaded.value
    file.openedFiles = loaded.files
    file.textChecksum = base?.textChecksum ?? RunInput.checksum(ofScenario: text)
    file.overrides = (base?.overrides ?? []) + overrides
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
    if duration < scenario.duration { file.scenario.isCutShort = true }
    return file
  }

  /// The same scenario with other values, tables included, which no text says.
  func changed(_ change: (inout Scenario) -> Void) -> ScenarioFile {
    var file = self
    change(&file.scenario)
    return file
  }

  private init(
    path: String, document: JSONText, tableTexts: [String: [UInt8]] = [:],
    recordings: [[String]: SessionRecording] = [:]
  ) throws {
    var tables = try ScenarioTables(document, beside: path, texts: tableTexts, recordings: recordings)
    var scenario = try SettingsDecoder.decode(Scenario.self, from: tables.counted)
    tables.fillTitles(&scenario)
    pattern = try scenario.kind == .platform ? Self.pattern(of: &scenario, document, path: path) : .none
    try tables.fill(&scenario)
    var notes: [String] = []
    edgeTrace = try Self.edgeTrace(of: scenario, beside: path, in: document, notes: &notes)
    try Self.readLines(of: &scenario, beside: path, notes: &notes)
    self.tableTexts = tables.texts
    self.recordings = tables.recordings
    self.path = path
    self.document = document
    self.scenario = scenario
    self.notes = notes
  }

  /// Measures the media that a scenario names, and gives packaged titles their lengths.
  private static func pattern(of scenario: inout Scenario, _ document: JSONText, path: String) throws -> SegmentPattern
  {
    let media = try CatalogMedia(&scenario.catalog, in: document, beside: path)
    media.warnOfUnusedSettings(in: scenario)
    let manifest = media.paths[0]
    let place = media.place(of: "manifest")
    var pattern = media.pattern
    if let media = scenario.ingest?.chunks.media, !media.isEmpty {
      let place = document.root["ingest"]?["chunks"]?["media"]?.place ?? InputPlace(source: path)
      let keyframes = try KeyframeTimes(path: Self.path(of: media, beside: path))
      guard let source = KeyframeSource(keyframes) else {
        throw InputError(place, "the video of \(media) has zero duration")
      }
      pattern.keyframes = source
    }
    if scenario.player.frameSample > 0 {
      guard scenario.catalog.hasManifest else {
        throw InputError(place, "player.frame_sample needs the frames of real media")
      }
      pattern.frames = try FramePattern(manifest: manifest, segmentDuration: pattern.segmentDuration)
    }
    if let message = pattern.objection(toRungs: scenario.catalog.rungsBitsPerSecond) {
      let place = document.root["catalog"]?["rungs"]?.place ?? InputPlace(source: path, path: "catalog.rungs")
      throw InputError(
        place, message,
        suggestion:
          "\(manifest) has \(pattern.videoBytes.count); for another ladder, set 'catalog.manifest' to a title file "
          + "like scenarios/media/seven-rungs.json (docs/scenarios.md)")
    }
    if let message = pattern.objection(toHeights: scenario.catalog.heights) {
      let place = document.root["catalog"]?["heights"]?.place ?? InputPlace(source: path, path: "catalog.heights")
      throw InputError(place, message, suggestion: "\(manifest) has \(pattern.videoBytes.count) video renditions")
    }
    try checkRules(of: scenario, document, path: path, qualities: pattern.videoBytes.count)
    let files = max(1, scenario.catalog.codecs.count) * pattern.videoBytes.count + media.audioFiles
    if files > SegmentPattern.mostRepresentations {
      let place = document.root["catalog"]?["codecs"]?.place ?? InputPlace(source: path, path: "catalog.codecs")
      throw InputError(
        place,
        "\(scenario.catalog.codecs.count) codecs of \(pattern.videoBytes.count) renditions"
          + (media.audioFiles > 0 ? " and the audio" : "") + " are \(files) files per "
          + "title, more than \(SegmentPattern.mostRepresentations)")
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
    of scenario: Scenario, beside path: String, in document: JSONText, notes: inout [String]
  ) throws -> CapacityTrace? {
    let name = scenario.network.edgeTrace
    guard !name.isEmpty else { return nil }
    let place = document.root["network"]?["edge_trace"]?.place ?? InputPlace(source: path, path: "network.edge_trace")
    let units = try TraceUnits(scenario.network.edgeTraceUnits)
    let recorded = try reading(askedForBy: place) {
      try ThroughputTrace(path: Self.path(of: name, beside: path), units: units)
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
      throw FileError(.find, path: error.path, reason: "\(error.reason), referenced by \(place)")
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
  var inputSHA256: String {
    var hash = SHA256()
    hash.update(Scenario.settings.resolved(scenario).text().utf8)
    for file in openedFiles { hash.update(" \(file.checksum)".utf8) }
    // The checksum of a media file covers only its ends.
    for media in [pattern] + pattern.others {
      hash.update("\(media.segmentDuration.nanoseconds) \(media.videoBytes) \(media.audioBytes)".utf8)
      for language in scenario.catalog.audio.languages {
        hash.update("\(media.separateAudio?.byLanguage[language.name]?.bytes ?? [])".utf8)
      }
    }
    if let keyframes = pattern.keyframes { hash.update("\(keyframes)".utf8) }
    return hash.hexadecimal()
  }

  /// The scenario with all its defaults, as JSON that decodes to the same scenario.
  package var resolvedText: String { Scenario.settings.resolved(scenario).text(indented: true) }
}
