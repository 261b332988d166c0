import Findings
import PageLayout
import Reporting
import Runs
import TextFormats

/// The slots of each master through a reshard or through faults, with the redirections and the failed commands.
struct SlotPicture {
  private let log: ClusterLog
  private let reshards: [(start: Double, finish: ClusterLog.Event?)]
  var range: ClosedRange<Double>

  /// More masters than this are drawn in groups.
  private static let mostShards = 8
  /// Fewer ASK replies than this are marks.
  private static let leastAsked = 20.0
  /// The time that is shown before and after the events, as a share of theirs; clients learn of a move late.
  private static let margins = (before: 0.08, after: 0.3)

  var hasReshard: Bool { !reshards.isEmpty }

  /// `nil` if nothing was done to the cluster.
  init?(_ log: ClusterLog) {
    self.log = log
    // A later reshard waits for the earlier one, so they finish in their order.
    let finishes = log.events.filter { $0.kind == "reshard-finished" }
    reshards = log.events.filter { $0.kind == "reshard-started" }.enumerated().map {
      ($1.time, $0 < finishes.count ? finishes[$0] : nil)
    }
    var times = reshards.flatMap { [$0.start, $0.finish?.time ?? log.end] }
    if times.isEmpty {
      let ofFaults: [Double] = log.faults.flatMap { [$0.start, $0.end ?? $0.start] }
      let ofSlots: [Double] = log.slots.map(\.time)
      times = ofFaults + ofSlots.filter { $0 > 0 }
    }
    guard let first = times.min(), let last = times.max() else { return nil }
    let length = max(10, last - first)
    let start = max(0, first - Self.margins.before * length).rounded(.down)
    range = start...max(start + 1, min(log.end, (last + Self.margins.after * length).rounded(.up)))
  }

  func picture(named name: String, lead: String = "") -> Picture {
    var strips: [TimelineChart.Strip] = [.lanes(LaneChart("", lanes)), .lines(slots)]
    let replies = log.replies.filter { range.contains($0.second) }
    let (moved, asked) = (replies.reduce(0) { $0 + $1.moved }, replies.reduce(0) { $0 + $1.asked })
    if moved + asked > 0 {
      var series = [log.rate("MOVED", \.moved, in: range).drawn(in: .blue, as: .area)]
      if asked >= Self.leastAsked {
        series.append(
          log.rate("ASK", \.asked, in: range).drawn(in: .vermilion, as: .area))
      }
      var chart = LineChart(
        "Redirections", x: ChartAxis(""), y: ChartAxis("", unit: "1/s"), series: series, isStacked: true, height: 64)
      chart.legend = zip(series, [moved, asked]).map {
        LegendEntry("\($0.name): \(DisplayNumber.count($1)) in this time", $0.tone ?? .blue)
      }
      strips.append(.lines(chart))
    }
    if asked > 0, asked < Self.leastAsked {
      let marks = replies.filter { $0.asked > 0 }.map {
        LaneChart.Mark(DisplayNumber.count($0.asked), at: min(range.upperBound, $0.second + 0.5), .triangle, .vermilion)
      }
      strips.append(.lanes(LaneChart("", [.init("\(DisplayNumber.count(asked)) ASK", [], marks: marks)])))
    }
    let failed = log.failedCommands(in: range)
    if let failed { strips.append(.lines(failed)) }
    var axis = log.axis
    axis.range = range
    let notes = [
      moved + asked > 0
        ? "MOVED sends a client to a slot's new master, and ASK to that of a slot that is still moving."
        : "No client was redirected.",
      failed == nil ? "No command failed in this time." : nil,
    ]
    return Picture(
      name, lead + (lead.isEmpty ? finding.capitalisedFirst : finding) + ".",
      caption: notes.compactMap(\.self).joined(separator: " "),
      TimelineChart("Slots by master", axis: axis, strips: strips),
      data: [TableSchema.clusterSlots, .clusterReplies, .clusterEvents].map(\.fileName))
  }

  private var finding: String {
    guard let first = reshards.first else {
      let unserved = LineChart.Series("", changes: changes(of: nil), over: range)
      let lost = unserved.points.indices.filter { unserved.points[$0].y > 0 }
      guard let most = lost.map({ unserved.points[$0].y }).max() else { return "every slot was served throughout" }
      let times = [lost, lost.filter { unserved.points[$0].y == most }].map { windows in
        ClusterLog.text(seconds: windows.reduce(0) { $0 + unserved.extent($1).length })
      }
      if times[0] == times[1] { return "\(slotText(most)) slots were unserved for \(times[0])" }
      return "slots were unserved for \(times[0]): "
        + (most == Self.slotCount ? "all of them for \(times[1])" : "at most \(slotText(most))")
    }
    let subject = reshards.count == 1 ? "the reshard" : "\(reshards.count) reshards"
    let finishes = reshards.compactMap(\.finish)
    guard finishes.count == reshards.count, let last = finishes.last else {
      return "\(subject) did not finish before the run ended"
    }
    let counts = [first.start, last.time + 1e-6].map { log.masters(before: $0).count }
    return "\(subject) moved \(slotText(finishes.reduce(0) { $0 + $1.value })) slots in "
      + "\(ClusterLog.text(seconds: last.time - first.start)), from \(counts[0]) masters to \(counts[1])"
  }

  private func slotText(_ count: Double) -> String { DisplayNumber.grouped(count).replacing("\u{202F}", with: ",") }

  // MARK: - Lanes

  private var lanes: [LaneChart.Lane] {
    var moving = reshards.map { start, finish in
      LaneChart.Interval(
        finish.map { "\(slotText($0.value)) slots move" } ?? "unfinished", start...max(start, finish?.time ?? log.end),
        .paleGreen)
    }
    for (index, stop) in log.events.enumerated() where stop.kind == "reshard-stopped" {
      guard reshards.contains(where: { $0.start <= stop.time && stop.time < $0.finish?.time ?? .infinity }) else {
        continue
      }
      let resumed = log.events[index...].first { $0.kind == "reshard-resumed" }
      moving.append(.init("paused", stop.time...(resumed?.time ?? log.end), .grey, label: .always))
    }
    let faults = log.faults.map { fault in
      let nodes = fault.nodes.count == 1 ? "node \(fault.nodes[0])" : "\(fault.nodes.count) nodes"
      return LineChart.Span("\(nodes) \(fault.kind.state)", fault.start...(fault.end ?? log.end), kind: .failure)
    }
    let elections = log.events.filter { $0.kind == "election-won" }.map {
      LaneChart.Mark("node \($0.node) replaces node \($0.about ?? $0.node)", at: $0.time, .diamond)
    }
    return [.init("reshard", moving)] + LaneChart(events: faults, name: "faults").lanes + [
      .init("elections", [], marks: elections)
    ]
  }

  // MARK: - Slots

  private func changes(of node: Int?) -> [ChartPoint] {
    log.slots.filter { $0.node == node }.map { ChartPoint($0.time, $0.slots) }
  }

  private var slots: LineChart {
    // A shard is a master and those that replace it.
    var shard: [Int: Int] = [:]
    for event in log.events where event.kind == "election-won" {
      if let master = event.about { shard[event.node] = shard[event.node] ?? shard[master] ?? master }
    }
    var (before, after) = ([Int: Double](), [Int: Double]())
    for case (let time, let node?, let count) in log.slots where time <= range.upperBound {
      if time <= range.lowerBound { before[node] = count }
      after[node] = count
    }
    let later = Set(log.slots.filter { range.contains($0.time) && $0.slots > 0 }.compactMap(\.node))
    let nodes = after.keys.sorted().filter { before[$0] ?? 0 > 0 || later.contains($0) }
    // The shards that fail lie on top, where their unserved slots appear.
    let failed = Set(log.failovers.map { shard[$0.master] ?? $0.master })
    let byShard = Dictionary(grouping: nodes) { shard[$0] ?? $0 }
    let shards =
      byShard.sorted { (failed.contains($0.key) ? 1 : 0, $0.key) < (failed.contains($1.key) ? 1 : 0, $1.key) }
      .map(\.value)
    func gain(_ nodes: [Int]) -> Double { nodes.reduce(0) { $0 + (after[$1] ?? 0) - (before[$1] ?? 0) } }
    func isNew(_ nodes: [Int]) -> Bool { hasReshard && nodes.allSatisfy { before[$0] ?? 0 == 0 } }
    var areas: [(name: String, nodes: [Int], tone: Tone)] = []
    var legend: [LegendEntry] = []
    if shards.count <= Self.mostShards {
      for (position, members) in shards.enumerated() {
        let tones: [Tone] = isNew(members) ? [.green, .paleGreen] : [.midBlue, .paleBlue]
        let index = shards[..<position].count { isNew($0) == isNew(members) }
        areas += members.map { ("node \($0)", [$0], tones[index % 2]) }
      }
      legend = [.init("a master", .midBlue)] + (shards.contains(where: isNew) ? [.init("a new master", .green)] : [])
    } else {
      let groups: [(String, Tone, FloatingPointSign?)] = [
        (hasReshard ? "unchanged" : "serving", .paleBlue, nil), ("giving", .midBlue, .minus),
        ("receiving", .green, .plus),
      ]
      for (name, tone, sign) in groups {
        let members = shards.filter { (hasReshard && gain($0) != 0 ? gain($0).sign : nil) == sign }
        guard !members.isEmpty else { continue }
        areas.append(
          ("\(name): \(members.count) master\(members.count == 1 ? "" : "s")", members.flatMap(\.self), tone))
      }
      legend = areas.map { .init($0.name, $0.tone) }
    }
    var series = sums(of: areas.map(\.nodes)).enumerated().map {
      LineChart.Series($0 < areas.count ? areas[$0].name : "unserved", changes: $1, over: range)
        .drawn(in: $0 < areas.count ? areas[$0].tone : .red)
    }
    if series.last?.points.contains(where: { $0.y > 0 }) == true {
      legend.append(.init("unserved", .red))
    } else {
      series.removeLast()
    }
    var axis = ChartAxis("", range: 0...Self.slotCount)
    axis.namedTicks = [0, Self.slotCount / 2, Self.slotCount].map { ($0, slotText($0)) }
    var chart = LineChart("Slots by master", x: ChartAxis(""), y: axis, series: series, isStacked: true, height: 160)
    (chart.labelsAreas, chart.legend) = (true, legend)
    return chart
  }

  private static let slotCount = 16_384.0

  /// The slots of each group of nodes, and last the unserved ones, all with the same times.
  private func sums(of groups: [[Int]]) -> [[ChartPoint]] {
    var place: [Int?: Int] = [nil: groups.count]
    for (index, nodes) in groups.enumerated() { for node in nodes { place[node] = index } }
    var (current, sums) = ([Int?: Double](), [Double](repeating: 0, count: groups.count + 1))
    var changes = sums.map { _ in [ChartPoint]() }
    for (index, change) in log.slots.enumerated() {
      if let group = place[change.node] { sums[group] += change.slots - (current[change.node] ?? 0) }
      current[change.node] = change.slots
      guard index + 1 == log.slots.count || log.slots[index + 1].time > change.time else { continue }
      for group in sums.indices { changes[group].append(ChartPoint(change.time, sums[group])) }
    }
    return changes
  }
}

extension ClusterLog {
  /// Replies are counted in about so many windows of whole seconds.
  private static let mostWindows = 400.0

  /// Some replies per second; times count from `origin`.
  func rate(
    _ name: String, _ count: ((second: Double, moved: Double, asked: Double, failed: Double)) -> Double,
    in range: ClosedRange<Double>, from origin: Double = 0
  ) -> LineChart.Series {
    let (start, width) = (range.lowerBound.rounded(.down), max(1, (range.length / Self.mostWindows).rounded(.up)))
    var points = stride(from: start, to: range.upperBound, by: width).map { ChartPoint($0 + width - origin, 0) }
    for row in replies where row.second >= start && row.second < range.upperBound {
      points[min(points.count - 1, Int((row.second - start) / width))].y += count(row) / width
    }
    return LineChart.Series(name, windows: points, start: start - origin)
  }

  /// `nil` if none failed in the range.
  func failedCommands(in range: ClosedRange<Double>, from origin: Double = 0) -> LineChart? {
    let total = replies.filter { $0.second + 1 > range.lowerBound && $0.second < range.upperBound }.reduce(0) {
      $0 + $1.failed
    }
    guard total > 0 else { return nil }
    var chart = LineChart(
      "Failed commands", x: ChartAxis(""), y: ChartAxis("", unit: "1/s"),
      series: [rate("failed", \.failed, in: range, from: origin).drawn(in: .red, as: .area)], height: 56)
    chart.legend = [.init("\(DisplayNumber.count(total)) in this time", .red)]
    return chart
  }

  /// The failover and the slots of some runs, each kind on one time axis so that they can be compared.
  ///
  /// - Parameter runs: each with what its file names end in, and the words that lead its findings.
  static func pictures(of runs: [(log: ClusterLog, suffix: String, lead: String)]) -> [Picture] {
    let failovers = runs.map { FailoverPicture($0.log) }
    let slots = runs.map { SlotPicture($0.log) }
    func whole(_ ranges: [ClosedRange<Double>]) -> ClosedRange<Double> {
      (ranges.map(\.lowerBound).min() ?? 0)...(ranges.map(\.upperBound).max() ?? 1)
    }
    var pictures: [Picture] = []
    for case (let run, var failover?) in zip(runs, failovers) {
      failover.range = whole(failovers.compactMap { $0?.range })
      pictures.append(failover.picture(named: "failover" + run.suffix, lead: run.lead))
    }
    for case (let run, var picture?) in zip(runs, slots) {
      picture.range = whole(slots.compactMap { $0?.range })
      pictures.append(picture.picture(named: "slots-by-master" + run.suffix, lead: run.lead))
    }
    return pictures
  }
}
