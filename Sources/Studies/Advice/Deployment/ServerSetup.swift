import CDNModel
package import Scenarios
import SimEngine
import TextFormats

/// A cache as the configuration of a real server.
///
/// A log does not show who may see what, so no active line sets a cache key or a lifetime, or turns caching on.
package struct ServerSetup {
  enum Software: String, CaseIterable {
    case nginx, varnish, trafficserver
  }

  /// What the lines must respect of the server that they are for.
  struct Today {
    let keys: SessionKeySettings
    let minUses: Int
    /// What a key without each gains, in words.
    let gains: (cmcd: String?, tokens: String?)

    /// The comments on the cache key, each followed by a server's own lines.
    func keyAdvice(cmcd: [String], tokens: [String] = []) -> [String] {
      func advice(_ part: String, _ gain: String?) -> String {
        """

        # A key without \(part) \(gain ?? "lets more sessions hit; 'simrun compare' without --vary gives its saving").
        # Use it ONLY IF the edge checks access itself, and responses do not differ by request headers,
        # such as Cookie or Origin. Otherwise anyone gets another viewer's copy. A new key empties the cache.
        """
      }
      return (keys.cmcd > 0 ? [advice("CMCD", gains.cmcd)] + cmcd : [])
        + (keys.token > 0 ? [advice(keys.cmcd > 0 ? "tokens as well" : "tokens", gains.tokens)] + tokens : [])
    }
  }

  let software: Software
  let cache: CacheSettings
  private let arguments: PolicyArguments
  /// The options of Traffic Server's `cache_promote`.
  private let promotion: [String]
  private let admission: AdmissionChoice

  /// The key zone has room for this many times the simulated names: playlists need some too, and demand changes.
  private static let zoneMargin = 1.5

  /// `nil` if no server can be configured like that.
  package init?(_ cache: CacheSettings) {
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
  }

  /// For a sentence: `nginx with proxy_cache_min_uses 3 and inactive=30d`.
  var words: String {
    switch software {
    case .nginx: "nginx with proxy_cache_min_uses \(minUses) and inactive=\(inactive)"
    case .varnish: "Varnish"
    case .trafficserver: "Traffic Server \(promotion.isEmpty ? "without" : "with") cache_promote"
    }
  }

  private var inactive: String { Self.time(arguments.nanoseconds("inactive")) }
  package var minUses: Int { software == .nginx ? arguments.integer("min-uses") : 1 }
  /// Whether a first miss may not be stored.
  var delaysStoring: Bool { minUses > 1 || !promotion.isEmpty }

  static let tokenCaution = "if viewers share tokens that change, this admission rule can lose most hits"

  static let slowOriginCaution = "behind a slow origin, it costs players more timeouts"

  /// What every file says first.
  var cautions: [String] {
    [
      "# Use this file only if the content stays public or the cache checks access itself, as the scenario states.",
      "# Keep your own cache key and lifetime. A hit skips the origin's access checks until the copy expires",
      "# or is evicted. "
        + (software == .nginx ? "A longer inactive prolongs this, for the whole zone." : "More storage prolongs this."),
    ] + (delaysStoring ? ["# Caution with tokens in the key: \(Self.tokenCaution)."] : []) + [""]
  }

  /// The lines for one server, by the endings of their files' names.
  ///
  /// - Parameter names: the most names that it holds.
  func directives(disk server: ServerDisk, names: Double, today: Today) -> [(ending: String, lines: [String])] {
    let (disk, diskBytes) = (server.written, server.bytes)
    switch software {
    case .nginx:
      // A zone that was simulated is kept, so that the server gives the compared result.
      let zone =
        arguments.isGiven("keys-zone")
        ? "\((arguments.bytes("keys-zone") + 1_023) >> 10)k"
        : "\(Int64((KeyZoneUse.zoneBytes(for: names * Self.zoneMargin) / 0x1p20).rounded(.up)))m"
      // A log with keys of sessions may not show the server's own value.
      let keepsOwn = today.keys.share > 0 && today.minUses == 1 && !arguments.isGiven("min-uses")
      let includes = NginxIncludes(
        sizes: "\(zone) max_size=\(disk) inactive=\(inactive)",
        admission: keepsOwn ? "# Keep your own proxy_cache_min_uses." : "proxy_cache_min_uses \(minUses);",
        cache: cache, today: today)
      let policy = [
        "# These lines give only the policy, for the http block of a new server with a single zone.",
        "# On a running server, use the files that end in -http.conf and -location.conf.",
        "proxy_cache_path /var/cache/nginx/video levels=1:2 use_temp_path=off keys_zone=video:\(includes.sizes);",
        includes.admission,
      ]
      return [("", policy), ("-http", includes.http), ("-location", includes.location)]
    case .varnish:
      let options = [
        "# Options of varnishd. YOUR_PATH is a file on the cache disk.",
        "# File storage fragments, and hits about two points less than was simulated.",
        "-s file,YOUR_PATH,\(disk)",
        "-p lru_interval=\(NumberText.shortest(Double(arguments.nanoseconds("lru-interval")) / 1e9))",
      ]
      let keep = ["# Keeps expired objects for revalidation, without serving them.", "-p default_keep=2592000"]
      let revalidates = cache.timeToLive > .zero && cache.revalidates
      let cmcd = [
        "# In vcl_recv, take CMCD out of the key:",
        #"#   set req.url = regsub(req.url, "(?<=[?&])CMCD=[^&]*&|[?&]CMCD=[^&]*$", "");"#,
      ]
      return [("", options + (revalidates ? keep : []) + today.keyAdvice(cmcd: cmcd))]
    case .trafficserver:
      let buckets = admission.name == "promote" ? ["--buckets=\(admission.promotionBuckets(diskBytes: diskBytes))"] : []
      let plugin = "@plugin=cache_promote.so " + (promotion + buckets).map { "@pparam=\($0)" }.joined(separator: " ")
      let storage = [
        "# In storage.config, with your own path; a new size empties the cache:",
        "/var/cache/trafficserver \(disk.uppercased())",
      ]
      let remap = "# In remap.config, at the end of the existing rule for video:"
      let cmcd = [remap, "#   @plugin=cachekey.so @pparam=--exclude-params=CMCD"]
      return [("", storage + (promotion.isEmpty ? [] : [remap, plugin]) + today.keyAdvice(cmcd: cmcd))]
    }
  }

  /// A duration as nginx writes it.
  private static func time(_ nanoseconds: Int64) -> String {
    let seconds = max(1, nanoseconds / 1_000_000_000)
    let (length, unit) = [(86_400, "d"), (3_600, "h"), (60, "m")].first { seconds % $0.0 == 0 } ?? (Int64(1), "s")
    return "\(seconds / length)\(unit)"
  }
}
