package import BackendModel
import SimEngine
package import TextFormats

extension ObjectStoreSettings: SettingsGroup {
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
}

extension DurabilitySettings: SettingsGroup {
  /// The table of `services.object_store.durability`.
  package static var settings: SettingsTable<DurabilitySettings> {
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
