package import SimEngine
package import TextFormats

/// A cache between edge sites and origin: what the tier below asks before the origin is.
package struct MidTierSettings: SettingsGroup, Equatable {
  /// The cache.
  package var cache = CacheSettings(diskBytes: 100_000_000_000_000)
  /// Egress of one to the tier below; that of the shield is the whole platform's.
  package var linkBitsPerSecond: Int64 = 100_000_000_000
  /// One-way latency to the tier above.
  package var originLatency = SimDuration.milliseconds(30)

  /// The key `for_providers` of the shield; `nil` where it is not given.
  package var forProviders: Bool?

  /// A regional cache of 100 TB.
  package init() {}

  /// The origin shield: 400 TB near the origin.
  static var shield: MidTierSettings {
    var shield = MidTierSettings()
    shield.cache.diskBytes = 400_000_000_000_000
    shield.linkBitsPerSecond = 400_000_000_000
    shield.originLatency = .milliseconds(5)
    return shield
  }

  /// The keys that regional caches and the shield have.
  package static var settings: SettingsTable<MidTierSettings> {
    SettingsTable<MidTierSettings>("A cache between edge sites and origin.")
      .including(\.cache)
      .bitRate("link", \.linkBitsPerSecond, 1_000...1_000_000_000_000_000, "Egress capacity of one cache.")
      .assumed("links of {}", under: .any)
      .duration(
        "origin_latency", \.originLatency.nanoseconds, 100_000...10_000_000_000,
        "One-way latency to the upstream tier: the shield if there is one, otherwise the origin."
      )
  }
}

/// The keys of `cdn.shield`.
struct ShieldKeys: SettingsGroup, Equatable {
  var tier = MidTierSettings.shield

  static var settings: SettingsTable<ShieldKeys> {
    SettingsTable<ShieldKeys>("The origin shield: one cache in front of the origin.")
      .including(\.tier)
      .value(
        "for_providers", \.tier.forProviders, .optional(.flag, initial: true),
        "Whether vendors fetch their misses from the shield, and not from the origin. If omitted, they do so only "
          + "on a platform without own sites.")
  }
}

/// Regional caches: each serves a block of neighbouring edge sites.
package struct RegionalSettings: SettingsGroup, Equatable {
  /// Regional caches of the whole platform.
  var count = 4
  /// One of them.
  package var tier = MidTierSettings()

  /// Four of 100 TB.
  package init() {}

  /// The table of `cdn.regional`.
  package static var settings: SettingsTable<RegionalSettings> {
    SettingsTable<RegionalSettings>("Regional caches between edge sites and origin: each serves neighbouring sites.")
      .integer("count", \.count, 1...100_000, "Regional caches of the whole platform.")
      .assumed("{} regional caches", under: .any)
      .including(\.tier)
  }
}
