package import CDNModel
public import SimEngine
public import TextFormats

/// Edge sites: each serves its share of the viewers from its own cache; a property a key of the file.
public struct EdgeSettings: SettingsGroup, Equatable {
  /// Edge sites of the whole platform.
  public var sites = 1
  /// Table of the sites, relative to the scenario file; empty for equal ones.
  public var siteTable = ""
  /// The sites one by one, from the table or from a list in the scenario; empty for equal ones.
  public var listed: [SiteSettings] = []
  /// Table of what the caches hold when the run begins, relative to the scenario file; empty where nobody looked.
  public var contentTable = ""
  /// What stands in the table.
  public var content: [ListedContent] = []
  /// The cache of one site.
  public var cache = CacheSettings()
  /// Factor on the disk of every site.
  public var diskFactor = 1.0
  /// How hot-title placement foretells the demand.
  public var forecaster = "demand"
  /// How often a forecaster has a site filled anew.
  public var refillInterval = SimDuration.seconds(3_600)
  /// Time that a learned forecaster takes for a title.
  public var inference = InferenceSettings()
  /// Rate at which a site is filled.
  public var fillBitsPerSecond: Int64 = 1_200_000_000
  /// Segments that are fetched ahead of a viewer.
  public var prefetch = 0
  /// What it does with live segments and playlists.
  public var live = LiveEdgeSettings()

  /// One site.
  public init() {}

  /// The table of `cdn.edge`: what only those who serve viewers can do, beside a cache.
  public static var settings: SettingsTable<EdgeSettings> {
    SettingsTable<EdgeSettings>("Edge sites: each serves its share of the viewers from its own cache.")
      .countTableOrList(
        "sites", \.sites, \.siteTable, \.listed, 1...1_000_000,
        "Edge sites of the whole platform: a number of equal sites, a list of sites, or a table with the keys of "
          + "such a list as columns."
      )
      .text(
        "content", \.contentTable,
        "Table of the initial cache content, as simrun fit writes it; requires a table of sessions."
      )
      .including(\.cache)
      .number(
        "disk_factor", \.diskFactor, 0.001...1_000,
        "Factor on the disk size of every site, for sites that each have their own."
      )
      .marked(.variesInShadows)
      .text(
        "forecaster", \.forecaster,
        "Popularity forecaster of hot-title-placement: demand (knows the scenario's rates), last-window, "
          + "average:weight=0.1, learned:model=FILE,precision=w8a8."
      )
      .marked(.variesInShadows)
      .duration(
        "refill", \.refillInterval.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Interval between refills by a forecaster."
      )
      .marked(.variesInShadows)
      .value(
        "inference", \.inference, InferenceSettings.codec,
        "Inference time of a learned forecaster per title, on one core; it delays the fill and the next forecast. "
          + "simrun quant eval measures it (runtime_ms)."
      )
      .marked(.variesInShadows)
      .bitRate("fill_rate", \.fillBitsPerSecond, 1_000...1_000_000_000_000, "Fill rate of a site.")
      .marked(.variesInShadows)
      .integer(
        "prefetch", \.prefetch, 0...1_000, "Segments prefetched after the one requested."
      )
      .group("live", \.live, "Handling of live segments and playlists at the edge.")
      .check { edge, places in
        do throws(PolicyFailure) {
          guard try edge.forecasterChoice != nil else { return [] }
        } catch {
          return [places.finding("forecaster", error.description)]
        }
        guard let cache = try? edge.cache.makeCache(seed: 0), cache.pinnedCapacityBytes == 0 else { return [] }
        return [
          places.finding(
            "forecaster", "needs a placement policy, but the policy is \(edge.cache.policy)",
            suggestion: "\"policy\": \"hot-title-placement\"")
        ]
      }
      .check { edge, places in
        edge.inference.cases.indices.filter { !edge.inference.cases[$0].devices.isEmpty }.map {
          places.finding("inference.cases[\($0)].devices", "apply to viewers, not to a site")
        }
      }
      .check { edge, places in edge.contradictionsOfSites(places) }
  }

  /// The forecaster of the placement; `nil` where it knows the demand.
  package var forecasterChoice: ForecasterChoice? {
    get throws(PolicyFailure) { forecaster == "demand" ? nil : try ForecasterChoice(forecaster) }
  }

  /// Time that the forecaster takes for a title; zero for those that ask no network.
  package var forecastTime: SimDuration {
    guard let precision = (try? forecasterChoice)?.precision else { return .zero }
    return inference.time(precision: precision)
  }
}
