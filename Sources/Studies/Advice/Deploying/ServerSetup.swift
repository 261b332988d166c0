import CDNModel
import Scenarios
import SimEngine
import TextFormats

/// A cache as the configuration of a real server.
struct ServerSetup {
  enum Software: String, CaseIterable {
    case nginx, varnish, trafficserver
  }

  /// What the lines must respect of the server that they are for.
  struct Today {
    var keys = SessionKeySettings()
    /// What a key without tokens gains, in words.
    var tokenGain = ""
    var isRecognised = true

    /// A longer lifetime would outlast tokens, and an unknown cache may not store anything for a reason.
    var mayExtendLifetime: Bool { keys.token == 0 && isRecognised }

    var tokenAdvice: [String] {
      guard keys.token > 0 else { return [] }
      return [
        "# A key without tokens \(tokenGain).",
        "# Take them out ONLY IF the edge checks every token. A new key empties the cache.",
      ]
    }
  }

  let software: Software
  /// For a sentence: `nginx with proxy_cache_min_uses 3, inactive=30d`.
  let words: String
  private let cache: CacheSettings
  private let arguments: PolicyArguments
  /// The options of Traffic Server's `cache_promote`.
  private let promotion: [String]
  private let admission: AdmissionChoice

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
      promotion = ["--policy=lru", "--hits=\(rule.arguments.integer("hits"))"]
    case (.trafficserver, "probabilistic"):
      promotion = [
        "--policy=chance", "--sample=\(NumberText.shortest((rule.arguments.number("p") * 1e6).rounded() / 1e4))%",
      ]
    default: return nil
    }
    admission = rule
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

  /// The lines for one server, by the endings of their files' names.
  ///
  /// - Parameter names: the most names that it holds.
  func directives(diskBytes: Int64, names: Double, today: Today) -> [(ending: String, lines: [String])] {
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
      let includes = NginxIncludes(
        sizes: "\(zone) max_size=\(disk) inactive=\(Self.time(arguments.nanoseconds("inactive")))",
        minUses: arguments.integer("min-uses"), validity: Self.time(validity.nanoseconds), cache: cache, today: today)
      let policy = [
        "# These lines give only the policy, for the http block of a new server with a single zone.",
        "# On a running server, use the files that end in -http.conf and -location.conf.",
        "proxy_cache_path /var/cache/nginx/video levels=1:2 use_temp_path=off keys_zone=video:\(includes.sizes);",
        "proxy_cache_min_uses \(includes.minUses);",
      ]
      return [("", policy), ("-http", includes.http), ("-location", includes.location)]
    case .varnish:
      let options = [
        "# Options of varnishd. YOUR_PATH is a file on the cache disk.",
        "# File storage fragments, and hits about two points less than was simulated.",
        "-s file,YOUR_PATH,\(disk)",
        "-p lru_interval=\(NumberText.shortest(Double(arguments.nanoseconds("lru-interval")) / 1e9))",
      ]
      let keep =
        cache.timeToLive > .zero ? ["# Keeps expired objects for revalidation.", "-p default_keep=2592000"] : []
      let cmcd = [
        "# In vcl_recv, take CMCD out of the key:",
        #"#   set req.url = regsub(req.url, "(?<=[?&])CMCD=[^&]*&|[?&]CMCD=[^&]*$", "");"#,
      ]
      return [("", options + keep + (today.keys.cmcd > 0 ? cmcd : []) + today.tokenAdvice)]
    case .trafficserver:
      let buckets = admission.name == "promote" ? ["--buckets=\(admission.promotionBuckets(diskBytes: diskBytes))"] : []
      let plugin = "@plugin=cache_promote.so " + (promotion + buckets).map { "@pparam=\($0)" }.joined(separator: " ")
      let plugins =
        (today.keys.cmcd > 0 ? ["@plugin=cachekey.so @pparam=--exclude-params=CMCD"] : [])
        + (promotion.isEmpty ? [] : [plugin])
      let storage = [
        "# In storage.config, with your own path; a new size empties the cache:",
        "/var/cache/trafficserver \(disk.uppercased())",
      ]
      let remap = [
        "# In remap.config, at the end of the rule for video\(today.keys.cmcd > 0 ? "; a new key empties the cache" : ""):",
        plugins.joined(separator: " "),
      ]
      return [("", storage + (plugins.isEmpty ? [] : remap) + today.tokenAdvice)]
    }
  }

  /// The active lines that remove misses which no policy causes, in words.
  static func cures(from old: CacheSettings, to new: CacheSettings) -> [String] {
    (old.refetches && new.revalidates ? ["revalidation"] : [])
      + (new.sessionKeys.cmcd < old.sessionKeys.cmcd ? ["a cache key without CMCD"] : [])
  }

  /// A duration as nginx writes it.
  private static func time(_ nanoseconds: Int64) -> String {
    let seconds = max(1, nanoseconds / 1_000_000_000)
    let (length, unit) = [(86_400, "d"), (3_600, "h"), (60, "m")].first { seconds % $0.0 == 0 } ?? (Int64(1), "s")
    return "\(seconds / length)\(unit)"
  }
}
