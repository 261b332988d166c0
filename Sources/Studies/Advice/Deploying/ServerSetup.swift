import CDNModel
import Scenarios
import SimEngine
import TextFormats

/// A cache as the configuration of a real server.
struct ServerSetup {
  enum Software: String, CaseIterable {
    case nginx, varnish, trafficserver
  }

  let software: Software
  /// For a sentence: `nginx with proxy_cache_min_uses 3, inactive=30d`.
  let words: String
  private let cache: CacheSettings
  private let arguments: PolicyArguments
  /// The options of Traffic Server's `cache_promote`.
  private let promotion: [String]

  /// The key zone has room for this many times the simulated names: playlists need some too, and demand changes.
  private static let zoneMargin = 1.5

  /// `nil` if no server can be configured like that.
  init?(_ cache: CacheSettings) {
    // An nginx that never finds a file inactive is an LRU.
    let policy = ["lru": "nginx:inactive=365d", "fifo": "trafficserver"][cache.policy] ?? cache.policy
    guard cache.prefixSegments == 0, let choice = try? PolicyRegistry.standard.choice(policy),
      let software = Software(rawValue: choice.entry.description.name),
      let rule = try? AdmissionRegistry.standard.choice(cache.admission)
    else { return nil }
    switch (software, rule.name) {
    case (_, "none"): promotion = []
    case (.trafficserver, "promote"):
      promotion = ["--policy=lru"] + ["hits", "buckets"].map { "--\($0)=\(rule.arguments.integer($0))" }
    case (.trafficserver, "probabilistic"):
      promotion = [
        "--policy=chance", "--sample=\(NumberText.shortest((rule.arguments.number("p") * 1e6).rounded() / 1e4))%",
      ]
    default: return nil
    }
    (self.software, self.cache, arguments) = (software, cache, choice.arguments)
    switch software {
    case .nginx:
      words =
        "nginx with proxy_cache_min_uses \(arguments.integer("min-uses")) and inactive="
        + Self.time(arguments.nanoseconds("inactive"))
    case .varnish: words = "Varnish"
    case .trafficserver: words = "Traffic Server \(promotion.isEmpty ? "without" : "with") cache_promote"
    }
  }

  /// The lines for one server.
  ///
  /// - Parameter names: the most names that it holds.
  func directives(diskBytes: Int64, names: Double) -> [String] {
    let disk =
      diskBytes >= 1 << 30 || diskBytes % (1 << 20) == 0 ? "\(diskBytes >> 20)m" : "\(max(1, diskBytes >> 10))k"
    switch software {
    case .nginx:
      // A zone that was simulated is kept, so that the server gives the compared result.
      let zone =
        arguments.isGiven("keys-zone")
        ? "\((arguments.bytes("keys-zone") + 1_023) >> 10)k"
        : "\(Int64((KeyZoneUse.zoneBytes(for: names * Self.zoneMargin) / 0x1p20).rounded(.up)))m"
      let validity = cache.timeToLive > .zero ? cache.timeToLive : .day * 365
      return [
        "# Include this file in the http block, and write \"proxy_cache video;\" in the location of on-demand segments.",
        "# The key zone is shared memory. max_size must leave some of the file system free.",
        "proxy_cache_path /var/cache/nginx/video levels=1:2 use_temp_path=off keys_zone=video:\(zone) max_size=\(disk) "
          + "inactive=\(Self.time(arguments.nanoseconds("inactive")));",
        "proxy_cache_min_uses \(arguments.integer("min-uses"));",
        "# The simulation also assumes these in that location; they do not suit live playlists:",
        "#   proxy_cache_valid 200 206 \(Self.time(validity.nanoseconds));",
        "#   proxy_cache_lock \(cache.coalesces ? "on" : "off");",
      ]
    case .varnish:
      return [
        "# Options of varnishd. The simulated storage is malloc; file storage hits about two points less.",
        "-s malloc,\(disk)",
        "-p lru_interval=\(NumberText.shortest(Double(arguments.nanoseconds("lru-interval")) / 1e9))",
      ]
    case .trafficserver:
      let plugin = "@plugin=cache_promote.so " + promotion.map { "@pparam=\($0)" }.joined(separator: " ")
      return ["# In storage.config:", "/var/cache/trafficserver \(disk.uppercased())"]
        + (promotion.isEmpty ? [] : ["# In remap.config, at the end of the rule for video:", plugin])
    }
  }

  /// A duration as nginx writes it.
  private static func time(_ nanoseconds: Int64) -> String {
    let seconds = max(1, nanoseconds / 1_000_000_000)
    let (length, unit) = [(86_400, "d"), (3_600, "h"), (60, "m")].first { seconds % $0.0 == 0 } ?? (Int64(1), "s")
    return "\(seconds / length)\(unit)"
  }
}
