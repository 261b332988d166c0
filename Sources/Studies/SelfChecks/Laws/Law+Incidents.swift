import Runs
import SimEngine
import TextFormats

extension Law {
  /// An incident costs the same people, and a design the same money, in every command.
  static let ofIncidents: [Law] = [
    Law("whole-recovery", check: whatIfLosesAsManyAsRun), Law("people-count-once", check: nobodyCountsTwice),
    Law("repeated-bills", check: repetitionsKeepBills),
  ]

  /// A failure at 20:20 on a platform with a small origin link, with viewers who return, an event, a slice or time zones.
  private struct Incident {
    let trial: LawTrial
    let platform: RandomPlatform
    private(set) var settings = ["cdn.history=0s"]
    let outage: String
    /// Whether it is that of one site in a slice, which stands for no other site.
    let isOfOneSite: Bool

    init(_ trial: LawTrial) {
      var stream = RandomStream(
        StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "incident"))
      func pick<Value>(_ values: Value...) -> Value { values[stream.below(values.count)] }
      let event: RandomPlatform.Event? = pick(nil, nil, .match)
      platform = trial.platform.with {
        ($0.event, $0.eventDay, $0.matchEveryDays, $0.line, $0.matchSegment) = (event, $0.weekday, nil, nil, "6s")
        ($0.audience, $0.hasChannel, $0.hasWeekend, $0.shieldsVendors, $0.regionalCaches) = (0.4, false, false, nil, 0)
      }
      let (sites, vendor) = (platform.sites.count, platform.vendors.first?.name ?? "origin")
      let failing = sites == 0 ? pick(vendor, "origin") : pick(platform.name(ofSite: 0), "all", "origin")
      outage = "\(failing):at=20:20,on=\(platform.weekday),for=\(pick("10s", "10s", "3min"))"
      settings += [
        "viewers.patience.return_share=\(pick(0, 0.5, 0.8))", "network.origin_link=\(pick(200, 300, 900))Mbit/s",
      ]
      let isSliced = sites == 4 && platform.hasEqualSites && platform.vendors.isEmpty
      settings += isSliced ? ["scale.fraction=0.5"] : pick([], [], ["scale.viewers=0.5"])
      isOfOneSite = isSliced && failing == platform.name(ofSite: 0)
      if sites > 2, !platform.hasEqualSites {
        settings.append(#"regions=[{"name":"north"},{"name":"south","time_zone":\#(pick(-6, 2))}]"#)
      }
      self.trial = trial
    }

    var answer: CommandResults {
      get throws { try trial.simrun("what-if", platform, set: settings, with: ["--outage", outage, "--play"]) }
    }

    /// A plain run of a side of the question with every player, from before the failure until long after it.
    func run(_ side: String) throws -> CommandResults {
      let text = try JSONText(readingFile: "\(answer.folder)/\(side).json").root.value
      var scenario = text
      for key in ["failures", "live"] {
        scenario[key] = .array(
          (text[key]?.listItems ?? []).map { item in
            var undated = item
            undated["day"] = nil
            return undated
          })
      }
      let period = [
        "fidelity=fast", "weekday=\(platform.weekday)", "start=20:00", "warmup=20min", "duration=200min",
        "cdn.history=2d", "viewers.sample_rate=1",
      ]
      return try trial.simrun(
        "run", file: trial.file(scenario.text(indented: true) + "\n", suffix: "json"), days: nil, set: period)
    }
  }

  private static func whatIfLosesAsManyAsRun(_ trial: LawTrial) throws {
    let incident = Incident(trial)
    let stated = try incident.answer.firstSentence.firstMatch(of: #/about ([\d,]+) viewers? gives? up/#)
    let runs = try ["today", "changed"].map(incident.run)
    let counts = try runs.map { try $0.value("people_gave_up") }
    let share = try runs[0].value("cost_simulated_share")
    // Each played viewer stands for several, and the counts of both runs are Poisson.
    let weight = try (runs[1].metric("viewer_sample_rate") ?? 1) / share
    let noise = 3 * (weight * (counts[0] + counts[1])).squareRoot()
    let scale = incident.isOfOneSite ? share : 1
    trial.expect(
      "the number who give up in what-if", stated.flatMap { Double($0.1.filter { $0 != "," }) } ?? 0,
      equals: max(0, counts[1] - counts[0]) * scale, within: 0, plus: max(0.25 * (counts[1] - counts[0]), noise) * scale
    )
  }

  /// A gateway that admits few makes viewers try again and again.
  private static func nobodyCountsTwice(_ trial: LawTrial) throws {
    let incident = Incident(trial)
    let lockedOut = try trial.simrun(
      "run", incident.platform.with { ($0.event, $0.hasServices) = (.match, true) }, days: nil,
      set: incident.settings + ["services.gateway.rate_limit=0.05/s", "services.gateway.rate_burst=1", "warmup=0s"])
    let answer = try incident.answer
    let played = CommandResults(folder: "\(answer.folder)/played", output: answer.output)
    for results in [lockedOut, played] {
      let rows = try results.rows("summary").filter { $0["entity"] == "all" && $0["configuration"] != "today" }
      func value(_ name: String) -> Double { rows.first { $0["metric"] == name }?.number("value") ?? 0 }
      // Departures are those of the sample, and it has one viewer more or less than its share of each arrival process.
      let chance = 3 * (value("viewer_sample_rate") * value("people_arrived")).squareRoot()
      let present = value("people_arrived") + value("sessions_earlier") / value("cost_simulated_share") + chance
      for name in ["people_gave_up", "people_lost", "service_lost_viewers", "missing_viewers_peak"] {
        trial.expect(name, value(name), atMost: present)
      }
      for match in results.output.matches(of: #/([\d,]+) (?:viewers? (?:gives? up|(?:were )?lost)|returned)/#) {
        trial.expect("'\(match.0)'", Double(match.1.filter { $0 != "," }) ?? 0, atMost: 1.05 * present)
      }
      for match in results.output.matches(of: #/([\d,.]+) % (?:never played|left while|of session|of start)/#) {
        trial.expect("'\(match.0)'", Double(match.1.filter { $0 != "," }) ?? 0, atMost: 100)
      }
      trial.expect(
        "left_at_startup", value("left_at_startup"), atMost: value("sessions") + value("sessions_earlier") + chance)
    }
  }

  /// A small catalog makes the traffic of the repetitions differ, and a commitment does not follow it.
  private static func repetitionsKeepBills(_ trial: LawTrial) throws {
    let platform = trial.platform.ample.with {
      ($0.event, $0.hasChannel, $0.audience) = (nil, false, 0.3)
      if $0.vendors.isEmpty { $0.vendors = [.init(name: "acme", contract: .flat, price: 0.012, share: 0.5)] }
    }
    let settings = ["catalog.titles=30", "catalog.complexity_cv=0.5"]
    let (key, commitment) = ("cdn.providers.0.contracts.0", #"{"per_gb":[{"price":0.004}],"commitment":"400TB"}"#)
    let bills = try trial.simrun("what-if", platform, set: settings, with: ["--change", "\(key)=\(commitment)"])
      .rows("difference").first { $0["metric"] == "cost_per_month" }
    let comparison = try trial.simrun("compare", platform, set: settings, with: ["--vary", "\(key)=\(commitment),{}"])
    let ranked = try comparison.rows("ranking").first { $0["configuration"].contains("commitment") }
    trial.expect(
      "the bill with the commitment", ranked?.number("cost_per_month") ?? .nan,
      equals: bills?.number("changed") ?? .nan, within: 1e-6)
    trial.expect(
      "today's bill", try comparison.rows("recommendation").first?.number("reference_cost_per_month") ?? .nan,
      equals: bills?.number("today") ?? .nan, within: 1e-6)
  }
}
