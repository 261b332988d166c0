import SimEngine
import TextFormats

extension Law {
  /// Bills and savings describe a running service, whatever its caches start with and whenever its events come.
  static let ofSteadyState: [Law] = [
    Law("ordinary-days", when: { !$0.sites.isEmpty }, check: negligibleEventKeepsOrdinaryDays),
    Law("own-month", check: fitKeepsOwnMonth), Law("lasting", check: savingsLast),
    Law("warm-start", check: omittedWarmUpIsEnough),
  ]

  /// The caches start empty and misses are expensive, so that any other day has another bill.
  private static func negligibleEventKeepsOrdinaryDays(_ trial: LawTrial) throws {
    let platform = trial.platform.with {
      $0.event = nil
      $0.audience = 0.25
    }
    var stream = RandomStream(
      StreamKey(seed: UInt64(platform.seed), replication: 0, entity: "swarm", purpose: "events"))
    func time() -> String {
      [stream.below(24), stream.below(60)].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: ":")
    }
    let cold = ["cdn.edge.prefill=empty", "cdn.prices.midgress_per_gb=0.2"]
    var events = [
      ("a harmless failure", #"failures=[{"at":"\#(time())","what":"edge-link","remaining":0.99,"duration":"1min"}]"#),
      ("a premiere for one viewer", #"viewers.premiere={"at":"\#(time())","sessions":1}"#),
    ]
    let show = #"live=[{"name":"show","start":"\#(time())","length":"2h","audience":{"viewers":2}}]"#
    if !platform.hasChannel { events.append(("a show for two viewers", show)) }
    let days = [1, 2, 2, 4][stream.below(4)]
    let ordinary = try trial.simrun("run", platform, days: days, set: cold).cost
    for (words, event) in events {
      let cost = try trial.simrun("run", platform, days: days, set: cold + [event]).cost
      trial.expect("the bill with \(words)", cost, equals: ordinary, within: 0.005)
    }
  }

  /// The stated hit ratio comes from the quantities of the bill, and not from the metric that `fit` matches.
  private static func fitKeepsOwnMonth(_ trial: LawTrial) throws {
    var service = smallService(of: trial)
    let original = try trial.file(service.text(indented: true), suffix: "json")
    let output = try bareComparison(of: original, trial).output
    let days = output.firstMatch(of: #/Options[ a-z]*: --days (\d+)/#).flatMap { Int($0.1) }
    func gigabytes(_ part: String, of file: String) throws -> Double {
      let run = try trial.simrun("run", file: file, days: days, set: days == nil ? ["fidelity=caches"] : [])
      return try run.rows("bill").filter { $0["part"] == part }.reduce(0) { $0 + $1.number("quantity") }
    }
    let sent = try gigabytes("egress", of: original)
    let fetched = try gigabytes("midgress", of: original)
    service["today"] = ["traffic": .text("\(Int(sent))GB"), "byte_hit_ratio": .number(1 - fetched / sent)]
    let fitted = try trial.fit(service.text(indented: true), suffix: "json").scenario
    try trial.expect("the origin traffic after fit", gigabytes("midgress", of: fitted), equals: fetched, within: 0.05)
  }

  private static func savingsLast(_ trial: LawTrial) throws {
    let file = try trial.file(smallService(of: trial).text(indented: true), suffix: "json")
    let comparison = try bareComparison(of: file, trial)
    if try comparison.warnings.contains("cold-cache") {
      return trial.remarks.append("lasting: excused by cold-cache")
    }
    let fromEmpty = ["fidelity=caches", "duration=56d", "warmup=35d", "cdn.history=0s", "cdn.edge.prefill=empty"]
    let long = try bareComparison(of: file, trial, set: fromEmpty + ["output.interval=1d"]).rows("ranking")
    let today = long.first { $0["is_scenario"] == "1" }?.number("cost_per_month") ?? .nan
    for advice in try comparison.rows("recommendation") + comparison.rows("deploy") {
      let saving = advice.number("saving_per_year")
      guard saving > 0, let design = long.first(where: { $0["configuration"] == advice["configuration"] }) else {
        continue
      }
      let lasting = 12 * (today - design.number("cost_per_month"))
      let allowed = max(0.25 * abs(lasting), advice.number("half_width_95"))
      trial.expect("the saving of \(advice["configuration"])", saving, equals: lasting, within: 0, plus: allowed)
    }
  }

  /// An evening that states no warm-up has the month of a long history, and the viewers of a run that began long before.
  private static func omittedWarmUpIsEnough(_ trial: LawTrial) throws {
    let (file, replications) = (try trial.file(evening(of: trial).text(indented: true), suffix: "json"), 4.0)
    func mean(_ metric: String, set settings: [String]) throws -> Double {
      let run = try trial.simrun("run", file: file, days: nil, set: settings, with: ["--replications", "4"])
      let rows = try run.rows("summary").filter { $0["metric"] == metric && $0["entity"] == "all" }
      trial.expect(rows.count == Int(replications), "summary.csv has \(rows.count) values of \(metric)")
      return rows.reduce(0) { $0 + $1.number("value") } / replications
    }
    let hits = try [[], ["cdn.history=56d"]].map { try mean("month_byte_hit_ratio", set: $0) }
    trial.expect("the month's hit ratio", hits[0], equals: hits[1], within: 0, plus: 0.015)
    let early = ["start=17:00", "duration=185min", "warmup=3h", "viewers.earlier=0s", "cdn.history=0s"]
    let viewers = try [[], early].map { try mean("concurrency_mean", set: $0) }
    // Concurrent viewers are a Poisson count, or a little more variable if they watch episodes.
    let noise = ((viewers[0] + viewers[1]) / replications).squareRoot()
    trial.expect("the audience at the start", viewers[0], equals: viewers[1], within: 0, plus: 3.5 * noise)
  }

  /// Five minutes of a random service, with any policy and any tiers.
  private static func evening(of trial: LawTrial) -> JSONValue {
    var stream = RandomStream(
      StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "evening"))
    func pick(_ values: JSONValue...) -> JSONValue { values[stream.below(values.count)] }
    var service = smallService(of: trial)
    let period: [(String, JSONValue)] = [
      ("fidelity", "fast"), ("start", "20:00"), ("duration", "5min"), ("warmup", "0s"),
    ]
    for (key, value) in period { service[key] = value }
    service["live"] = nil
    service["viewers"]?["memberships"] = pick(1_000, 3_000, 12_000)
    service["viewers"]?["diurnal"] = "evening"
    service["catalog"]?["releases"] = pick(.null, ["per_day": 2], ["per_day": 10])
    service["cdn"]?["edge"]?["sites"] = pick(1, 1, 3)
    service["cdn"]?["edge"]?["disk"] = pick("200GB", "500GB", "1TB", "3TB", "20TB")
    let policy = pick("lru", "lru", "fifo", "s3fifo", "nginx:inactive=30d,min-uses=3", "hot-title-placement")
    service["cdn"]?["edge"]?["policy"] = policy
    if policy == "lru" { service["cdn"]?["edge"]?["admission"] = pick("none", "second-hit", "promote") }
    service["cdn"]?["shield"] = pick(.null, .null, ["disk": "2TB"])
    return service
  }

  private static func bareComparison(of file: String, _ trial: LawTrial, set settings: [String] = []) throws
    -> CommandResults
  {
    try trial.simrun("compare", file: file, days: nil, set: settings, with: ["--replications", "1"])
  }

  /// A random service with one prefilled site, so small that weeks of it take a second.
  private static func smallService(of trial: LawTrial) -> JSONValue {
    var stream = RandomStream(
      StreamKey(seed: UInt64(trial.platform.seed), replication: 0, entity: "swarm", purpose: "service"))
    func pick(_ values: JSONValue...) -> JSONValue { values[stream.below(values.count)] }
    var service = pick(
      ["fidelity": "fast", "start": "20:00", "duration": "1h", "warmup": "10min"],
      ["fidelity": "caches", "duration": "14d", "warmup": "7d"],
      ["fidelity": "caches", "duration": "6d", "warmup": "3d"])
    service["name"] = "service"
    service["seed"] = .integer(Int64(trial.seed))
    service["catalog"] = [
      "titles": pick(1_000, 3_000), "lengths": [["share": 1, "mean": "40min"]], "manifest": "none",
      "rungs": ["1.5Mbit/s", "6Mbit/s"], "popularity": ["exponent": pick(0.8, 1, 1.2)],
    ]
    service["viewers"] = [
      "memberships": pick(1_000, 2_000), "sessions_per_day": 1, "access": [["share": 1, "rate": "50Mbit/s"]],
    ]
    service["network"] = ["edge_link": "100Gbit/s", "origin_link": "100Gbit/s", "tcp": ["header_bytes": 0]]
    let edge: JSONValue = [
      "sites": 1, "disk": pick("100GB", "200GB", "400GB", "1TB"), "policy": pick("lru", "lru", "trafficserver"),
    ]
    service["cdn"] = ["sample_rate": 97, "edge": edge, "prices": ["midgress_per_gb": 0.05, "fill_per_gb": 0.05]]
    service["live"] = pick(
      [], [["name": "show", "start": "20:15", "length": "30min", "every": "1d", "audience": ["viewers": 500]]])
    return service
  }
}
