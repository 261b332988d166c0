import Findings
import Reporting
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

// Comparisons in which all choices are settings of the player: their criterion, their table, and what the winner costs.

extension ComparisonResults {
  /// What ranks players by default: the MOS, or video quality in a cache run; `nil` for other designs.
  var playerCriterion: Metric? {
    guard variesPlayersOnly, !hasEarlierRanking else { return nil }
    let quality = metric(standingFor: Metrics.playback.opinion)
    return isKnownForAll(quality) ? quality : nil
  }

  /// The columns of players that follow `playerOutcomes`.
  var playerDetails: [Metric] {
    guard variesPlayersOnly else { return [] }
    return [Metrics.playback.meanBitrate, Metrics.player.switches, Metrics.usage.traffic].filter(contains)
  }
}

extension RankedChoices {
  /// The table for a terminal, if players are ranked by their quality.
  ///
  /// Names with parameters are long, so it has no other columns. Those that do not fit are meant to follow below.
  var playerTable: MarkedTable? {
    guard !hasOwnColumns, let criterion = results.playerCriterion, criterion == columns.first else { return nil }
    let metrics = ([criterion] + results.playerOutcomes + results.playerDetails).withoutRepeats
    let cells = metrics.map { metric -> [String] in
      let values = rows.map { row in columns.firstIndex(of: metric).map { row.figures[$0] } ?? .nan }
      return values.map(playerFormat(metric, values))
    }
    let names = settings.keys.map { Table.Column($0, .text) }
    var table = MarkedTable(
      [Table.Column("")] + names + metrics.map { Table.Column(heading($0)) } + [Table.Column("", .text)])
    for (index, row) in rows.enumerated() {
      var values = settings.names[row.design]
      if row.isReference, !values.isEmpty { values[values.count - 1] += " (\(referenceName))" }
      let figures = cells.enumerated().map {
        MarkedTable.Cell($1[index], isMarked: $0 == 0 && hasMarks && row.isContender)
      }
      let labels = [row.number.map { "\($0)" } ?? ""] + values
      table.append(labels.map { MarkedTable.Cell($0) } + figures + [MarkedTable.Cell(remark(row, .markOnly))])
    }
    table.optionalColumns = metrics.indices.dropFirst().reversed().map { 1 + names.count + $0 }
    return table
  }

  private func playerFormat(_ metric: Metric, _ values: [Double]) -> (Double) -> String {
    func fixed(_ factor: Double, _ decimals: Int, _ unit: String) -> (Double) -> String {
      { $0.isFinite ? DisplayNumber.fixed($0 * factor, decimals: decimals) + unit : "" }
    }
    if metric == Metrics.playback.meanBitrate { return fixed(1e-3, 2, " Mbit/s") }
    if metric == Metrics.player.switches { return fixed(1, 1, "/h") }
    guard metric == Metrics.usage.traffic else { return format(metric, values) }
    // A setting of the player often changes the traffic by less than a percent.
    let column = MetricColumn(metric.name, unit: metric.unit, values, digits: 4)
    return { $0.isFinite ? "\(column.text($0)) \(column.unit)" : "" }
  }
}

extension Recommendation {
  /// The harm that the best player does, which its MOS may hide, because a viewer who never starts has no score.
  func playerCosts(_ best: Int) -> String? {
    let results = decision.candidates
    guard results.playerCriterion == decision.criterion.metric, best != decision.reference else { return nil }
    let losses = [results.lostAtStart.metric, results.lostInPlayback.metric]
    let texts = results.harms(guardsViewers: true).filter { losses.contains($0.metric) }
      .compactMap { $0.excess(best, decision.reference) }
    return texts.isEmpty ? nil : texts.joined(separator: ", ")
  }
}
