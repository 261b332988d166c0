import SimEngine
package import TextFormats

/// A part of an answer that can depend on the default of a key.
package enum AnswerTopic: String, Sendable {
  /// Every answer about a platform.
  case any
  /// A peak or a percentile of the traffic; for `week`, one that a busier weekday would change.
  case peak, week
  /// The bit rate that viewers get.
  case bitRate
  /// The cost of the misses of own caches or of vendors, or a choice between cache configurations.
  case misses, vendorMisses, cacheChoice
  /// The cost of some equipment, in a bill or in a purchase.
  case serverCost, portCost, diskCost, reservationCost, writeOff
  /// An addition of capacity, which a small change of the peak can double.
  case purchase
  /// The number of servers, or the origin link, that the load needs.
  case serverLoad, originLink
  /// A choice between own sites and vendors, between codecs, or between ladders.
  case ownOrVendor, codecChoice, ladderChoice
  /// What becomes of played viewers who have to move.
  case steering
  /// An overload or a purchase that follows from the failure of a site.
  case failoverLoad
}

/// What a scenario must have for a default to matter.
package enum DefaultCondition: String, Sendable {
  /// Viewers on demand that no table gives, and for `drawnTitles` no table of titles either.
  case drawnViewers, drawnTitles
  /// Viewers who follow `viewers.diurnal`.
  case dailyCurve
  /// Own caches in any tier, or above the edge.
  case caches, upperTiers
  /// A cache run of drawn viewers without a history.
  case coldStart
  /// Viewers on demand, who need disks.
  case onDemand
  /// Own caches at the default price of storage.
  case rentedDisks
  /// A played failure or a live crowd that moves viewers, or a played failure that could move them to another site.
  case steeredViewers, noFailover
  /// More sites that could take over from a failed one than `cdn.steering.candidates` lets.
  case spareSites
  /// A simulated session cluster in which a node restarts.
  case clusterRestart
}

extension SettingsTable {
  /// Declares that the line `Assumed` names the key that was added last, if it is omitted.
  ///
  /// - Parameters:
  ///   - words: what the default means; `{}` stands for its value.
  ///   - topics: the key is named if an answer has any of these.
  ///   - condition: what the scenario must have besides.
  ///   - sibling: a key of the same object that replaces this one.
  func assumed(
    _ words: String, under topics: AnswerTopic..., if condition: DefaultCondition? = nil, unless sibling: String = ""
  ) -> SettingsTable {
    marked(with: [
      SettingsTrait("assumed", value: words), SettingsTrait("if", value: condition?.rawValue ?? ""),
      SettingsTrait("under", value: topics.map(\.rawValue).joined(separator: " ")),
      SettingsTrait("unless", value: sibling),
    ])
  }
}

/// A default that a scenario uses, and that can change an answer.
package struct AssumedDefault: Sendable, Equatable {
  package let key: String
  package let words: String
  package let topics: [AnswerTopic]

  package init(key: String, words: String, topics: [AnswerTopic] = [.any]) {
    self.key = key
    self.words = words
    self.topics = topics
  }
}

extension Scenario {
  private static let omittedDefaults = OmittedKeys(of: Scenario.self, withTrait: "assumed")

  /// The defaults that this scenario uses, given the text that it was read from.
  package func assumedDefaults(in text: JSONNode) -> [AssumedDefault] {
    let unused = UnusedKeys(self).all.map(\.key)
    let inherited = inheritedKeys
    var defaults: [AssumedDefault] = []
    var text = text
    // The printouts of earlier releases have every top-level key but this one.
    if case .object(let members) = text.content, text["today"] == nil {
      text.content = .object(members + [.init(key: "today", keyPlace: text.place, value: .init(.null, at: text.place))])
    }
    for key in Self.omittedDefaults.find(in: text) where kind == .platform || key.path.hasPrefix("cluster.") {
      let isUnused = unused.contains { group in [".", "["].contains { (key.path + ".").hasPrefix(group + $0) } }
      // `headroom` fails the sites of a scenario without failures.
      guard !isUnused || key.step["if"] == DefaultCondition.spareSites.rawValue,
        !key.statedSiblings.contains(key.step["unless"] ?? ""),
        key.step["if"].flatMap(DefaultCondition.init).map(has) ?? true,
        let (path, place) = reach(of: key.path, among: inherited),
        !defaults.contains(where: { $0.key == path })
      else { continue }
      var value = key.value.text()
      if case .text(let quantity) = key.value { value = quantity.replacing(/^[0-9.]+/) { $0.output + " " } }
      defaults.append(
        AssumedDefault(
          key: path, words: (key.step["assumed"] ?? "").replacing("{}", with: value) + place,
          topics: (key.step["under"] ?? "").split(separator: " ").compactMap { AnswerTopic(rawValue: String($0)) }))
    }
    return defaults
  }

  private var playsSiteFailure: Bool { !runsCachesOnly && effectiveFailures.contains(where: \.cutsOffSites) }

  package func has(_ condition: DefaultCondition) -> Bool {
    switch condition {
    case .drawnViewers: viewers.memberships > 0 && viewers.recording == nil
    case .drawnTitles: has(.drawnViewers) && catalog.titleTable.isEmpty
    case .dailyCurve: has(.drawnViewers) && (regions.isEmpty || regions.contains(where: \.diurnal.isEmpty))
    case .caches: cdn.edge.ownsSites || has(.upperTiers)
    case .upperTiers: cdn.regional != nil || cdn.shield != nil
    case .coldStart: runsCachesOnly && has(.drawnViewers) && cdn.history == .zero && cdn.chosenHistory == nil
    case .onDemand: viewers.memberships > 0 || hasPremiere || !viewers.sessions.isEmpty || !viewers.like.isEmpty
    case .rentedDisks: has(.caches) && cdn.prices.storagePerGBMonth == PriceSettings().storagePerGBMonth
    case .steeredViewers:
      !runsCachesOnly && failures.contains { $0.kind is ProviderFailure }
        || playsSiteFailure && (cdn.steering != nil || cdn.overflow != nil)
        || hasLiveEvent && (cdn.steering?.above != nil || cdn.edge.ownsSites && cdn.overflow != nil)
    case .noFailover: playsSiteFailure && cdn.overflow == nil
    case .spareSites: cdn.edge.ownsSites && cdn.edge.sites - 1 > cdn.steering?.candidates ?? .max
    case .clusterRestart: !runsCachesOnly && cluster?.restartsNodes == true
    }
  }

  /// The key to name, and the sites that use its default if not all do; `nil` if every site has a value of its own.
  private func reach(of path: String, among inheritedKeys: [InheritedKey]) -> (key: String, place: String)? {
    let inherited = inheritedKeys.first { $0.key == path }
    let lacks = inherited?.inherits ?? []
    // A missing price is best stated once for all sites.
    let siteKey = path.hasPrefix("cdn.prices.") ? path : inherited?.siteKey ?? path
    let sites = lacks.indices.filter { lacks[$0] }
    guard sites.count < lacks.count else { return (path.replacing(/\[[0-9]+\]/, with: "[]"), "") }
    return sites.first.map {
      (siteKey, " at " + (sites.count == 1 ? cdn.edge.name(ofSite: $0) : "\(sites.count) sites"))
    }
  }
}
