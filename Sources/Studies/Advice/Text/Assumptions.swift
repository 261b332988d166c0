import Findings
package import Reporting
package import Runs
import ScenarioFiles
package import Scenarios
import SimEngine

/// The line `Assumed`: the defaults on which an answer rests, each with its key.
package struct Assumptions {
  struct Design {
    var name = ""
    let figures: MetricSummary
    var defaults: [AssumedDefault]
  }

  var designs: [Design]
  /// What the question adds to the topics that the figures show.
  package var topics: Set<AnswerTopic>
  var hasBill = true
  /// What the designs with some names are called.
  package var subject: ([String]) -> String = { _ in "" }

  /// That of the unchanged scenario, if it is not the first design.
  package var today: TodayCheck?

  private static let mostNamed = 3
  /// The topics that are a question themselves, so that their defaults are named first.
  private static let questions: Set<AnswerTopic> = [.steering, .cacheChoice, .codecChoice, .ladderChoice, .ownOrVendor]
  /// A part of the bill above this share is worth naming.
  private static let notableShare = 0.05
  /// Designs whose byte hit ratios are further apart use their caches differently, whatever was varied.
  private static let notableHitRatios = 0.02

  /// Those of a choice between designs.
  static func ofChoice(among sides: [ResultFiles.Configuration], subject: @escaping ([String]) -> String) -> Assumptions
  {
    let designs = sides.map { Design(name: $0.name, figures: MetricSummary($0.replications), defaults: $0.defaults) }
    let keys = VariedSettings(sides.map(\.settings)).paths
    func varies(_ prefixes: String...) -> Bool { keys.contains { key in prefixes.contains(where: key.hasPrefix) } }
    let cacheKeys = ["policy", "disk", "disk_factor", "admission", "forecaster", "regional", "shield", "hot_titles"]
    let variesCaches = keys.contains { $0.split(separator: ".").contains { cacheKeys.contains(String($0)) } }
    let hitRatios = designs.compactMap { $0.figures.mean(Metrics.monthCaches.byteHitRatio) }
    let owners = designs.count { $0.figures.mean(Metrics.edgeLinks.use) != nil }
    let variesLadder = varies("catalog.rungs", "catalog.rate_factor", "catalog.max_rate", "catalog.manifest")
    let all: [(AnswerTopic, Bool)] = [
      (.bitRate, variesLadder || varies("player", "catalog.codecs")),
      (.cacheChoice, variesCaches || spread(of: hitRatios) > notableHitRatios),
      (.codecChoice, varies("catalog.codecs")), (.ladderChoice, variesLadder),
      (.ownOrVendor, owners > 0 && owners < designs.count),
    ]
    return Assumptions(designs: designs, topics: Set(all.filter(\.1).map(\.0)), subject: subject)
  }

  private static func spread(of values: [Double]) -> Double { (values.max() ?? 0) - (values.min() ?? 0) }

  /// Those of a run, whose summary shows peaks and a bit rate.
  package static func ofRun(_ figures: MetricSummary, defaults: [AssumedDefault]) -> Assumptions {
    let isPlayed = figures.mean(Metrics.startupDelays.median) != nil
    return Assumptions(
      designs: [Design(figures: figures, defaults: defaults)], topics: isPlayed ? [.peak, .bitRate] : [.peak])
  }

  /// Those of a capacity plan.
  package static func ofPlan(
    _ figures: MetricSummary, defaults: [AssumedDefault], topics: Set<AnswerTopic>, hasBill: Bool
  ) -> Assumptions {
    Assumptions(designs: [Design(figures: figures, defaults: defaults)], topics: topics, hasBill: hasBill)
  }

  /// Empty if no default matters.
  ///
  /// - Parameter isBrief: whether it names only the defaults that matter most, and counts the rest.
  package func facts(isBrief: Bool = false) -> [Fact] {
    let settled = settledKeys
    let effects = priceEffects
    let all = designs.flatMap { design in found(in: design, effects: effects).map { (design: design.name, assumed: $0) }
    }
    .filter { !settled.contains($0.assumed.key) }
    let byKey = Dictionary(grouping: all, by: \.assumed.key)
    let ordered = all.map(\.assumed.key).withoutRepeats.sorted { effects[$0] ?? 0 > effects[$1] ?? 0 }
    let items = ordered.map { key in
      let own = byKey[key] ?? []
      let names = own.map(\.design).withoutRepeats
      let words = own.map(\.assumed.words).withoutRepeats.prefix(3).joined(separator: " and ")
      // A default that all designs have is not named with those in which it matters.
      let isCommon = designs.allSatisfy { $0.defaults.contains { $0.key == key } } || names.count == designs.count
      let scope = isCommon ? "" : " in \(subject(names))"
      return (words: words + scope, key: key, scope: scope)
    }
    let groups = items.map(\.words).withoutRepeats.map { words in
      let same = items.filter { $0.words == words }
      return (words: words, keys: same.map(\.key), scope: same[0].scope)
    }
    let texts = groups.map { "\($0.words) (\(Self.list($0.keys)))" }
    if isBrief, groups.count > Self.mostNamed {
      // What costs nothing can decide a comparison by itself, so it follows the price with the largest effect.
      let free = groups.indices.filter {
        ["free ", Self.rented, Self.unconverted].contains(where: groups[$0].words.hasPrefix)
      }
      let largest = effects[ordered[0]] == nil ? [] : [0]
      let asked = topics.intersection(Self.questions).union([.failoverLoad])
      let ofQuestion = groups.indices.filter { index in
        groups[index].keys.contains { byKey[$0]?.contains { !asked.isDisjoint(with: $0.assumed.topics) } == true }
      }
      let freeInSome = free.filter { !groups[$0].scope.isEmpty }
      let named = (largest + freeInSome + ofQuestion + free + Array(groups.indices)).withoutRepeats.prefix(
        Self.mostNamed)
      let rest = "and \(groups.count - named.count) more with --verbose"
      return [Fact("Assumed", (named.map { texts[$0] } + [rest]).joined(separator: ", "))]
    }
    // Designs that have three or more defaults of their own are named once, before all of these.
    let shared = groups.map(\.scope).withoutRepeats.filter { scope in
      !scope.isEmpty && groups.count { $0.scope == scope } >= 3
    }
    let others = groups.indices.filter { !shared.contains(groups[$0].scope) }.map { texts[$0] }
    let lists = shared.map { scope -> String in
      let own = groups.filter { $0.scope == scope }.map { "\($0.words.dropLast(scope.count)) (\(Self.list($0.keys)))" }
      return "\(scope.dropFirst()): \(own.joined(separator: ", "))"
    }
    let parts = (others.isEmpty ? [] : [others.joined(separator: ", ")]) + lists
    return parts.isEmpty ? [] : [Fact("Assumed", parts.joined(separator: "; "))]
  }

  /// By the key of a price, how far apart the designs are in what they pay for it, relative to how far apart their bills are.
  private var priceEffects: [String: Double] {
    let bills = designs.map { PriceShares($0.figures) }
    let negligible = Tolerance.bill.amount(at: bills.first?.total ?? 0)
    func effect(of isMeant: (PriceShares.Item) -> Bool) -> Double? {
      let amount = Self.spread(of: bills.map { $0.total * $0.prices.filter(isMeant).map(\.share).reduce(0, +) })
      return amount > negligible ? amount / max(negligible, Self.spread(of: bills.map(\.total))) : nil
    }
    var effects: [String: Double] = [:]
    for key in bills.flatMap(\.prices).map(\.key).withoutRepeats { effects[key] = effect { $0.key == key } }
    effects["cdn.prices.owned.disk_per_tb"] = effect { $0.has(Self.diskRents) }
    return effects
  }

  /// The keys that are no longer guesses, because the scenario meets the figure that they decide.
  private var settledKeys: [String] {
    guard let today = today ?? designs.first.map({ TodayCheck($0.figures) }) else { return [] }
    return [today.meets(.byteHitRatio) ? AssumedDefault.exponentKey : AssumedDefault.shapeKey]
      + (today.meets(.hours) ? ["viewers.sessions_per_day", "viewers.complete_share"] : [])
      + (today.meets(.traffic) && !topics.contains(.bitRate) ? [AssumedDefault.playerKey] : [])
  }

  /// Keys, without the group that one shares with the key before it.
  private static func list(_ keys: [String]) -> String {
    func group(_ key: String) -> String { String(key.reversed().drop { $0 != "." }.reversed()) }
    return zip([""] + keys, keys).map { group($0) == group($1) ? String($1.dropFirst(group($1).count)) : $1 }
      .joined(separator: ", ")
  }

  private func found(in design: Design, effects: [String: Double]) -> [AssumedDefault] {
    let bill = PriceShares(design.figures)
    let topics = topics.union([.any]).union(hasBill ? Self.topics(of: design.figures.ofMonth, bill) : [])
    let keys = design.defaults.filter { !topics.isDisjoint(with: $0.topics) }.map {
      let isRented = $0.key.hasSuffix("_server") && bill.share(of: "server_month") > 0
      return isRented
        ? AssumedDefault(key: $0.key, words: $0.words.replacing("free", with: Self.rented)) : $0
    }
    let isMarked = bill.prices.contains { $0.isAssumed && !$0.isDefault }
    let marked = [AssumedDefault(key: "cdn.prices.assumed", words: "all prices")]
    guard hasBill else { return keys + (isMarked && !topics.isDisjoint(with: Self.purchases) ? marked : []) }
    // In a choice between caches, even a small price can decide.
    let least = topics.contains(.cacheChoice) ? Tolerance.bill.bounds.relative : Self.notableShare
    let namesDisks = keys.contains { $0.topics.contains(.diskCost) }
    let isUnconverted = design.figures.mean(Metrics.monthlyCost.unconvertedShare) ?? 0 > 0
    let words = isUnconverted ? Self.unconverted : "a cloud's list prices"
    let listed = bill.prices.filter {
      guard !isUnconverted else { return $0.isDefault && $0.share > 0 }
      let matters = $0.share > least || $0.share > 0 && effects[$0.key] ?? 0 > Self.notableShare
      return $0.isDefault && matters && !(namesDisks && $0.has(Self.diskRents))
    }
    return keys + design.figures.parts(Metrics.unpriced.bytes).map { Self.free($0.entity) }
      + listed.map { AssumedDefault(key: $0.key, words: words) } + (isMarked ? marked : [])
  }

  private static let diskRents = ["storage_per_gb_month", "disk_write_per_gb"]
  private static let rented = "no purchase price of"
  private static let unconverted = "default prices in dollars, not converted"
  private static let purchases: Set<AnswerTopic> = [.serverCost, .portCost, .diskCost, .reservationCost]

  /// What a bill and the limits of its design depend on.
  private static func topics(of figures: MetricSummary, _ bill: PriceShares) -> Set<AnswerTopic> {
    let uses = [Metrics.edgeLinks.peakUse, Metrics.providers.peakUse, Metrics.hardware.serverUse]
    let busiest = uses.compactMap { figures.mean($0) }.max() ?? 0
    let hasPercentile = bill.share(of: "per_mbps") > notableShare
    let isOwned = bill.share(of: "edge_server", "regional_server", "server_month", "port_per_gbps", "peering") > 0
    let paysForMisses = bill.share(of: "midgress_per_gb", "backbone", "transit") > 2 * notableShare
    let target = figures.mean(Metrics.capacity.target) ?? 1
    let portPrice = bill.prices.first { $0.has("port_per_gbps") }?.price ?? 0
    let originPorts = (figures.mean(Metrics.origin.peakTraffic) ?? 0) / target * portPrice
    // The busiest hour of an ordinary day has over twice the mean traffic, and its busiest weekday a third more.
    let all: [(AnswerTopic, Bool)] = [
      (.peak, hasPercentile || busiest > target / 3),
      (.week, hasPercentile || busiest > target / 1.4 && figures.mean(Metrics.cacheRuns.cachesOnly) != nil),
      (.misses, paysForMisses), (.vendorMisses, paysForMisses && bill.share(of: "providers") > 2 * notableShare),
      (
        .steering,
        [Metrics.startupDelays.median, Metrics.monthlyCost.playedProviderPeak].contains { figures.mean($0) != nil }
      ),
      // A link that is too busy only while something fails.
      (
        .failoverLoad,
        figures.mean(Metrics.unserved.shareInOutages) != nil && figures.mean(Metrics.edgeLinks.peakUse) ?? 0 > target
      ),
      (.serverCost, isOwned), (.portCost, isOwned), (.diskCost, isOwned),
      (.writeOff, figures.mean(Metrics.investment.writeOff) ?? 0 > 4 * notableShare * bill.total),
      (.originLink, originPorts > notableShare * bill.total || figures.mean(Metrics.originLink.peakUse) ?? 0 > target),
    ]
    return Set(all.filter(\.1).map(\.0))
  }

  /// Traffic without a price, by its name in summary.csv.
  private static func free(_ traffic: String) -> AssumedDefault {
    let keys = [
      ("delivery by provider ", "cdn.providers[].contracts[].per_gb"),
      ("delivery by the origin", "cdn.origin.contract"),
      ("delivery by ", "cdn.prices.owned.peering.per_mbps"),
      ("traffic from the origin", "cdn.prices.owned.transit.per_mbps"),
    ]
    let key = keys.first { traffic.hasPrefix($0.0) }?.1 ?? "cdn.prices.owned.backbone.per_mbps"
    return AssumedDefault(key: key, words: "free \(BillText.vendorWords(traffic))")
  }
}
