import Reporting
import Scenarios
package import SimEngine
import TextFormats

/// A value of a scenario replaced from outside.
package struct ScenarioOverride: Sendable, Equatable {
  /// What has asked for it, where that changes how it is applied.
  package enum Cause: Sendable, Equatable {
    case days, shadow, vary
    /// A long comparison has widened the output interval.
    case interval
    /// A comparison has extended the run from a duration to that of its longest design.
    case commonDuration(from: SimDuration)
    /// simrun has chosen the mode or a sampling rate; the summary has the note.
    case chosen(note: String?)
    case other
  }

  /// Where, for example `cdn.edge.policy`.
  package var path: String
  /// The new value, as JSON or bare text.
  package var value: String
  /// Where it was asked for, for messages: `--set cdn.edge.policy=lru`.
  package var origin: String
  /// Whether the user has not asked for this very value, so that the key may still be varied.
  package var isDefault = false
  package var cause = Cause.other

  package init(path: String, value: String, origin: String, cause: Cause = .other) {
    self.cause = cause
    self.path = path
    self.value = value
    self.origin = origin
  }
}

extension ScenarioOverride {
  /// Whether a value for a path would replace this one: it is the same key, or a group or list around it.
  package func isReplaced(by other: String) -> Bool {
    path.split(whereSeparator: ".[]".contains).starts(with: other.split(whereSeparator: ".[]".contains))
  }
}

extension JSONText {
  private static let scenarioGuide = SettingsGuide(Scenario.self)
  private static let sitesPath = "cdn.edge.sites"

  /// Replaces values of a scenario.
  ///
  /// The file's mix of players hides `player.abr`, so setting that alone removes the mix.
  package mutating func apply(_ overrides: [ScenarioOverride], scenarioAt file: String, inputs: InputCache) throws {
    var sites: ItemNumbers?
    let ladder = root["today"]?.value ?? .null == .null ? [] : rungRates
    for override in overrides {
      var path = override.path
      if path.hasPrefix(Self.sitesPath + ".") || path.hasPrefix(Self.sitesPath + "[") {
        let place = InputPlace(source: override.origin, path: path)
        let known = try sites ?? listSites(scenarioAt: file, askedForBy: place, inputs: inputs)
        path = try Self.sitesPath + known.numbered(path.dropFirst(Self.sitesPath.count), at: place)
        let key = path.split(whereSeparator: ".[]".contains).dropFirst(4).first
        sites = key == nil || key == "name" ? nil : known
      } else if Self.sitesPath.hasPrefix(path) {
        sites = nil
      }
      path = try numberingItems(in: path, origin: override.origin)
      try set(path: path, to: override.value, origin: override.origin, guide: Self.scenarioGuide)
    }
    try keepHeights(ofRungs: ladder)
    guard let abr = overrides.first(where: { $0.path == "player.abr" }), root["player"]?["mix"] != nil,
      override(within: "player.mix") == nil
    else { return }
    try set(path: "player.mix", to: "[]", origin: abr.origin)
  }

  /// Scales the vendors' shares that no override has set, so that all add up to 1.
  ///
  /// - Returns: the new shares in words; `nil` if no share was set, or none can make up for it.
  mutating func balanceVendorShares(after overrides: [ScenarioOverride]) throws -> String? {
    guard case .array(let vendors)? = root["cdn"]?["providers"]?.content else { return nil }
    func share(_ group: JSONNode?) -> Double? {
      group?["share"].flatMap { try? Quantity.number($0.value.plainText, .fraction) }
    }
    func sum(_ positions: [Int]) -> Double { positions.compactMap { share(vendors[$0]) }.reduce(0, +) }
    let origins = overrides.filter { $0.path.hasSuffix(".share") }.map(\.origin)
    let stated = vendors.indices.filter { share(vendors[$0]) != nil }
    let fixed = stated.filter { origins.contains(vendors[$0]["share"]?.place.source ?? "") }
    let others = stated.filter { !fixed.contains($0) }
    let rest = 1 - sum(fixed) - (share(root["cdn"]?["overflow"]) ?? 0)
    guard !fixed.isEmpty, !others.isEmpty, rest > -1e-9 else { return nil }
    return try others.map { number in
      let part = sum(others) > 0 ? sum([number]) / sum(others) : 1 / Double(others.count)
      let new = (max(0, rest) * part).rounded(toDigits: 12)
      try set(path: "cdn.providers.\(number).share", to: "\(new)", origin: source)
      return "\(vendors[number]["name"]?.value.plainText ?? "") gets \(DisplayNumber.percent(new))"
    }.joined(separator: ", ")
  }

  private var rungRates: [Double] {
    guard case .array(let rungs)? = root["catalog"]?["rungs"]?.value else { return [] }
    return rungs.compactMap { try? Double(Quantity.baseUnits(($0["rate"] ?? $0).plainText, .bitRate)) }
  }

  /// Gives a ladder with another number of rungs the heights of the nearest earlier ones.
  ///
  /// It would otherwise have none, and the devices that match today's bit rate would no longer stop at a lower rung.
  private mutating func keepHeights(ofRungs old: [Double]) throws {
    guard !old.isEmpty, case let new = rungRates, !new.isEmpty, new.count != old.count,
      case .array(let heights)? = root["catalog"]?["heights"]?.value, heights.count == old.count,
      override(within: "catalog.heights") == nil, override(within: "catalog.manifest") == nil
    else { return }
    let nearest = new.compactMap { rate in
      zip(old, heights).min { max($0.0 / rate, rate / $0.0) < max($1.0 / rate, rate / $1.0) }?.1
    }
    try set(path: "catalog.heights", to: JSONValue.array(nearest).text(), origin: source)
  }

  /// Replaces each name of a list item in a path by its position.
  private func numberingItems(in given: String, origin: String) throws -> String {
    var (list, rest) = ("", given)
    while let dot = rest.dropFirst().firstIndex(of: ".") {
      (list, rest) = (list + rest[..<dot], String(rest[dot...]))
      let position = Int(rest.dropFirst().prefix { $0 != "." })
      switch node(at: list)?.content {
      case .object?: continue
      // A position keeps its meaning where another item has that number as its name.
      case .array(let items)? where position.map(items.indices.contains) == true: continue
      default: break
      }
      guard let names = itemNames(at: list, guide: Self.scenarioGuide) else { continue }
      rest = try ItemNumbers(names, in: list).numbered(rest[...], at: InputPlace(source: origin, path: given))
    }
    return list + rest
  }

  /// The sites by name.
  ///
  /// A table of sites becomes a list first, so that the resolved scenario shows the change.
  private mutating func listSites(
    scenarioAt file: String, askedForBy place: InputPlace, inputs: InputCache
  ) throws -> ItemNumbers {
    if let node = root["cdn"]?["edge"]?["sites"], case .text(let name) = node.content {
      let source = ScenarioFile.path(of: name, beside: file)
      let bytes = try ScenarioFile.reading(askedForBy: node.place) {
        try inputs.value(of: [source]) { try InputFile.text(source) }
      }
      root.replace(["cdn", "edge", "sites"], with: try SiteSettings.settings.list(fromTable: bytes, source: source))
    }
    guard case .array(let sites)? = root["cdn"]?["edge"]?["sites"]?.content else {
      throw InputError(
        place, "the sites are all equal, so none can be changed by itself",
        suggestion: "list them in cdn.edge.sites, or set the key for all, such as network.edge_link")
    }
    return ItemNumbers(
      sites.enumerated().map { number, site in
        let name = site["name"]?.value.plainText ?? ""
        return name.isEmpty ? "edge-\(number)" : name
      }, in: Self.sitesPath)
  }
}

/// Finds the item of a list that the path of an override names.
private struct ItemNumbers {
  private let names: [String]
  private let numbers: [String: Int]
  private let list: String

  init(_ names: [String], in list: String) {
    (self.names, self.list) = (names, list)
    numbers = Dictionary(zip(names, 0...), uniquingKeysWith: min)
  }

  /// Turns `.paris.link` into `.0.link`; a name may contain dots.
  func numbered(_ path: Substring, at place: InputPlace) throws(InputError) -> String {
    let rest = path.dropFirst()
    for dot in rest.indices.reversed() where rest[dot] == "." {
      if let item = numbers[String(rest[..<dot])] { return ".\(item)\(rest[dot...])" }
    }
    let name = String(rest.prefix { $0 != "." && $0 != "]" })
    guard Int(name) == nil, !name.isEmpty else { return String(path) }
    let noun = ScenarioKey(list).itemNoun
    guard numbers[name] == nil else {
      throw InputError(place, "a key of the \(noun) is missing", suggestion: "\(list).\(name).KEY")
    }
    throw InputError(place, "there is no \(noun) '\(name)'", suggestion: NameSuggestion.phrase(for: name, in: names))
  }
}
