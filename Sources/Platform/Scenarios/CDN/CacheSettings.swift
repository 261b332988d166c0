package import CDNModel
package import SimEngine
package import TextFormats

/// One cache of any tier: an edge site, a regional cache, or the origin shield.
///
/// Every tier has these keys among its own, with defaults of its own.
package struct CacheSettings: SettingsGroup, Equatable {
  /// What a reactive cache holds when the run starts.
  package enum Prefill: String, CaseIterable, Sendable {
    /// Nothing.
    case empty
    /// The files that placement would choose, the most popular ones most recently used; above the edge without those
    /// that the tiers below have room for.
    case popular
  }

  /// What is spread over the servers of a cache.
  package enum Spread: String, CaseIterable, Sendable {
    /// Each segment for itself.
    case segment
    /// All segments of a rendition together.
    case file
    /// All renditions of a title together.
    case title

    /// The keys that the ring of servers sees.
    var scope: SegmentScope {
      switch self {
      case .segment: .segment
      case .file: .file
      case .title: .title
      }
    }
  }

  /// Disk of the whole cache.
  package var diskBytes: Int64 = 2_000_000_000_000
  /// What it keeps: `hot-title-placement`, or any eviction policy with its parameters.
  package var policy = "lru"
  /// Which missed segments a reactive cache takes in.
  package var admission = "none"
  /// What a reactive cache holds when the run starts.
  package var prefill: Prefill {
    get { forgoesPrefill ? .empty : statedPrefill }
    set { (statedPrefill, forgoesPrefill) = (newValue, false) }
  }
  package private(set) var statedPrefill = Prefill.popular
  /// Whether it starts empty because it would not store the prefilled objects itself.
  package var forgoesPrefill = false
  /// Servers that share disk and memory equally.
  package var servers = 1
  /// Requests in flight at one server over the mean, at most; `nil` for no bound.
  package var statedLoadFactor: Double?
  /// The same with a factor that no server can reach in place of `nil`.
  package var loadFactor: Double { statedLoadFactor ?? Double(Self.mostServers) }
  private static let mostServers = 250
  /// What is spread over the servers.
  package var spread = Spread.file
  /// Share of the placed bytes for further copies of the most popular files.
  package var replicaShare = 0.0
  /// Memory of the whole cache in front of its disk.
  package var memoryBytes: Int64 = 0
  /// Hits on disk that bring a segment into memory.
  var promotionHits = 1
  /// Time to the first byte of a segment that is read from disk.
  package var diskLatency = SimDuration.zero
  /// How long a stored segment is served without asking the next tier; zero: always.
  package var timeToLive = SimDuration.zero
  /// For how long after that it is still served: during a revalidation, and when the origin fails.
  package var staleWhileRevalidate = SimDuration.zero
  package var staleIfError = SimDuration.zero
  /// Whether an expired segment is revalidated, and not fetched again.
  package var revalidates = true
  /// Only the edge has this key.
  package var sessionKeys = SessionKeySettings()
  /// Whether requests for a segment in flight share its fetch.
  package var coalesces = true
  /// How long they wait for it before they go upstream themselves, in nanoseconds.
  package var lockTimeout: Int64?
  /// Segments at the beginning of each file that are kept for good.
  package var prefixSegments = 0
  /// Share of the disk for these prefixes.
  var prefixShare = 0.1
  /// The rated limits of the hardware; `nil` where there is none.
  package var serverBitsPerSecond: Int64?
  package var driveWritesPerDay: Double?

  /// One LRU server with a disk of 2 TB.
  package init() {}

  /// One LRU server.
  package init(diskBytes: Int64) { self.diskBytes = diskBytes }

  /// The keys that every tier has.
  package static var settings: SettingsTable<CacheSettings> {
    SettingsTable<CacheSettings>("One cache of any tier.")
      .bytes("disk", \.diskBytes, 0...1_000_000_000_000_000_000, "Disk size of one cache, summed over its servers.")
      .assumed("disks of {}", under: .any, if: .onDemand)
      .text(
        "policy", \.policy,
        "Eviction or placement policy: hot-title-placement, lru, s3fifo, video-aware, wtinylfu, ..., with "
          + "parameters after a colon; or your own, as score:FORMULA, score:FILE or plugin:NAME."
      )
      .marked(.called("{} cache policy"))
      .text(
        "admission", \.admission,
        "Admission filter for missed segments: none, second-hit, promote:hits=N,buckets=N, size:max=Q, ..."
      )
      .choice(
        "prefill", \.prefill,
        "Initial content of a reactive cache; popular: the most popular files that do not fit into the tiers below."
      )
      .marked(.assumption)
      .integer("servers", \.servers, 1...mostServers, "Servers of one cache, which share its disk and memory equally.")
      .assumed("one server per cache", under: .serverCost)
      .value(
        "load_factor", \.statedLoadFactor, .optional(.number(1...100), initial: 1.25),
        "Bounded-load limit: requests in flight at one server relative to the mean. Beyond it the next server takes "
          + "the request. If omitted, there is no bound, as in nginx."
      )
      .choice("spread", \.spread, "Unit that consistent hashing distributes over the servers.")
      .fraction(
        "replica_share", \.replicaShare, 0...1,
        """
        Share of the bytes that hot-title-placement uses for extra replicas of the most popular files; 0: one copy of \
        each file. Replicas even out the servers; 0.1 to 0.2 is reasonable.
        """
      )
      .bytes(
        "memory", \.memoryBytes, 0...1_000_000_000_000_000,
        "Size of the memory tier in front of the disk. It holds copies, which go when the disk evicts."
      )
      .integer("promotion_hits", \.promotionHits, 1...2, "Disk hits that promote a segment to memory.")
      .duration(
        "disk_latency", \.diskLatency.nanoseconds, 0...10_000_000_000,
        "Time to first byte of a segment read from disk."
      )
      .duration(
        "ttl", \.timeToLive.nanoseconds, 0...2_592_000_000_000_000,
        """
        Time to live, after which a stored segment is revalidated upstream; 0s: never revalidate. Initial ages are \
        uniform, and placed files do not expire.
        """
      )
      .flag(
        "revalidate", \.revalidates,
        """
        Whether an expired segment is revalidated. With false, it misses and is fetched whole, as in nginx without \
        proxy_cache_revalidate. It is then never served stale.
        """
      )
      .marked(.called("{} revalidation"))
      .duration(
        "stale_while_revalidate", \.staleWhileRevalidate.nanoseconds, 0...2_592_000_000_000_000,
        "Time after 'ttl' in which a segment is served at once and revalidated in the background. At the edge it also "
          + "applies to live playlists."
      )
      .duration(
        "stale_if_error", \.staleIfError.nanoseconds, 0...2_592_000_000_000_000,
        """
        Time after 'ttl' in which a segment is served when its revalidation fails. It stays stale in the tiers below, \
        whereas a fresh one starts a full 'ttl' in each.
        """
      )
      .flag(
        "coalescing", \.coalesces,
        "Request coalescing: whether requests for a segment in flight share its fetch. With false, each goes upstream, "
          + "live requests too."
      )
      .value(
        "lock_timeout", \.lockTimeout,
        .optional(.quantity(.duration, 1_000_000...600_000_000_000), initial: 5_000_000_000),
        """
        Time after which a coalesced request goes upstream itself, as with nginx's proxy_cache_lock_timeout. If \
        omitted, there is none, or 5 s for "locked" live requests. With it, a request waits for the whole segment, \
        revalidates by itself, and shares one new fetch after an error.
        """
      )
      .integer(
        "prefix_segments", \.prefixSegments, 0...100_000,
        "Prefix caching: leading segments of each file that are pinned, the most valuable files first."
      )
      .fraction("prefix_share", \.prefixShare, 0...1, "Share of the disk for these prefixes.")
      .value(
        "server_throughput", \.serverBitsPerSecond,
        .optional(.quantity(.bitRate, 1_000...1_000_000_000_000_000), initial: 100_000_000_000),
        "Maximum throughput of one server. It slows nobody down: the run reports its utilisation, and a "
          + "configuration that exceeds it ranks last."
      )
      .assumed("servers of unlimited throughput", under: .serverLoad)
      .value(
        "drive_writes_per_day", \.driveWritesPerDay, .optional(.number(0.001...1e6), initial: 1),
        "Endurance of the disks, in drive writes per day (DWPD). It is checked like server_throughput."
      )
      .check { cache, places in cache.contradictions(places) }
  }

  /// What speaks against the cache as a whole.
  func contradictions(_ places: SettingsPlaces) -> [InputDiagnostic] {
    let placesFiles: Bool
    do throws(PolicyFailure) {
      placesFiles = try makeCache(seed: 0).pinnedCapacityBytes > 0
    } catch {
      let isAdmission = (try? EdgePolicy(policy)) != nil && (try? EdgePolicy(policy, admission: admission)) == nil
      return [places.finding(isAdmission ? "admission" : "policy", error.description)]
    }
    if refetches, max(staleWhileRevalidate, staleIfError) > .zero {
      return [
        places.finding(
          "revalidate", "stale copies are simulated only with revalidation",
          suggestion: "\"revalidate\": true, or remove stale_while_revalidate and stale_if_error")
      ]
    }
    if replicaShare > 0, !placesFiles {
      return [
        places.finding(
          "replica_share", "replicates pre-positioned files, but the policy is \(policy)",
          suggestion: "\"policy\": \"hot-title-placement\"")
      ]
    }
    if replicaShare > 0, servers == 1 {
      return [
        places.finding(
          "replica_share", "replicates files to other servers, but there is only one", suggestion: "\"servers\": 4")
      ]
    }
    if servers > 1, spread == .segment, placesFiles || prefixSegments > 0 {
      let what = placesFiles ? "\(policy) places whole files" : "prefixes are parts of whole files"
      return [
        places.finding("spread", "\(what), so servers cannot share them", suggestion: "\"file\" or \"title\"")
      ]
    }
    return []
  }

  /// Whether segments expire, and are then fetched whole.
  package var refetches: Bool { timeToLive > .zero && !revalidates }

  /// The empty cache of one server.
  package func makeCache(for load: CacheLoad = CacheLoad(), seed: UInt64) throws(PolicyFailure) -> EdgeCache {
    var policy = try EdgePolicy(policy, admission: admission)
    // Without a disk there is nothing to evict, and some policies refuse that size.
    if case .replacement = policy, diskBytes == 0 { policy = .lru }
    return try EdgeCache(
      policy, capacityBytes: diskBytes / Int64(servers),
      prefixShare: prefixSegments > 0 ? prefixShare : 0, load: load, seed: seed)
  }

  /// The bytes of one server that are neither set apart for prefixes nor, in `pinned`, for placed files.
  package var serverBytes: (reactive: Int64, pinned: Int64) {
    let whole = diskBytes / Int64(servers)
    let rest = whole - (prefixSegments > 0 ? Int64(Double(whole) * prefixShare) : 0)
    let pinned = (try? EdgePolicy(policy, admission: admission))?.pinnedBytes(of: rest) ?? 0
    return (rest - pinned, pinned)
  }

  /// What the registry says of the eviction policy; `nil` for placement.
  package var policyDescription: PolicyDescription? { try? PolicyRegistry.standard.choice(policy).entry.description }

  package var samplingRisk: SamplingRisk { policyDescription?.samplingRisk ?? .none }

  /// The bytes of all servers that the eviction policy manages.
  package var reactiveBytes: Int64 { serverBytes.reactive * Int64(servers) }

  /// What it is made of.
  package var equipment: CacheEquipment {
    var equipment = CacheEquipment()
    equipment.servers = servers
    equipment.loadFactor = loadFactor
    equipment.spread = spread.scope
    equipment.memoryBytes = memoryBytes
    equipment.memoryCutoff = policyDescription?.memoryCutoff ?? .max
    equipment.promotionHits = promotionHits
    equipment.replicaShare = replicaShare
    equipment.timeToLive = timeToLive > .zero ? timeToLive.nanoseconds : nil
    equipment.revalidates = revalidates
    return equipment
  }
}
