package import TextFormats

/// What the real service did in 30 days (`today`); runs are compared with it, and it changes none.
package struct TodaySettings: SettingsGroup, Equatable {
  package var trafficBytes: Double?
  package var viewingHours: Double?
  package var peakBitsPerSecond: Double?
  package var peakViewers: Double?
  package var byteHitRatio: Double?
  package var bill: Double?
  package var sharpHead: MatchedShape?
  package var flatHead: MatchedShape?

  package init() {}

  package static var settings: SettingsTable<TodaySettings> {
    func amount(_ kind: QuantityKind, _ range: ClosedRange<Int64>) -> SettingsCodec<Double?> {
      .optional(SettingsCodec<Int64>.quantity(kind, range).map({ Double($0) }, { Int64($0) }), initial: 1e12)
    }
    return SettingsTable<TodaySettings>("The figures of the real service, for the whole platform and 30 days.")
      .value(
        "traffic", \.trafficBytes, amount(.byteSize, 1_000_000...9_000_000_000_000_000_000),
        "What viewers receive from sites and vendors, with headers."
      )
      .value(
        "viewing_hours", \.viewingHours, .optional(.number(1...1e12), initial: 1e6), "Hours watched, live included."
      )
      .value(
        "peak_traffic", \.peakBitsPerSecond, amount(.bitRate, 1_000...9_000_000_000_000_000),
        "The highest five-minute mean of that traffic."
      )
      .value(
        "peak_viewers", \.peakViewers, .optional(.number(1...1e10), initial: 1e4),
        "The highest five-minute mean of concurrent viewers. Beside peak_traffic, it is only checked."
      )
      .value(
        "byte_hit_ratio", \.byteHitRatio, .optional(.fraction(0...1), initial: 0.9),
        "Byte hit ratio of your own edge caches. That of a vendor is cdn.providers[].hit_ratio."
      )
      .value("bill", \.bill, .optional(.number(0.01...1e15), initial: 1e4), "The monthly cost. It is only checked.")
      .optionalGroup(
        "sharp_head", \.sharpHead,
        "Written by simrun fit: popularity with that hit ratio, a shift of 0, a drift of 5 % a day and no releases."
      )
      .optionalGroup(
        "flat_head", \.flatHead,
        "Written by simrun fit: the same with a shift of a fortieth of the titles, no drift and no releases.")
  }
}

/// Another shape of popularity that gives today's hit ratio and traffic.
package struct MatchedShape: SettingsGroup, Equatable {
  package var exponent = 1.0
  package var sessionsFactor = 1.0

  package init() {}

  package static var settings: SettingsTable<MatchedShape> {
    SettingsTable<MatchedShape>("Another shape of popularity, which gives a saving its range.")
      .number("exponent", \.exponent, 0...5, "Its Zipf exponent.")
      .number(
        "sessions_factor", \.sessionsFactor, 0.01...100,
        "Factor on viewers.sessions_per_day that keeps the traffic, because other titles have other lengths."
      )
      .required("exponent")
  }
}
