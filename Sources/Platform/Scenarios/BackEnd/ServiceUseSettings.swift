package import SimEngine
package import TextFormats

/// What viewers ask of the services, and what they do when these fail.
package struct ServiceUseSettings: SettingsGroup, Equatable {
  /// Share of the sessions that search for their title; the others take it from the home page.
  package var searchShare = 0.6
  /// Share of the sessions that pay for something before they watch.
  package var paymentShare = 0.01
  /// Time between two writes of the position while a session plays.
  package var resumeWriteInterval = SimDuration.milliseconds(60_000)
  /// How long the player waits for the services before it tries again.
  package var timeout = SimDuration.milliseconds(4_000)
  /// Further attempts after a failed one.
  package var retries = 3
  /// Delay before the first further attempt; it doubles each time.
  package var backoff = SimDuration.milliseconds(500)
  /// Share of each delay that is random.
  package var jitter = 0.5

  /// Three retries.
  package init() {}

  /// The table of `viewers.services`.
  package static var settings: SettingsTable<ServiceUseSettings> {
    SettingsTable<ServiceUseSettings>("Service calls of viewers, and their retry policy.")
      .fraction("search_share", \.searchShare, "Share of the sessions that search; the others use the home page.")
      .fraction("payment_share", \.paymentShare, "Share of the sessions that pay for something before they watch.")
      .duration(
        "resume_write_interval", \.resumeWriteInterval.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Interval between writes of a session's resume position."
      )
      .marked(.choice)
      .duration(
        "timeout", \.timeout.nanoseconds, 10_000_000...600_000_000_000, "Timeout of a call."
      )
      .marked(.choice)
      .integer("retries", \.retries, 0...100, "Retries after a failed attempt.")
      .marked(.choice)
      .duration(
        "backoff", \.backoff.nanoseconds, 0...60_000_000_000, "Delay before the first retry; it doubles each time."
      )
      .marked(.choice)
      .fraction("jitter", \.jitter, "Share of each delay that is random.")
      .marked(.choice)
  }
}
