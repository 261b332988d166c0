import IngestModel
import PlatformCore
import Scenarios
import SimEngine

// What ingest did, as rows of the tables.

extension IngestRecord {
  func results(of scenario: Scenario) -> ComponentResults {
    let grid = ObservationGrid(snapshots.map(\.at), of: scenario)
    return ComponentResults(summary: summary(grid), timeseries: timeseries(grid), tables: [table])
  }

  // MARK: - Summary

  private func summary(_ grid: ObservationGrid) -> [MetricRow] {
    let cut = snapshots.map(\.at).endOfWarmup(warmup)
    let since = cut.map { snapshots[$0].at } ?? .zero
    guard let last = snapshots.last else { return [] }
    let levels = grid.steps.map { snapshots[$0.end].levels }
    let observed = IngestSpan(
      totals: last.totals - (cut.map { snapshots[$0].totals } ?? IngestTotals()),
      levels: levels.isEmpty ? [last.levels] : levels, seconds: (last.at - since).seconds, cores: cores,
      weights: weights)
    var rows = Metrics.ingest.rows(of: observed, in: .summary)
    rows += Metrics.publication.rows(of: publication(of: titles, since: since), in: .summary)
    for priority in TitlePriority.allCases {
      let mine = titles.filter { $0.priority == priority }
      rows += Metrics.publication.rows(
        of: publication(of: mine, since: since), entity: priority.rawValue, in: .eachSummary)
    }
    if let earlyPlays { rows += Metrics.earlyPlays.rows(of: earlyPlays, in: .summary) }
    if let premiere {
      // A title that is not there yet is at least as late as the run is long.
      let title = titles.first { $0.planned == premiere }
      let deadline = title?.deadline ?? end
      let lateS = ((title?.published ?? max(end, deadline)) - deadline).seconds
      rows += Metrics.premiere.rows(of: max(0, lateS), in: .summary)
    }
    return rows
  }

  private func publication(of titles: [TitleRecord], since: SimTime) -> PublicationSpan {
    let decided = titles.compactMap { decision($0) }.filter { $0.at > since }
    return PublicationSpan(
      publishTimes: titles.filter { ($0.published ?? .zero) > since }.compactMap(\.timeToPublish).map(\.seconds)
        .sorted(),
      highlightTimes: titles.filter { ($0.firstHighlight ?? .zero) > since }.compactMap(\.timeToHighlight)
        .map(\.seconds).sorted(),
      decided: decided.count, missed: decided.count { $0.isMissed })
  }

  /// When it was known whether a title meets its deadline, and whether it does.
  private func decision(_ title: TitleRecord) -> (at: SimTime, isMissed: Bool)? {
    guard let isMissed = title.missed(at: end) else { return nil }
    return (isMissed ? min(title.deadline, title.ended ?? title.deadline) : title.published ?? end, isMissed)
  }

  // MARK: - Time series

  private func timeseries(_ grid: ObservationGrid) -> [MetricRow] {
    let snapshots = grid.series.map { self.snapshots[$0.end] }
    var rows: [MetricRow] = []
    var before = IngestTotals()
    var since = SimTime.zero
    for snapshot in snapshots where snapshot.at > since {
      let window = IngestSpan(
        totals: snapshot.totals - before, levels: [snapshot.levels], seconds: (snapshot.at - since).seconds,
        cores: cores, weights: weights)
      rows += Metrics.ingest.rows(of: window, in: .series, at: snapshot.at)
      before = snapshot.totals
      since = snapshot.at
    }
    return rows
  }

  // MARK: - Titles

  /// ingest.csv: a row a title, in order of arrival, warm-up included; with weighted tasks, only planned and released ones.
  private var table: ComponentTable {
    var table = ComponentTable(.ingest)
    for title in titles where weights.workers == 1 || title.planned != nil || title.catalogTitle != nil {
      func time(_ time: SimTime?) -> ComponentTable.Field { .number(time?.seconds) }
      func count(_ count: some BinaryInteger) -> ComponentTable.Field { .integer(Int64(count)) }
      let name: String = title.planned.map { names[$0] } ?? ""
      let failure: String = title.failure?.name ?? ""
      let missed: String = title.missed(at: end).map { $0 ? "yes" : "no" } ?? ""
      let coreS: Double = Double(title.workerNs) * 1e-9 * Double(cores)
      let catalogTitle: ComponentTable.Field = title.catalogTitle.map(count) ?? .number(nil)
      table.rows.append([
        count(title.number), .text(name), .text(title.priority.rawValue),
        .text("\(title.stage)"), .text(failure), .number(title.length.seconds),
        .integer(title.sourceBytes), count(title.visits), time(title.arrived), time(title.uploaded),
        time(title.inspected), time(title.cut), count(title.chunks), count(title.tasks),
        time(title.firstChunk), time(title.firstHighlight), time(title.highlights), time(title.published),
        time(title.deadline), .text(missed), .number(coreS), catalogTitle,
      ])
    }
    return table
  }
}
