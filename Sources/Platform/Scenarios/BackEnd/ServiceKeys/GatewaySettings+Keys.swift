package import BackendModel
import SimEngine
package import TextFormats

extension GatewaySettings: SettingsGroup {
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
}

extension UpstreamSettings: SettingsGroup {
  /// The table of `services.gateway.upstream`.
  package static var settings: SettingsTable<UpstreamSettings> {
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

extension BreakerSettings: SettingsGroup {
  /// The table of `services.gateway.upstream.breaker`.
  package static var settings: SettingsTable<BreakerSettings> {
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
