import Findings
import Reporting
package import Runs
import SimEngine
import TextFormats

/// What happened in the session cluster in one run, from its three tables.
package struct ClusterLog {
  struct Event {
    let time: Double
    let node: Int
    let kind: String
    let about: Int?
    let value: Double
    let detail: String
  }

  let events: [Event]
  /// By time; `node` is `nil` for the unserved slots.
  let slots: [(time: Double, node: Int?, slots: Double)]
  let replies: [(second: Double, moved: Double, asked: Double, failed: Double)]
  /// The time of day, by which scenarios give the events of a cluster; in a run of several days, the simulated time.
  let axis: ChartAxis
  /// The end of the run, in seconds.
  let end: Double
  /// Those of masters, the longest first.
  private(set) var failovers: [Failover] = []

  /// `nil` without a cluster, and for the results of releases that did not record its slots.
  ///
  /// - Parameter table: the rows of the run in a table.
  private init?(_ timeline: ScenarioTimeline, end: Double, table: (TableSchema) throws -> [TableRecord]) rethrows {
    func node(_ name: String) -> Int? { name.hasPrefix("node-") ? Int(name.dropFirst(5)) : nil }
    slots = try table(.clusterSlots).compactMap { row in
      row.number("time_s").map { ($0, node(row["node"]), row.number("slots") ?? 0) }
    }
    guard !slots.isEmpty else { return nil }
    events = try table(.clusterEvents).compactMap { row -> Event? in
      guard let time = row.number("time_s"), let own = node(row["node"]) else { return nil }
      return Event(
        time: time, node: own, kind: row["event"], about: node(row["about"]), value: row.number("value") ?? 0,
        detail: row["detail"])
    }.sorted { $0.time < $1.time }
    replies = try table(.clusterReplies).compactMap { row in
      row.number("start_s").map { ($0, row.number("moved") ?? 0, row.number("ask") ?? 0, row.number("failed") ?? 0) }
    }
    self.end = max(end, events.last?.time ?? 0)
    axis =
      end > 86_400
      ? ChartAxis("simulated time", scale: .elapsed)
      : ChartAxis("time of day", scale: .clock(startSeconds: timeline.startSeconds))
    failovers = Failover.all(in: self)
  }

  package init?(_ run: Replication, timeline: ScenarioTimeline) {
    self.init(timeline, end: run.reached.seconds) { schema in
      run.tables.first { $0.name == schema.name }?.rows.records ?? []
    }
  }

  init?(_ folder: ResultFolder, run: Int, timeline: ScenarioTimeline) throws {
    let rate = Metrics.cluster.commandRate
    let end = folder.timeSeries(rate.component, rate.name)?.points[run].last?.x ?? 0
    try self.init(timeline, end: end) { try folder.records($0.fileName, of: run) }
  }

  /// The times of the longest failover, and whether it lacked a majority; `nil` if no master failed.
  package var sentence: String? {
    failovers.first.map { [$0.sentence(on: axis), lostMajority].compactMap(\.self).joined(separator: " ") }
  }

  /// `nil` unless that failover lacked the votes of a majority.
  var lostMajority: String? { failovers.first?.lostMajority(in: self) }

  /// The masters that have slots just before a time, whether they serve them or not.
  func masters(before time: Double) -> [Int] {
    // Times are compared, because a master that is cut off may serve again after it was replaced.
    var (served, deposed) = ([Int: Double](), [Int: Double]())
    for case (let at, let node?, let count) in slots where count > 0 && (at < time || at == 0) { served[node] = at }
    for event in events.prefix(while: { $0.time < time }) {
      if event.kind == "election-won" {
        served[event.node] = max(event.time, served[event.node] ?? 0)
        if let master = event.about { deposed[master] = event.time }
      }
      if event.kind == "became-replica" || event.kind == "left" { deposed[event.node] = event.time }
    }
    return served.keys.sorted().filter { served[$0] ?? 0 > deposed[$0] ?? -1 }
  }

  /// Each time that a node was killed, frozen or cut off.
  var faults: [Fault] {
    let endings = ["killed": "restarted", "frozen": "thawed", "partitioned": "healed"]
    return events.indices.compactMap { index in
      let event = events[index]
      guard let ending = endings[event.kind], let kind = Fault.Kind(rawValue: event.kind) else { return nil }
      // A node that is removed is no fault.
      if events[index...].contains(where: { $0.kind == "left" && $0.node == event.node && $0.time == event.time }) {
        return nil
      }
      let back = events[index...].first { $0.kind == ending && (kind == .partitioned || $0.node == event.node) }
      let listed = kind == .partitioned ? event.detail.split(separator: " ").compactMap { Int($0) } : []
      return Fault(kind: kind, nodes: listed.isEmpty ? [event.node] : listed, start: event.time, end: back?.time)
    }
  }

  struct Fault {
    enum Kind: String {
      case killed, frozen, partitioned

      var verb: String { self == .killed ? "died" : self == .frozen ? "froze" : "was cut off" }
      var state: String { self == .killed ? "down" : self == .frozen ? "frozen" : "cut off" }
    }

    let kind: Kind
    /// In a partition, those on one side.
    let nodes: [Int]
    let start: Double
    /// `nil` if it outlasts the run.
    let end: Double?
  }

  /// A length of time to a tenth of a second, unless it is long.
  static func text(seconds: Double) -> String {
    seconds < 0.1 || seconds >= 120
      ? DisplayNumber.amount(seconds, "s") : DisplayNumber.fixed(seconds, decimals: 1) + " s"
  }
}
