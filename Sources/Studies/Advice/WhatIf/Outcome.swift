import Findings
import Reporting
package import Runs
package import SimEngine
import TextFormats

/// What the viewers of one side of a drill see in one period, against those of the reference.
package struct Outcome {
  /// What the two runs cover.
  package struct Extent {
    /// `20:30 to 21:35`.
    package var time = ""
    /// Words such as "in its busiest hour"; `nil` if the trouble was played whole.
    package var part: String?
    /// Whether it is the period of some events, and not that of the peak.
    package var hasTrouble = false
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

  /// What the health checks did on this side.
  package var checks: CheckLog {
    let tables = runs.assessment.runs.design[0].tables.filter { $0.name == TableSchema.healthChecks.name }
    return CheckLog(tables.flatMap(\.rows.records))
  }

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

  private var sides: [ResultFiles.Configuration] { runs.assessment.results.configurations }

  /// The viewers on this side, over those of the reference.
  var growth: Double {
    let results = runs.assessment.results
    return extent.hasLikeAudiences ? results.audience(of: 1) / results.audience(of: 0) : extent.growthOnDemand
  }

  /// The people who give up: as many as the reference would have with this audience, and those of this side.
  var giveUpCounts: ViewerHarm.Pair {
    let all = runs.assessment.results.values(of: Metrics.people.gaveUp)
    return (all[0].map { $0 * growth }, all[1])
  }

  /// How many fewer people give up with the change; `nil` within the tolerance or the noise.
  var keptViewers: Double? {
    guard extent.hasLikeAudiences else { return nil }
    let counts = giveUpCounts
    return runs.assessment.results.moreViewers((counts.other, counts.best), in: 1).map { $0 * extent.shareOfPlatform }
  }

  /// How many more people give up, or as a negative number how many fewer; 0 within the tolerance or the noise.
  var addedViewers: Double { (ViewerLoss(self)?.gaveUp ?? 0) - (keptViewers ?? 0) }

  /// The figures that rank remedies, for a side with the audience of the reference.
  var figures: RemedyFigures {
    RemedyFigures(of: sides[1].replications, against: sides[0].replications, shareOfPlatform: extent.shareOfPlatform)
  }

  /// The same figures of the reference.
  var usualFigures: RemedyFigures { RemedyFigures(of: sides[0].replications, against: sides[0].replications) }

  var viewingInTrouble: ViewingInTrouble {
    ViewingInTrouble(in: runs.assessment.results, design: 1, shareOfPlatform: extent.shareOfPlatform)
  }

  /// Those that the reference plays at the simulated sites.
  var usualHours: Double { runs.assessment.means(Metrics.playback.hoursPlayed).today }

  /// The further people who do not try again.
  var peopleLost: Double {
    let lost = runs.assessment.means(Metrics.people.lost)
    return (lost.design - lost.today) * extent.shareOfPlatform
  }

  /// Why people give up in the failures of this side.
  var causesOfFailures: [Incident.Cause] {
    incidents.changed.filter { !$0.failure.isEmpty }.flatMap(\.causes).filter { $0.gaveUp > 0 }
  }

  /// Those of both runs; the drill has chosen their mode and samples, and the cache runs have the bill.
  var warnings: [RunWarning] {
    sides.flatMap { MetricSummary($0.replications).warnings(of: $0.name, chosenKeys: MetricSummary.shortcutKeys) }
      .filter { $0.code != RunWarning.unusedCapacity }
  }

  /// People who give up come first, and harms before gains.
  fileprivate var notability: (lost: Double, kept: Double, harm: Double, change: Double) {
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
      let words = ViewerChange.statistic(of: measure.metric) + measure.words
      let row = runs.row("\(words.capitalisedFirst), \(extent.time)", measure.metric, .essential)
      guard !extent.hasLikeAudiences else { return changed.contains(measure.metric) ? row : nil }
      return .init(label: row.label, today: .nan, changed: row.changed, importance: .detail, text: row.text)
    }.filter { $0.differs() }
  }
}

extension [Outcome] {
  /// The periods with trouble in which more or fewer people give up.
  var withChangedLosses: [Outcome] { filter { $0.extent.hasTrouble && $0.addedViewers != 0 } }

  /// How many more people give up in all of these; 0 within the noise, and `nil` unless there are several.
  var addedViewersInAll: Double? {
    let periods = withChangedLosses
    guard periods.count > 1 else { return nil }
    let each = periods.map(\.addedViewers)
    let totals = [each.filter { $0 > 0 }, each.filter { $0 < 0 }].map { abs($0.reduce(0, +)) }.sorted()
    let isClear =
      totals[0] == 0 || periods[0].runs.assessment.results.moreViewers(([totals[0]], [totals[1]]), in: 1) != nil
    return isClear ? each.reduce(0, +) : 0
  }

  /// The positions of the periods by what viewers notice; if fewer people give up in all, the largest gain comes first.
  package var byNotability: [Int] {
    let keys = map(\.notability)
    let isGain = addedViewersInAll ?? 0 < 0
    return indices.sorted { isGain ? keys[$0].kept > keys[$1].kept : keys[$0] > keys[$1] }
  }

  /// The position of the period that loses most hours.
  package var worstPeriod: Int {
    let hours = map(\.figures.hoursLost.mean)
    return indices.max { hours[$0] < hours[$1] } ?? 0
  }
}
