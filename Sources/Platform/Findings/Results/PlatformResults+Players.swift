import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  /// What the viewers of each player of a mix got; entries with the same name count as one player.
  func playerRows(seconds: Double) -> [MetricRow] {
    let entries = scenario.player.used(Array(zip(scenario.player.names, observed.everyone.players)))
    var seen: Set<String> = []
    return entries.map(\.0).filter { seen.insert($0).inserted }.flatMap { name -> [MetricRow] in
      let totals = entries.filter { $0.0 == name }.reduce(PlayerCounters()) { $0 + $1.1 }.totals
      let (span, entity) = (SiteSpan(totals, seconds: seconds), "player-\(name)")
      var rows = Metrics.arrivals.rows(of: totals.playback, entity: entity, in: .players)
      rows += Metrics.viewers.rows(of: span, entity: entity, in: .players)
      rows += Metrics.startupDelays.rows(of: span, entity: entity, in: .players)
      rows += Metrics.playback.rows(of: totals.playback, entity: entity, in: .players)
      return rows + Metrics.player.rows(of: span, entity: entity, in: .players)
    }
  }
}
