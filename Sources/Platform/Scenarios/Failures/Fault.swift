package import SimEngine
package import TextFormats

/// One effect of a failure on one kind of part, in simulated time.
///
/// The simulation reads only faults, through the `Health` of each part, and never the kinds of failure.
package struct Fault: Sendable {
  package enum Target: Sendable {
    case site, vendor, regionalCache, shield, origin, encoder, workers
    case gateway, relationalPrimary, storeNode, searchShard

    /// Whether it is a cache, a link or the origin, which are all that a cache run has.
    package var delivers: Bool { [.site, .vendor, .regionalCache, .shield, .origin].contains(self) }
    package var isService: Bool { [.gateway, .relationalPrimary, .storeNode, .searchShard].contains(self) }
    /// Whether viewers connect to it.
    package var servesViewers: Bool { self == .site || self == .vendor }
  }

  /// What happens to the part; the course says how much of it is spared.
  package enum Effect: Sendable, Equatable {
    /// It does not respond.
    case down(losesContent: Bool)
    /// Some of its cache servers do not respond; all of them if the list is empty.
    case serversDown([Int], losesContent: Bool)
    /// A share of its cache servers is missing, and their content is fetched upstream.
    case fewerServers
    case fewerWorkers(share: Double)
    /// Its link carries less, or a service takes longer; with nothing left, it does not respond.
    case lessCapacity
    /// It answers a share of the requests with an error.
    case errors
    /// Every first byte is up to so much later.
    case slow(SimDuration)
  }

  /// The position of its failure in `failures`.
  package let number: Int
  /// The key `what` of that failure.
  package let name: String
  package let target: Target
  /// The parts of that kind that it hits; all if empty.
  package let which: [NumberOrName]
  package let effect: Effect
  package fileprivate(set) var course: FaultCourse
  /// Whether its part refuses connections during the outage, instead of staying silent.
  package fileprivate(set) var refuses = false

  /// When the part does not respond; `nil` if it always does.
  package var outage: Range<SimTime>? {
    switch effect {
    case .down, .lessCapacity: course.totalLoss
    case .serversDown, .fewerServers, .fewerWorkers, .errors, .slow: nil
    }
  }

  /// When requests to the part fail or wait because of it; `nil` if it only takes capacity or content.
  package var hindrance: Range<SimTime>? { effect.isBrownout ? course.period : outage }

  /// Whether a link keeps so little that requests may time out, as on a dead one.
  package var chokes: Bool { effect == .lessCapacity && Self.choking.contains(course.remaining) }

  static let choking = Double.leastNonzeroMagnitude...0.01
}

extension Fault.Effect {
  /// The most that it adds to a first byte.
  package var delay: SimDuration { if case .slow(let delay) = self { delay } else { .zero } }

  /// Whether the part answers, but late or with errors.
  package var isBrownout: Bool { self == .errors || delay > .zero }
}

extension FailureKind {
  package var target: Fault.Target { Self.target }

  /// Its effects, without those that change nothing.
  var actualEffects: [(effect: Fault.Effect, loss: CapacityLoss)] { effects.filter { $0.loss.remaining < 1 } }

  package func has(_ effect: Fault.Effect) -> Bool { actualEffects.contains { $0.effect == effect } }

  package var delay: SimDuration { actualEffects.reduce(.zero) { $0 + $1.effect.delay } }

  /// Whether its parts answer late or with errors.
  package var isBrownout: Bool { actualEffects.contains(where: \.effect.isBrownout) }

  /// Whether fetches are late, or only some of them fail.
  package var hindersSomeFetches: Bool { isBrownout && !target.servesViewers && (delay > .zero || target != .origin) }

  /// Whether its parts are down, or their links lose all capacity.
  package var stopsResponses: Bool {
    actualEffects.contains { effect, loss in
      if case .down = effect { true } else { effect == .lessCapacity && loss.remaining == 0 }
    }
  }

  /// Whether own sites stop responding, and whether these or vendors do.
  package var cutsOffSites: Bool { target == .site && stopsResponses }
  package var cutsOffViewers: Bool { target.servesViewers && stopsResponses }

  /// Whether the origin fails requests, or does not respond.
  package var failsFetches: Bool { target == .origin && (stopsResponses || has(.errors)) }

  /// Whether it changes no request as long as its links are not full.
  package var onlyTakesCapacity: Bool {
    target.delivers && actualEffects.allSatisfy { $0.effect == .lessCapacity && $0.loss.remaining > 0 }
  }

  /// Whether cache servers fail, alone or with their site or tier.
  package var stopsServers: Bool {
    actualEffects.contains { effect, _ in
      switch effect {
      case .down: target != .vendor && target.delivers
      case .serversDown: true
      case .fewerServers, .fewerWorkers, .lessCapacity, .errors, .slow: false
      }
    }
  }

  /// Whether requests go other ways, are made again or time out; the viewers of a lost site fetch elsewhere as others do.
  var divertsFetches: Bool {
    failsFetches || isBrownout || stopsServers && !cutsOffSites
      || target.delivers && !target.servesViewers && has(.lessCapacity) && Fault.choking.contains(loss.remaining)
  }
}

extension Scenario {
  /// The faults of all failures, in their order.
  package var faults: [Fault] { failures.indices.flatMap(faults(ofFailure:)) }

  private func faults(ofFailure number: Int) -> [Fault] {
    let failure = failures[number].kind
    guard cdn.edge.ownsSites || !type(of: failure).victims.needOwnSites, !hitsNoChannel(failure) else { return [] }
    return failure.actualEffects.map { effect, loss in
      Fault(
        number: number, name: type(of: failure).name, target: failure.target, which: failure.which, effect: effect,
        course: FaultCourse(loss, from: moment(of: failure.span), for: failure.span.duration),
        refuses: (failure as? any ServingKind)?.refuses ?? false)
    }
  }

  /// Whether a failure hits the part of its kind that has a number.
  package func hits(_ failure: any FailureKind, number: Int) -> Bool {
    failure.which.isEmpty || failure.which.contains { type(of: failure).victims.isMeant(number, by: $0, in: self) }
  }

  /// Whether it is the failure of an encoder whose channel `withoutIdleChannels` has removed.
  func hitsNoChannel(_ failure: any FailureKind) -> Bool {
    failure.target == .encoder && !live.indices.contains { hits(failure, number: $0) }
  }

  /// What a failure hits: `origin`, `north`, or `3 edge sites`.
  package func partName(of failure: any FailureKind) -> String {
    let victims = type(of: failure).victims
    guard let name = victims.name else {
      return failure.target == .shield ? "shield" : failure.target == .origin ? "origin" : victims.one
    }
    let numbers = (0..<victims.count(self)).filter { hits(failure, number: $0) }
    return numbers.count == 1 ? name(self, numbers[0]) : "\(numbers.count) \(victims.one)s"
  }

  /// The health of a part, by its number among those of its kind.
  package func health(of target: Fault.Target, _ number: Int = 0) -> Health {
    let own = failures.indices.filter { failures[$0].kind.target == target && hits(failures[$0].kind, number: number) }
    var faults = own.flatMap(faults(ofFailure:))
    if target == .site { faults += lossesOfAllServers(ofSite: number, in: faults) }
    // A part that is down has no brownout; requests that bypass a dead cache must not get its errors.
    let outages = faults.compactMap(\.outage)
    for index in faults.indices where faults[index].effect.isBrownout { faults[index].course.pauses = outages }
    return Health(faults)
  }

  /// A site without a server does not respond; each such outage belongs to the failure that takes the last server.
  private func lossesOfAllServers(ofSite site: Int, in faults: [Fault]) -> [Fault] {
    let stops = faults.compactMap { fault -> (fault: Fault, servers: [Int])? in
      guard case .serversDown(let servers, _) = fault.effect else { return nil }
      return (fault, servers)
    }
    guard !stops.isEmpty else { return [] }
    let servers = 0..<cdn.edge.cache(ofSite: site).servers
    let downtimes = servers.map { server in
      Health.merged(stops.filter { $0.servers.isEmpty || $0.servers.contains(server) }.map(\.fault.course.period))
    }
    let outages = downtimes.dropFirst().reduce(downtimes[0]) { common, own in
      common.flatMap { period in own.filter(period.overlaps).map { $0.clamped(to: period) } }
    }
    return outages.compactMap { outage in
      guard let last = stops.last(where: { $0.fault.course.start == outage.lowerBound })?.fault else { return nil }
      let course = FaultCourse(CapacityLoss(), from: outage.lowerBound, for: outage.upperBound - outage.lowerBound)
      return Fault(
        number: last.number, name: last.name, target: .site, which: [.number(site)], effect: .lessCapacity,
        course: course)
    }
  }

  /// The kind of each failure; one that leaves sites without a server counts as the failure of these sites.
  package var effectiveFailures: [any FailureKind] {
    var kinds = failures.map(\.kind)
    guard kinds.contains(where: { $0 is EdgeServerFailure }), cdn.edge.ownsSites else { return kinds }
    let outages = (0..<cdn.edge.sites).flatMap { health(of: .site, $0).faults }.filter { $0.outage != nil }
    for case (let number, let servers as EdgeServerFailure) in kinds.enumerated() {
      let sites = outages.filter { $0.number == number }.flatMap(\.which)
      guard !sites.isEmpty else { continue }
      var whole = EdgeSiteFailure()
      whole.span = servers.span
      whole.which = servers.which.isEmpty && sites.count >= cdn.edge.sites ? [] : sites
      whole.restoresContent = servers.keepsContent
      kinds[number] = whole
    }
    return kinds
  }
}
