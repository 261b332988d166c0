/// One line of the policy table: a description and how to run the policy.
public struct PolicyEntry: Sendable {
  /// Name, parameters and origin.
  public let description: PolicyDescription
  /// Whether the policy needs to know the next request of each object.
  package let seesFuture: Bool
  /// Whether the policy needs the requests and sizes of all objects in advance.
  package let needsCensus: Bool
  /// Whether the policy needs the times of requests.
  package let readsTime: Bool
  /// Whether the policy uses titles, where they are known.
  package let readsVideo: Bool
  package let replay: @Sendable (ReplayInput) throws(PolicyFailure) -> ReplayCounts
  let makeStore: @Sendable (PolicySetup) throws(PolicyFailure) -> any ReactiveStore

  /// The table line of a policy type: everything else follows from it.
  public init<Policy: EvictionPolicy & ~Copyable>(_ policy: Policy.Type) { self.init(policy, copy: nil) }

  init<Policy: CopyablePolicy & ~Copyable>(_ policy: Policy.Type) {
    self.init(policy, copy: { $0.copyState(of: $1) })
  }

  init<Policy: ForecastingPolicy & ~Copyable>(_ policy: Policy.Type) {
    self.init(policy, copy: { $0.copyState(of: $1) }, demand: { $0.demand })
  }

  fileprivate init<Policy: EvictionPolicy & ~Copyable>(
    _ policy: Policy.Type, copy: PolicyStore<Policy>.Copy?, demand: PolicyStore<Policy>.Demand? = nil,
    keyZoneUse: (@Sendable (borrowing Policy) -> KeyZoneUse)? = nil
  ) {
    description = Policy.description
    seesFuture = Policy.seesFuture
    needsCensus = Policy.needsCensus
    readsTime = Policy.readsTime
    readsVideo = Policy.readsVideo
    replay = { (input) throws(PolicyFailure) -> ReplayCounts in
      var policy = try Policy(input.setup)
      var counts = try CDNCaches.replay(input, through: &policy)
      counts.keyZoneUse = keyZoneUse?(policy)
      return counts
    }
    makeStore = { (setup) throws(PolicyFailure) -> any ReactiveStore in
      // Known for each policy at compile time, so that offline policies get no copy of the store's loops.
      guard !Policy.seesFuture, !Policy.needsCensus else { throw Policy.description.needOfWholeTrace() }
      return try PolicyStore<Policy>(setup, copy: copy, demand: demand) { $0.serveEach($1, admission: $2) }
    }
  }

  /// The line of nightly placement, which is no eviction policy.
  fileprivate init(placement description: PolicyDescription) {
    (self.description, seesFuture, needsCensus, readsTime, readsVideo) = (description, false, false, true, true)
    replay = { (input) throws(PolicyFailure) -> ReplayCounts in try PlacementReplay.replay(input) }
    makeStore = { (_) throws(PolicyFailure) -> any ReactiveStore in
      throw PolicyFailure("\(description.name) stores nothing on a miss")
    }
  }

  /// The line of a formula, which is named by its text.
  package init(formula: ScoreFormula) {
    let (features, plain) = (formula.features, PolicyEntry(FormulaPolicy.self))
    let risk = [SamplingRisk.always, .aboveEdge].first { features.map(\.samplingRisk).contains($0) } ?? .none
    let description = FormulaPolicy.describe(named: ScoreFormula.prefix + formula.text).with(samplingRisk: risk)
    let readsTime = features.contains(where: \.readsTime)
    (self.description, seesFuture, needsCensus, self.readsTime) = (description, false, false, readsTime)
    readsVideo = features.contains(where: \.readsVideo)
    replay = { (input) throws(PolicyFailure) -> ReplayCounts in
      try description.check(input.trace, seesFuture: false, readsTime: readsTime)
      var input = input
      input.setup.formula = formula
      return try plain.replay(input)
    }
    makeStore = { (setup) throws(PolicyFailure) -> any ReactiveStore in
      var setup = setup
      setup.formula = formula
      return try plain.makeStore(setup)
    }
  }

  /// The line of a program.
  init(plugin program: PolicyPlugins.Program, named name: String) {
    description = PolicyDescription(name, PluginPolicy.description.summary, source: PluginPolicy.description.source)
    (seesFuture, needsCensus, readsTime, readsVideo) = (false, false, true, true)
    replay = { (input) throws(PolicyFailure) -> ReplayCounts in
      try PluginPolicy.replay(input, through: PluginCache(program, named: name, input.setup))
    }
    makeStore = { PluginStore(PluginCache(program, named: name, $0), titles: $0.titles) }
  }

  /// Whether the policy places whole files, and so needs to know the file of each object.
  package var placesFiles: Bool { description.name == EdgePolicy.placement.name }
}

/// A policy with its parameters, as someone chose it.
public struct PolicyChoice: Sendable {
  /// The table line.
  package let entry: PolicyEntry
  /// The values of its parameters.
  package let arguments: PolicyArguments

  package init(entry: PolicyEntry, arguments: PolicyArguments) {
    self.entry = entry
    self.arguments = arguments
  }
}

/// The table of policies: command line, validation, documentation and the platform read it.
public struct PolicyRegistry: Sendable {
  /// The lines, in the order in which help lists them.
  public let entries: [PolicyEntry]

  /// A table of other policies, or of more.
  public init(_ entries: [PolicyEntry]) { self.entries = entries }

  /// The built-in policies.
  ///
  /// A new policy is one file and one line here.
  public static let standard = PolicyRegistry([
    PolicyEntry(FIFOPolicy.self),
    PolicyEntry(LRUPolicy.self),
    PolicyEntry(ClockPolicy.self),
    PolicyEntry(LFUPolicy.self),
    PolicyEntry(LFUDAPolicy.self),
    PolicyEntry(SLRUPolicy.self),
    PolicyEntry(TwoQPolicy.self),
    PolicyEntry(ARCPolicy.self),
    PolicyEntry(LIRSPolicy.self),
    PolicyEntry(S3FIFOPolicy.self),
    PolicyEntry(SievePolicy.self),
    PolicyEntry(GDSFPolicy.self),
    PolicyEntry(WTinyLFUPolicy.self),
    PolicyEntry(LHDPolicy.self),
    PolicyEntry(HyperbolicPolicy.self),
    PolicyEntry(LeCaRPolicy.self),
    PolicyEntry(RandomPolicy.self),
    PolicyEntry(LargestFirstPolicy.self),
    PolicyEntry(NginxPolicy.self, copy: { $0.copyState(of: $1) }, keyZoneUse: { $0.keyZoneUse }),
    PolicyEntry(VarnishPolicy.self),
    PolicyEntry(TrafficServerPolicy.self),
    PolicyEntry(VideoAwarePolicy.self),
    PolicyEntry(BeladyPolicy.self),
    PolicyEntry(BeladySizePolicy.self),
    PolicyEntry(StaticTopPolicy.self),
  ])

  /// The built-in policies, and placement.
  package static let withPlacement = PolicyRegistry(
    standard.entries + [PolicyEntry(placement: PlacementReplay.description)])

  /// The names, in table order.
  public var names: [String] { entries.map(\.description.name) }

  /// The line of a name, nil if there is none.
  package func entry(named name: String) -> PolicyEntry? { entries.first { $0.description.name == name } }

}
