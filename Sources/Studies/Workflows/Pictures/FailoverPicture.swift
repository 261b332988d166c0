import Findings
import PageLayout
import Reporting
import TextFormats

/// The longest failover of a run: its phases, a lane for each node, the count towards a majority, and the failed commands.
struct FailoverPicture {
  private let log: ClusterLog
  private let failover: Failover
  /// The time shown, in seconds since the failover's start.
  var range: ClosedRange<Double>

  /// In a larger cluster only the master and its candidates have lanes, and the other nodes are counted.
  private static let mostLanes = 16
  private static let mostListed = 3
  /// Without an election, the picture ends after so many times the wait for the first suspicion.
  private static let longestWait = 3.0

  init?(_ log: ClusterLog) {
    guard let failover = log.failovers.first else { return nil }
    (self.log, self.failover) = (log, failover)
    var length = failover.end - failover.start
    if failover.elected == nil, let last = failover.declared ?? failover.suspected {
      length = min(length, Self.longestWait * (last.time - failover.start))
    }
    length = max(1, length)
    range = -0.1 * length...max(0.1, min(1.2 * length, log.end - failover.start))
  }

  func picture(named name: String, lead: String = "") -> Picture {
    let outage = [LineChart.Span("", since(failover.start, failover.end), kind: .failure)]
    let mentioned = Set(failover.masters + failover.events.map(\.node)).subtracting([failover.master])
    let observers = mentioned.sorted()
    let candidates = observers.filter { node in
      failover.events.contains { $0.node == node && $0.kind.hasPrefix("election-") }
    }
    let others = observers.filter { !candidates.contains($0) }
    let isSmall = observers.count < Self.mostLanes
    let listed =
      isSmall ? others.filter(failover.masters.contains) + others.filter { !failover.masters.contains($0) } : []
    let faults = log.faults
    let lanes =
      [phases, masterLane(faults)] + (candidates.prefix(Self.mostLanes) + listed).map { lane(of: $0, faults) }
    var legend: [LegendEntry] = [
      .init("master", .blue), .init("replica", .paleGrey), .init(failover.fault?.kind.state ?? "replaced", .red),
      .init("suspects it (PFAIL)", .orange), .init("knows that it failed (FAIL)", .pink),
    ]
    for (name, shape) in [("declares FAIL", LaneChart.Shape.diamond), ("votes", .ring)]
    where lanes.contains(where: { $0.marks.contains { $0.name == name } }) { legend.append(.init(name, mark: shape)) }
    var strips: [TimelineChart.Strip] = [.lanes(LaneChart("", lanes, legend: legend))]
    var count = suspicions(withReplicas: !isSmall)
    count.spans = outage
    strips.append(.lines(count))
    if var failed = log.failedCommands(
      in: failover.start + range.lowerBound...failover.start + range.upperBound, from: failover.start)
    {
      failed.spans = outage
      strips.append(.lines(failed))
    }
    let since = failover.fault.map { $0.kind == .killed ? "kill" : $0.kind == .frozen ? "freeze" : "partition" }
    let axis = ChartAxis("time since the \(since ?? "first suspicion")", scale: .elapsed, range: range)
    return Picture(
      name, lead + failover.sentence(on: log.axis), caption: caption,
      TimelineChart("The failover of node \(failover.master)", axis: axis, strips: strips),
      data: [TableSchema.clusterEvents.fileName, TableSchema.clusterReplies.fileName])
  }

  private var caption: String {
    var sentences: [String] = []
    let suspecting = count { failover.masters.contains($0) }
    if let lost = log.lostMajority {
      sentences.append(lost)
    } else if let reached = suspecting.first(where: { $0.y >= Double(failover.majority) }) {
      sentences.append("A majority of the masters suspected it after \(ClusterLog.text(seconds: reached.x)).")
    } else if failover.declared == nil, failover.suspected != nil {
      let most = DisplayNumber.count(suspecting.map(\.y).max() ?? 0)
      sentences.append(
        "At most \(most) of the \(failover.masters.count) masters suspected it, and FAIL needs \(failover.majority).")
    }
    let others = log.failovers.dropFirst()
    sentences += others.prefix(Self.mostListed).map { $0.sentence(on: log.axis) }
    if others.count > Self.mostListed { sentences.append("\(others.count - Self.mostListed) more masters failed.") }
    return sentences.joined(separator: " ")
  }

  private func since(_ from: Double, _ to: Double?) -> ClosedRange<Double> {
    from - failover.start...max(from, to ?? log.end) - failover.start
  }

  // MARK: - Lanes

  private var phases: LaneChart.Lane {
    let times = [failover.start, failover.suspected?.time, failover.declared?.time, failover.elected?.time]
    let phases = zip(["node timeout", "gossip", "election"], [Tone.paleBlue, .midBlue, .paleBlue]).enumerated()
    return LaneChart.Lane(
      "phase",
      phases.compactMap { index, phase in
        guard let from = times[index], case let to = times[index + 1] ?? failover.end, to > from else { return nil }
        let length = times[index + 1] == nil ? "unfinished" : ClusterLog.text(seconds: to - from)
        return .init("\(phase.0), \(length)", since(from, to), phase.1, label: .always)
      })
  }

  private func outages(of node: Int, _ faults: [ClusterLog.Fault]) -> [LaneChart.Interval] {
    faults.filter {
      $0.kind == .partitioned && $0.start == failover.start ? failover.side.contains(node) : $0.nodes.contains(node)
    }
    .map { .init($0.kind.state, since($0.start, $0.end), .red) }
  }

  private func masterLane(_ faults: [ClusterLog.Fault]) -> LaneChart.Lane {
    var intervals = [LaneChart.Interval("master", range, .blue, label: .none)]
    if let elected = failover.elected { intervals.append(.init("replaced", since(elected.time, nil), .red)) }
    let demoted = log.events.first {
      $0.node == failover.master && $0.kind == "became-replica" && $0.time >= failover.start
    }
    if let demoted { intervals.append(.init("replica", since(demoted.time, nil), .paleGrey)) }
    return LaneChart.Lane("node \(failover.master)", intervals + outages(of: failover.master, faults))
  }

  private func lane(of node: Int, _ faults: [ClusterLog.Fault]) -> LaneChart.Lane {
    let own = failover.events.filter { $0.node == node }
    let isMaster = failover.masters.contains(node)
    let isCandidate = own.contains { $0.kind.hasPrefix("election-") }
    var lane = LaneChart.Lane("node \(node)", isCandidate ? [.init("its replica", range, .paleGrey)] : [])
    if !isCandidate { lane.background = [.init(isMaster ? "master" : "replica", range, isMaster ? .blue : .paleGrey)] }
    for (index, event) in own.enumerated() {
      func next(_ kinds: String...) -> Double? { own[(index + 1)...].first { kinds.contains($0.kind) }?.time }
      switch event.kind {
      case "suspected":
        let end = next("suspicion-withdrawn", "declared-failed", "told-failed")
        lane.intervals.append(.init("suspects it", since(event.time, end), .orange, label: .none))
      case "declared-failed", "told-failed":
        let end = failover.elected?.time ?? next("recovered")
        lane.intervals.append(.init("knows that it failed", since(event.time, end), .pink, label: .none))
        if event.kind == "declared-failed" {
          lane.marks.append(.init("declares FAIL", at: event.time - failover.start, .diamond))
        }
      case "election-won": lane.intervals.append(.init("elected", since(event.time, nil), .blue))
      default: break
      }
    }
    let candidates = failover.events.filter { $0.kind == "election-started" }.map(\.node)
    for vote in log.events
    where vote.node == node && vote.kind == "vote-granted" && vote.time >= failover.start
      && candidates.contains(vote.about ?? -1)
    {
      lane.marks.append(.init("votes", at: vote.time - failover.start, .ring))
    }
    lane.intervals += outages(of: node, faults)
    return lane
  }

  // MARK: - Counts

  /// How many of some nodes suspect the master from each time on, until it is declared failed.
  private func count(where isCounted: (Int) -> Bool) -> [ChartPoint] {
    count(failover.events.filter { isCounted($0.node) })
  }

  private func count(_ events: [ClusterLog.Event]) -> [ChartPoint] {
    var (suspecting, changes) = (Set<Int>(), [ChartPoint(range.lowerBound, 0)])
    for event in events where event.time <= failover.declared?.time ?? .infinity {
      switch event.kind {
      case "suspected": suspecting.insert(event.node)
      case "suspicion-withdrawn": suspecting.remove(event.node)
      default: continue
      }
      changes.append(ChartPoint(event.time - failover.start, Double(suspecting.count)))
    }
    return changes
  }

  private func suspicions(withReplicas: Bool) -> LineChart {
    // The last value stays up to the election, because the node that completes a majority may declare FAIL at once.
    let counted =
      range.lowerBound...max(0, min(range.upperBound, (failover.elected?.time ?? .infinity) - failover.start))
    func line(_ name: String, _ changes: [ChartPoint]) -> LineChart.Series {
      .init(name, changes: changes, over: counted)
    }
    let masters = Set(failover.masters)
    let isPartition = failover.fault?.kind == .partitioned
    var series = [
      line(isPartition ? "masters of the other side" : "masters", count(where: masters.contains)).drawn(in: .orange)
    ]
    if withReplicas {
      series.append(line("replicas", count { !masters.contains($0) }).drawn(in: .grey, as: .dashedLine))
    }
    if isPartition, let other = failover.masters.first(where: { !failover.side.contains($0) }) {
      let events = log.events.filter {
        $0.about == other && $0.time >= failover.start && failover.side.contains($0.node) && masters.contains($0.node)
      }
      series.append(line("masters of its side, which suspect node \(other)", count(events)).drawn(in: .red))
    }
    var chart = LineChart(
      "Nodes that suspect node \(failover.master) before FAIL", x: ChartAxis(""), y: ChartAxis(""), series: series,
      height: withReplicas ? 140 : 80)
    let majority = "majority: \(failover.majority) of \(failover.masters.count) masters"
    chart.limits = [
      LineChart.Series(majority, level: Double(failover.majority), over: range).drawn(in: .ink, as: .thinLine)
    ]
    // Nodes are counted in whole numbers.
    let highest = max(Double(failover.majority + 1), series.flatMap(\.points).map(\.y).filter(\.isFinite).max() ?? 0)
    if highest <= 4 { chart.yAxis.range = 0...4 }
    return chart
  }
}
