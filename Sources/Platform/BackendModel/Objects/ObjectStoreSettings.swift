import SimEngine
package import TextFormats

/// The object store that holds every segment.
package struct ObjectStoreSettings: SettingsGroup, Hashable {
  /// Prefixes that objects are spread over; each has its own limits.
  var prefixes = 64
  /// Requests a second that a prefix answers, more are told to slow down; 0 for no limit.
  var requestsPerPrefix = 5_500.0
  /// Requests that may come at once above that rate.
  var requestBurst = 5_500.0
  /// Bytes a second that a prefix sends, as a bit rate.
  var prefixBitsPerSecond: Int64 = 100_000_000_000
  /// Rate of one transfer.
  package var transferBitsPerSecond: Int64 = 1_000_000_000
  /// Time to the first byte.
  package var firstByte = ServiceTime(mean: .milliseconds(20), cv: 1)
  /// How objects are kept.
  var durability = DurabilitySettings()

  /// 64 prefixes.
  package init() {}

  /// The table of `services.object_store`.
  package static var settings: SettingsTable<ObjectStoreSettings> {
    SettingsTable<ObjectStoreSettings>("The object store that holds every segment.")
      .integer("prefixes", \.prefixes, 1...1_000_000, "Prefixes that objects are spread over, each with its limits.")
      .rate("requests_per_prefix", \.requestsPerPrefix, 0...1e9, "Request rate limit of a prefix; 0 for none.")
      .number("request_burst", \.requestBurst, 1...1e9, "Burst size of that limit.")
      .bitRate("prefix_rate", \.prefixBitsPerSecond, 1_000...1_000_000_000_000_000, "Maximum throughput of a prefix.")
      .bitRate("transfer_rate", \.transferBitsPerSecond, 1_000...1_000_000_000_000, "Rate of one transfer.")
      .group("first_byte", \.firstByte, "Time to the first byte.")
      .group("durability", \.durability, "Replication or erasure coding.")
  }

  /// The part of the store that serves `share` of the platform: prefixes in proportion, then their limits.
  package func scaled(by share: Double) -> ObjectStoreSettings {
    var scaled = self
    scaled.prefixes = ScaledCount.of(prefixes, share: share)
    let kept = Double(prefixes) * share / Double(scaled.prefixes)
    scaled.requestsPerPrefix = requestsPerPrefix * kept
    scaled.requestBurst = max(1, requestBurst * kept)
    scaled.prefixBitsPerSecond = max(1_000, Int64(Double(prefixBitsPerSecond) * kept))
    return scaled
  }
}

/// How objects survive the loss of devices: `data + parity` shards on different devices, any `data` of which suffice.
///
/// Three replicas are one data and two parity shards.
struct DurabilitySettings: SettingsGroup, Hashable {
  /// Shards that suffice to read an object.
  var dataShards = 8
  /// Further shards.
  var parityShards = 4
  /// Devices.
  var devices = 240
  /// Groups of objects whose shards lie on the same devices.
  var groups = 4_096
  /// Objects in the store.
  var objects: Int64 = 10_000_000
  /// Share of the devices that fail in a year.
  var annualFailureShare = 0.02
  /// Time to rebuild what a device held, from its failure on.
  var repair = ServiceTime(mean: .seconds(21_600), cv: 0.3)

  /// Eight of twelve.
  init() {}

  /// The table of `services.object_store.durability`.
  static var settings: SettingsTable<DurabilitySettings> {
    SettingsTable<DurabilitySettings>("Erasure coding: each object is stored as shards on different devices.")
      .integer("data_shards", \.dataShards, 1...255, "Shards that suffice to read an object; 1 for plain replicas.")
      .integer("parity_shards", \.parityShards, 0...255, "Parity shards.")
      .integer("devices", \.devices, 1...60_000, "Devices.")
      .integer("groups", \.groups, 1...1_000_000, "Placement groups: objects whose shards share the same devices.")
      .integer("objects", \.objects, 0...1_000_000_000_000_000, "Objects in the store.")
      .fraction("annual_failures", \.annualFailureShare, 0...1_000, "Share of the devices that fail in a year.")
      .marked(.assumption)
      .group("repair", \.repair, "Time from a device failure until its data is rebuilt.")
      .check { durability, places in
        durability.dataShards + durability.parityShards <= durability.devices
          ? [] : [places.finding("devices", "fewer than the shards of an object, which need one device each")]
      }
  }
}
