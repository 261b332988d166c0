import Findings
package import Runs
package import SimEngine

/// What simulated players see of a change in one period.
package struct PlayedDifference {
  /// What the two runs cover.
  package struct Extent {
    /// `20:30 to 21:35`.
    package var time = ""
    /// Words such as "in its busiest hour"; `nil` if the trouble was played whole.
    package var part: String?
    /// Live viewers start, stall and leave differently on any platform, so means over unlike audiences are not compared.
    package var hasLikeAudiences = true
    /// The viewers on demand with the change, over today's.
    package var growthOnDemand = 1.0
    /// Below 1 for the failure of a named site in a slice, which the other slices do not have.
    package var shareOfPlatform = 1.0
    /// When the changed side starts, and the period that both measure, in the time of the cache runs.
    package var start = SimTime.zero
    package var measured = SimTime.zero..<SimTime.zero
    /// Whether the runs model all that has changed.
    package var hasWholeChange = true

    package init() {}
  }

  package let runs: RunDifference
  let extent: Extent
  package let incidents: (today: [Incident], changed: [Incident])

  package init(_ runs: RunDifference, extent: Extent) {
    self.runs = runs
    self.extent = extent
    let sides = runs.assessment.runs
    incidents = (Incident.all(of: sides.today[0]), Incident.all(of: sides.design[0]))
  }

  /// Follows a result that covers only a part of the change; otherwise empty.
  var scope: String { extent.part.map { " \($0)" } ?? "" }
  var changes: [ViewerChange] { extent.hasLikeAudiences ? runs.assessment.viewerChanges : [] }
  var bitRateAgainstPicture: ViewerChange? { extent.hasLikeAudiences ? runs.assessment.bitRateAgainstPicture : nil }

  /// How many fewer people give up with the change; `nil` within the tolerance or the noise.
  var keptViewers: Double? {
    guard extent.hasLikeAudiences else { return nil }
    let results = runs.assessment.results
    let growth = results.audience(of: 1) / results.audience(of: 0)
    let gaveUp = results.values(of: Metrics.people.gaveUp)
    return results.moreViewers((gaveUp[1], gaveUp[0].map { $0 * growth }), in: 1).map { $0 * extent.shareOfPlatform }
  }

  /// Orders periods by what viewers notice: people who give up come first, and harms before gains.
  package func isMoreNotable(than other: PlayedDifference) -> Bool { notability > other.notability }

  private var notability: (lost: Double, kept: Double, harm: Double, change: Double) {
    let sizes = (worse: changes.filter(\.isWorse).map(\.size), all: changes.map(\.size))
    return (ViewerLoss(self)?.gaveUp ?? 0, keptViewers ?? 0, sizes.worse.max() ?? 0, sizes.all.max() ?? 0)
  }

  /// Whether people give up in a failure that both sides have.
  var sharesFailure: Bool {
    [incidents.today, incidents.changed].allSatisfy { $0.contains { !$0.failure.isEmpty && $0.gaveUp >= 1 } }
  }

  /// What such a failure does on each side.
  var incidentRows: [RunDifference.Row] {
    guard sharesFailure else { return [] }
    let retries = runs.row("Retried calls to the back end", Metrics.serviceUse.retries, .essential)
    return [runs.row("Viewers who give up", Metrics.people.gaveUp, .essential)] + (retries.differs() ? [retries] : [])
  }

  /// The changes, or for unlike audiences what the viewers of the changed side get.
  var rows: [RunDifference.Row] {
    let changed = changes.map(\.metric)
    return ViewerChange.measures.compactMap { measure in
      let row = runs.row("\(measure.words.capitalisedFirst), \(extent.time)", measure.metric, .essential)
      guard !extent.hasLikeAudiences else { return changed.contains(measure.metric) ? row : nil }
      return .init(label: row.label, today: .nan, changed: row.changed, importance: .detail, text: row.text)
    }.filter { $0.differs() }
  }
}
