import Foundation
import TestTiers
import Testing

@Suite("simrun what-if")
struct WhatIfTests {
  /// Two sites in two regions, a live channel, two vendors with shares and one for overflow.
  private static let service = """
    { "name": "tv", "seed": 7, "fidelity": "caches", "duration": "2d", "warmup": "1d",
      "catalog": { "titles": 50, "lengths": [{ "share": 1, "mean": "20min" }], "manifest": "none",
        "rungs": ["1Mbps", "2Mbps", "4Mbps"] },
      "live": [{ "name": "one", "segment": "6s", "latency": "24s",
        "audience": { "curve": [{ "at": "05:00", "viewers": 5 }, { "at": "20:30", "viewers": 30 }], "stay": "20min" } }],
      "viewers": { "memberships": 4000, "sessions_per_day": 1, "diurnal": "evening",
        "access": [{ "share": 1, "rate": "50Mbps" }] },
      "cdn": {
        "edge": { "disk": "20GB", "sites": [
          { "name": "north", "region": "n", "share": 0.5 }, { "name": "south", "region": "s", "share": 0.5 }] },
        "overflow": { "to": "ash" },
        "providers": [
          { "name": "oak", "share": 0.3, "contracts": [{ "per_gb": [{ "price": 0.02 }], "commitment": "10TB" }] },
          { "name": "elm", "share": 0.2, "contracts": [{ "per_gb": [{ "price": 0.01 }] }] }, { "name": "ash" }] } }
    """
  private static let options = [
    "--growth -30%", "--event 60:for=20min,on=wednesday", "--outage SITE:for=10min", "--codec av1:devices=40%",
    "--bitrates 75%", "--top-rung 1.5Mbps", "--split elm=60%", "--change cdn.edge.disk_factor=2",
  ]

  enum Platform: CaseIterable {
    case vendorsAndLive, packaged, fitted
  }

  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(Self.service, to: "tv.json")
  }

  @Test("live coalescing has no effect without own sites, also in a played outage")
  func coalescingWithoutSites() throws {
    let result = try call(
      "what-if tv.json --set cdn.edge.sites=0 --set cdn.providers.0.share=0.8 --change cdn.edge.live.coalescing=none "
        + "--outage origin:for=2min --no-html -o out")
    #expect(result.status == 0, "\(result.errors)")
    #expect((result.output + result.errors).unwrapped.contains("has no effect"))
  }

  private func call(_ line: String) throws -> Tool.Result {
    try Tool.call(line.split(separator: " ").map(String.init), in: scratch.path)
  }

  @discardableResult
  private func run(_ line: String) throws -> String {
    let result = try call(line)
    try #require(result.status == 0, "\(line): \(result.errors)")
    return result.errors + result.output
  }

  @discardableResult
  private func ask(_ options: String, about platform: Platform = .vendorsAndLive) throws -> String {
    var scenario = "tv.json"
    if platform == .packaged {
      let manifests = ["clip/master.m3u8", "media/seven-rungs.json"].map { "\"\(Tool.path("scenarios/\($0)"))\"" }
      scenario += " --set catalog.rungs=[] --set catalog.manifest=[\(manifests.joined(separator: ","))]"
    } else if platform == .fitted {
      try run("fit \(Tool.path("Tests/Fixtures/logs/muc1.log.gz")) -o fit/log.json -j 1")
      scenario = #"fit/log.json --days 2 --set cdn.providers=[{"name":"elm"}]"#
    }
    let question = options.replacing("SITE", with: platform == .fitted ? "muc1" : "south")
    return try run("what-if \(scenario) \(question) -o out -j 1")
  }

  /// One column of a table, by metric and entity.
  private func column(_ name: String, of file: String = "out/difference.csv") throws -> [String: Double] {
    let text = try String(contentsOfFile: "\(scratch.path)/\(file)", encoding: .utf8)
    let rows = text.split(separator: "\n").map { $0.components(separatedBy: ",") }
    let places = try ["metric", "entity", name].map { try #require(rows[0].firstIndex(of: $0)) }
    let pairs = rows.filter { $0.count == rows[0].count }.compactMap { row in
      Double(row[places[2]]).map { ("\(row[places[0]]) \(row[places[1]])", $0) }
    }
    return Dictionary(pairs) { first, _ in first }
  }

  private func ratio(_ key: String) throws -> Double {
    try #require(column("changed")[key]) / #require(column("today")[key])
  }

  private func expectFiguresOfPlainRuns() throws {
    for side in ["today", "changed"] {
      try run("run out/\(side).json -o \(side) -q --no-html -j 1")
      let plain = try column("value", of: "\(side)/summary.csv")
      let shown = try column(side)
      #expect(plain.keys.filter { plain[$0] != shown[$0] } == [])
    }
    #expect(try column("today") != column("changed"))
  }

  @Test("waiting and the actions are ranked by the viewing hours that they lose")
  func remedies() throws {
    let outage = "--outage oak:slow=12s,at=20:30,on=tuesday,for=20min"
    let text = try run("what-if tv.json \(outage) --top-rung 1Mbps:at=20:31 --split oak=0:at=20:31 -j 1 -o out")
    let rows = try scratch.rows("out/remedies.csv")
    let options = rows.map { $0["options"] ?? "" }
    let hours = rows.compactMap { $0["hours_lost"].flatMap(Double.init) }
    #expect(options.map { $0.contains("--split") } == [true, true, false, false], "\(options)")
    #expect(!options[0].contains("--top-rung") && hours[0] < hours[2] / 2, "\(hours)")
    #expect(text.contains("slow first bytes from oak") && !text.contains("month"), "\(text)")
  }

  @Test("an action needs a failure to act on")
  func actionWithoutFailure() throws {
    let result = try call("what-if tv.json --split oak=0:at=20:31 -o out")
    #expect(result.status != 0 && result.errors.contains("add --outage"))
  }

  @Test(
    "the shares of an action add up",
    arguments: [
      ("--split oak=80%,elm=80%:at=20:31", "160 %"),
      ("--set cdn.edge.sites=0 --set cdn.providers.0.share=0.8 --split oak=20%,elm=20%,ash=20%:at=20:31", "60 %"),
    ])
  func sharesOfAction(options: String, total: String) throws {
    let result = try call("what-if tv.json --outage oak:slow=12s,at=20:30,on=tuesday,for=5min \(options) -o out")
    #expect(result.status != 0 && result.errors.contains("add up to \(total)"), "\(result.errors)")
  }

  @Test("an action names each place once")
  func repeatedPlaceOfAction() throws {
    let outage = "--outage oak:slow=5s,at=20:30,on=tuesday,for=3min"
    let result = try call("what-if tv.json \(outage) --split oak=30%,oak=30%:at=20:31 -o out")
    #expect(result.status != 0 && result.errors.contains("'oak' is given twice"), "\(result.errors)")
  }

  @Test("an action in a failure that players never meet is refused")
  func actionInFailureOfWorkers() throws {
    let failure = #"failures=[{"at":"20:30","day":"tuesday","duration":"10min","what":"workers"}]"#
    let ingest = #"ingest={"uploads":"2/h","workers":{"count":6}}"#
    let result = try call("what-if tv.json --set \(ingest) --set \(failure) --top-rung 1Mbps:at=20:32 -o out")
    #expect(result.status != 0 && result.errors.contains("reaches the players"), "\(result.errors)")
  }

  @Test("two caps that differ only in their length have different names")
  func namesOfCaps() throws {
    let caps = "--top-rung 1Mbps:at=20:31,for=1min --top-rung 1Mbps:at=20:31,for=2min"
    let text = try run("what-if tv.json --outage oak:slow=5s,at=20:30,on=tuesday,for=3min \(caps) -j 1 -o out")
    #expect(text.contains("at 20:31 for 60 s") && text.contains("at 20:31 for 2 min"), "\(text)")
  }

  @Test("each option gives the figures of two plain runs", .long, arguments: Platform.allCases, options)
  func releaseTierEachOption(platform: Platform, option: String) throws {
    try ask(option, about: platform)
    try expectFiguresOfPlainRuns()
  }

  @Test("all options together give the figures of two plain runs", .long, arguments: Platform.allCases)
  func releaseTierAllOptions(platform: Platform) throws {
    try ask(Self.options.joined(separator: " "), about: platform)
    try expectFiguresOfPlainRuns()
  }

  @Test(
    "the traffic on demand and live follows the ladder and the codec", .long,
    arguments: [("--bitrates 75%", 0.75), ("--top-rung 2Mbps", 0.5), ("--codec av1:devices=40%,rate=0.5", 0.8)])
  func slowTierTraffic(option: String, expected: Double) throws {
    try ask(option)
    #expect(try abs(ratio("month_traffic_bytes all") - expected) < 0.025)
  }

  @Test("a codec at the same rate changes no traffic, also where lines vary", .long, arguments: 1...3)
  func slowTierEqualCodec(seed: Int) throws {
    try ask(
      #"--codec av1:devices=40%,rate=1 --set live=[] --set viewers.access=[{"share":1,"rate":"4Mbps","line":"mobile"}]"#
        + " --set seed=\(seed)")
    for metric in ["month_traffic_bytes all", "month_viewing_hours all"] {
      #expect(try abs(ratio(metric) - 1) < 0.001)
    }
  }

  @Test("the stated share of recorded sessions plays a new codec", .long)
  func slowTierRecordedCodec() throws {
    let savings = try ["40%", "100%"].map { share in
      try ask("--codec av1:devices=\(share),rate=0.5", about: .fitted)
      return try 1 - ratio("month_traffic_bytes all")
    }
    #expect(abs(savings[0] / savings[1] - 0.4) < 0.1)
  }

  @Test("the others share the rest in proportion, and the vendor for overflow stays idle")
  func split() throws {
    try ask("--split elm=60% --set live=[]")
    #expect(try abs(ratio("provider_bytes oak") - 0.5) < 0.08)
    #expect(try abs(ratio("edge_gbps all") - 0.5) < 0.08)
    #expect(try column("changed")["provider_bytes ash"] == 0)
  }

  @Test("routing by title rests on the popularity, also without own caches")
  func hotTitles() throws {
    let answer = try ask(
      #"--change cdn.hot_titles={"share":0.1,"hot":"oak","rest":"origin"} --set live=[] --set cdn.edge.owned=false"#
        + " --set catalog.popularity.exponent=0.9 --verbose"
    ).unwrapped
    #expect(answer.contains("an uncalibrated Zipf exponent of 0.9") && answer.contains("Origin peak to viewers"))
  }

  @Test("the headline names a loss of video quality that is not tolerated", arguments: [1, 50])
  func qualityLoss(tolerated: Int) throws {
    let answer = try ask("--top-rung 1.5Mbps --set live=[] --set viewers.tolerated_quality_loss=\(tolerated)").unwrapped
    #expect(answer.contains("estimated video quality falls from") == (tolerated == 1), "\(answer)")
  }

  @Test("a reused folder equals a fresh one, is no output for its own scenarios, and names its command", .long)
  func slowTierFolder() throws {
    try ask("--set live=[] --outage south:for=10min")
    try ask("--set live=[] --growth 50%")
    try run("what-if tv.json --set live=[] --growth 50% -o new -j 1")
    let (reused, fresh) = try (scratch.files("out"), scratch.files("new"))
    #expect(reused.keys.sorted() == fresh.keys.sorted())
    #expect(fresh.keys.filter { $0.hasSuffix(".csv") && fresh[$0] != reused[$0] } == [])
    #expect(try call("what-if out/changed.json --outage south -o out").errors.unwrapped.contains("is an input"))
    #expect(try scratch.files("out") == reused)
    #expect(try call("report out").errors.contains("simrun what-if tv.json"))
    try run("headroom tv.json --set live=[] -o plan -j 1")
    #expect(try call("report plan").errors.contains("simrun headroom tv.json"))
  }

  @Test(
    "players show what a cache run cannot", .long,
    arguments: [
      ("--change live.one.latency=12s --change live.one.segment=2s", "live latency falls from"),
      ("--set live=[] --change cdn.edge.disk=1GB", "start-up time rises from"),
      (
        "--set live=[] --change network.origin_link=20Mbps", "the origin link is overloaded for .*(give up|rises|falls)"
      ),
    ])
  func slowTierPlay(change: String, expected: String) throws {
    let answer = try ask("--play --set viewers.memberships=12000 \(change)").unwrapped
    #expect(try answer.contains(Regex(expected)), "\(answer)")
  }

  @Test("a region keeps its own shares")
  func regionShares() throws {
    let answer = try ask(
      #"--split elm=100% --set live=[] --set cdn.providers.0.region_shares=[{"region":"s","share":0.8}]"#)
    #expect(answer.contains("The region_shares of s stay"))
    #expect(try abs(ratio("provider_bytes oak") - 0.8 / 1.1) < 0.08)
  }

  @Test("an outage defaults to the busiest hour and day, and the answer says what viewers see", .long)
  func slowTierOutage() throws {
    let answer = try ask(
      "--outage south --play --set live=[] --set viewers.memberships=40000 --set viewers.weekly=[1,1,1,2,1,1,1] --set cdn.overflow=null"
    ).unwrapped
    #expect(answer.contains(/from (20|21):[0-5][05] on Thursday, about [0-9]+ viewers give up/), "\(answer)")
    #expect(try column("difference", of: "out/played.csv")["left_in_stall all"] ?? 0 > 0)
    #expect(try scratch.files("out")["report.html"]?.contains("Thu 18:00") == true)
  }

  @Test("the page of a cache run begins with its busiest day, and leaves out the warm-up")
  func runPage() throws {
    try run("run tv.json -o out -j 1 --set live=[] --set network.edge_link=200Mbps")
    let page = try #require(scratch.files("out")["report.html"])
    let firstChart = page.components(separatedBy: "</svg>")[0]
    for words in ["The busiest day", "capacity: 0.4 Gbit/s", "elm", "Tue 18:00"] {
      #expect(firstChart.contains(words), "\(words)")
    }
    #expect(!page.contains("Mon 18:00"))
    // The folders of earlier releases have no load.csv.
    let earlier = try scratch.shell("rm out/load.csv out/report.html && simrun report out && cat out/report.html")
      .output
    for words in ["The busiest day", "capacity: 0.4 Gbit/s", "elm"] {
      #expect(earlier.components(separatedBy: "</svg>")[0].contains(words), "\(words)")
    }
  }

  @Test("the starters match their own figures, and answer on one screen", .long, arguments: ["broadcaster", "buyer"])
  func releaseTierStarters(name: String) throws {
    let questions = try run("init \(name)").matches(of: /simrun (what-if .*)/).map { String($0.1) }
    #expect(questions.count == 5)
    for question in questions {
      let answer = try run(question)
      let lines = answer.components(separatedBy: "\n").dropLast()
      #expect(lines.count <= 24, "\(answer)")
      #expect(lines.allSatisfy { $0.count <= 100 }, "\(answer)")
      #expect(!answer.contains("differs"))
    }
  }

  @Test(
    "mistakes are refused with their option",
    arguments: [
      ("", "--growth"), ("--growth 40", "needs a percent sign"), ("--growth -100%", "is not in"),
      ("--outage sooth", "south"), ("--outage south:until=3h", "no parameter 'until'"), ("--event many", "--event"),
      ("--split elm=60%,oak=60%", "add up to 120 %"), ("--codec vvc", "vvc:rate="), ("--change seed=2", "use --set"),
      (Tool.path("scenarios/cluster-100.json"), "cluster-only"),
    ])
  func refusals(options: String, message: String) throws {
    let result = try call("what-if tv.json \(options)")
    #expect([2, 65].contains(result.status))
    #expect(result.errors.contains(message), "\(result.errors)")
  }

  @Test("an event of one viewer is named in the singular")
  func singleViewer() throws {
    #expect(try ask("--event 1:for=10min").unwrapped.contains("a live event of 1 viewer for"))
  }

  @Test("an event that overflows is played whole, with the same result from stored runs and with more jobs", .long)
  func slowTierOverflowingEvent() throws {
    let options = "--set live=[] --set network.edge_link=500Mbps --event 400:at=20:00,for=80min"
    func answer(_ further: String) throws -> String {
      try run("what-if tv.json \(options) --no-html \(further)").split(separator: "\n")
        .filter { $0.contains("20:00 to") }.joined()
    }
    let first = try answer("-j 1 -o a")
    #expect(first.contains("Median live latency, 20:00 to 21:25"))
    #expect(try answer("-j 1 -o a") == first)
    #expect(try answer("-j 2 -o b") == first)
  }

  @Test("a summary leaves out idle vendors, default limits, and the stated figures after a change")
  func plainSummary() throws {
    try run("init buyer")
    let line = "run buyer.json --days 1 --no-html -j 1"
    #expect(try run(line).contains("\nToday "))
    #expect(try !run(line + " --set catalog.rate_factor=0.5").contains("Today"))
    let summary = try run(#"run tv.json --no-html --set live=[] --set cdn.providers=[{"name":"ash"}]"#)
    #expect(!summary.contains("Vendors"))
    #expect(!summary.contains("busiest resource"))
  }

  @Test("a comparison names a varied codec, and the fitted devices beside a varied ladder", .long)
  func slowTierNames() throws {
    let line = [
      "compare tv.json --replications 1 --no-html -j 1 --set live=[] --set today.bill=1 --set catalog.heights=[360,540,720]",
      #"--set viewers.devices=[{"name":"any-540p","share":1,"height":540,"codecs":["*"]}]"#,
      #"--set catalog.codecs=[{"name":"h264"},{"name":"av1","rate":0.5,"titles":0}]"#,
    ].joined(separator: " ")
    #expect(try run(line + " --vary catalog.codecs[1].titles=1").contains("share of titles in codec av1 at 1"))
    #expect(try run(line + " --vary catalog.max_rate=1Mbps").unwrapped.contains("100 % of them capped at 540p"))
  }

  @Test("--set appends a whole item to a list, but not a single key")
  func append() throws {
    let failure = #"{"what":"origin","at":"03:21","duration":"1min"}"#
    let resolved = try run("run tv.json --dry-run --set live.1.name=two --set failures.0=\(failure)")
    #expect(resolved.contains("\"two\""))
    #expect(resolved.contains("03:21"))
    #expect(try call("run tv.json --dry-run --set cdn.edge.sites.2.disk=1TB").errors.contains("has no item"))
  }

  @Test("a vendor's share moves the others only if the sum would be refused")
  func movedShares() throws {
    let set = "run tv.json --dry-run --set cdn.providers.elm.share="
    #expect(try run(set + "0.9").contains("oak gets 10 %"))
    #expect(try !run(set + "0.6").contains("oak gets"))
    #expect(try call(set + "0.9 --set cdn.providers.oak.share=0.2").errors.contains("add up to 1.1"))
  }
}
