package import Scenarios
public import SimEngine

/// What makes one run of a scenario that run: the root of its random streams, and the queue that orders its events.
public struct RunIdentity: Sendable {
  /// Root of every random stream.
  public var seed: UInt64
  /// Number of the replication, from 0.
  public var replication: UInt64
  /// Backing of every event queue; it never changes a result.
  var queue: QueueBacking
  /// Every partition keeps its digest after each 2^k events, so that two runs can be compared event by event.
  package var checkpointExponent: Int?
  /// Whether partitions count events and processor time by kind of event.
  package var profilesEvents = false
  /// Whether partitions check their invariants after events of every kind, not only when they are observed.
  package var checksEveryEventKind = false
  /// Whether fast mode rolls every predicted window back once and repeats it; that never changes a result.
  package var checksRollback = false
  /// Events that one partition keeps in full.
  package var tracedEvents: TracedEvents?

  /// The identity of a run.
  public init(seed: UInt64, replication: UInt64 = 0, queue: QueueBacking = .radix) {
    self.seed = seed
    self.replication = replication
    self.queue = queue
  }

  /// Key of the stream that serves one purpose of one entity.
  func key(entity: String, purpose: String) -> StreamKey {
    StreamKey(seed: seed, replication: replication, entity: entity, purpose: purpose)
  }
}

/// The slice of the platform that is simulated: edge sites, with all their viewers or with a share of them and of their
/// link, shared links and servers in proportion, and disks whole, because what a cache hits depends on its room for the titles and not on how often it is asked.
package struct PlatformScale: Sendable, Equatable {
  /// Edge sites that are simulated.
  package let keptSites: Int
  /// Edge sites of the whole platform.
  package let allSites: Int

  /// The back end gets the calls of so many average sites: of all simulated ones, or in fast mode of at most eight.
  ///
  /// Every site contributes the same share of its sessions.
  package let toldSites: Int

  /// Share of the platform's viewers who are simulated: the factor on the rates of every shared tier.
  package let keptShare: Double
  /// Share of the viewers for whom services and cluster are simulated, with servers in proportion.
  package let toldShare: Double

  private static let mostToldAhead = 8

  /// At least one site is kept.
  package init(scenario: Scenario) {
    allSites = scenario.cdn.edge.sites
    keptSites = scenario.simulatedEdgeSites
    toldSites = scenario.runsFast && scenario.hasBackEnd ? min(keptSites, Self.mostToldAhead) : keptSites
    let shares = scenario.cdn.edge.relativeShares
    let kept = shares.isEmpty ? Double(keptSites) : shares.prefix(keptSites).reduce(0, +)
    keptShare = kept / Double(allSites) * scenario.scale.viewers
    toldShare = keptShare * (Double(toldSites) / Double(keptSites))
  }

  /// The share of each site's sessions that calls the back end.
  var callingShare: Double { Double(toldSites) / Double(keptSites) }

  /// Which of the `toldSites` ranges of members the callers of a site have.
  func place(ofTold site: Int) -> Int { ((site + 1) * toldSites - 1) / keptSites }
}

/// Which events of a run are to be kept in full.
package struct TracedEvents: Sendable, Equatable {
  /// Number of the partition: sites in order, then what they share.
  package var partition: Int
  /// Numbers of the events within the partition, from 0.
  package var events: Range<UInt64>

  /// A selection of events.
  package init(partition: Int, events: Range<UInt64>) {
    self.partition = partition
    self.events = events
  }
}
