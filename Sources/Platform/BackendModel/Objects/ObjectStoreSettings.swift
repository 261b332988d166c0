import SimEngine
import TextFormats

/// The object store that holds every segment.
package struct ObjectStoreSettings: Sendable, Hashable {
  /// Prefixes that objects are spread over; each has its own limits.
  package var prefixes = 64
  /// Requests a second that a prefix answers, more are told to slow down; 0 for no limit.
  package var requestsPerPrefix = 5_500.0
  /// Requests that may come at once above that rate.
  package var requestBurst = 5_500.0
  /// Bytes a second that a prefix sends, as a bit rate.
  package var prefixBitsPerSecond: Int64 = 100_000_000_000
  /// Rate of one transfer.
  package var transferBitsPerSecond: Int64 = 1_000_000_000
  /// Time to the first byte.
  package var firstByte = ServiceTime(mean: .milliseconds(20), cv: 1)
  /// How objects are kept.
  package var durability = DurabilitySettings()

  /// 64 prefixes.
  package init() {}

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
package struct DurabilitySettings: Sendable, Hashable {
  /// Shards that suffice to read an object.
  package var dataShards = 8
  /// Further shards.
  package var parityShards = 4
  /// Devices.
  package var devices = 240
  /// Groups of objects whose shards lie on the same devices.
  package var groups = 4_096
  /// Objects in the store.
  package var objects: Int64 = 10_000_000
  /// Share of the devices that fail in a year.
  package var annualFailureShare = 0.02
  /// Time to rebuild what a device held, from its failure on.
  package var repair = ServiceTime(mean: .seconds(21_600), cv: 0.3)

  /// Eight of twelve.
  package init() {}
}
