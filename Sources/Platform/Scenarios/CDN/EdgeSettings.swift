package import CDNModel
package import SimEngine
package import TextFormats

/// Edge sites: each serves its share of the viewers from its own cache; a property a key of the file.
package struct EdgeSettings: SettingsGroup, Equatable {
  /// Edge sites of the whole platform.
  package var sites = 1
  /// Without sites of its own, a platform has placeholders that cost nothing and send all viewers to providers.
  package var ownsSites: Bool { hasSites && isOwned }
  /// Whether the key `sites` is above 0, and the key `owned`.
  private(set) var hasSites = true
  private var isOwned = true
  /// The key `sites`.
  private var ownedSites: Int {
    get { hasSites ? sites : 0 }
    set {
      hasSites = newValue > 0
      sites = max(1, newValue)
    }
  }
  /// Table of the sites, relative to the scenario file; empty for equal ones.
  package var siteTable = ""
  /// The sites one by one, from the table or from a list in the scenario; empty for equal ones.
  package var listed: [SiteSettings] = []
  /// Table of what the caches hold when the run begins, relative to the scenario file; empty where nobody looked.
  package var contentTable = ""
  /// What stands in the table.
  package var content: [ListedContent] = []
  /// The share of a log's hits and misses that the policy does not reproduce, where no known cache agrees with the log.
  package var logMismatch = 0.0
  /// The parts of requests that carry a signature, an expiry time or a token.
  ///
  /// It is empty if they are unknown, and `nil` if the scenario states that there are none.
  package var signedLinks: [String]? = []
  /// The cache of one site.
  package var cache = CacheSettings()
  /// Factor on the disk of every site.
  package var diskFactor = 1.0
  /// How hot-title placement foretells the demand.
  package var forecaster = "nightly"
  /// How often a forecaster has a site filled anew.
  package var refillInterval = SimDuration.seconds(3_600)
  /// Time that a learned forecaster takes for a title.
  var inference = InferenceSettings()
  /// Rate at which a site is filled.
  package var fillBitsPerSecond: Int64 = 1_200_000_000
  /// When the fill window of nightly placement opens, how long it is, and the time in which a fill has to pay off.
  package var fillStart = SimDuration.seconds(2 * 3_600)
  package var fillWindow = SimDuration.seconds(12 * 3_600)
  package var fillPayback = SimDuration.day * 7
  /// Segments that are fetched ahead of a viewer.
  package var prefetch = 0
  /// What it does with live segments and playlists.
  package var live = LiveEdgeSettings()

  /// One site.
  package init() {}

  /// The table of `cdn.edge`: what only those who serve viewers can do, beside a cache.
  package static var settings: SettingsTable<EdgeSettings> {
    SettingsTable<EdgeSettings>("Edge sites: each serves its share of the viewers from its own cache.")
      .countTableOrList(
        "sites", \.ownedSites, \.siteTable, \.listed, 0...1_000_000,
        "Edge sites of the whole platform: a number of equal sites, a list of sites, or a table with the keys of "
          + "such a list as columns. With 0, vendors serve all viewers."
      )
      .marked(.prefix("site"), .called("edge sites"))
      .assumed("one own site", under: .any)
      .flag(
        "owned", \.isOwned,
        "Whether the sites are built. If not, they only say where the viewers are, and vendors serve all of them."
      )
      .marked(.called("own sites"))
      .text(
        "content", \.contentTable,
        "Table of the initial cache content, as simrun fit writes it; requires a table of sessions."
      )
      .marked(.assumption)
      .fraction(
        "log_mismatch", \.logMismatch,
        "Share of the logged hits and misses that 'policy' does not reproduce. simrun fit writes it if it does not "
          + "recognise the logged cache, and results then carry a warning."
      )
      .marked(.assumption)
      .including(\.cache)
      .group("session_keys", \.cache.sessionKeys, "Sessions whose tokens or CMCD are part of the cache key.")
      .value(
        "signed_links", \.signedLinks, SettingsCodec<[String]>.list(.text, 0...64, initial: "").orWord("none"),
        "Write none if the content stays public or the caches check access themselves; only then does simrun compare "
          + "write server files that keep copies for longer. A list names the parts of requests with a signature, an "
          + "expiry time or a token, such as ?expires or path, as simrun fit finds them. An empty list means unknown."
      )
      .number(
        "disk_factor", \.diskFactor, 0.001...1_000,
        "Factor on the disk size of every site, for sites that each have their own."
      )
      .text(
        "forecaster", \.forecaster,
        "Popularity forecaster of hot-title-placement; other policies ignore it. nightly (from past days, with fills "
          + "in a daily window), demand (an oracle: it knows the true demand, and fills free of charge), last-window, "
          + "average:weight=0.1, learned:model=FILE,precision=w8a8."
      )
      .duration(
        "refill", \.refillInterval.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Interval between refills by the forecasters last-window, average and learned."
      )
      .value(
        "inference", \.inference, InferenceSettings.codec,
        "Inference time of a learned forecaster per title, on one core; it delays the fill and the next forecast. "
          + "simrun quant eval measures it (runtime_ms)."
      )
      .bitRate("fill_rate", \.fillBitsPerSecond, 1_000...1_000_000_000_000, "Fill rate of a site.")
      .clock("fill_start", \.fillStart.nanoseconds, "Local time of day at which nightly placement begins to fill.")
      .duration(
        "fill_window", \.fillWindow.nanoseconds, 1_000_000_000...86_400_000_000_000,
        """
        Time for the fills of nightly placement, each day. The first placement is free, and a run of under a day pays \
        for its share of the last night's fill, except under a percentile contract.
        """
      )
      .duration(
        "fill_payback", \.fillPayback.nanoseconds, 3_600_000_000_000...31_536_000_000_000_000,
        "Nightly placement fills a file only if it is expected to save more than its size within this time."
      )
      .integer(
        "prefetch", \.prefetch, 0...1_000, "Segments prefetched after the one requested."
      )
      .group("live", \.live, "Handling of live segments and playlists at the edge.")
      .check { edge, places in
        do throws(PolicyFailure) { _ = try edge.forecasterChoice } catch {
          return [places.finding("forecaster", error.description)]
        }
        return []
      }
      .check { edge, places in
        edge.inference.cases.indices.filter { !edge.inference.cases[$0].devices.isEmpty }.map {
          places.finding("inference.cases[\($0)].devices", "apply to viewers, not to a site")
        }
      }
      .check { edge, places in
        let largest = ([edge.cache.diskBytes] + edge.listed.compactMap(\.diskBytes)).max() ?? 0
        return Double(largest) * edge.diskFactor > 1e18
          ? [places.finding("disk_factor", "makes a disk larger than 1 EB")] : []
      }
      .check { edge, places in edge.contradictionsOfSites(places) }
  }

  /// Whether the policy is placement, so that `forecaster` has an effect.
  package var placesFiles: Bool {
    if case .hotTitlePlacement? = try? EdgePolicy(cache.policy) { true } else { false }
  }

  /// The forecaster that refills a site every `refill`; `nil` for the oracle and for nightly placement.
  package var forecasterChoice: ForecasterChoice? {
    get throws(PolicyFailure) {
      forecasterKind == .periodic ? try ForecasterChoice(forecaster) : nil
    }
  }

  /// Time that the forecaster takes for a title; zero for those that ask no network.
  package var forecastTime: SimDuration {
    guard let precision = (try? forecasterChoice)?.precision else { return .zero }
    return inference.time(precision: precision)
  }
}
