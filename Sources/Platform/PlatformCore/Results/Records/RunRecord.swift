package import CDNModel
package import Scenarios
package import SimEngine

/// What one run has counted; Findings makes metrics and tables of it.
///
/// A played run has the results of its partitions. A cache run has no partitions, and has `cacheRun` instead.
public struct RunRecord: Sendable {
  package var scenario: Scenario
  /// How much of the platform was simulated.
  package let scale: PlatformScale
  package let catalog: Catalog
  /// Seed and replication.
  package let identity: RunIdentity
  /// Simulated time that was reached.
  package let reached: SimTime
  /// Who was played.
  package let viewerSample: ViewerSample
  package var sites: [SiteResults] = []
  /// Networks of others that carried viewers.
  package var providers: [SiteResults] = []
  package var origin = OriginResults()
  package var regionals: [RegionalResults] = []
  package var shield: RegionalResults?
  package let components: [ComponentRecord]
  /// What ended a run in fast mode before its time.
  package var obstacle: AheadObstacle?
  /// Every event of every partition, sites first.
  package var logs: [EventLog] = []
  /// The requests of the sites that were chosen for an export.
  package var exports: [RequestExport] = []
  /// `nil` in exact mode.
  package var fastMode: FastModeRecord?
  /// What made a run in fast mode restart in exact mode, and when it was found.
  package var restart: (because: AheadObstacle, at: SimTime)?
  /// What a run of the caches has left out.
  package var omissions: [Omission] = []
  /// What its shortcuts misjudge, and a more exact way would have taken too long for.
  package var unplayed: Set<ShortcutLimit> = []
  /// Why a plug-in failed; the counts of the caches then mean nothing.
  package var pluginFailure: PolicyFailure?
  /// The accounts of a cache run; those of a played run follow from its snapshots.
  package var cacheRun: CacheRunAccounts?
  package var purpose = RunPurpose()
  /// `nil` unless the run has finished, and `MonthRunner` after it.
  package var month: MonthAccounts?
  /// Whether the run reached its end, but was interrupted while its month was simulated.
  package var wasInterrupted = false
  /// What the tables by popularity need to know of the titles.
  package var ranks: PopularityRanks?
  package var hotSetChanges: [HotSetChange] = []

  package init(
    scenario: Scenario, scale: PlatformScale, catalog: Catalog, identity: RunIdentity, reached: SimTime,
    viewerSample: ViewerSample, components: [ComponentRecord]
  ) {
    self.scenario = scenario
    self.scale = scale
    self.catalog = catalog
    self.identity = identity
    self.reached = reached
    self.viewerSample = viewerSample
    self.components = components
  }
}

/// How a run in fast mode went.
package struct FastModeRecord: Sendable {
  package var sampling: SamplingRecord
  /// The first window in which an upstream link was full.
  package let exactFrom: SimTime?
  /// The share of the requests whose wait for a fetch was mispredicted.
  package let waitingShare: Double
  /// The share of the requests that were predicted to hit a segment which had been evicted.
  package let evictedShare: Double

  package init(sampling: SamplingRecord, exactFrom: SimTime?, waitingShare: Double, evictedShare: Double) {
    self.sampling = sampling
    self.exactFrom = exactFrom
    self.waitingShare = waitingShare
    self.evictedShare = evictedShare
  }
}
