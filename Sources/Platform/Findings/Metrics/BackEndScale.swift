package import PlatformCore

/// Turns the counts of the back end and the cluster into those of all simulated sites.
///
/// In fast mode only a sample of the sessions calls the back end, which has servers in proportion. Latencies, shares and utilisations
/// therefore need no scaling, and neither do failovers, slots and gossip. Such metrics declare no rule.
package struct BackEndScale: Sendable {
  let viewers: Double
  private let members: Double

  package init(viewers: Double, members: Double) {
    // The sampled sites may have no viewers.
    (self.viewers, self.members) = (viewers.isFinite ? viewers : 1, members.isFinite ? members : 1)
  }

  package init(_ scale: PlatformScale) {
    self.init(viewers: scale.keptShare / scale.toldShare, members: Double(scale.keptSites) / Double(scale.toldSites))
  }

  package func factor(of metric: Metric?) -> Double {
    switch metric?.backEndRule {
    case .byViewers: viewers
    case .byMembers: members
    case .sample, nil: 1
    }
  }

  func scaled(_ count: Int64) -> Int64 { Int64((Double(count) * viewers).rounded()) }

  /// Counts remain whole numbers.
  func scaled(_ rows: [MetricRow]) -> [MetricRow] {
    guard viewers != 1 || members != 1 else { return rows }
    return rows.map { raw in
      var row = raw
      row.value *= factor(of: Metrics.metric(raw.component, raw.metric))
      if raw.unit.isEmpty, raw.value == raw.value.rounded() { row.value.round() }
      return row
    }
  }
}

extension Metric {
  package var backEndRule: BackEndRule? {
    for case .backEnd(let rule) in shown { return rule }
    return nil
  }
}
