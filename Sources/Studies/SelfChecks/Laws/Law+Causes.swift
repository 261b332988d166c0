import SimEngine
import TextFormats

extension Law {
  /// What an answer says about an incident is what happened to its viewers.
  static let ofCauses: [Law] = [
    Law("harmless-failure", check: harmlessFailureChangesNoCount),
    Law("people-in-sentence", check: sentenceHasThePeople),
    Law("capacity-advice", check: capacityNeedsFullLink),
  ]

  /// Fifty minutes of a small audience from 20:00, with a failure at 20:32.
  private struct Evening {
    let platform: RandomPlatform
    let settings: [String]
    /// The name that `--outage` takes, and the same part for `failures`.
    let part: (name: String, keys: String)
    let length: String
    var stream: RandomStream

    init(_ trial: LawTrial) {
      var stream = RandomStream(
        StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "causes"))
      func pick<Value>(_ values: Value...) -> Value { values[stream.below(values.count)] }
      let event: RandomPlatform.Event? = pick(nil, .match)
      platform = trial.platform.with {
        ($0.event, $0.eventDay, $0.matchEveryDays, $0.matchSegment) = (event, nil, nil, "6s")
        ($0.audience, $0.hasChannel, $0.hasWeekend) = (0.3, false, false)
      }
      let (site, vendor) = (platform.sites.isEmpty ? nil : platform.name(ofSite: 0), platform.vendors.first?.name)
      let places = [site.map { ($0, "edge-site") }, vendor.map { ($0, "provider") }].compactMap(\.self)
      let place = places[stream.below(places.count)]
      part = pick(("origin", #""what":"origin""#), (place.0, #""what":"\#(place.1)","which":["\#(place.0)"]"#))
      length = pick("20s", "3min", "30min")
      settings = [
        "cdn.history=0s", "player.abr=\(pick("dash.js", "dash.js:buffer=3min", "media3", "shaka"))",
        "viewers.patience.return_share=\(pick(0, 0, 0.7))",
        "network.origin_link=\(pick("20Gbit/s", "20Gbit/s", "500Mbit/s"))",
      ]
      self.stream = stream
    }

    func run(_ trial: LawTrial, failure: String?, set more: [String] = []) throws -> CommandResults {
      let period = ["start=20:00", "duration=50min", "warmup=2min", "failures=[\(failure ?? "")]"]
      return try trial.simrun("run", platform, days: nil, set: settings + period + more)
    }

    var failure: String { #"{"at":"20:32","duration":"\#(length)",\#(part.keys)}"# }
  }

  /// An ample link loses a tenth, while viewers give up at the licence server and try again.
  private static func harmlessFailureChangesNoCount(_ trial: LawTrial) throws {
    var evening = Evening(trial)
    let settings = [
      "network.origin_link=100Gbit/s", #"viewers.startup={"license":{"mean":"350ms","failure":0.05}}"#,
      "viewers.sample_rate=1", "fidelity=\(evening.stream.chance(0.5) ? "exact" : "fast")",
    ]
    let failure = #"{"at":"20:25","duration":"20min","what":"origin-link","remaining":0.9}"#
    let runs = try [nil, failure].map { try evening.run(trial, failure: $0, set: settings) }
    for name in [
      "sessions", "left_at_startup", "left_in_stall", "people_gave_up", "people_returned", "people_lost",
      "missing_viewers_peak",
    ] {
      try trial.expect(name, runs[1].metric(name) ?? 0, equals: runs[0].metric(name) ?? 0, within: 0)
    }
    trial.expect("the people in the sentence", People(in: runs[1].output).gaveUp, atMost: 0)
  }

  /// The numbers in the sentence of a failure.
  private struct People {
    let (gaveUp, returned, lost): (Double, Double, Double)

    init(in output: String) {
      let sentence = output.firstMatch(of: #/At \d\d:\d\d, .*?(?: affected|$)/#).map { String($0.0) } ?? ""
      func count(_ pattern: Regex<(Substring, Substring)>) -> Double? {
        sentence.firstMatch(of: pattern).flatMap { Double($0.1.filter { $0 != "," }) }
      }
      lost = count(#/([\d,]+) viewers? (?:was|were) lost/#) ?? 0
      returned = count(#/([\d,]+)(?: viewers? gave up(?: \(.*?\))? but)? returned/#) ?? 0
      gaveUp = count(#/([\d,]+) viewers? gave up/#) ?? lost + returned + (count(#/([\d,]+) \w+ still away/#) ?? 0)
    }
  }

  private static func sentenceHasThePeople(_ trial: LawTrial) throws {
    let evening = Evening(trial)
    let (calm, failed) = try (evening.run(trial, failure: nil), evening.run(trial, failure: evening.failure))
    let said = People(in: failed.output)
    let weight = try failed.metric("viewer_sample_rate") ?? 1
    for (name, count) in [
      ("people_gave_up", said.gaveUp), ("people_returned", said.returned), ("people_lost", said.lost),
    ] {
      let (usual, counted) = try (calm.value(name), failed.value(name))
      // A sentence has three digits.
      trial.expect("\(name) in the sentence", count, atMost: 1.005 * counted + 1)
      // Both counts are Poisson, and each played viewer stands for several.
      let noise = 3 * (weight * (usual + counted)).squareRoot()
      trial.expect("\(name) in the sentence", count, equals: max(0, counted - usual), within: 0.005, plus: noise)
    }
  }

  private static func capacityNeedsFullLink(_ trial: LawTrial) throws {
    let evening = Evening(trial)
    // In every other seed, dash.js runs out of retries and plays its buffer, so viewers leave when the origin is back.
    let leavesLate = evening.platform.seed % 2 == 1
    let (part, length) = leavesLate ? ("origin", "20s") : (evening.part.name, evening.length)
    let late = ["cdn.history=0s", "player.abr=dash.js", "network.origin_link=20Gbit/s", "cdn.edge.disk=10GB"]
    let outage = "\(part):at=20:32,on=\(evening.platform.weekday),for=\(length)"
    let answer = try trial.simrun(
      "what-if", evening.platform, set: leavesLate ? late : evening.settings, with: ["--outage", outage, "--play"])
    let played = CommandResults(folder: "\(answer.folder)/played", output: answer.output)
    for results in [played, try evening.run(trial, failure: evening.failure)] {
      guard let advice = results.output.firstMatch(of: #/[Aa]dd (?:the )?capacity|Cause capacity/#) else { continue }
      let isFull = try results.rows("summary").contains {
        $0["configuration"] != "today"
          && ($0["metric"].hasSuffix("_full_s") && $0.number("value") > 0
            || $0["metric"] == "server_utilisation_peak" && $0.number("value") >= 0.95)
      }
      trial.expect(isFull, "an answer says '\(advice.0)', although no link and no server was full")
    }
  }
}
