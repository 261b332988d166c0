import ClusterModel
public import IngestModel
package import SimEngine
public import TextFormats

/// What is simulated: the decoded scenario file, every value checked, every default filled in; a property a key.
///
/// The tables in this folder are the single description of the file: they decode it, print its JSON Schema and its
/// documentation. docs/reference/scenario-sources.md gives the source of each number in the shipped scenarios.
public struct Scenario: SettingsGroup, Equatable {
  /// Short name; it names the default results folder.
  package var name = ""
  /// What the scenario is about, one sentence.
  var description = ""
  /// What is simulated.
  package var kind = Kind.platform
  /// Root of every random stream.
  package var seed = 1
  /// Local time of day at which simulated time starts, since midnight.
  package var start = SimDuration.zero
  package var weekday = Weekday.monday
  /// Simulated time from start to end.
  package var duration = SimDuration.zero
  /// Simulated time before statistics start; the state goes on, only the observers start anew.
  package var warmup = SimDuration.zero
  /// How much of the platform is simulated.
  package var scale = ScaleSettings()
  /// The key `fidelity`.
  package var mode = SimulationMode.exact
  /// Titles and their media.
  @inlinable package var catalog: CatalogSettings {
    _read { yield storedCatalog.value }
    _modify { yield &storedCatalog.value }
  }
  /// Who watches, when and for how long.
  @inlinable package var viewers: ViewerSettings {
    _read { yield storedViewers.value }
    _modify { yield &storedViewers.value }
  }
  /// Live channels and events.
  package var live: [LiveChannelSettings] = []
  /// Regions whose viewers live by their own clocks; empty where all are alike.
  package var regions: [RegionSettings] = []
  /// The adaptive player.
  @inlinable package var player: PlayerSettings {
    _read { yield storedPlayer.value }
    _modify { yield &storedPlayer.value }
  }
  /// Links and latencies.
  @inlinable package var network: NetworkSettings {
    _read { yield storedNetwork.value }
    _modify { yield &storedNetwork.value }
  }
  /// Edge sites and the origin.
  @inlinable package var cdn: CDNSettings {
    _read { yield storedCDN.value }
    _modify { yield &storedCDN.value }
  }
  /// The services behind a play button; `nil` where they answer at once.
  @inlinable package var services: ServicesSettings? {
    _read { yield storedServices.value }
    _modify { yield &storedServices.value }
  }
  /// How titles come into the platform; `nil` where the catalog is simply there.
  @inlinable package var ingest: IngestSettings? {
    _read { yield storedIngest.value }
    _modify { yield &storedIngest.value }
  }
  /// What fails and when.
  package var failures: [FailureSettings] = []
  package var actions: [Action] = []
  /// The cluster that keeps sessions and resume offsets; without one viewers start at once.
  @inlinable package var cluster: ClusterTable? {
    _read { yield storedCluster.value }
    _modify { yield &storedCluster.value }
  }
  package var today: TodaySettings? {
    get { storedToday.value }
    set { storedToday.value = newValue }
  }
  /// What the run writes.
  package var output = OutputSettings()
  /// Values that a run varies: it compares every combination.
  package var vary: [VariationSettings] = []
  /// Replications that a run makes unless it is told otherwise.
  package var replications = 1
  /// Version of the file format.
  package var formatVersion = FormatVersion.scenario.current

  // Stored inline, these groups would add kilobytes of code wherever a scenario is copied, and slow the build down.
  @usableFromInline var storedCatalog = CopyOnWrite(CatalogSettings())
  @usableFromInline var storedViewers = CopyOnWrite(ViewerSettings())
  @usableFromInline var storedPlayer = CopyOnWrite(PlayerSettings())
  @usableFromInline var storedNetwork = CopyOnWrite(NetworkSettings())
  @usableFromInline var storedCDN = CopyOnWrite(CDNSettings())
  @usableFromInline var storedServices = CopyOnWrite<ServicesSettings?>(nil)
  @usableFromInline var storedIngest = CopyOnWrite<IngestSettings?>(nil)
  @usableFromInline var storedCluster = CopyOnWrite<ClusterTable?>(nil)
  private var storedToday = CopyOnWrite<TodaySettings?>(nil)

  /// How much of the platform a scenario is about.
  package enum Kind: String, CaseIterable, Sendable {
    /// The whole platform.
    case platform
    /// The session cluster alone, under the load of `cluster.load`.
    case cluster
  }

  /// Defaults; a scenario file must at least name itself and its duration.
  public init() {}

  /// The table of the file's top level.
  public static let settings = makeSettings()

  private static func makeSettings() -> SettingsTable<Scenario> {
    SettingsTable<Scenario>("A streaming platform, its viewers, and a period of time.")
      .text("name", \.name, "Short name; results go to reports/<name> by default.")
      .marked(.assumption)
      .text("description", \.description, "One-sentence description.")
      .marked(.assumption)
      .choice("kind", \.kind, "The whole platform, or the cluster alone under the load of cluster.load.")
      .marked(.assumption)
      .integer("seed", \.seed, 0...Int.max, "Root seed of all random streams.")
      .marked(.assumption)
      .clock("start", \.start.nanoseconds, "Local time of day at which the run starts.")
      .marked(.assumption)
      .choice("weekday", \.weekday, "Day on which the run starts, or its table of sessions; for viewers.weekly.")
      .marked(.assumption)
      .duration("duration", \.duration.nanoseconds, 1_000_000_000...31_536_000_000_000_000, "Simulated time.")
      .marked(.assumption)
      .duration(
        "warmup", \.warmup.nanoseconds, 0...31_536_000_000_000_000,
        "Warm-up period, which is simulated but excluded from the summary."
      )
      .marked(.assumption)
      .assumed("no warm-up", under: .purchase, if: .coldStart)
      .group("scale", \.scale, "How much of the platform is simulated.")
      .marked(.assumption)
      .choice(
        "fidelity", \.mode,
        "exact: every request is an event. fast: viewers are simulated one at a time against sampled caches, with a "
          + "fallback to exact mode where links are full. caches: cache-only mode, which has no players and "
          + "may last weeks. If omitted, a command takes exact mode where that needs about half a CPU minute at most, "
          + "and otherwise fast mode (docs/modes.md)."
      )
      .marked(.assumption)
      .group("catalog", \.catalog, "Titles and their media.")
      .marked(.assumption)
      .group("viewers", \.viewers, "Who watches, when and for how long.")
      .marked(.assumption, .prefix(""))
      .list("live", \.live, 0...100, "Live channels and events.")
      .marked(.choice, .prefix("channel"))
      .list("regions", \.regions, 0...200, "Regions with their own time zones and habits; optional.")
      .marked(.assumption, .prefix("region"))
      .group("player", \.player, "The adaptive player.")
      .marked(.choice)
      .group("network", \.network, "Links and latencies.")
      .marked(.choice, .prefix(""))
      .group("cdn", \.cdn, "Edge sites and the origin.")
      .marked(.choice, .prefix(""))
      .optionalGroup("services", \.services, "Back-end services; if omitted, they respond instantly.")
      .marked(.choice)
      .optionalGroup("ingest", \.ingest, "Upload, encoding and publication of titles.")
      .marked(.choice)
      .value("failures", \.failures, FailureList.codec, "Scheduled failures.")
      .marked(.assumption, .prefix("failure"))
      .list("actions", \.actions, 0...1_000, "What the operator does, and when: cap the bit rate, or move viewers.")
      .marked(.choice, .prefix("action"))
      .optionalGroup("cluster", \.cluster, "The Redis-like cluster that stores sessions and resume positions.")
      .marked(.choice)
      .optionalGroup(
        "today", \.today, "Last month's figures. Runs are compared with them, and simrun fit matches them."
      )
      .marked(.assumption)
      .group("output", \.output, "Output options.")
      .marked(.assumption)
      .list("vary", \.vary, 0...8, "Keys to vary; the run compares every combination.")
      .marked(.assumption)
      .integer("replications", \.replications, 1...1_000_000, "Default number of replications.")
      .marked(.assumption)
      .value(
        FormatVersion.key, \.formatVersion, .integer(1...FormatVersion.scenario.current),
        "Version of the scenario format; optional."
      )
      .marked(.assumption)
      .required("name", "duration")
      .check { scenario, places in scenario.contradictions(places) }
  }

  /// Rules that concern several keys.
  private func contradictions(_ places: SettingsPlaces) -> [InputDiagnostic] {
    var findings: [InputDiagnostic] = []
    func object(_ key: String, _ message: String, suggestion: String? = nil) {
      findings.append(InputDiagnostic(place: places[key], message: message, suggestion: suggestion))
    }
    let folders = name.split(separator: "/")
    if folders.allSatisfy({ $0.allSatisfy(\.isWhitespace) }) || folders.contains(where: { $0.hasPrefix(".") }) {
      object("name", "names the results folder in 'reports', so it must not be empty or begin a part with a dot")
    }
    // Keys without a factor only get a warning, from UnusedKeys.
    for inherited in inheritedKeys where places.isOverridden(inherited.key) {
      guard let reason = inherited.reasonForNoEffect, let factor = inherited.factor else { continue }
      object(inherited.key, "has no effect: \(reason)", suggestion: "'\(factor)' scales all of them")
    }
    let hasViewersOnDemand = viewers.memberships > 0 || !viewers.sessions.isEmpty || !viewers.like.isEmpty
    let isLiveOnly = !live.isEmpty && !hasViewersOnDemand && catalog.releases == nil
    let hasLengths = !catalog.lengths.isEmpty || !catalog.titleTable.isEmpty || !catalog.manifests.isEmpty
    let lengths = #""lengths": [{"share": 1, "mean": "42min"}]"#
    // The rules of a group are not checked where the whole group is omitted.
    if kind == .platform, !places.has("catalog") {
      let members = isLiveOnly ? #""manifest": "none", "rungs": ["1Mbit/s", "3Mbit/s", "6Mbit/s"]"# : lengths
      object("catalog", "the key 'catalog' is missing", suggestion: #""catalog": {\#(members)}"#)
    } else if kind == .platform, !hasLengths, !isLiveOnly {
      object("catalog.lengths", "the key 'lengths' is missing", suggestion: lengths)
    }
    if kind == .platform, !places.has("viewers") {
      object(
        "viewers", "the key 'viewers' is missing",
        suggestion: #""viewers": {"memberships": 1000, "access": [{"share": 1, "rate": "25Mbit/s"}]}"#)
    }
    if warmup >= duration { object("warmup", "must end before the run does, or nothing is measured") }
    if mode == .caches, kind == .cluster {
      object("fidelity", "a cluster-only scenario has no caches", suggestion: "remove the key")
    }
    if mode != .caches, duration > .day * 30 {
      object("duration", "over 30 days needs cache-only mode", suggestion: "\"fidelity\": \"caches\"")
    }
    // A run of the caches has at most a year of five-minute windows, and 30 days have 43200 minutes.
    if !runsCachesOnly, duration <= .day * 30, duration / windowLength > 100_000 {
      object(
        "output.interval", "cuts the run into more than 100000 windows", suggestion: "a longer interval, like \"60s\"")
    }
    if kind == .platform, let premiere = viewers.premiere {
      if premiere.day == nil, moment(of: premiere) >= .zero + duration {
        object("viewers.premiere.at", "is outside the run, which starts at 'start' and lasts 'duration'")
      }
    }
    for (index, share) in player.mix.enumerated() {
      for name in share.devices where !viewers.devices.contains(where: { $0.name == name }) {
        object("player.mix[\(index)].devices", "no class of 'viewers.devices' is called '\(name)'")
      }
    }
    for (index, inference) in player.inference.cases.enumerated() {
      for name in inference.devices where !viewers.devices.contains(where: { $0.name == name }) {
        object(
          "player.inference.cases[\(index)].devices", "no class of 'viewers.devices' is called '\(name)'",
          suggestion: NameSuggestion.phrase(for: name, in: viewers.devices.map(\.name)))
      }
    }
    for device in viewers.devices where !player.mix.isEmpty {
      let isServed = player.mix.contains { $0.share > 0 && ($0.devices.isEmpty || $0.devices.contains(device.name)) }
      if !isServed { object("player.mix", "the devices '\(device.name)' have no player") }
    }
    if !player.mix.isEmpty, player.mix.allSatisfy({ $0.share == 0 }) { object("player.mix", "no player has a share") }
    contradictionsOfSize { object($0, $1, suggestion: $2) }
    contradictionsOfDays { object($0, $1, suggestion: $2) }
    contradictionsOfFailures { object($0, $1, suggestion: $2) }
    contradictionsOfActions { object($0, $1, suggestion: $2) }
    contradictionsOfLive { object($0, $1, suggestion: $2) }
    contradictionsOfRegions { object($0, $1, suggestion: $2) }
    contradictionsOfSharedLinks { object($0, $1, suggestion: $2) }
    contradictionsOfProviders { object($0, $1, suggestion: $2) }
    contradictionsOfIngest { object($0, $1, suggestion: $2) }
    contradictionsOfCluster { object($0, $1, suggestion: $2) }
    contradictionsOfDevices { object($0, $1, suggestion: $2) }
    checkCatalogDynamics { object($0, $1, suggestion: $2) }
    return findings
  }

  /// Rules that the cluster has with the rest of the scenario.
  private func contradictionsOfCluster(_ object: (String, String, String?) -> Void) {
    guard let cluster else {
      if kind == .cluster {
        object("cluster", "is required in a cluster-only scenario", "\"cluster\": {}")
      }
      return
    }
    for (index, happening) in cluster.events.enumerated()
    where happening.moment(after: start) >= .zero + duration {
      object(
        "cluster.events[\(index)].at", "is outside the run, which starts at 'start' and lasts 'duration'", nil)
    }
    let settings = cluster.storeSettings(start: start, memberships: viewers.memberships, loadShare: 1)
    // What else a cluster is refused for lies outside the ranges of the table.
    do throws(PlanRefusal) { try settings.cluster.check() } catch {
      object("cluster.masters", error.description, nil)
      return
    }
    for index in settings.operations.indices {
      do throws(StoreOperation.Refusal) { try settings.check(operation: index) } catch {
        object("cluster.events[\(index)].\(error.part.key)", error.reason, nil)
      }
    }
  }

  /// Rules that ingest has with the rest of the scenario.
  private func contradictionsOfIngest(_ object: (String, String, String?) -> Void) {
    for (index, planned) in (ingest?.planned ?? []).enumerated() {
      let key = "ingest.planned[\(index)]"
      if moment(planned.at) >= .zero + duration {
        object("\(key).at", "is outside the run, which starts at 'start' and lasts 'duration'", nil)
      }
      guard planned.isPremiere else { continue }
      if let premiere = viewers.premiere {
        if premiere.length != planned.length {
          object("\(key).length", "'viewers.premiere' gives a length of \(premiere.length)", nil)
        }
      } else {
        object("\(key).premiere", "no viewer waits for a premiere", "add 'viewers.premiere'")
      }
    }
  }
}

/// A value of the scenario that a run varies.
package struct VariationSettings: SettingsGroup, Equatable {
  /// Where it is, for example `cluster.node_timeout`.
  package var path = ""
  /// Its values, as one would write them after `--set`.
  package var values: [String] = []

  /// Nothing.
  package init() {}

  /// The table of one of `vary`.
  package static var settings: SettingsTable<VariationSettings> {
    SettingsTable<VariationSettings>("A key to vary.")
      .text("path", \.path, "Key path, for example cluster.node_timeout.")
      .texts("values", \.values, 2...100, "Its values.")
      .required("path", "values")
  }
}

/// How much of the platform is simulated.
package struct ScaleSettings: SettingsGroup, Equatable {
  /// Share of the edge sites that is simulated, whole sites with all their viewers, above 0 and at most 1.
  package var fraction = 1.0
  /// Share of the viewers of each of these sites who are simulated, on the same share of its link.
  package var viewers = 1.0

  /// The whole platform.
  package init() {}

  /// The table of `scale`.
  package static var settings: SettingsTable<ScaleSettings> {
    SettingsTable<ScaleSettings>("A subset of the sites, each at full detail, with shared tiers scaled alike.")
      .fraction(
        "fraction", \.fraction, 0.000_001...1,
        "Share of the edge sites to simulate, each with all its viewers; at least one site. Ingest is always "
          + "simulated whole."
      )
      .fraction(
        "viewers", \.viewers, 0.000_1...1,
        "Share of each site's viewers to simulate, on the same share of its link; suits large, uniform live audiences."
      )
  }
}

/// What the run writes beside the summary.
package struct OutputSettings: SettingsGroup, Equatable {
  /// Width of the windows of timeseries.csv.
  package var interval = SimDuration.milliseconds(60_000)
  /// Share of the sessions that sessions.csv lists, chosen by a hash of the session.
  package var sessionSample = 1.0
  /// Significant digits of the values of timeseries.csv; 0 chooses them by its length.
  package var digits = 0

  /// The digits that a time series with so many rows is rounded to; `nil` if it is not.
  package func digits(forRows count: Int) -> Int? { digits > 0 ? digits : count > 100_000 ? 6 : nil }

  /// One-minute windows, every session.
  package init() {}

  /// The table of `output`.
  package static var settings: SettingsTable<OutputSettings> {
    SettingsTable<OutputSettings>("Output options.")
      .duration(
        "interval", \.interval.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Width of the windows of timeseries.csv; rounded up to a multiple of five minutes with \"fidelity\": \"caches\". "
          + "A long comparison of cache-only runs widens an interval of under five minutes, unless --set gives it."
      )
      .fraction("session_sample", \.sessionSample, 0...1, "Share of the sessions that sessions.csv lists.")
      .integer(
        "digits", \.digits, 0...17,
        "Significant digits of the values in timeseries.csv. 0 keeps all, or 6 in a run with over 100,000 rows.")
  }
}
