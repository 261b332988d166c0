package import SimEngine
package import TextFormats

/// Where viewers go whose edge site is lost or too full.
package struct SteeringSettings: SettingsGroup, Equatable {
  /// Who tells viewers where to go.
  package enum Method: String, CaseIterable, Sendable {
    /// Names are resolved when a viewer comes, and after a timeout; answers are kept for a while.
    case dns
    /// Players load a steering manifest again and again (HLS and DASH content steering), and move while they watch.
    case manifest
    /// The manifest has backup URLs, and there is no steering server: nothing is checked, and players fail over alone.
    case list
    /// A selector chooses the place when a session starts, and never again.
    case session

    /// Whether players know further places, which they may try by themselves.
    package var namesBackups: Bool { self == .manifest || self == .list }
    /// Whether a session that is playing ever learns of a new choice.
    package var reachesPlayingSessions: Bool { self == .dns || self == .manifest }
  }

  /// What makes one place better than another.
  package enum Preference: String, CaseIterable, Sendable {
    /// The nearest site that has room, and another provider only when none has.
    case distance
    /// Whatever a GB costs less at.
    case cost
  }

  /// Time until the steering service knows that a site has failed or recovered.
  package var detection = SimDuration.seconds(3)
  /// A place whose first byte is later than this, in nanoseconds, fails the health check; `nil` for any delay.
  package var maxDelay: Int64?
  /// The same for the share of the requests that get an error.
  package var maxErrors = 0.8
  /// How long a dropped place stays out whatever its state, in nanoseconds; `nil` while it fails the check.
  package var hold: Int64?
  /// How much longer the round trip to the other site is, where sites have no place.
  package var extraRoundTrip = SimDuration.milliseconds(20)
  /// Nearest working sites over which the viewers are spread.
  package var candidates = 2
  /// Use of a site's link from which on viewers go to sites that are below it; `nil` where only a loss moves them.
  package var above: Double?
  /// Who tells viewers where to go.
  package var by = Method.dns
  /// How long a name's answer is kept, or between two loads of the steering manifest.
  package var timeToLive = SimDuration.seconds(60)
  /// How often loads are measured.
  package var interval = SimDuration.seconds(60)
  /// What makes one place better than another.
  package var prefer = Preference.distance

  /// After three seconds, to the two nearest sites.
  package init() {}

  /// The table of `cdn.steering`.
  package static var settings: SettingsTable<SteeringSettings> {
    SettingsTable<SteeringSettings>("Steering of viewers from failed or overloaded edge sites to the nearest ones.")
      .duration(
        "detection", \.detection.nanoseconds, 0...600_000_000_000,
        "Time until health checks notice that a site or vendor has failed or recovered."
      )
      .value(
        "max_delay", \.maxDelay, .optional(.quantity(.duration, 0...600_000_000_000), initial: 2_000_000_000),
        "A site or vendor whose 'slow' exceeds this fails the health check; if omitted, no delay does."
      )
      .fraction("max_errors", \.maxErrors, "A site or vendor whose 'errors' exceed this share fails the health check.")
      .value(
        "hold", \.hold, .optional(.quantity(.duration, 1_000_000_000...86_400_000_000_000), initial: 300_000_000_000),
        "A dropped site or vendor is listed again after this time, whatever its state; if omitted, when it passes the "
          + "health check."
      )
      .duration(
        "extra_round_trip", \.extraRoundTrip.nanoseconds, 0...10_000_000_000,
        "Round-trip time added by the other site; sites with coordinates use their distance instead."
      )
      .integer("candidates", \.candidates, 1...1_000, "Nearest working sites over which the viewers are spread.")
      .assumed("failover to the {} nearest sites", under: .failoverLoad, if: .spareSites)
      .value(
        "above", \.above, .optional(.fraction(0...10), initial: 0.8),
        "Link utilisation above which viewers are steered to nearby sites; if omitted, only failures steer."
      )
      .choice(
        "by", \.by,
        "dns: new sessions are steered, and playing ones after a timeout; manifest: playing sessions also move at each "
          + "reload (content steering); list: backup URLs in the manifest, without health checks; session: only new "
          + "sessions are steered."
      )
      .assumed("steering by DNS", under: .steering, if: .steeredViewers)
      .duration(
        "ttl", \.timeToLive.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "DNS TTL, or the reload interval of the steering manifest."
      )
      .assumed("a TTL of {}", under: .steering, if: .steeredViewers)
      .duration(
        "interval", \.interval.nanoseconds, 1_000_000_000...3_600_000_000_000,
        "Interval at which loads are measured and shared links are reallocated."
      )
      .choice("prefer", \.prefer, "distance: the nearest site with headroom; cost: the lowest price per GB.")
  }
}
