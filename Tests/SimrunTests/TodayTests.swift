import Foundation
import TestTiers
import Testing

@Suite("Matching today's figures")
struct TodayTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  private func write(today: String, catalog: String = "", viewers: String = "", rest: String = "") throws {
    let text = """
      // My service.
      {
        "name": "s", "fidelity": "caches", "duration": "2d", "warmup": "1d", \(rest)
        "today": { \(today) },
        "catalog": {
          "titles": 300, "lengths": [{ "share": 1, "mean": "30min" }], \(catalog)
          "manifest": "none", "rungs": ["1Mbps", "3Mbps", "6Mbps"] // The "ladder" }
        },
        "viewers": {
          "memberships": 8000, "sessions_per_day": /* a guess */ 1, \(viewers)
          "access": [{ "share": 1, "rate": "50Mbps" }],
        },
        "cdn": { "edge": { "sites": "sites.csv" } }
      }
      """
    _ = try scratch.write(text, to: "s.json")
    _ = try scratch.write("name,disk\nnorth,150GB\n", to: "sites.csv")
  }

  @discardableResult
  private func call(_ command: String) throws -> String {
    let result = try scratch.shell(command)
    try #require(result.status == 0, "\(command): \(result.errors)")
    return result.output
  }

  /// The metrics of the whole platform in a run.
  private func run(_ arguments: String) throws -> [String: Double] {
    try call("simrun run \(arguments) -j 1 -q --no-html -o out")
    let rows = try scratch.rows("out/summary.csv").filter { $0["entity"] == "all" }
    return Dictionary(rows.map { ($0["metric"] ?? "", Double($0["value"] ?? "") ?? .nan) }) { first, _ in first }
  }

  private func isNear(_ value: Double?, _ wanted: Double?, _ share: Double) -> Bool {
    abs((value ?? .nan) / (wanted ?? .nan) - 1) <= share
  }

  private let figures =
    #""traffic": "200TB", "viewing_hours": 100000, "peak_traffic": "1.5Gbps", "byte_hit_ratio": 0.7"#

  @Test(
    "the month's hours are sessions times length plus the events, in every mode",
    arguments: ["", "--set fidelity=fast --set duration=5min --set warmup=0s --set cdn.history=2d"])
  func month(options: String) throws {
    let match = #""length": "2h", "start": "20:00", "day": "saturday", "every": "7d""#
    let audience = #"{"viewers": 5000, "at": "20:00", "rise": "10s", "fall": "10s", "drop_out": 0}"#
    try write(
      today: "", viewers: #""complete_share": 1, "resume_share": 0,"#,
      rest: #""live": [{"name": "cup", \#(match), "audience": \#(audience)}],"#)
    let found = try run("s.json --set catalog.lengths.0.cv=0 --set live.cup.audience.viewers=4000 \(options)")
    let onDemand: Double = 8_000 * 30 * 0.5
    let matches: Double = 30 / 7
    let hours = onDemand + matches * 8_000
    let bytesPerHour: Double = 3_600 * 6.2e6 / 8
    #expect(isNear(found["month_viewing_hours"], hours, 0.03))
    #expect(isNear(found["month_traffic_bytes"], hours * bytesPerHour, 0.05))
    #expect(isNear(found["month_peak_viewers"], 4_167, 0.05))
  }

  @Test("the matched file keeps comments and paths, stays as it is, and gives a saving its range", .long)
  func slowTierMatchedFile() throws {
    try write(today: figures)
    #expect(try call("simrun s.json --no-html").unwrapped.contains("Today the scenario differs: viewing hours -"))
    OneScreenTests.check(try call("simrun fit s.json -o new/m.json"))
    let text = try call("cat new/m.json")
    #expect(["// My service.", "/* a guess */", #"], // The "ladder" }"#, "../sites.csv"].allSatisfy(text.contains))
    #expect(try call("simrun fit new/m.json -o new/again.json > said; cat new/again.json") == text)
    // A further rung at the bottom leaves the devices capped.
    let longer = try run(#"new/m.json --set 'catalog.rungs=["300kbps", "1Mbps", "3Mbps", "6Mbps"]'"#)
    #expect(isNear(longer["month_traffic_bytes"], 200e12, 0.03))

    let output = try call("simrun compare new/m.json --vary cdn.edge.disk_factor=2 --stress -o c")
    OneScreenTests.check(output)
    #expect(output.contains("matches all 4") && output.contains("(range $") && output.contains("of 5"), "\(output)")
    #expect(!output.contains("+-") && !output.contains("exponent"))
    let row = try scratch.rows("c/recommendation.csv")[0]
    let savings = ["saving_low", "saving_per_year", "saving_high"].compactMap { Double(row[$0] ?? "") }
    #expect(savings.count == 3 && savings == savings.sorted() && savings[2] > 1.1 * savings[0])
    #expect(row["half_width_95"] == "" && row["replications"] == "1")
    try call("cp c/report.html first; simrun report c; cmp first c/report.html")

    let guess = "simrun compare new/m.json --set catalog.popularity.exponent=0.6 --vary cdn.edge.disk_factor=2 --stress"
    let guessed = try call(guess + " -v -o g").unwrapped
    #expect(guessed.contains("an uncalibrated Zipf exponent of 0.6") && guessed.contains("+-"))
    #expect(try scratch.rows("g/stress.csv").count { $0["stress"]?.hasSuffix("-exponent") == true } == 2)
  }

  @Test(
    "figures that cannot hold together are refused with the reason",
    arguments: [
      (
        #""traffic": "356TB", "viewing_hours": 100000"#, "356 TB in these hours need 7.9 Mbit/s, and the top rung has 6"
      ),
      (#""traffic": "20TB", "viewing_hours": 100000"#, "the lowest rung has 1"),
      (#""traffic": "200TB", "peak_traffic": "0.3Gbps""#, "below the mean"),
      (#""byte_hit_ratio": 0.05"#, "even equally popular titles"), ("", "states no figures"),
    ])
  func refusals(today: String, reason: String) throws {
    try write(today: today)
    let result = try scratch.shell("simrun fit s.json -o m.json")
    #expect(result.status == 65 && result.errors.unwrapped.contains(reason), "\(result.errors)")
    try call("test ! -e m.json")
  }

  @Test("without viewers on demand, the live audience is scaled", arguments: ["", #", "viewing_hours": 35700"#])
  func liveOnly(hours: String) throws {
    let text = """
      {"name": "s", "fidelity": "caches", "duration": "2d", "warmup": "1d", "today": {"traffic": "50TB"\(hours)},
       "catalog": {"manifest": "none", "rungs": ["3Mbps"], "titles": 2, "lengths": [{"share": 1, "mean": "5min"}]},
       "viewers": {"memberships": 0, "access": [{"share": 1, "rate": "50Mbps"}]},
       "live": [{"name": "tv", "audience": {"viewers": 100}}]}
      """
    _ = try scratch.write(text, to: "s.json")
    let result = try scratch.shell("simrun fit s.json -o m.json && cat m.json")
    try #require(result.status == 0, "\(result.errors)")
    // 50 TB in 720 hours are 154 Mbit/s, or some 51 viewers at 3 Mbit/s.
    let viewers = try #require(result.output.firstMatch(of: #/"audience": \{"viewers": (\d+)\}/#).flatMap { Int($0.1) })
    #expect((49...57).contains(viewers) && result.output.contains("m.json matches"), "\(result.output)")
  }

  @Test("a measured curve is only checked, and capped devices keep their players")
  func ownSettings() throws {
    try write(
      today: figures, catalog: #""popularity": {"curve": [{"top": 0.5, "share": 0.55}]},"#,
      viewers: #""devices": [{"name": "tv", "share": 2}, {"name": "web", "share": 1}],"#,
      rest: #""player": {"mix": [{"player": "media3", "share": 1, "devices": ["tv", "web"]}]},"#)
    let output = try call("simrun fit s.json -o m.json").unwrapped
    #expect(output.contains("matches 3 of 4") && output.contains("only checked: popularity is a measured curve"))
    let text = try call("cat m.json")
    #expect(!text.contains("exponent") && text.contains(#"["tv", "web", "tv-720p", "web-720p"]"#))
  }

  @Test("another currency replaces every dollar sign, and default prices are named")
  func currency() throws {
    try write(today: "")
    let command =
      "simrun compare s.json --replications 1 --set cdn.sample_rate=13 --set cdn.prices.currency=€ --vary cdn.edge.disk_factor=2 -o c"
    let output = try call(command).unwrapped
    #expect(output.contains("+- €") && !output.contains("$") && output.contains("dollars, not converted"))
    #expect(try call("simrun report c > said; cat c/*.csv c/charts/* | grep -cF '$' || true") == "0\n")
    #expect(try !call("cat c/report.html").contains(#/\$[0-9]|\[\$/#))
    #expect(try scratch.shell("simrun compare s.json --vary cdn.prices.currency=EUR").status == 65)
    #expect(try scratch.shell("simrun validate s.json --set 'cdn.prices.currency==A1'").status == 65)
  }

  @Test("between two rungs, explain has the traffic of the run, and the default player is named")
  func betweenRungs() throws {
    try write(today: "")
    let slow = "s.json --set viewers.access.0.rate=5Mbps"
    #expect(try call("simrun \(slow) -v --no-html -o out").unwrapped.contains("(player.abr)"))
    try call("simrun explain \(slow) --against out --print csv > e.csv")
    let egress = try scratch.rows("e.csv").first { $0["quantity"] == "egress" }
    #expect(isNear(Double(egress?["ratio"] ?? ""), 1, 0.02))
  }

  // MARK: - Random services

  /// Takes the figures of a random service, resets the four settings to the starter's, and fits.
  private func recover(seed: Int) throws {
    var state = UInt64(seed) &* 0x9E37_79B9_7F4A_7C15
    func draw(_ low: Double, _ high: Double) -> Double {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return low + (high - low) * Double(state >> 11) * 0x1p-53
    }
    let (hasSites, hasVendor, titles) = (seed % 3 != 1, seed % 3 != 0, Int(draw(300, 2_000)))
    let vendor = #"{"name": "v", "share": \#(hasSites ? draw(0.2, 0.6) : 1), "hit_ratio": 0.9}"#
    let live = [
      "", #"{"name": "news", "audience": {"viewers": \#(Int(draw(30, 120)))}}"#, "",
      #"{"name": "cup", "start": "\#(Int(draw(12, 22))):00", "length": "2h", "audience": {"viewers": 700}}"#,
    ][seed % 4]
    let fixed = """
      "name": "s", "seed": \(seed), "fidelity": "caches", "duration": "3d", "warmup": "1d", "live": [\(live)],
      "cdn": {
        "edge": {"sites": \(hasSites ? Int(draw(1, 4)) : 0), "disk": "\(Int(Double(titles) * draw(0.2, 0.8)))GB"},
        "providers": [\(hasVendor ? vendor : "")]
      },
      "viewers": {
        "memberships": \(Int(draw(15_000, 30_000))), "sessions_per_day": 0.8, "diurnal": "evening",
        "weekly": [1, 1, 1, 1, 1, \(draw(1, 1.4)), 1.2],
        "access": [{"share": 3, "rate": "40Mbps"}, {"share": 1, "rate": "\(Int(draw(4, 12)))Mbps", "line": "mobile"}]
      },
      "catalog": {
        "titles": \(titles), "lengths": [{"share": 1, "mean": "\(Int(draw(25, 60)))min"}],
        "popularity": {"exponent": 1}, "releases": {"per_day": \(draw(0, 3))},
        "manifest": "none", "rungs": ["500kbps", "1.5Mbps", "3Mbps", "\(Int(draw(4, 9)))Mbps"]
      }
      """
    _ = try scratch.write("{\(fixed)}", to: "s.json")
    let (sharpness, busiest) = (draw(0.5, 2), draw(18, 22))
    let truth = [
      "viewers.sessions_per_day=\(draw(0.4, 2))", "catalog.popularity.exponent=\(draw(0.6, 1.6))",
      "viewers.diurnal=\((0..<24).map { exp(sharpness * cos((Double($0) - busiest) * .pi / 12)) })",
      "catalog.heights=[240, 480, 720, 1080]",
      #"viewers.devices=[{"name": "tv", "share": 1}, {"name": "phone", "share": \#(draw(0, 2)), "height": 480}]"#,
    ]
    let real = try run("s.json " + truth.map { "--set '\($0)'" }.joined(separator: " "))
    let (hours, bytes, peak) = ("month_viewing_hours", "month_traffic_bytes", "month_peak_gbps")
    let today = """
      "viewing_hours": \(real[hours] ?? 0), "traffic": "\(Int((real[bytes] ?? 0) / 1e9))GB",
      "peak_traffic": "\(Int((real[peak] ?? 0) * 1e3))Mbps",
      "byte_hit_ratio": \(hasSites ? "\(real["month_byte_hit_ratio"] ?? 0)" : "null")
      """
    _ = try scratch.write("{\"today\": {\(today)}, \(fixed)}", to: "s.json")
    try call("simrun fit s.json -j 1 -o m.json")
    let found = try run("m.json")
    for (metric, share) in [(hours, 0.02), (bytes, 0.02), (peak, 0.05)] {
      #expect(isNear(found[metric], real[metric], share), "\(metric)")
    }
    if hasSites { #expect(abs((found["month_byte_hit_ratio"] ?? 0) - (real["month_byte_hit_ratio"] ?? 1)) <= 0.01) }
  }

  @Test("a random service is recovered from its figures", .long, arguments: [1, 11])
  func slowTierRandomServices(seed: Int) throws { try recover(seed: seed) }

  @Test("so are more of them", .long, arguments: (2...20).filter { $0 != 11 })
  func releaseTierRandomServices(seed: Int) throws { try recover(seed: seed) }
}
