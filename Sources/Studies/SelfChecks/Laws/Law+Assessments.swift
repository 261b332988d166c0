import Findings
import Runs
import ScenarioFiles
import SimEngine
import TextFormats

extension Law {
  /// `what-if` says what `compare` finds, and an overload comes first.
  static let ofAssessments: [Law] = [
    Law("one-assessment", check: whatIfAgreesWithCompare), Law("overload-first", check: overloadIsNamed),
    Law("one-event", check: eventAgreesWithPlainRun),
  ]

  /// A design with another capacity, and another cache or ladder; today's may be over a limit too.
  private struct Question {
    let trial: LawTrial
    let settings: [String]
    let changes: [String]
    /// The options of a further question, which adds demand to a platform that is short of capacity.
    let demand: [String]

    init(_ trial: LawTrial) {
      var stream = RandomStream(
        StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "question"))
      func pick<Value>(_ values: Value...) -> Value { values[stream.below(values.count)] }
      let hasSites = !trial.platform.sites.isEmpty
      let limit = hasSites ? "cdn.edge.server_throughput" : "cdn.providers.0.capacity"
      let capacity = pick(
        "\(limit)=500Mbit/s", "\(limit)=50Gbit/s", hasSites ? "network.edge_link_factor=0.3" : "\(limit)=2Gbit/s")
      let ladder = pick("catalog.max_rate=2Mbit/s", "catalog.rate_factor=0.98")
      let cache = pick("policy=hot-title-placement", "admission=promote:hits=3,buckets=100", "disk_factor=3")
      changes = [capacity, hasSites ? pick(ladder, "cdn.edge.\(cache)", "cdn.edge.\(cache)") : ladder]
      settings = pick([], ["\(limit)=800Mbit/s"])
      demand = ["--set", "\(limit)=800Mbit/s"] + pick(["--growth", "100%"], ["--event", "2500:at=20:30,for=30min"])
      self.trial = trial
    }

    var answer: CommandResults {
      get throws { try trial.simrun("what-if", set: settings, with: changes.flatMap { ["--change", $0] }) }
    }

    /// The same designs and `--days`; the scenarios that `what-if` saves may state a longer period.
    var comparison: CommandResults {
      get throws {
        let paths = try [settings, settings + changes].map { values in
          let design = try ScenarioFile(
            path: trial.file(trial.platform), overrides: values.map(ScenarioOverride.init(setting:)))
          return try trial.file(design.document.root.value.text(indented: true) + "\n", suffix: "json")
        }
        return try trial.simrun("compare", file: paths[0], with: [paths[1], "--replications", "1"])
      }
    }
  }

  private static func whatIfAgreesWithCompare(_ trial: LawTrial) throws {
    let question = Question(trial)
    let (answer, comparison) = try (question.answer, question.comparison)
    let rows = try comparison.rows("ranking").sorted { $0["is_scenario"] > $1["is_scenario"] }
    let bills = try answer.rows("difference").first { $0["metric"] == "cost_per_month" }
    for (side, row) in zip(["today", "changed"], rows) {
      trial.expect(
        "the bill of \(side)", bills?.number(side) ?? .nan, equals: row.number("cost_per_month"), within: 1e-6)
      // Only what-if names the vendors.
      let order = row["upgrade"].firstMatch(of: #/; add (.*)/#)?.1.split(separator: "vendors") ?? []
      trial.expect(
        order.allSatisfy { answer.output.contains($0) }, "what-if omits the upgrade of \(side): \(row["upgrade"])")
    }
    let amount = answer.headline.matches(of: #/(?:costs|, or) (?:the same|\$([0-9,.]+) (more|less))/#).last
    let extra = (amount?.1.flatMap { Double($0.filter { $0 != "," }) } ?? 0) * (amount?.2 == "less" ? -1 : 1)
    trial.expect(
      "the extra cost with the upgrades", extra,
      equals: rows[1].number("ranked_cost_per_month") - rows[0].number("ranked_cost_per_month"), within: 0.005,
      plus: Tolerance.bill.amount(at: rows[0].number("cost_per_month")))
    let objections = [
      ("video quality", #/video quality (?:falls|\S+ points lower)/#), ("unserved", #/are not served/#),
      ("throttled", #/throttled/#), ("oracle", #/is an oracle/#),
    ]
    for (objection, words) in objections {
      let isNamed = answer.output.contains(words)
      trial.expect(
        isNamed == rows[1]["objection"].contains(objection),
        "only \(isNamed ? "what-if" : "compare") objects: \(objection)")
    }
    let codes = try [answer, comparison].map { try $0.warnings.withoutRepeats.filter(doubts.contains).sorted() }
    trial.expect(codes[0] == codes[1], "what-if warns of \(codes[0]), and compare of \(codes[1])")
  }

  /// The bill of a new event rests on the players of the answer, whereas a plain run plays others.
  private static func eventAgreesWithPlainRun(_ trial: LawTrial) throws {
    var stream = RandomStream(
      StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "new event"))
    let limit = trial.platform.sites.isEmpty ? "cdn.providers.0.capacity=8Gbit/s" : "network.edge_link_factor=0.3"
    // With overflow, chance decides how much of a crowd stays at a site, also if everyone is played. Near the capacity,
    // that changes the whole traffic too.
    let overflows = trial.platform.overflow != nil
    let threshold = overflows ? ["cdn.overflow.above=0.7"] : []
    let (viewers, minutes) = (1_000 + 500 * stream.below(7), 20 + stream.below(30))
    let event = "\(viewers):at=20:\(10 + stream.below(40)),for=\(minutes)min"
    let answer = try trial.simrun("what-if", set: [limit] + threshold, with: ["--event", event])
    // The saved scenarios may have a longer period than the question, and so other ordinary days.
    let plain = try ["today", "changed"].map { try trial.simrun("run", file: "\(answer.folder)/\($0).json", days: nil) }
    let rows = try answer.rows("difference").filter { $0["entity"] == "all" }
    func answered(_ column: String, of metric: String) -> Double {
      rows.first { $0["metric"] == metric }?.number(column) ?? 0
    }
    let bytes = "month_traffic_bytes"
    // On full links an event adds almost nothing, so the tolerance follows what its viewers ask for.
    let wanted = try Double(viewers * minutes) / 60 * plain[0].value(bytes) / plain[0].value("month_viewing_hours")
    try trial.expect(
      "the traffic of the event", answered("difference", of: bytes),
      equals: plain[1].value(bytes) - plain[0].value(bytes), within: 0, plus: 0.1 * wanted)
    for metric in ["month_peak_gbps"] + (overflows ? [] : ["month_edge_utilisation_peak"]) {
      try trial.expect(metric, answered("changed", of: metric), equals: plain[1].metric(metric) ?? 0, within: 0.12)
    }
  }

  /// The warnings that follow from results, and not from the options of a command.
  private static let doubts = MetricSummary.warningKinds.map(\.code)

  private static func overloadIsNamed(_ trial: LawTrial) throws {
    let question = Question(trial)
    for answer in try [question.answer, trial.simrun("what-if", with: question.demand)] {
      let overloads = try answer.rows("difference").filter {
        $0["metric"].contains(#/^(overload|server|month_\w+)_utilisation/#) && $0.number("changed") > 1
      }
      guard let raised = overloads.first(where: { $0.number("changed") > max(1, $0.number("today")) + 0.05 }) else {
        continue
      }
      let subject = answer.firstSentence.firstMatch(of: #/([^,]*) is overloaded/#)?.1 ?? ""
      trial.expect(
        overloads.contains { $0["entity"] != "all" && subject.contains($0["entity"]) },
        "\(raised["metric"]) rises to \(raised["changed"]), but the answer is: \(answer.firstSentence)")
    }
  }
}

extension CommandResults {
  var firstSentence: Substring { output.firstMatch(of: #/With .*?\. /#)?.output ?? "" }
  /// The sentences up to the money.
  fileprivate var headline: Substring { output.firstMatch(of: #/With .*?he month costs .*?\.(?: |$)/#)?.output ?? "" }
}
