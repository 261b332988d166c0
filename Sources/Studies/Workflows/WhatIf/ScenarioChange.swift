import Advice
import Reporting
import Runs
package import ScenarioFiles
import Scenarios
import TextFormats

/// A scenario with the changes of a what-if question, each made of ordinary settings.
package struct ScenarioChange {
  package internal(set) var file: ScenarioFile
  /// Each change in words that follow "with".
  private(set) var phrases: [String]
  /// What a change has left as it was, in sentences.
  var remarks: [String] = []
  /// Edits that today's side gets too, and that leave its month as it is.
  var sharedEdits = ScenarioEdits()
  var remedies: [RemedyOption] = []
  /// The options that have added failures, by the position of the failure in `failures`.
  var outageOptions: [Int: String] = [:]
  /// That of the month without the change, if it has been simulated already.
  var knownLoad: MonthLoad?
  /// `false` if the question ranks remedies, which needs only the demand of the month.
  package var needsBill = true
  /// The option that is being applied, for messages.
  package var origin = ""

  /// The characters of a setting that a sentence quotes.
  private static let longestSetting = 100
  /// Typical bit rates at the quality of H.264.
  private static let codecRates = ["av1": 0.65, "h265": 0.7, "hevc": 0.7, "vp9": 0.75]

  /// - Parameter name: what to call the scenario, if it is not today's.
  package init(_ file: ScenarioFile, name: String? = nil) {
    self.file = file
    phrases = name.map { [$0] } ?? []
  }

  var scenario: Scenario { file.scenario }

  package mutating func set(_ overrides: [ScenarioOverride]) throws {
    guard !overrides.isEmpty else { return }
    file = try file.with(overrides)
    phrases += overrides.map { "\($0.path)=\($0.value)".shortened(to: Self.longestSetting) }
  }

  package mutating func grow(by growth: Double) throws {
    let settings = Stress.audience(of: scenario, times: 1 + growth)
    file = try file.with(settings.map { ScenarioOverride(path: $0.path, value: $0.value, origin: origin) })
    phrases.append("\(DisplayNumber.percent(abs(growth))) \(growth < 0 ? "fewer" : "more") viewers")
  }

  package mutating func scaleBitRates(by factor: Double) throws {
    var edits = ScenarioEdits()
    edits.set("catalog.rate_factor", .number(scenario.catalog.rateFactor * factor))
    if let limit = scenario.catalog.maxBitsPerSecond {
      // Otherwise the dropped rungs would come back.
      edits.set("catalog.max_rate", Int64((Double(limit) * factor).rounded(.up)), .bitRate)
    }
    try apply(edits, "bit rates at \(DisplayNumber.percent(factor))")
  }

  package mutating func dropRungs(above bitsPerSecond: Int64) throws {
    var edits = ScenarioEdits()
    edits.set("catalog.max_rate", min(bitsPerSecond, scenario.catalog.maxBitsPerSecond ?? .max), .bitRate)
    try apply(edits, "no rung above \(DisplayNumber.amount(Double(bitsPerSecond), "bit/s"))")
  }

  /// Encodes all titles in a codec, which a share of each device class then plays, unless it has a smaller one.
  package mutating func addCodec(_ name: String, deviceShare: Double, rate: Double?) throws {
    let codecs = scenario.catalog.codecs.isEmpty ? [CodecSettings()] : scenario.catalog.codecs
    let known = codecs.firstIndex { $0.name.lowercased() == name.lowercased() }
    guard known != 0 else { throw error("all devices already play \(name)", "--bitrates changes its bit rates") }
    guard let rate = rate ?? known.map({ codecs[$0].rate }) ?? Self.codecRates[name.lowercased()] else {
      throw error("the bit rate of '\(name)' is not known", "give it relative to the ladder: \(name):rate=0.7")
    }
    let key = "catalog.codecs.\(known ?? codecs.count)"
    let codec = known.map { codecs[$0].name } ?? name.lowercased()
    var edits = splittingDevices(deviceShare, adding: codec, at: rate, among: codecs)
    if scenario.catalog.codecs.isEmpty { edits.set("catalog.codecs", [["name": .text(codecs[0].name)]]) }
    edits.set("\(key).name", .text(codec))
    edits.set("\(key).rate", .number(rate))
    edits.set("\(key).titles", 1)
    let devices = deviceShare < 1 ? "\(DisplayNumber.percent(deviceShare)) of the" : "all"
    try apply(edits, "\(name) on \(devices) devices at \(DisplayNumber.percent(rate)) of the bit rate")
  }

  /// Divides each class in two, which keep its weight in each region, its players and its inference times.
  private func splittingDevices(_ share: Double, adding codec: String, at rate: Double, among codecs: [CodecSettings])
    -> ScenarioEdits
  {
    let parts = [(share: 1 - share, codecs: [String](), suffix: ""), (share, [codec], share < 1 ? "-\(codec)" : "")]
      .filter { $0.share > 0 }
    func weights(_ weight: Double) -> [JSONValue] { parts.map { .number((weight * $0.share).rounded(toDigits: 9)) } }
    var any = DeviceSettings()
    any.name = "any"
    any.codecs = [DeviceSettings.everyCodec]
    let written = file.document.root["viewers"]?["devices"]?.value.listItems ?? []
    var classes: [JSONValue] = []
    for (device, json) in written.isEmpty
      ? [(any, JSONValue.object([]))] : Array(zip(scenario.viewers.devices, written))
    {
      let others = device.preferredCodecs(among: codecs.map(\.name), rates: codecs.map(\.rate)).filter { $0 != codec }
      // The first codec of the catalog is what the question replaces, even by a larger one.
      let smaller = others.prefix { name in codecs.dropFirst().contains { $0.name == name && $0.rate < rate } }
      for (part, weight) in zip(parts, weights(device.share)) {
        var copy = json
        copy["name"] = .text(device.name + part.suffix)
        copy["share"] = weight
        copy["codecs"] = .array((Array(smaller) + part.codecs + others).withoutRepeats.map { .text($0) })
        classes.append(copy)
      }
    }
    var edits = ScenarioEdits()
    edits.set("viewers.devices", .array(classes))
    for (number, region) in scenario.regions.enumerated() where !region.devices.isEmpty {
      edits.set("regions.\(number).devices", .array(region.devices.flatMap(weights)))
    }
    let player = scenario.player
    let users = [("mix", player.mix.map(\.devices)), ("inference.cases", player.inference.cases.map(\.devices))]
    for (key, lists) in users {
      for (number, names) in lists.enumerated() where !names.isEmpty {
        let copies = names.flatMap { name in parts.map { JSONValue.text(name + $0.suffix) } }
        edits.set("player.\(key).\(number).devices", .array(copies))
      }
    }
    return edits
  }

  mutating func apply(_ edits: ScenarioEdits, _ phrase: String) throws {
    file = try file.with(edits.overrides(from: origin))
    phrases.append(phrase)
  }

  func error(_ message: String, _ suggestion: String? = nil) -> InputError {
    InputError(InputPlace(source: origin), message, suggestion: suggestion)
  }

  func unknown(_ noun: String, _ name: String, among names: [String]) -> InputError {
    let list = "there are " + names.prefix(12).joined(separator: ", ") + (names.count > 12 ? ", ..." : "")
    return error("there is no \(noun) '\(name)'", NameSuggestion.phrase(for: name, in: names) ?? list)
  }
}

/// Values for the keys of a scenario, in order.
struct ScenarioEdits {
  private var values: [(path: String, value: JSONValue)] = []

  mutating func set(_ path: String, _ value: JSONValue) { values.append((path, value)) }

  mutating func set(_ path: String, _ baseUnits: Int64, _ kind: QuantityKind) {
    set(path, .text(Quantity.text(baseUnits: baseUnits, kind)))
  }

  func overrides(from origin: String) -> [ScenarioOverride] {
    values.map { ScenarioOverride(path: $0.path, value: $0.value.text(), origin: origin) }
  }
}
