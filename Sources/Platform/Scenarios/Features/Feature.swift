/// Something that a scenario can ask for, and what each mode does with it; `Feature.all` is the table.
package struct Feature: Sendable {
  /// The ways to simulate, the most detailed first.
  package enum Mode: String, CaseIterable, Sendable {
    case exact = "exact mode"
    case fast = "fast mode"
    case sampledViewers = "sampled viewers"
    case cacheRun = "cache-only mode"
  }

  package enum Support: Equatable, Sendable {
    case simulated
    /// With the codes of the warnings that say when the approximation may change the answer.
    case approximated(warnings: [String])
    /// Its keys have no effect, for this reason.
    case omitted(String)
    /// The run falls back to a more detailed mode, or is an input error if there is none.
    case refused

    static let approximate = Support.approximated(warnings: [])
  }

  package let name: String
  /// Its keys and groups of keys; `[]` stands for any item of a list.
  ///
  /// The longest one that matches a key is its entry.
  package let keys: [String]
  /// Whether its keys leave the requests of the viewers as they are, so that designs can share their visits.
  package let keepsRequests: Bool
  private let support: [Mode: Support]
  /// What a cache run reports as not modelled if the scenario uses the feature.
  let omission: Omission?
  /// The setting of a scenario that uses the feature, where a fallback or an omission depends on that.
  let setting: @Sendable (Scenario) -> String?

  /// A mode that is not named does what the one before it does, except that a cache run refuses nothing.
  init(
    _ name: String, keys: [String] = [], keepsRequests: Bool = false, exact: Support = .simulated, fast: Support? = nil,
    sampled: Support? = nil, cacheRun: Support? = nil, omission: Omission? = nil,
    setting: @escaping @Sendable (Scenario) -> String? = { _ in nil }
  ) {
    let sampled = sampled ?? fast ?? exact
    self.name = name
    self.keys = keys
    self.keepsRequests = keepsRequests
    self.omission = omission
    self.setting = setting
    support = [
      .exact: exact, .fast: fast ?? exact, .sampledViewers: sampled,
      .cacheRun: cacheRun ?? (sampled == .refused ? .simulated : sampled),
    ]
  }

  package subscript(mode: Mode) -> Support { support[mode] ?? .simulated }

  /// The entry of a key, written as `--vary` takes it; `nil` for a group whose keys have several, and for what is no key.
  package static func of(key path: String) -> Feature? {
    var words = ScenarioKey(path).names
    while !words.isEmpty {
      if let number = numbersByKey[words.joined(separator: ".")] { return all[number] }
      words.removeLast()
    }
    return nil
  }

  private static let numbersByKey = Dictionary(
    uniqueKeysWithValues: all.indices.flatMap { number in
      all[number].keys.map { ($0.replacing("[]", with: ""), number) }
    })

  /// The codes of the warnings about the approximations of a mode.
  package static func warnings(in mode: Mode) -> [String] {
    all.flatMap { feature -> [String] in
      if case .approximated(let warnings) = feature[mode] { warnings } else { [] }
    }
  }

  /// The table for the reference.
  package static var markdown: String {
    func code(_ words: [String]) -> String { words.map { "`\($0)`" }.joined(separator: ", ") }
    func text(_ support: Support) -> String {
      switch support {
      case .simulated: "simulated"
      case .approximated(let warnings): "approximated" + (warnings.isEmpty ? "" : " (\(code(warnings)))")
      case .omitted: "omitted"
      case .refused: "refused"
      }
    }
    let heading = ["feature"] + Mode.allCases.map(\.rawValue) + ["keys"]
    let rows = all.map { feature in [feature.name] + Mode.allCases.map { text(feature[$0]) } + [code(feature.keys)] }
    let table = ([heading, heading.map { _ in "---" }] + rows).map { "| \($0.joined(separator: " | ")) |\n" }
    return """
      ## Features by mode

      A run falls back from a mode that refuses one of its features to the column before it. The codes are those of the
      warnings that say when an approximation matters. The monthly bill of every mode rests on a cache-only run, which
      simulated players correct where request-only sessions cannot stand for them.

      \(table.joined())
      """
  }
}

/// Why a site plays every viewer, although a sample was asked for.
package enum FullPlayReason: Sendable, CaseIterable {
  case exactMode
  case export
  /// No longer occurs; its metric is kept for conditions that use it.
  case liveViewers
  /// No longer occurs; its metric is kept for conditions that use it.
  case upstreamFailure
  /// An earlier attempt found an upstream link nearly full.
  case upstreamLink
  /// With `"auto"`: its link may fill with too few viewers for a sample.
  case edgeLink
  /// It may exchange viewers with such a site.
  case steering
  /// No longer occurs; its metric is kept for conditions that use it.
  case backEnd
}

/// What a scenario asks for, and a run with `"fidelity": "caches"` leaves out.
package enum Omission: String, CaseIterable, Sendable {
  case viewers
  case steering
  case live
  case backEnd = "back_end"
  case originFailures = "origin_failures"
  case prefetch
  case serverLoads = "server_loads"
  /// This, `steering` and `originFailures` no longer occur; their metric names are kept for conditions that use them.
  case listedSessions = "listed_sessions"
  case returns
}

extension Scenario {
  /// The mode of its run, apart from the sampling of viewers.
  package var featureMode: Feature.Mode { runsCachesOnly ? .cacheRun : runsFast ? .fast : .exact }

  /// The first feature of the scenario that a mode refuses, with the setting that asks for it.
  private func refusal(by mode: Feature.Mode, among features: [Feature]) -> (feature: Feature, setting: String)? {
    for feature in features where feature[mode] == .refused {
      if let setting = feature.setting(self) { return (feature, setting) }
    }
    return nil
  }

  private static let needingExactMode = Feature.all.filter { $0[.fast] == .refused && $0[.exact] != .refused }

  /// The setting that keeps a platform in exact mode although it asks for fast mode.
  package var settingThatNeedsExactMode: String? {
    mode == .fast && kind == .platform ? refusal(by: .fast, among: Self.needingExactMode)?.setting : nil
  }

  /// The setting that names a plug-in, if there is one.
  package var pluginSetting: String? { refusal(by: .exact, among: Feature.all)?.setting }

  /// Why its viewers cannot be played, if that is so.
  package var objectionToPlugins: String? {
    guard !runsCachesOnly, let plugin = pluginSetting else { return nil }
    return
      "\(plugin) cannot serve simulated players; use --days, or 'compare --shadow' with another policy as the baseline"
  }

  /// What a cache run leaves out of this scenario; empty for other runs.
  package var omissions: [Omission] {
    guard runsCachesOnly else { return [] }
    let found = Feature.all.filter { $0.omission != nil && $0.setting(self) != nil }.map(\.omission)
    return Omission.allCases.filter(found.contains)
  }

  /// The keys that the mode of its run omits, each with the reason.
  var omittedKeys: [(key: String, reason: String)] {
    let mode = featureMode
    let items = ["live[]": live.count, "cdn.providers[]": cdn.providers.count]
    let absent = [("cdn.regional.", cdn.regional == nil), ("cdn.shield.", cdn.shield == nil)].filter(\.1).map(\.0)
    return Feature.all.flatMap { feature -> [(key: String, reason: String)] in
      guard case .omitted(let reason) = feature[mode] else { return [] }
      let keys = feature.keys.filter { !absent.contains(where: $0.hasPrefix) }.flatMap { key -> [String] in
        guard let end = key.firstIndex(of: "]"), let count = items[String(key[...end])] else { return [key] }
        return (0..<count).map { key.replacing("[]", with: "[\($0)]") }
      }
      return keys.map { ($0, reason) }
    }
  }
}
