/// How many names an nginx keeps in its `keys_zone`, and which limit has evicted them.
package struct KeyZoneUse: Sendable, Equatable {
  /// The most names that one server has held, or will hold in the steady state.
  package var names = 0.0
  var (byDisk, byInactive, byZone) = (0, 0, 0)

  /// From this share of the evictions on, a limit other than the disk is reported.
  package static let notableShare = 0.25
  /// Measured on nginx 1.22: the slab allocator takes a part of each page, and a few whole pages.
  private static let (namesPerKiB, reservedNames) = (7.95, 100.0)

  var evictions: Int { byDisk + byInactive + byZone }
  package var inactiveShare: Double { Double(byInactive) / Double(max(1, evictions)) }
  package var zoneShare: Double { Double(byZone) / Double(max(1, evictions)) }
  /// Whether the key zone or `inactive` limits the cache, so that its disk may never fill.
  package var limitsCache: Bool { max(inactiveShare, zoneShare) > Self.notableShare }

  static func names(inZoneOf bytes: Int64) -> Double { Double(bytes) / 1_024 * namesPerKiB - reservedNames }
  package static func zoneBytes(for names: Double) -> Double { (names + reservedNames) / namesPerKiB * 1_024 }

  /// Combines several servers; `nil` for none.
  package static func total(_ servers: [KeyZoneUse]) -> KeyZoneUse? {
    guard let first = servers.first else { return nil }
    return servers.dropFirst().reduce(into: first) { sum, server in
      sum.names = max(sum.names, server.names)
      sum.byDisk += server.byDisk
      sum.byInactive += server.byInactive
      sum.byZone += server.byZone
    }
  }
}

extension CacheServers {
  /// `nil` unless the policy is nginx.
  package var keyZoneUse: KeyZoneUse? {
    caches[0].nginx == nil ? nil : .total((0..<count).compactMap { caches[$0].nginx?.keyZoneUse })
  }
}

/// How the objects of a sampled cache count against a limit on names.
package struct NameSample: Sendable {
  var rate = 1.0
  var audio = AudioSampling()
  /// Whether objects of one byte are probes, which no real cache has.
  var hasProbes = false

  /// The names that an object stands for, in units of `rate`.
  func names(of request: CacheRequest) -> Int {
    hasProbes && request.bytes == 1 ? 0 : audio.weight(ofFile: Int(request.key >> 24 & 0x3F))
  }
}

extension PolicySetup {
  package var nameSample: NameSample { NameSample(rate: requestWeight, audio: audio, hasProbes: titles != nil) }
}
