import IngestModel
import SimEngine

extension Scenario {
  /// Whether viewers depend on ingest, for the premiere or for releases.
  package var publishesIntoCatalog: Bool {
    kind == .platform && (ingestsPremiere || ingest?.releases != nil && hasReleases)
  }

  /// The workers that one simulated worker stands for.
  package var ingestTaskWeight: Int { runsCachesOnly ? ingest?.taskWeight(in: duration) ?? 1 : 1 }

  private var ingestsPremiere: Bool { viewers.premiere != nil && ingest?.planned.contains(where: \.isPremiere) == true }

  /// Whether new titles are drawn; a table of sessions has them only beyond its end, and only if it is short.
  private var hasReleases: Bool {
    guard let period = RecordedPeriod(self) else { return catalog.releases?.perDay ?? 0 > 0 }
    return period.assumesChanges && (catalog.releases.map { $0.perDay > 0 } ?? (catalog.drift == 0))
  }

  /// The keys of ingest and of its prices that cannot change a result, each with the reason.
  var unusedIngestKeys: [(key: String, reason: String)] {
    var unused: [(key: String, reason: String)] = []
    if ingest?.releases != nil, !hasReleases { unused.append(("ingest.releases", "the run has no catalog.releases")) }
    // Titles are released at whole hours of the run.
    let lastRelease = SimDuration.seconds((duration.seconds / 3_600).rounded(.down) * 3_600)
    let uploadsReleases = hasReleases && lastRelease > .zero && ingest?.releases.map { $0.lead <= lastRelease } == true
    if let releases = ingest?.releases, !uploadsReleases {
      // Nightly placement looks a day ahead, so a shorter lead delays its fills in the history too.
      let delaysFills = cdn.edge.placesFiles && releases.lead < .day
      unused.append(
        (
          delaysFills ? "ingest.releases.priority" : "ingest.releases",
          "no title is both uploaded and released in the run"
        ))
    }
    if runsCachesOnly, ingest != nil, !publishesIntoCatalog {
      unused.append(("ingest", "cache-only mode omits it unless it publishes releases or the premiere"))
    }
    let highlights = "ingest.publishing.watch_highlights"
    if ingest != nil, !ingestsPremiere, !uploadsReleases {
      unused.append((highlights, "no viewer waits for a title from ingest"))
    }
    if ingest?.chunks.highlights == 0 { unused.append((highlights, "ingest.chunks.highlights is 0")) }
    guard let owned = cdn.prices.owned else { return unused }
    let factors = "cdn.prices.owned.encoding_factors"
    if owned.encodingPerHour == 0 { unused.append((factors, "'encoding_per_hour' is 0")) }
    let codecs = catalog.codecs.isEmpty ? [CodecSettings()] : catalog.codecs
    for (index, entry) in owned.encodingFactors.enumerated() where !codecs.contains(where: { $0.name == entry.codec }) {
      unused.append(("\(factors)[\(index)]", "catalog.codecs has no codec of that name"))
    }
    return unused
  }
}
