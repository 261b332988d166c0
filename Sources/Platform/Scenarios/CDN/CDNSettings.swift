package import SimEngine
public import TextFormats

/// The content delivery network.
@usableFromInline package struct CDNSettings: SettingsGroup, Equatable {
  /// Edge sites.
  package var edge = EdgeSettings()
  /// Caches between edge and origin; `nil` where there are none, as on any platform without own sites.
  package var regional: RegionalSettings? {
    get { edge.ownsSites ? givenRegional : nil }
    set { givenRegional = newValue }
  }
  /// The key `regional`, as it was written.
  package var givenRegional: RegionalSettings?
  /// One cache in front of the origin; `nil` where there is none.
  package var shield: MidTierSettings?
  private var shieldKeys: ShieldKeys? {
    get { shield.map { ShieldKeys(tier: $0) } }
    set { shield = newValue?.tier }
  }
  /// Whether providers fetch their misses from the shield.
  package var shieldsProviders: Bool { !providers.isEmpty && shield.map { $0.forProviders ?? !edge.ownsSites } == true }
  /// Where viewers go whose edge site is lost or too full; `nil` where they have no other site.
  package var steering: SteeringSettings?
  /// Networks of others that carry viewers for money.
  package var providers: [ProviderSettings] = []
  /// Which viewers go there; `nil` where none do.
  package var overflow: OverflowSettings? {
    get {
      guard !edge.ownsSites, !providers.isEmpty else { return givenOverflow }
      var everyone = OverflowSettings()
      everyone.to = givenOverflow?.to ?? ""
      everyone.share = 1
      return everyone
    }
    set { givenOverflow = newValue }
  }
  /// The key `overflow`, as it was written.
  package var givenOverflow: OverflowSettings?
  /// `nil` if the title does not decide where a viewer is served.
  package var hotTitles: HotTitleSettings?
  /// The origin that holds every title.
  package var origin = OriginSettings()
  /// Time before the run whose viewers have left their titles in the caches, on top of what these are filled with.
  package var history: SimDuration {
    get { statedHistory ?? chosenHistory ?? .zero }
    set { (statedHistory, chosenHistory) = (newValue, nil) }
  }
  package private(set) var statedHistory: SimDuration?
  /// What replaces an omitted history; `nil` until it is chosen, and where a record takes its place.
  package var chosenHistory: SimDuration?
  /// The key `history`; it prints a chosen one too.
  private var historyKey: Int64? {
    get { (statedHistory ?? chosenHistory)?.nanoseconds }
    set { statedHistory = newValue.map { .nanoseconds($0) } }
  }
  /// In fast mode, caches see one in so many segments; `nil` for the highest rate that the smallest disk allows.
  package var sampleRate: Int? { chosenSampleRate > 0 ? chosenSampleRate : nil }
  package var chosenSampleRate = 0
  package var lastFill = SimDuration.seconds(4 * 3_600)
  /// What moving and keeping bytes costs.
  package var prices = PriceSettings()
  package var capacity = CapacitySettings()

  /// One edge tier over one origin.
  @usableFromInline package init() {}

  /// The table of `cdn`.
  @usableFromInline package static var settings: SettingsTable<CDNSettings> {
    SettingsTable<CDNSettings>("The content delivery network.")
      .group("edge", \.edge, "Edge sites.")
      .optionalGroup(
        "regional", \.givenRegional, "Regional caches between edge and origin; optional."
      )
      .marked(.called("regional caches"))
      .value(
        "shield", \.shieldKeys, .optional(.group, initial: ShieldKeys()),
        "Origin shield: one cache in front of the origin, for own caches and for vendors; optional."
      )
      .marked(.called("origin shield"))
      .optionalGroup(
        "steering", \.steering,
        "Steering of viewers away from failed or overloaded edge sites; if omitted, there is no failover."
      )
      .assumed("no failover", under: .steering, if: .noFailover)
      .marked(.impliedIfOmitted)
      .list("providers", \.providers, 0...20, "Third-party CDNs.")
      .marked(.prefix("vendor"))
      .optionalGroup("overflow", \.givenOverflow, "Which viewers overflow to one of 'providers'; if omitted, none do.")
      .optionalGroup(
        "hot_titles", \.hotTitles, "Serves the popular titles and the long tail from different sites or CDNs; optional."
      )
      .group("origin", \.origin, "The origin that holds every title.")
      .value(
        "history", \.historyKey, .optional(.quantity(.duration, 0...Scenario.longestRun.nanoseconds), initial: 0),
        "Viewing time before the run that warms the caches. If omitted, it is what the caches need, up to 56 days; "
          + "the whole days of the 'warmup' count towards that. With 0s only 'prefill' applies."
      )
      .marked(.assumption)
      .integer(
        "sample_rate", \.chosenSampleRate, 0...1_000,
        "Except in exact mode, caches see one in this many segments, with disks scaled to match. Use a prime; 1 gives "
          + "exact caches. 0 chooses the largest prime that leaves the smallest disk 15,000 samples: up to 61 (499 in large runs with sampled viewers), or up to "
          + "997 with \"fidelity\": \"caches\". Busy small disks need only 3,000 samples in a cache-only run."
      )
      .marked(.assumption)
      .clock(
        "last_fill", \.lastFill.nanoseconds,
        "Time of day at which the oracle (forecaster demand) places files. Where popularity changes, it knows the demand "
          + "at that time and the announced releases; in a run of more than a day, the true demand of each day."
      )
      .group("prices", \.prices, "Prices of traffic and storage.")
      .marked(.assumption, .prefix("price of"))
      .group("capacity", \.capacity, "The target utilisation of capacity plans, and the sizes that can be bought.")
      .marked(.assumption)
      .check { cdn, places in
        guard cdn.givenRegional == nil, let site = cdn.edge.listed.firstIndex(where: { !$0.regional.isEmpty }) else {
          return []
        }
        return [
          places.finding(
            "edge.sites[\(site)].regional", "there are no regional caches", suggestion: "add 'cdn.regional'")
        ]
      }
  }
}

extension CDNSettings {
  /// Changes the cache settings of each tier that there is, given its key in `cdn`.
  package mutating func changeCaches(_ change: (_ tier: String, inout CacheSettings) -> Void) {
    change("edge", &edge.cache)
    if var cache = givenRegional?.tier.cache {
      change("regional", &cache)
      givenRegional?.tier.cache = cache
    }
    if var cache = shield?.cache {
      change("shield", &cache)
      shield?.cache = cache
    }
  }

  /// The cache settings of each tier that there is, with its key.
  package var tiers: [(key: String, cache: CacheSettings)] {
    [("cdn.edge", edge.cache), ("cdn.regional", regional?.tier.cache), ("cdn.shield", shield?.cache)]
      .compactMap { key, cache in cache.map { (key, $0) } }
  }

  /// Whether some cache has several servers, and a bound on the load of each.
  package var boundsServerLoads: Bool {
    edge.ownsSites && edge.mostServers > 1 && edge.cache.statedLoadFactor != nil
      || tiers.dropFirst().contains { $0.cache.servers > 1 && $0.cache.statedLoadFactor != nil }
  }

  /// One way between the origin and the tier that asks it, where there is one between edge and origin.
  package var latencyBelowOrigin: SimDuration? { shield?.originLatency ?? regional?.tier.originLatency }
}

/// The origin: an object store that holds every segment.
package struct OriginSettings: SettingsGroup, Equatable {
  /// What an edge cache does when the origin fails a request.
  package enum ErrorHandling: String, CaseIterable, Sendable {
    /// It passes the error on to the player, as nginx does.
    case pass
    /// It holds the request, and asks again until it is answered.
    case retry
  }

  package var onError = ErrorHandling.pass
  /// Mean time from a request to the first byte.
  package var service = SimDuration.milliseconds(20)
  /// Coefficient of variation of that time (lognormal).
  package var serviceCV = 1.0
  /// How long an edge site waits before it asks again for what the origin failed to give.
  package var retryAfter = SimDuration.seconds(1)
  /// How long a cache waits for an origin that does not respond; the default of nginx's `proxy_read_timeout`.
  package var timeout = SimDuration.seconds(60)
  /// These two apply to the viewers whom `cdn.hot_titles` sends to the origin.
  package var extraRoundTrip = SimDuration.milliseconds(40)
  package var contract: ContractSettings?

  /// 20 ms on average.
  package init() {}

  /// The table of `cdn.origin`.
  package static var settings: SettingsTable<OriginSettings> {
    SettingsTable<OriginSettings>("The origin: an object store that holds every segment.")
      .duration(
        "service", \.service.nanoseconds, 0...60_000_000_000, "Mean time to first byte (TTFB)."
      )
      .number("service_cv", \.serviceCV, 0...10, "Coefficient of variation of that time (lognormal).")
      .choice(
        "on_error", \.onError,
        "What the edge does when the origin fails: pass (the player gets the error, and retries or gives up) or retry "
          + "(the edge holds the request, and the player only waits)."
      )
      .marked(.assumption)
      .duration(
        "retry_after", \.retryAfter.nanoseconds, 1_000_000...600_000_000_000,
        "Delay before the edge retries a failed fill, or any failed request with on_error=retry."
      )
      .duration(
        "timeout", \.timeout.nanoseconds, 0...3_600_000_000_000,
        "How long a cache waits for an origin whose link is dead, before it fails the request or serves a stale copy."
      )
      .duration(
        "extra_round_trip", \.extraRoundTrip.nanoseconds, 0...10_000_000_000,
        "Round-trip time added to that of their own site for the viewers whom 'cdn.hot_titles' sends to the origin."
      )
      .optionalGroup(
        "contract", \.contract, "Price of the traffic to those viewers; if omitted, 'cdn.prices.egress_per_gb'."
      )
      .marked(.assumption, .prefix(""))
  }
}
