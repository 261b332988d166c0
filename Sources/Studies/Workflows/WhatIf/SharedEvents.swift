import Findings
import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine

/// The live events that a what-if question adds, which are played once for both the viewers and the bill.
///
/// The first cache run leaves them unplayed, and gives the load from which the played run is planned. Only if they turn
/// out to be busy is the cache run repeated, with the traffic of those players.
struct SharedEvents {
  private let events: [Occurrence]
  private let changed: ScenarioFile
  private let name: String

  /// - Parameter added: all new events and failures; those that recur, or outlast any played period, are left to the bill.
  init(_ added: [Occurrence], of changed: ScenarioFile, name: String) {
    events = added.filter { $0.event.kind == .live && $0.event.every == nil && $0.event.length <= PlayedPeriod.longest }
    self.changed = changed
    self.name = name
  }

  /// The first cache run of the changed side.
  var beforePlayers: RunSource { source(sharing: events) { _ in events.isEmpty ? [] : ["before players"] } }

  /// Whether the bill of that run lacks players.
  func areAwaited(by run: Replication) -> Bool {
    !events.isEmpty && run.value(ShortcutLimit.busyEvents.notPlayedMetric) != nil
  }

  /// The final cache run; it plays for itself what the played run does not cover.
  func after(_ played: Drill.Result?) -> RunSource {
    guard let played, let run = played.sides[1].replications.first, let accounts = run.accounts,
      !Self.meetsOtherLimit(run)
    else {
      return RunSource(name: name, file: changed)
    }
    let stage = played.stage
    var source = source(sharing: events.filter { stage.period.covers($0.span) }) { hash in
      ["players of \(hash(stage.files[1]))"]
    }
    source.playedTraffic = PlayedTraffic(accounts, from: stage.start, with: stage.period.events(of: changed.scenario))
    return source
  }

  /// The bill blames all throttling on the links to viewers, so it cannot use players whom anything else has held back.
  private static func meetsOtherLimit(_ run: Replication) -> Bool {
    let linksToViewers = [Metrics.edgeLinks.peakUse, Metrics.sharedLinks.peakUse, Metrics.providers.peakUse]
    return MetricSummary([run]).loads.contains {
      $0.use >= ViewerSample.nearlyFullFrom && !(linksToViewers + Metrics.hardware.all).contains($0.metric)
    }
  }

  private func source(sharing events: [Occurrence], context: ((ScenarioFile) -> String) -> [String]) -> RunSource {
    var file = changed
    file.purpose.sharedEvents = events.compactMap(\.event.number)
    return RunSource(name: name, file: file, context: context)
  }
}
