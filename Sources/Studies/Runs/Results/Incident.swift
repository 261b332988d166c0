package import Findings
package import Platform
package import Reporting

/// One incident as causes.csv has it: the people by cause, the links that filled, and the end of the recovery.
///
/// The summary, the page and `what-if` only format it. Several replications give their means.
package struct Incident {
  /// The people who gave up for one reason.
  package struct Cause {
    package let kind: IncidentCause
    /// The link, the part that failed, or the slow hop.
    package let entity: String
    package var link: Link?
    package var gaveUp: Double
    /// The further parts with this kind of cause, where it stands for them too.
    package var others: [Cause] = []

    package init(_ kind: IncidentCause, entity: String = "", gaveUp: Double) {
      (self.kind, self.entity, self.gaveUp) = (kind, entity, gaveUp)
    }

    package func isSame(as other: Cause) -> Bool { kind == other.kind && entity == other.entity }
  }

  package struct Link {
    package let kind: PlatformLink.Kind
    package let name: String
    package let fullS: Double
    package let peakUse: Double
  }

  /// Its number in the tables; empty for the whole measured period.
  package let failure: String
  /// The largest first.
  package let causes: [Cause]
  /// A link that has lost capacity comes first, and then those that were full longest; or else the fullest.
  package let links: [Link]
  package let gaveUp: Double
  package let returned: Double
  /// In seconds since the start of the run; `nil` if a run ends earlier.
  package let recoveredS: Double?

  /// Those of one configuration.
  package static func all(in rows: [TableRecord]) -> [Incident] {
    rows.grouped(by: "failure").compactMap(Incident.init)
  }

  package static func all(of run: Replication) -> [Incident] {
    all(in: run.tables.filter { $0.name == TableSchema.causes.name }.flatMap(\.rows.records))
  }

  private init?(_ rows: [TableRecord]) {
    let totals = rows.filter { $0["cause"] == "all" }
    guard !totals.isEmpty else { return nil }
    func mean(_ column: String, of rows: [TableRecord]) -> Double {
      rows.reduce(0) { $0 + max(0, $1.number(column) ?? 0) } / Double(totals.count)
    }
    failure = totals[0]["failure"]
    (gaveUp, returned) = (mean("people_gave_up", of: totals), mean("people_returned", of: totals))
    recoveredS = totals.allSatisfy { $0.number("recovered_s") != nil } ? mean("recovered_s", of: totals) : nil
    let links = rows.grouped(by: "link", "entity").compactMap { rows in
      PlatformLink.Kind(rawValue: rows[0]["link"]).map {
        Link(kind: $0, name: rows[0]["entity"], fullS: mean("full_s", of: rows), peakUse: rows.mean("utilisation_peak"))
      }
    }
    self.links = links
    causes = rows.grouped(by: "cause", "link", "entity").compactMap { rows in
      IncidentCause(rawValue: rows[0]["cause"]).map { kind in
        var cause = Cause(kind, entity: rows[0]["entity"], gaveUp: mean("people_gave_up", of: rows))
        cause.link = links.first { $0.kind.rawValue == rows[0]["link"] && $0.name == cause.entity }
        return cause
      }
    }.sorted { $0.gaveUp > $1.gaveUp }
  }
}

extension [Incident] {
  /// That of the whole measured period.
  package var ofRun: Incident? { first { $0.failure.isEmpty } }

  /// The failure in which most people gave up, or else links were full longest; without failures, the whole period.
  package var worst: Incident? {
    func size(_ incident: Incident) -> (Double, Double) { (incident.gaveUp, incident.links.map(\.fullS).max() ?? 0) }
    return filter { !$0.failure.isEmpty }.max { size($0) < size($1) } ?? ofRun
  }
}

extension Incident.Link {
  /// `the origin link`, `the link of north`.
  package var words: String {
    switch kind {
    case .origin: "the origin link"
    case .shield: "the shield's link"
    case .shared: "the shared link \(name)"
    case .backhaul: "the \(name)"
    case .provider, .contract: "the capacity at \(name)"
    case .edge, .regional: "the link of \(name)"
    }
  }

  /// Its utilisation in timeseries.csv.
  package var series: (metric: Metric, entity: String) {
    switch kind {
    case .origin: (Metrics.originLink.use, "all")
    case .shield: (Metrics.shield.use, "all")
    case .shared: (Metrics.sharedLinks.use, name)
    case .backhaul: (Metrics.backhauls.use, name)
    case .provider, .contract: (Metrics.providers.use, name)
    case .regional: (Metrics.regional.use, name)
    case .edge: (Metrics.edgeLinks.use, name)
    }
  }
}
