import Reporting

/// The loss of one master: when it was suspected, declared failed and replaced.
struct Failover {
  let master: Int
  /// `nil` for a master that was only slow; the failover then starts with the first suspicion.
  let fault: ClusterLog.Fault?
  let start: Double
  /// The masters at the start, which vote.
  let masters: [Int]
  /// The nodes that are cut off together with it, and itself.
  let side: [Int]
  /// What the nodes of the other side logged about it, up to its next fault.
  let events: [ClusterLog.Event]
  private let runEnd: Double

  /// Messages that are under way may still raise a suspicion so many seconds after a fault.
  private static let lateSuspicion = 1.0

  var suspected: ClusterLog.Event? { events.first { $0.kind == "suspected" } }
  var declared: ClusterLog.Event? { events.first { $0.kind == "declared-failed" } }
  var elected: ClusterLog.Event? { events.first { $0.kind == "election-won" } }
  var majority: Int { masters.count / 2 + 1 }
  /// Until it was replaced, or came back, or the run ended.
  var end: Double { elected?.time ?? fault?.end ?? runEnd }

  /// The longest first.
  static func all(in log: ClusterLog) -> [Failover] {
    let faults = log.faults
    let bySubject = Dictionary(grouping: log.events) { $0.about }
    var all: [Failover] = []
    for fault in faults {
      let masters = log.masters(before: fault.start)
      var side = fault.nodes
      // The side without a majority loses its masters, whichever side the scenario names.
      if fault.kind == .partitioned, 2 * masters.count(where: side.contains) > masters.count {
        side = Set(masters + log.events.map(\.node)).subtracting(fault.nodes).sorted()
      }
      for master in side where masters.contains(master) {
        let next = faults.first {
          $0.start > fault.start && $0.start >= fault.end ?? .infinity && $0.nodes.contains(master)
        }
        var events = (bySubject[master] ?? []).filter {
          $0.time >= fault.start && $0.time < next?.start ?? .infinity && !side.contains($0.node)
        }
        let back = (fault.end ?? .infinity) + lateSuspicion
        // What begins after its return has another cause.
        if !events.contains(where: { $0.time <= back && ["declared-failed", "election-won"].contains($0.kind) }) {
          events.removeAll { $0.time > back }
        }
        all.append(
          Failover(
            master: master, fault: fault, start: fault.start, masters: masters, side: side, events: events,
            runEnd: log.end))
      }
    }
    for won in log.events where won.kind == "election-won" && !all.contains(where: { $0.elected?.time == won.time }) {
      guard let master = won.about else { continue }
      // A manual handover has no suspicion, and is no failover.
      let before = (bySubject[master] ?? []).filter { $0.time <= won.time }
      let healthy = before.last { $0.kind == "recovered" || $0.kind == "election-won" && $0.time < won.time }?.time ?? 0
      guard let declared = before.first(where: { $0.kind == "declared-failed" && $0.time > healthy }) else { continue }
      let suspicions = before.filter { suspicion in
        suspicion.kind == "suspected" && suspicion.time > healthy
          && !before.contains {
            $0.kind == "suspicion-withdrawn" && $0.node == suspicion.node
              && suspicion.time...max(suspicion.time, declared.time) ~= $0.time
          }
      }
      let start = min(declared.time, suspicions.first?.time ?? .infinity)
      all.append(
        Failover(
          master: master, fault: nil, start: start, masters: log.masters(before: start), side: [master],
          events: before.filter { $0.time >= start }, runEnd: log.end))
    }
    return all.sorted {
      ($0.suspected == nil ? 0 : 1, $0.end - $0.start) > ($1.suspected == nil ? 0 : 1, $1.end - $1.start)
    }
  }

  /// Says that too few masters were left to vote; `nil` if enough were.
  func lostMajority(in log: ClusterLog) -> String? {
    let faults = log.faults.filter { $0.kind != .partitioned }
    // An election that follows FAIL has had its majority.
    let votes = [suspected, elected == nil ? declared : nil].compactMap { $0?.time }
    for time in votes {
      let down = side + faults.filter { $0.start <= time && time < $0.end ?? .infinity }.flatMap(\.nodes)
      let voters = log.masters(before: time)
      let up = voters.count { !down.contains($0) }
      let needed = voters.count / 2 + 1
      guard up < needed else { continue }
      return "The majority was lost: a failover needs \(needed) of the \(voters.count) masters, and \(up) could vote. "
        + "Without it, only CLUSTER FAILOVER TAKEOVER promotes a replica."
    }
    return nil
  }

  /// When the master failed, and how long it took to suspect it, to declare it failed and to replace it.
  func sentence(on axis: ChartAxis) -> String {
    func after(_ time: Double) -> String { "after \(ClusterLog.text(seconds: time - start))" }
    let opening = "Node \(master) \(fault?.kind.verb ?? "was running, but was suspected") at \(axis.text(start))"
    var steps = [
      suspected.flatMap { fault == nil ? nil : "suspected \(after($0.time))" },
      declared.map { "declared failed \(after($0.time))" },
      elected.map { "replaced by node \($0.node) \(after($0.time))" },
    ].compactMap(\.self)
    if fault != nil, !steps.isEmpty { steps[0] = "was " + steps[0] }
    if elected == nil {
      let missing = suspected == nil ? "suspected" : declared == nil ? "declared failed" : "replaced"
      steps.append(
        fault?.end.map { "came back \(after($0)) without being \(missing)" }
          ?? "was not \(missing) before the run ended")
    }
    return ([opening] + steps.dropLast()).joined(separator: ", ") + ", and \(steps.last ?? "")."
  }
}
