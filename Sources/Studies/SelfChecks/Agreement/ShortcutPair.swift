import Findings
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import Studies
import TextFormats

/// A shortcut and its reference, on the platform of one seed.
struct ShortcutPair {
  enum Kind: String, CaseIterable {
    case sampledViewers = "sampled viewers against all players"
    case cacheRun = "cache-only mode against all players"
    case shadow = "a design of --shadow against its own run"
    case slice = "a subset of sites against the whole"
    case bill = "an evening's bill against a week's"
    case headroom = "headroom against the simulated failure"
    case sampledUnderLoad = "sampled viewers with full links, steering or routing against all players"
    case sampledLive = "sampled live viewers against all players"
    case liveCacheRun = "cache-only mode with live viewers against all players"
    case longEvent = "the bill of a run that an event outlasts against a week's"
    case liveTrouble = "sampled viewers with a live channel in trouble and backhauls against exact mode"
    case brownout = "sampled viewers in a brownout or under an action against exact mode"

    /// Those that successive seeds take in turn.
    fileprivate static let rotating = allCases.filter { $0 != .liveTrouble && $0 != .brownout }

    fileprivate var excuses: [Excuse] {
      switch self {
      case .sampledViewers, .sampledUnderLoad, .sampledLive, .liveTrouble, .brownout, .headroom: []
      case .cacheRun, .liveCacheRun, .shadow: Excuse.ofCacheRuns
      case .slice: Excuse.ofSlices
      case .bill, .longEvent: Excuse.ofBills
      }
    }
  }

  let kind: Kind
  private let seed: Int
  private let base: ScenarioFile
  /// Values for `--set`: of both sides, and of each.
  private var common: [String]
  private var shortcut: [String] = []
  private var reference: [String] = []
  private var record: OrdinaryRecord?

  /// The links whose worst failures are played, once the first run of `headroom` has chosen them.
  private var checkedLinks: [String] = []

  /// The metrics that are compared, and whether they shrink with a slice.
  private static let metrics: [(name: String, bound: ComparedValue.Bound, shrinks: Bool)] = [
    ("byte_hit_ratio", .hitRatio, false), ("edge_gbps", .total, true), ("provider_gbps", .total, true),
    ("provider_utilisation_peak", .peak, false), ("shield_gbps", .total, true), ("origin_gbps", .total, true),
    ("edge_utilisation_peak", .peak, false), ("origin_peak_gbps", .peak, true),
    ("cost_per_month", .total, false), ("audio_requests", .total, true), ("month_viewing_hours", .total, false),
  ]
  /// Those that only a sample of the viewers is compared in.
  private static let viewerMetrics: [(name: String, bound: ComparedValue.Bound, shrinks: Bool)] = [
    ("mean_bitrate_kbps", .total, false), ("rebuffer_ratio", .rebuffering, false),
    ("left_at_startup", .lostViewers, false), ("left_in_stall", .lostViewers, false),
    ("steered_sessions", .steeredViewers, false),
  ]

  /// Successive seeds take the kinds in turn, two in five also check live trouble, and one in three a brownout.
  static func all(seed: Int, on platform: PlayedEvening, around base: ScenarioFile) -> [ShortcutPair] {
    let hasTrouble = !platform.liveTrouble.isEmpty && seed % 5 >= 3
    let more: [Kind] =
      (hasTrouble ? [.liveTrouble] : []) + (!platform.brownout.isEmpty && seed % 3 == 0 ? [.brownout] : [])
    return ([Kind.rotating[(seed - 1) % Kind.rotating.count]] + more).map {
      ShortcutPair($0, seed: seed, on: platform, around: base)
    }
  }

  private init(_ kind: Kind, seed: Int, on platform: PlayedEvening, around base: ScenarioFile) {
    self.seed = seed
    self.base = base
    self.kind = kind
    common = platform.settings
    common += SwarmMedia.overrides(around: base, seed: seed).map { "\($0.path)=\($0.value)" }
    // The table covers only the time of the run, which the other kinds leave.
    if ![.bill, .headroom, .longEvent, .liveTrouble, .brownout].contains(kind) { record = OrdinaryRecord(seed: seed) }
    if let record { common = record.settings(replacing: common) }
    switch kind {
    case .sampledViewers:
      // A table of sessions has no history.
      let hasTable = record != nil
      common += platform.upstream.filter { !hasTable || !$0.hasPrefix("cdn.history=") }
      shortcut = ["viewers.sample_rate=10"]
    case .sampledUnderLoad:
      common += platform.load
      shortcut = ["viewers.sample_rate=10"]
    case .sampledLive:
      common += platform.channel
      shortcut = ["viewers.sample_rate=10"]
    case .liveTrouble, .brownout:
      common += kind == .brownout ? platform.brownout : platform.liveTrouble
      shortcut = ["viewers.sample_rate=10"]
      reference = ["fidelity=exact"]
    case .liveCacheRun:
      // A cache run does not see that the bursts of live viewers lower their bit rates on a link with headroom.
      common += platform.channel + ["network.edge_link_factor=4", "network.shared_links=[]"]
      shortcut = ["fidelity=caches"]
    case .longEvent:
      // The event may be a premiere of another length than the planned upload.
      if platform.longEvent.contains(where: { $0.hasPrefix("viewers.premiere=") }) {
        common.removeAll { $0.hasPrefix("ingest.planned=") }
      }
      common += platform.longEvent + ["cdn.history=3d"]
      reference = ["fidelity=caches", "duration=10d", "warmup=0s"]
    case .cacheRun: shortcut = ["fidelity=caches"]
    case .shadow:
      common += platform.shadowedCache
      reference = [platform.otherCaches]
    case .slice: shortcut = ["scale.fraction=0.5"]
    case .bill:
      common.append("cdn.history=3d")
      reference = ["fidelity=caches", "duration=7d", "warmup=0s"]
    case .headroom:
      // The prediction is the whole demand, so neither a full link nor a slow failover may drive viewers away.
      common += [
        "network.edge_link_factor=20", "network.cross_traffic=null", "cdn.steering.by=dns", "cdn.steering.ttl=5s",
        "failures=[]", "cdn.edge.refill=1h",
      ]
      // The played run starts at another time of day, and may not contain the premiere's upload.
      common.removeAll { $0.hasPrefix("ingest.planned=") }
    }
  }

  /// Writes the files that the commands read.
  func writeInputs() throws(FileError) { try record?.write() }

  /// The command lines of the shortcut and of the reference; that of a played failure is known only after a run.
  var commands: [String] {
    func command(_ verb: String, _ settings: [String], _ options: [String] = []) -> String {
      ArgumentLine.text(
        ["simrun", verb, ArgumentLine.operand(base.path), "--seed", "\(seed)"] + settings.flatMap { ["--set", $0] }
          + options)
    }
    var first = command(kind == .headroom ? "headroom" : "run", common + shortcut)
    if kind == .shadow {
      let other = ScenarioOverride(setting: reference[0])
      let resolved = (try? file([], seed: seed)).map { Scenario.settings.resolved($0.scenario) }
      let own = other.path.split(separator: ".").reduce(resolved) { $0?[String($1)] }?.plainText ?? ""
      first = command(
        "compare", common.filter { !$0.hasPrefix(other.path + "=") },
        ["--shadow", "--replications", "1", "--vary", "\(other.path)=\(own),\(other.value)"])
    }
    return kind == .headroom && checkedLinks.isEmpty ? [first] : [first, command("run", common + reference)]
  }

  /// Runs both sides; returns their values, each with the excuses that the shortcut gives.
  mutating func run(seed: Int) throws -> [ComparedValue] {
    var own = try file(shortcut, seed: seed)
    own.purpose.forcesShortcuts = true
    var found = try kind == .headroom ? compareHeadroom(own, seed: seed) : compareRuns(own, seed: seed)
    let codes =
      (found.warnings + ScenarioFile.warningsOfShortcuts(in: [own])).map(\.code)
      + (kind == .shadow ? own.scenario.asCacheRun : own.scenario).omissions.map { "omits_" + $0.rawValue }
    let excuses = kind.excuses.filter { codes.contains($0.code) }
    for index in found.values.indices { found.values[index].excuses = excuses }
    return found.values
  }

  /// The compared values, and what the shortcut reports besides.
  private typealias Outcome = (values: [ComparedValue], warnings: [RunWarning])

  private func compareRuns(_ own: ScenarioFile, seed: Int) throws -> Outcome {
    let other = try file(reference, seed: seed)
    let found = try kind == .shadow ? Self.shadow(of: other, beside: own) : Self.run(own)
    let expected = try Self.run(other)
    let share = PlatformScale(scenario: own.scenario).keptShare
    let metrics = Self.metrics + (shortcut.contains("viewers.sample_rate=10") ? Self.viewerMetrics : [])
    let values = metrics.compactMap { name, bound, shrinks -> ComparedValue? in
      func row(of run: Replication) -> MetricRow? { run.summary.first { $0.metric == name && $0.entity == "all" } }
      guard kind != .bill && kind != .longEvent || ["cost_per_month", "month_viewing_hours"].contains(name),
        let wanted = row(of: expected)
      else {
        return nil
      }
      let value = row(of: found)?.value ?? .nan
      // Without own sites, neither side has a value for their metrics.
      if value.isNaN, wanted.value.isNaN { return nil }
      return ComparedValue(name: name, bound: bound, runs: [(shrinks ? value / share : value, wanted.value)])
    }
    return (values, found.warnings)
  }

  /// The results of a design in `compare --shadow`.
  private static func shadow(of design: ScenarioFile, beside baseline: ScenarioFile) throws -> Replication {
    let configurations = [("baseline", baseline), ("design", design)].map {
      Configuration([("", $0)], file: $1)
    }
    var study = CompareStudy(configurations: configurations, replications: 1)
    try study.useShadows()
    return try study.firstReplications(on: RunScheduler(jobs: 1))[1]
  }

  /// Plays the worst failure of one link at the predicted time, and compares all links for which it is the worst.
  ///
  /// Later runs compare the same links, each in its own worst failure, so that every link gets a standard error.
  private mutating func compareHeadroom(_ own: ScenarioFile, seed: Int) throws -> Outcome {
    let study = try HeadroomStudy(own, on: RunScheduler(jobs: 1))
    let raised = study.headroom.links.filter { $0.cause != nil }
    guard !raised.isEmpty else { throw InputError(InputPlace(source: own.path), "no failure raises any peak") }
    if checkedLinks.isEmpty {
      reference = Self.settings(playing: raised[seed / Kind.rotating.count % raised.count], of: study)
      checkedLinks = raised.filter { Self.settings(playing: $0, of: study) == reference }.map(\.link.name)
    }
    var runs: [[String]: TrafficAccounts] = [:]
    let values = try raised.filter { checkedLinks.contains($0.link.name) }.map { need in
      let settings = Self.settings(playing: need, of: study)
      let accounts = try runs[settings] ?? RunScheduler(jobs: 1).results(of: file(settings, seed: seed)).accounts
      runs[settings] = accounts
      let played = accounts.filter { $0.lowerBound >= .zero + Self.lead(to: need, in: study.simulated) - .seconds(900) }
      let links = played.topology.links.indices.filter {
        played.topology.links[$0].name == need.link.name && played.topology.links[$0].kind == need.link.kind
      }
      return ComparedValue(
        name: "worst_peak_gbps of \(need.link.name)", bound: .peak,
        runs: [(need.worstPeak / 1e9, played.peak(.sent, of: links) / 1e9)])
    }
    return (values, study.warnings)
  }

  /// How long before the end of a predicted peak the played run begins, so that it includes a premiere.
  ///
  /// Periodic refills count from the start of a run, so the played one must start at the time of a refill.
  private static func lead(to need: Headroom.LinkNeed, in scenario: Scenario) -> SimDuration {
    let least = SimDuration.seconds(2_400)
    let edge = scenario.cdn.edge
    guard edge.placesFiles, edge.forecasterKind == .periodic else { return least }
    return least + .nanoseconds((need.worstAt - least).nanoseconds % edge.refillInterval.nanoseconds)
  }

  /// A run with an outage of ten minutes, which begins or ends with the five minutes of a predicted peak.
  private static func settings(playing need: Headroom.LinkNeed, of study: HeadroomStudy) -> [String] {
    func clock(_ time: SimDuration) -> String {
      let minutes = Int(time.seconds / 60)
      return [minutes / 60 % 24, minutes % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
    }
    let lead = lead(to: need, in: study.simulated)
    let peakEnd = study.simulated.start + need.worstAt.sinceStart
    let failed = study.headroom.links.first { $0.link.name == need.cause }?.link
    let kinds: [PlatformLink.Kind: String] = [.edge: "edge-site", .regional: "regional-cache", .provider: "provider"]
    let which: JSONValue = [.text(need.cause ?? "")]
    let what = failed.flatMap { kinds[$0.kind] }.map { #""\#($0)","which":\#(which.text())"# } ?? #""shield""#
    let start = clock(peakEnd - .seconds(need.isAtReturn ? 900 : 300))
    let period = need.worstAt - lead..<need.worstAt + .seconds(900)
    let premieres =
      [("viewers", study.simulated.viewers.premiere)]
      + study.simulated.regions.enumerated().map { ("regions.\($0)", $1.premiere) }
    let outside = premieres.filter { _, premiere in
      premiere.map { !period.contains(study.simulated.moment(of: $0)) } ?? false
    }
    return outside.map { "\($0.0).premiere=null" } + [
      "start=\(clock(peakEnd - lead))",
      "weekday=\(study.simulated.weekday.adding(days: Int((peakEnd - lead) / .day)).rawValue)",
      "duration=\(Int(lead.seconds) + 900)s", #"failures=[{"at":"\#(start)","duration":"10min","what":\#(what)}]"#,
    ]
  }

  private static func run(_ file: ScenarioFile) throws -> Replication {
    Replication(try RunScheduler(jobs: 1).results(of: file))
  }

  private func file(_ settings: [String], seed: Int) throws -> ScenarioFile {
    try base.with((common + settings + ["seed=\(seed)"]).map(ScenarioOverride.init(setting:)))
  }
}

extension ScenarioOverride {
  /// The override of `--set PATH=VALUE`.
  init(setting: String) {
    let path = setting.prefix { $0 != "=" }
    self.init(path: String(path), value: String(setting.dropFirst(path.count + 1)), origin: "--set \(setting)")
  }
}
