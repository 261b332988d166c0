package import Scenarios
package import SimEngine

/// What the partitions of one run have seen, as they left it; Findings makes figures and tables of it.
public struct RunRecord: Sendable {
  package let scenario: Scenario
  package let scale: PlatformScale
  package let catalog: Catalog
  package let identity: RunIdentity
  /// Simulated time that was reached.
  package let reached: SimTime
  package let sites: [SiteResults]
  /// Networks of others that carried viewers.
  package let providers: [SiteResults]
  package let origin: OriginResults
  package let regionals: [RegionalResults]
  package let shield: RegionalResults?
  package let components: [ComponentRecord]
  /// What kept viewers from running ahead of the clock any further.
  package let obstacle: AheadObstacle?
  /// The share of the requests whose fetch was misjudged because they did.
  package let misjudgedShare: Double
  /// Since when links above the sites were known to be full, so that all took turns.
  package let turnsFrom: SimTime?
  /// Every event of every partition, sites first.
  package let logs: [EventLog]
}
