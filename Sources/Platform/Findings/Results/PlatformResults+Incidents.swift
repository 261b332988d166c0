import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  package static let incidentTableName = TableSchema.incidents.name

  /// A failure that the run has simulated, with the sites and windows that it concerns.
  struct Incident {
    /// Its position in `failures`, and then in `cluster.events`.
    let number: Int
    /// `nil` for a fault of the session cluster.
    let kind: (any FailureKind)?
    let span: ClosedRange<SimTime>
    /// The leading columns of its rows.
    let fields: [ComponentTable.Field]
    /// Before and after are as long as the failure, as far as the run has them.
    let before, during, after: [ObservedWindow]
    /// The sites that it hits, those that take over their viewers, and the rest.
    let affected, receiving, others: [Int]
  }

  var incidents: [Incident] {
    let known = windows.filter { $0.seconds > 0 }
    func incident(_ number: Int, _ name: String, _ kind: (any FailureKind)?, _ span: ClosedRange<SimTime>) -> Incident?
    {
      let (start, end, length) = (span.lowerBound, span.upperBound, span.upperBound - span.lowerBound)
      let during = known.filter { $0.to > start && $0.from < end }
      // A run of the caches has no back end.
      guard !sites.isEmpty, !during.isEmpty, kind?.target.delivers == true || !isCachesOnly else { return nil }
      let hit = Set(kind.map(sitesHit) ?? Array(sites))
      let receivers = Set(
        sites.indices.filter { site in !hit.contains(site) && during.contains { $0.sites[site].steeredHere > 0 } })
      return Incident(
        number: number, kind: kind, span: span,
        fields: [.integer(Int64(number)), .text(name), .number(start.seconds), .number(end.seconds)],
        before: known.filter { $0.to <= start && $0.to > start - length }, during: during,
        after: known.filter { $0.from >= end && $0.from < end + length }, affected: hit.sorted(),
        receiving: receivers.sorted(), others: sites.indices.filter { !hit.contains($0) && !receivers.contains($0) })
    }
    let kinds = scenario.effectiveFailures
    let failures = scenario.failureSpans.compactMap { number, span in
      incident(number, type(of: scenario.failures[number].kind).name, kinds[number], span)
    }
    return failures + scenario.clusterFaults.compactMap { incident($0.number, $0.action.failureName, nil, $0.during) }
  }

  /// incidents.csv, with the affected sites and the others before, during and after each failure; effects.csv; causes.csv;
  /// and health_checks.csv.
  func incidentTables(jobs: Int) -> [ComponentTable] {
    let incidents = incidents
    var judge = IncidentJudge(self)
    var harms: [IncidentHarm] = []
    var measured: [(phases: [[ComponentTable.Field]], effects: [[ComponentTable.Field]])] = []
    // The judge takes one incident after the other, because it counts each viewer once.
    let parts: [() -> Void] = [
      {
        measured = incidents.map(jobs: jobs) {
          (self.phaseRows(of: $0), self.measuredEffects(of: $0, among: incidents))
        }
      },
      { harms = judge.harms(of: incidents) },
    ]
    parts.each(jobs: jobs) { $0() }
    let ofFailures = zip(incidents, harms).flatMap {
      $1.rows(failure: $0.number, factor: scenario.platformFactor(of: $0.kind), in: topology)
    }
    let ofRun = judge.harmOfRun()?.rows(failure: nil, factor: scenario.platformFactor(of: nil), in: topology) ?? []
    let drains = scenario.checkDrains.map { drain -> [ComponentTable.Field] in
      [.text(drain.name), .number(drain.period.lowerBound.seconds), .number(drain.period.upperBound.seconds)]
    }
    let tables = [
      ComponentTable(.incidents, rows: measured.flatMap(\.phases)),
      effectTable(incidents, measured: measured.map(\.effects), harms: harms),
      ComponentTable(.causes, rows: ofFailures + ofRun), ComponentTable(.healthChecks, rows: drains),
    ]
    return tables.filter { !$0.rows.isEmpty }
  }

  /// The rows of an incident in incidents.csv.
  private func phaseRows(of incident: Incident) -> [[ComponentTable.Field]] {
    let phases = [("before", incident.before), ("during", incident.during), ("after", incident.after)]
    let groups = [("affected", incident.affected), ("receiving", incident.receiving), ("other", incident.others)]
    var rows: [[ComponentTable.Field]] = []
    for (group, members) in groups where !members.isEmpty && !ownSites.isEmpty {
      let names = members.count == sites.count ? "all" : members.map { siteNames[$0] }.joined(separator: ";")
      for (phase, windows) in phases where !windows.isEmpty {
        let fields = Self.fields(windows) { $0.sum(ofSites: members) }
        rows.append(
          incident.fields + [.text(group), .integer(Int64(members.count)), .text(names), .text(phase)] + fields)
      }
    }
    if ownSites.isEmpty || incident.during.contains(where: { $0.providers.contains { $0.carriedBytes > 0 } }) {
      let names = providerNames.joined(separator: ";")
      for (phase, windows) in phases where !windows.isEmpty {
        let fields = Self.fields(windows, hasLinks: false) { PlaceSum($0.providers) }
        rows.append(incident.fields + [.text("third-party"), .integer(0), .text(names), .text(phase)] + fields)
      }
    }
    return rows
  }

  /// The largest share of the measured viewing that one failure hits; `nil` without a failure.
  ///
  /// Failures whose viewers give up come first, so that a harmless one does not widen the tolerances that follow from it.
  var failureExposure: Double? {
    guard observed.seconds > 0 else { return nil }
    let measured = observed.from...observed.to
    let all = incidents.filter { $0.span.overlaps(measured) }
    let people = observed.everyone.people
    let harmful = all.filter { $0.kind != nil && people[.failure($0.number)].gaveUp > 0 }
    return (harmful.isEmpty ? all : harmful).map { incident in
      let span = incident.span.clamped(to: measured)
      return shareOfViewers(in: incident) * (span.upperBound - span.lowerBound).seconds / observed.seconds
    }.max()
  }

  /// The share of the viewers who are at the places that fail, or behind the cache that does, when that begins.
  private func shareOfViewers(in incident: Incident) -> Double {
    // Unlike the windows, the steps do not depend on `output.interval`.
    let before = grid.steps.last { counters.moments[$0.1] <= incident.span.lowerBound }
    guard let kind = incident.kind, let (start, end) = before ?? grid.steps.first else { return 1 }
    let watched = played.map { place in
      place.snapshots[end].totals.sessionNs - (start.map { place.snapshots[$0].totals.sessionNs } ?? 0)
    }
    let total = watched.reduce(0, +)
    let places: [Int]
    switch kind.target {
    case .site, .regionalCache: places = incident.affected
    case .vendor:
      let failing = zip(scenario.providerPoints, topology.providers).filter { point, _ in
        !point.isOrigin && scenario.hits(kind, number: point.number)
      }
      places = failing.map(\.1)
    default: return 1
    }
    return total > 0 ? min(1, max(0, places.reduce(0) { $0 + watched[$1] } / total)) : 1
  }

  /// The sites that fail, or that lie behind what fails.
  private func sitesHit(by kind: any FailureKind) -> [Int] {
    func isMeant(_ number: Int) -> Bool { scenario.hits(kind, number: number) }
    if kind.target == .site { return sites.indices.filter(isMeant) }
    if kind.target == .vendor {
      let points = scenario.providerPoints
      if points.contains(where: {
        !$0.isOrigin && isMeant($0.number) && scenario.titleRouting?.uses($0.provider.name) == true
      }) {
        return Array(sites.indices)
      }
      return sites.indices.filter { scenario.usedProviderPoints(ofSite: $0).contains { isMeant(points[$0].number) } }
    }
    let map = RegionalMap(scenario: scenario)
    return sites.indices.filter { kind.target != .regionalCache || isMeant(map.regional(of: $0)) }
  }

  private static func fields(
    _ windows: [ObservedWindow], hasLinks: Bool = true, _ members: (ObservedWindow) -> PlaceSum
  ) -> [ComponentTable.Field] {
    let sum = windows.reduce(into: PlaceSum()) { $0.add(members($1)) }
    let totals = sum.totals
    let seconds = windows.reduce(0) { $0 + $1.seconds }
    // A run of the caches has traffic, but does not count its viewers.
    let viewers = totals.sessionNs == 0 && totals.carriedBytes > 0 ? nil : totals.sessionNs / 1e9 / seconds
    return [
      .number(viewers), .number(Double(totals.carriedBytes) * 8e-9 / seconds),
      .number(hasLinks ? sum.highestLinkUse : nil),
      .number(Double(totals.cache.hitBytes) / Double(totals.cache.requestedBytes)),
    ] + ViewerColumn.all.map { .number($0.value(totals)) }
  }
}
