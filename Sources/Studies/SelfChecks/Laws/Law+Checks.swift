import SimEngine
import TextFormats

extension Law {
  static let ofChecks: [Law] = [Law("check-like-drains", check: checkEqualsFixedDrains)]

  private static let modes = [
    ["fidelity=exact"], ["fidelity=fast", "viewers.sample_rate=1"], ["fidelity=fast", "viewers.sample_rate=3"],
    ["fidelity=caches"],
  ]

  /// The first place has a brownout of five minutes from 20:20, and the drains are computed from the documented rules.
  private static func checkEqualsFixedDrains(_ trial: LawTrial) throws {
    let question = TroubleQuestion(trial)
    var stream = RandomStream(
      StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "checks"))
    func pick<Value>(_ values: Value...) -> Value { values[stream.below(values.count)] }
    let faultS = 300
    let detectionS = pick(3, 10, 45)
    let holdS: Int? = pick(nil, nil, 40, 420)
    let (effect, limit) = pick(
      (#""slow":"6s""#, "max_delay=2s"), (#""errors":0.3"#, "max_errors=10%"), (#""errors":0.9"#, "max_errors=80%"))
    let place = #""which":["\#(question.places[0])"]"#
    let starts = holdS.map { Array(stride(from: detectionS, to: faultS, by: $0 + detectionS)) } ?? [detectionS]
    let drains = starts.map { start in
      let seconds = start % 60
      let time = "20:\(20 + start / 60):\(seconds < 10 ? "0" : "")\(seconds)"
      return #"{"at":"\#(time)","duration":"\#(holdS ?? faultS)s",\#(place),"share":0}"#
    }
    let common =
      question.plainSettings + [
        "start=20:10", "warmup=2min", "duration=22min", "cdn.history=0s", "cdn.steering.detection=\(detectionS)s",
        "cdn.steering.by=\(pick("dns", "manifest", "session"))",
        #"failures=[{"at":"20:20","duration":"\#(faultS)s","what":"\#(question.kindOfPlace)",\#(place),\#(effect)}]"#,
      ]
    let checks = ["cdn.steering.\(limit)"] + (holdS.map { ["cdn.steering.hold=\($0)s"] } ?? [])
    let fixed = ["cdn.steering.max_errors=100%", "actions=[\(drains.joined(separator: ","))]"]
    for mode in modes {
      let checked = try trial.simrun("run", question.platform, days: nil, set: common + mode + checks)
      let drained = try trial.simrun("run", question.platform, days: nil, set: common + mode + fixed)
      let name = mode.joined(separator: " and ")
      trial.expect(try checked.rows("health_checks").count == drains.count, "the number of drains differs with \(name)")
      let ofViewers = ["hours_played", "mean_bitrate_kbps", "steered_sessions"].map { ($0, "all") }
      for (metric, entity) in ofViewers + question.places.flatMap({ [("edge_gbps", $0), ("provider_gbps", $0)] }) {
        trial.expect(
          "\(metric) of \(entity) with \(name)", try checked.metric(metric, of: entity) ?? 0,
          equals: try drained.metric(metric, of: entity) ?? 0, within: 1e-6)
      }
    }
  }
}
