package import SimEngine
import TextFormats

/// The API gateway: every call of a player passes it.
package struct GatewaySettings: Sendable, Hashable {
  /// Servers that each handle one call at a time.
  package var servers = 32
  /// Servers that the whole has beside those of a part; see `scaled(by:)`.
  var spareServers = 0
  /// Work of a server for one call.
  package var service = ServiceTime(mean: .milliseconds(2))
  /// Calls that may wait for a server.
  package var queueLimit = 1_000
  /// How long a call waits for a server.
  package var queueTimeout = SimDuration.milliseconds(1_000)
  /// Calls a second of the whole platform, 0 for no limit.
  package var rateLimit = 0.0
  /// Calls that may exceed the rate at once.
  package var rateBurst = 1_000.0
  /// How parts behind the gateway are called.
  package var upstream = UpstreamSettings()

  /// 32 servers.
  package init() {}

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
package struct UpstreamSettings: Sendable, Hashable {
  /// How long an attempt may take.
  package var timeout = SimDuration.milliseconds(1_000)
  /// Further attempts after a failed one.
  package var retries = 1
  /// Delay before the first further attempt; it doubles each time.
  package var backoff = SimDuration.milliseconds(50)
  /// Share of each delay that is random.
  package var jitter = 0.5
  /// Retries for each call, on average, at most.
  package var retryBudget = 0.1
  /// Retries that may come at once.
  package var retryReserve = 10.0
  /// Circuit breaker of each part.
  package var breaker = BreakerSettings()

  /// One retry after a second.
  package init() {}
}

/// When a circuit breaker opens and closes.
package struct BreakerSettings: Sendable, Hashable {
  /// Whether there is one.
  package var isEnabled = true
  /// Share of failures that opens it.
  package var failureShare = 0.5
  /// Last calls that count.
  package var window = 100
  /// Calls that it must have seen before it opens.
  package var minimumCalls = 20
  /// How long it stays open.
  package var coolDown = SimDuration.milliseconds(5_000)
  /// Calls that are let through to try, and must all succeed.
  package var probes = 5

  /// Opens at half of the last 100 calls.
  package init() {}
}

/// How many of a number of servers a slice of the platform keeps.
enum ScaledCount {
  /// The nearest whole number to `count` times `share`, at least `minimum`.
  static func of(_ count: Int, share: Double, minimum: Int = 1) -> Int {
    max(minimum, Int((Double(count) * share).rounded()))
  }
}
