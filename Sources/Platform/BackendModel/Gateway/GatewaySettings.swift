import SimEngine
package import TextFormats

/// The API gateway: every call of a player passes it.
package struct GatewaySettings: SettingsGroup, Hashable {
  /// Servers that each handle one call at a time.
  package var servers = 32
  /// Servers that the whole has beside those of a part; see `scaled(by:)`.
  var spareServers = 0
  /// Work of a server for one call.
  package var service = ServiceTime(mean: .milliseconds(2))
  /// Calls that may wait for a server.
  var queueLimit = 1_000
  /// How long a call waits for a server.
  var queueTimeout = SimDuration.milliseconds(1_000)
  /// Calls a second of the whole platform, 0 for no limit.
  var rateLimit = 0.0
  /// Calls that may exceed the rate at once.
  var rateBurst = 1_000.0
  /// How parts behind the gateway are called.
  var upstream = UpstreamSettings()

  /// 32 servers.
  package init() {}

  /// The table of `services.gateway`.
  package static var settings: SettingsTable<GatewaySettings> {
    SettingsTable<GatewaySettings>("The API gateway, which handles every player call.")
      .integer("servers", \.servers, 1...1_000_000, "Servers, each handling one call at a time.")
      .group("service", \.service, "Service time of one call.")
      .integer("queue_limit", \.queueLimit, 0...10_000_000, "Calls that may wait for a server.")
      .duration(
        "queue_timeout", \.queueTimeout.nanoseconds, 1_000_000...3_600_000_000_000, "Maximum wait for a server."
      )
      .rate("rate_limit", \.rateLimit, 0...1e9, "Rate limit; 0 for none.")
      .number("rate_burst", \.rateBurst, 1...1e9, "Burst size of the rate limit.")
      .group("upstream", \.upstream, "Timeouts and retries of calls to upstream services.")
  }

  /// The part of the gateway that serves `share` of the platform: servers and queue in proportion, at least one.
  package func scaled(by share: Double) -> GatewaySettings {
    var scaled = self
    scaled.servers = ScaledCount.of(servers, share: share)
    scaled.spareServers = max(0, servers - scaled.servers)
    scaled.queueLimit = queueLimit == 0 ? 0 : ScaledCount.of(queueLimit, share: share)
    scaled.rateLimit = rateLimit * share
    scaled.rateBurst = max(1, rateBurst * share)
    return scaled
  }
}

/// How the gateway calls a part behind it.
struct UpstreamSettings: SettingsGroup, Hashable {
  /// How long an attempt may take.
  var timeout = SimDuration.milliseconds(1_000)
  /// Further attempts after a failed one.
  var retries = 1
  /// Delay before the first further attempt; it doubles each time.
  var backoff = SimDuration.milliseconds(50)
  /// Share of each delay that is random.
  var jitter = 0.5
  /// Retries for each call, on average, at most.
  var retryBudget = 0.1
  /// Retries that may come at once.
  var retryReserve = 10.0
  /// Circuit breaker of each part.
  var breaker = BreakerSettings()

  /// One retry after a second.
  init() {}

  /// The table of `services.gateway.upstream`.
  static var settings: SettingsTable<UpstreamSettings> {
    SettingsTable<UpstreamSettings>("Timeouts and retries of calls to upstream services.")
      .duration("timeout", \.timeout.nanoseconds, 1_000_000...600_000_000_000, "Timeout of an attempt.")
      .integer("retries", \.retries, 0...100, "Retries after a failed attempt.")
      .duration(
        "backoff", \.backoff.nanoseconds, 0...60_000_000_000, "Delay before the first retry; it doubles each time."
      )
      .fraction("jitter", \.jitter, "Share of each delay that is random.")
      .fraction("retry_budget", \.retryBudget, 0...100, "Retry budget: maximum mean retries per call.")
      .number("retry_reserve", \.retryReserve, 0...1e6, "Burst size of the retry budget.")
      .group("breaker", \.breaker, "Circuit breaker of each upstream service.")
  }
}

/// When a circuit breaker opens and closes.
struct BreakerSettings: SettingsGroup, Hashable {
  /// Whether there is one.
  var isEnabled = true
  /// Share of failures that opens it.
  var failureShare = 0.5
  /// Last calls that count.
  var window = 100
  /// Calls that it must have seen before it opens.
  var minimumCalls = 20
  /// How long it stays open.
  var coolDown = SimDuration.milliseconds(5_000)
  /// Calls that are let through to try, and must all succeed.
  var probes = 5

  /// Opens at half of the last 100 calls.
  init() {}

  /// The table of `services.gateway.upstream.breaker`.
  static var settings: SettingsTable<BreakerSettings> {
    SettingsTable<BreakerSettings>("When a circuit breaker opens and closes.")
      .flag("enabled", \.isEnabled, "Whether the breaker is enabled.")
      .fraction("failure_share", \.failureShare, 0.001...1, "Share of failures among the last calls that opens it.")
      .integer("window", \.window, 1...100_000, "Number of recent calls that count.")
      .integer("minimum_calls", \.minimumCalls, 1...100_000, "Calls needed before it can open.")
      .duration("cool_down", \.coolDown.nanoseconds, 1_000_000...3_600_000_000_000, "How long it stays open.")
      .integer("probes", \.probes, 1...1_000, "Half-open trial calls, which must all succeed.")
      .check { breaker, places in
        breaker.minimumCalls <= breaker.window
          ? [] : [places.finding("minimum_calls", "exceeds 'window', so the breaker would never open")]
      }
  }
}

/// How many of a number of servers a slice of the platform keeps.
enum ScaledCount {
  /// The nearest whole number to `count` times `share`, at least `minimum`.
  static func of(_ count: Int, share: Double, minimum: Int = 1) -> Int {
    max(minimum, Int((Double(count) * share).rounded()))
  }
}
