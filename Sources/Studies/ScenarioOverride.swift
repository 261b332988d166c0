import Scenarios
import TextFormats

/// A value of a scenario replaced from outside.
public struct ScenarioOverride: Sendable, Equatable {
  /// Where, for example `cdn.edge.policy`.
  public var path: String
  /// The new value, as JSON or bare text.
  public var value: String
  /// Where it was asked for, for messages: `--set cdn.edge.policy=lru`.
  public var origin: String

  /// An override.
  public init(path: String, value: String, origin: String) {
    self.path = path
    self.value = value
    self.origin = origin
  }
}

extension JSONText {
  /// Replaces values of a scenario.
  ///
  /// A mix of players hides `player.abr`, so setting that alone removes the mix.
  mutating func apply(_ overrides: [ScenarioOverride], scenarioAt file: String) throws {
    for override in overrides {
      try set(path: try path(of: override, scenarioAt: file), to: override.value, origin: override.origin)
    }
    guard let abr = overrides.first(where: { $0.path == "player.abr" }), root["player"]?["mix"] != nil,
      !overrides.contains(where: { $0.path.hasPrefix("player.mix") })
    else { return }
    try set(path: "player.mix", to: "[]", origin: abr.origin)
  }

  /// The path of an override, with the number of the site where it has its name: `cdn.edge.sites.paris.link`.
  ///
  /// A table of sites becomes a list first, so that the resolved scenario shows the change.
  private mutating func path(of override: ScenarioOverride, scenarioAt file: String) throws -> String {
    let (keys, prefix) = (["cdn", "edge", "sites"], "cdn.edge.sites")
    guard override.path.hasPrefix(prefix + ".") || override.path.hasPrefix(prefix + "[") else { return override.path }
    if let node = root["cdn"]?["edge"]?["sites"], case .text(let name) = node.content {
      let source = ScenarioFile.path(of: name, beside: file)
      let bytes = try ScenarioFile.reading(askedForBy: node.place) { try InputFile.text(source) }
      root.replace(keys, with: try SiteSettings.settings.list(fromTable: bytes, source: source))
    }
    let place = InputPlace(source: override.origin, path: override.path)
    guard case .array(let sites)? = root["cdn"]?["edge"]?["sites"]?.content else {
      throw InputError(
        place, "the sites are all equal, so none can be changed by itself",
        suggestion: "list them in cdn.edge.sites, or set the key for all, such as network.edge_link")
    }
    let rest = override.path.dropFirst(prefix.count + 1)
    let names = sites.enumerated().map { $1["name"]?.value.plainText ?? "edge-\($0)" }
    let matches = names.indices.filter { rest.hasPrefix(names[$0] + ".") }
    if let site = matches.max(by: { names[$0].count < names[$1].count }) {
      return "\(prefix).\(site)\(rest.dropFirst(names[site].count))"
    }
    let name = String(rest.prefix { $0 != "." && $0 != "]" })
    guard Int(name) == nil, !name.isEmpty else { return override.path }
    throw InputError(
      place, names.contains(name) ? "a key of the site is missing" : "there is no site '\(name)'",
      suggestion: names.contains(name) ? "\(prefix).\(name).link" : NameSuggestion.phrase(for: name, in: names))
  }
}
