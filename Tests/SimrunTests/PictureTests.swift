import Foundation
import TestTiers
import Testing

@Suite("Pictures show what the tables have")
struct PictureTests {
  private let scratch: Scratch
  private static let smoke = "'\(Tool.quickSmoke)'"

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func output(_ command: String) throws -> String {
    let result = try scratch.shell(command)
    try #require(result.status == 0, "\(result.errors)")
    return result.output.unwrapped
  }

  private func chart(_ name: String) throws -> DrawnChart { try DrawnChart(name, in: "\(scratch.path)/o") }
  private func page() throws -> String { try #require(try scratch.files("o")["report.html"]) }
  private func number(_ row: [String: String]?, _ column: String) -> Double {
    row?[column].flatMap { Double($0) } ?? .nan
  }

  /// Checks that `simrun report` draws the same page and charts from the folder.
  private func checkRedrawn() throws {
    try output(
      "cp -R o first && simrun report o && diff -r first/charts o/charts && cmp first/report.html o/report.html")
  }

  // MARK: - The cluster

  @discardableResult
  private func runCluster(masters: Int = 3, _ events: String) throws -> String {
    let scenario = """
      {"name": "c", "kind": "cluster", "start": "20:00", "duration": "5min", "cluster": {"masters": \(masters),
       "keys": 200000, "load": {"commands": "50/s"}, "events": [\(events)]}}
      """
    _ = try scratch.write(scenario, to: "c.json")
    return try output("simrun run c.json -o o")
  }

  private static let reshardWithKill = """
    {"at": "20:01", "action": "scale-out", "masters": 1}, {"at": "20:01:08", "action": "kill", "nodes": [1], "for": "1min"}
    """

  @Test("the kill, the first suspicion and the election lie at their times", arguments: [3, 20])
  func failover(masters: Int) throws {
    let summary = try runCluster(
      masters: masters, #"{"at": "20:01:08", "action": "kill", "nodes": [1], "for": "1min"}"#)
    let events = try scratch.rows("o/cluster_events.csv")
    let rows = ["suspected", "declared-failed", "election-won"].map { kind in events.first { $0["event"] == kind } }
    let times = rows.map { number($0, "time_s") - 68 }
    let chart = try chart("failover")
    func start(_ tooltip: some RegexComponent) throws -> Double {
      try #require(chart.bars(tooltip).map(\.lowerBound).min())
    }
    let drawn = [
      try start(#/node 1: down/#), try start(#/phase: gossip/#), try start(#/phase: election/#),
      try start(#/node \d+: elected/#),
    ]
    for (drawn, time) in zip(drawn, [0] + times) { #expect(abs(drawn - time) < 0.3 * chart.resolution) }
    let lanes = chart.text.matches(of: #/>node \d+</text>/#).count
    #expect(
      lanes == (masters == 3 ? 6 : 2) && chart.text.contains("majority: \(masters / 2 + 1) of \(masters) masters"))
    if masters == 3 { #expect(abs(try start(#/node \d+: suspects it/#) - times[0]) < 0.3 * chart.resolution) }

    let texts = times.map { String(format: "%.1f", $0) }
    let sentence =
      "Node 1 died at 20:01:08, was suspected after \(texts[0]) s, declared failed after \(texts[1]) s, and replaced by "
      + "\(rows[2]?["node"]?.replacing("-", with: " ") ?? "") after \(texts[2]) s."
    #expect(summary.contains(sentence), "\(summary)")
    #expect(try page().contains("<h3>\(sentence)</h3>"))
  }

  @Test(
    "the slots add up to 16,384 in the table and in the drawing",
    arguments: [
      (3, reshardWithKill), (12, #"{"at": "20:01", "action": "scale-in", "masters": 2}"#),
      (4, #"{"at": "20:01", "action": "partition", "nodes": [1], "clients": 0.8, "for": "1min"}"#),
    ])
  func slots(masters: Int, events: String) throws {
    try runCluster(masters: masters, events)
    let rows = try scratch.rows("o/cluster_slots.csv")
    var (slots, unservedSeconds) = ([String: Double](), 0.0)
    for (row, next) in zip(rows, rows.dropFirst().map { number($0, "time_s") } + [300]) {
      slots[row["node"] ?? ""] = number(row, "slots")
      guard next > number(row, "time_s") else { continue }
      #expect(slots.values.reduce(0, +) == 16_384 && slots.values.allSatisfy { $0 >= 0 }, "\(row)")
      if slots["unserved"] != 0 { unservedSeconds += next - number(row, "time_s") }
    }
    // The model's own measure counts the outages of any client, and the table those of most clients.
    let unavailable = number(
      try scratch.rows("o/summary.csv").first { $0["metric"] == "cluster_unavailable_s" }, "value")
    #expect(
      events.contains("partition") ? unservedSeconds <= unavailable + 0.01 : abs(unservedSeconds - unavailable) < 0.01)

    let areas = try chart("slots-by-master").paths("area solid")
    let (left, right) = (try #require(areas[0].map(\.x).min()), try #require(areas[0].map(\.x).max()))
    for x in stride(from: left + 0.55, to: right, by: 7) {
      #expect(abs(areas.reduce(0) { $0 + DrawnChart.thickness(of: $1, at: x) } - 160) < 1.5, "at \(x)")
    }
  }

  @Test("a reshard shows its pause, its redirections and its failed commands, also when the page is made again")
  func reshard() throws {
    try runCluster(Self.reshardWithKill)
    let events = try scratch.rows("o/cluster_events.csv")
    let pause = ["reshard-stopped", "reshard-resumed"].map { kind in
      number(events.first { $0["event"] == kind }, "time_s")
    }
    let chart = try chart("slots-by-master")
    let drawn = try #require(chart.bars("reshard: paused").first)
    // The axis has the minutes since midnight.
    for (end, time) in zip([drawn.lowerBound, drawn.upperBound], pause) {
      #expect(abs(end - 1_200 - time / 60) < chart.resolution)
    }
    let (replies, summary) = (try scratch.rows("o/cluster_replies.csv"), try scratch.rows("o/summary.csv"))
    for (column, metric) in [("moved", "moved_replies"), ("ask", "ask_replies"), ("failed", "failed_commands")] {
      let total = number(summary.first { $0["metric"] == "cluster_\(metric)" }, "value")
      #expect(replies.reduce(0) { $0 + number($1, column) } == total && (total > 0 || column == "ask"))
    }
    #expect(
      chart.text.contains(">MOVED: ") && chart.text.contains("Failed commands")
        && chart.text.contains("from 3 masters to 4"))
    #expect(try !page().contains("charts/slots.svg"))
    try output("for chart in o/charts/*; do grep -q \"${chart#o/}\" o/report.html || exit; done")
    try checkRedrawn()

    try output("rm o/cluster_slots.csv o/cluster_replies.csv && simrun report o")
    #expect(try !page().contains("charts/failover.svg") && page().contains("charts/slots.svg"))
  }

  @Test("without a majority the count stays below its line, and a partition has a count for each side")
  func noMajority() throws {
    let summary = try runCluster(#"{"at": "20:01", "action": "kill", "nodes": [0, 1]}"#)
    #expect(summary.contains("and was not declared failed before the run ended."), "\(summary)")
    #expect(try page().contains("a failover needs 2 of the 3 masters, and 1 could vote."))
    try runCluster(#"{"at": "20:01", "action": "partition", "nodes": [0, 2, 3, 4, 5], "for": "1min"}"#)
    let text = try chart("failover").text
    #expect(
      text.contains("Node 1 was cut off") && text.contains("masters of the other side")
        && text.contains("masters of its side"))
  }

  @Test("a run in which nothing happens has no picture of a failure or of the cluster")
  func nothing() throws {
    #expect(try !runCluster("").contains("Failover"))
    #expect(try !page().contains("class=\"picture") && page().contains("class=\"timeline\""))
  }

  // MARK: - Sessions

  @Test("the drawn stalls of a session add up to its row in sessions.csv", arguments: ["exact", "fast"])
  func stalls(fidelity: String) throws {
    try output(
      "simrun run \(Self.smoke) -o o --until 12min --set fidelity=\(fidelity) --set viewers.premiere=null "
        + #"--set 'failures=[{"at": "20:07", "what": "edge-link", "remaining": 0.005, "duration": "40s"}]'"#)
    let (trace, sessions) = (try scratch.rows("o/session_trace.csv"), try scratch.rows("o/sessions.csv"))
    for role in ["typical", "bad"] {
      let rows = trace.filter { $0["role"] == role }
      let session = try #require(
        sessions.first { row in ["site", "process", "session"].allSatisfy { row[$0] == rows.first?[$0] } })
      func seconds(_ kind: String) -> Double {
        rows.filter { $0["kind"] == kind }.reduce(0) { $0 + number($1, "end_s") - number($1, "start_s") }
      }
      for (kind, column) in [("stall", "stalled_s"), ("playing", "played_s"), ("startup", "startup_s")] {
        #expect(abs(seconds(kind) - number(session, column)) < 1e-4, "\(role) \(kind)")
      }
      let chart = try (try? chart("session-\(role)-whole")) ?? chart("session-\(role)")
      let stalls = chart.bars("playback: stall")
      #expect(Double(stalls.count) == number(session, "stalls") && (role == "typical" || !stalls.isEmpty))
      let drawn = stalls.reduce(0) { $0 + $1.upperBound - $1.lowerBound }
      #expect(abs(drawn - number(session, "stalled_s")) <= 0.1 * chart.resolution * Double(stalls.count))
      #expect(rows.contains { $0["outcome"] == "hit" || $0["outcome"] == "miss" })
    }
    try checkRedrawn()
  }

  @Test("tracing changes no digest", arguments: ["exact", "fast"])
  func digest(fidelity: String) throws {
    let digests = try ["0", "1"].map { share in
      let text = try output(
        "simrun run \(Self.smoke) -o o\(share) -v --no-html --until 7min --set fidelity=\(fidelity) --set output.session_sample=\(share)"
      )
      return try #require(text.firstMatch(of: #/digest +(\w+)/#)).1
    }
    #expect(digests[0] == digests[1])
    try output("test -f o1/session_trace.csv && test ! -f o0/session_trace.csv")
  }

  @Test(
    "play draws the stalls of its row, on demand and live", arguments: ["--movie-length 2min", "--live --target 4s"])
  func play(options: String) throws {
    _ = try scratch.write("duration_s,bandwidth_mbps\n8,6\n50,0.05\n200,6\n", to: "line.csv")
    let play =
      "simrun play --title '\(Tool.path("scenarios/media/seven-rungs.json"))' --network line.csv --abr dash.js@5.1"
    try output("\(play) \(options) --out o --format csv > row.csv")
    let (row, chart) = (try scratch.rows("row.csv")[0], try chart("session"))
    let stalls = chart.bars("playback: stall")
    #expect(!stalls.isEmpty && Double(stalls.count) == number(row, "rebuffer_count"))
    let drawn = stalls.reduce(0) { $0 + $1.upperBound - $1.lowerBound }
    #expect(abs(drawn - number(row, "rebuffer_s")) <= 0.2 * chart.resolution * Double(stalls.count))
    #expect(chart.text.contains("Live latency") == options.contains("live"))
    let refused = try scratch.shell("\(play) --profile sabre --out p")
    #expect(refused.status == 2 && refused.errors.contains("platform profile"))
  }

  // MARK: - Incidents

  @Test("a failure opens the page, with its windows as steps and its departures by cause")
  func incident() throws {
    try output(
      "simrun run \(Self.smoke) -o o --until 14min --set viewers.premiere=null --set fidelity=fast "
        + #"--set 'failures=[{"at": "20:08", "what": "edge-site", "which": [0], "duration": "3min"}]'"#)
    #expect(try page().firstMatch(of: #/charts/([a-z-]+)\.svg/#)?.1 == "incident")
    let chart = try chart("incident")
    let failure = try #require(chart.bars("edge-0 down").first)
    #expect(abs(failure.lowerBound - 1_208) < chart.resolution && abs(failure.upperBound - 1_211) < chart.resolution)
    let viewers = try #require(chart.paths("line stroke t-blue").first)
    for (from, to) in zip(viewers, viewers.dropFirst()) where abs(from.y - to.y) > 0.01 {
      let minute = chart.value(at: from.x)
      #expect(abs(from.x - to.x) < 0.01 && abs(minute - minute.rounded()) < chart.resolution)
    }
    let series = try scratch.rows("o/timeseries.csv")
    func sum(_ metric: String) -> Double {
      series.filter { $0["metric"] == metric }.reduce(0) { $0 + number($1, "value") }
    }
    #expect(abs(sum("left_in_stall") + sum("left_at_startup") + sum("left_after_jump") - 60 * sum("left_per_s")) < 0.01)
    for words in ["in a stall: ", "before the start: ", "Utilisation of ", "Rebuffering", "viewers were missing"] {
      #expect(chart.text.contains(words), "\(words)")
    }
    try checkRedrawn()
  }

  @Test("the example of a cold region lasts until its recovery is over, and a shorter run says that it does not", .long)
  func slowTierRecovery() throws {
    let run = "simrun run '\(Tool.path("scenarios/cold-region.json"))' -o o"
    try output(run)
    #expect(try page().contains("After the failure, the recovery took another"))
    try output(run + " --until 23min")
    #expect(try page().contains("The run ends 3 min after the failure, before the recovery is over."))
  }

  @Test("what-if opens with the outage, against today's players", .long)
  func slowTierOutage() throws {
    try output("simrun init broadcaster && simrun what-if broadcaster.json --outage south:for=10min -o o")
    #expect(try page().firstMatch(of: #/charts/([a-z-]+)\.svg/#)?.1 == "incident")
    #expect(try chart("incident").text.contains(">today</text>"))
    #expect(Set(try scratch.rows("o/played/timeseries.csv").map { $0["configuration"] }) == ["today", "changed"])
    try output("test -f o/charts/busiest-day.svg")
  }

  // MARK: - Comparisons

  @Test("a comparison opens with the savings of its ranking, and then says why", .long)
  func slowTierComparison() throws {
    try output(
      "simrun compare \(Self.smoke) -o o --days 2 --replications 2 --set viewers.premiere=null "
        + "--set viewers.memberships=500 --vary cdn.edge.disk=2GB,40GB,200GB")
    let pictures = try page().matches(of: #/charts/([a-z-]+)\.svg/#).prefix(3).map(\.1)
    #expect(pictures == ["savings", "hits-by-popularity", "billed-quantity"])
    let (ranking, savings, chart) = (
      try scratch.rows("o/ranking.csv"), try scratch.rows("o/savings.csv"), try chart("savings")
    )
    let today = number(ranking.first { $0["is_scenario"] == "1" }, "ranked_cost_per_month")
    for (row, (saving, bar)) in zip(ranking, zip(savings, chart.bars(#/./#))) where row["is_scenario"] != "1" {
      let amount = 12 * (today - number(row, "ranked_cost_per_month"))
      #expect(abs(number(saving, "saving") - amount) < 1e-6 && number(saving, "half_width_95") > 0)
      #expect(abs((amount > 0 ? bar.upperBound : bar.lowerBound) - amount) < 2.5 * chart.resolution)
    }
    #expect(chart.bars(#/./#).count == 3)
    #expect(try !page().contains(">the same<") && !page().contains("same winner at any price"))
    try checkRedrawn()
  }

  @Test("a comparison of clusters draws the reshard of today and of the winner")
  func comparedClusters() throws {
    try runCluster(Self.reshardWithKill)
    let summary = try output(
      "rm -r o && simrun compare c.json --vary cluster.node_timeout=5s,15s --replications 2 -o o")
    #expect(summary.contains("Row 1, first run: Node 1 died at 20:01:08"), "\(summary)")
    let (winner, today) = (try chart("failover"), try chart("failover-before"))
    #expect(winner.resolution == today.resolution && today.text.contains("Today, with cluster.node_timeout=15s"))
    #expect(try page().contains("charts/slots-by-master.svg") && page().contains("charts/slots-by-master-before.svg"))
  }

  // MARK: - Quantization

  @Test("the page of quant eval has the figures of the terminal, and says when the interval crosses the limit")
  func quantization() throws {
    let evaluate =
      "simrun quant eval '\(Tool.path("scenarios/quant/cnn.onnx"))' --data '\(Tool.path("scenarios/quant/digits.csv"))' "
      + "--features p0:p63 --label label --scale 1/16 --rows test --calibration-rows calib --bits 8,4:8 --int4 "
      + "--weights per-channel --format summary"
    let summary = try output(evaluate + " --deep-rows 20 --out o")
    let (page, exports) = (try page(), try scratch.rows("o/exports.csv"))
    for row in exports {
      let (name, correct) = (try #require(row["name"]), try #require(row["correct"]))
      #expect(summary.contains("\(name) \(correct) "))
      let shown = page.matches(of: #/<tr><td>([^<]*)</td><td[^>]*>(\d+)</#).filter { $0.1 == name }
      #expect(shown.map { String($0.2) } == [correct])
    }
    let chosen = try #require(exports.first { $0["chosen"] == "yes" })
    #expect(number(chosen, "loss_low") < 0.01 && number(chosen, "loss_high") > 0.01)
    #expect(summary.contains("crosses the limit") && page.contains("crosses the limit"))
    #expect(try !output(evaluate + " --max-drop 0.1").contains("crosses the limit"))
    let layer = try #require(try scratch.rows("o/chosen_layers.csv")[0]["layer"])
    #expect(summary.contains("Worst layer \(layer):") && page.contains("Of the layers, \(layer) adds the most noise"))
    #expect(page.matches(of: #/charts/([a-z-]+)\.svg/#).map(\.1) == ["accuracy-by-size", "layer-noise"])
    #expect(summary.hasSuffix("o/report.html") && !summary.contains("--out writes"))
  }
}
