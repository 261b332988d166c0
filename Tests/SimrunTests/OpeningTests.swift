import Foundation
import TestTiers
import Testing

@Suite("Pages open with the answer")
struct OpeningTests {
  private func lead(_ page: String?) throws -> String {
    String(try #require(page?.firstMatch(of: #/<p class="lead">(.*?)</p>/#)).1)
  }

  private func number(_ text: Substring) -> Double { Double(text.replacing(",", with: "")) ?? .nan }

  @Test("the headline of an incident has its size, and the first chart sets its viewers against normal", .long)
  func slowTierIncident() throws {
    let scratch = try Scratch()
    let failures =
      #"[{"at": "20:08", "what": "edge-site", "which": [0], "duration": "3min"}, "#
      + #"{"at": "20:12", "what": "edge-link", "which": [3], "remaining": 0.99, "duration": "1min"}]"#
    let result = try scratch.shell(
      "simrun run \(Tool.quickSmoke) --until 14min --set viewers.premiere=null --set cdn.edge.sites=4 "
        + #"--set 'cdn.steering={"candidates": 1, "ttl": "90s"}' --set 'failures=\#(failures)' -o a"#)
    let page = try scratch.files("a")["report.html"]
    let headline = try lead(page)
    let size = try #require(
      headline.wholeMatch(
        of: #/At 20:08, edge-0 failed for 3 min: ([\d,]+) viewers were lost, and ([\d,]+) were affected\./#))
    let effects = try scratch.rows("a/effects.csv").filter { $0["failure"] == "0" }
    let lost = effects.filter { $0["metric"] == "left_for_good" }
      .reduce(0) { $0 + number($1["observed"]?[...] ?? "") - number($1["expected"]?[...] ?? "") }
    let before = try scratch.rows("a/timeseries.csv")
      .first { $0["t_s"] == "480" && $0["entity"] == "edge-0" && $0["metric"] == "concurrency" }
    #expect(abs(number(size.1) - lost) <= max(1, 0.005 * lost))
    let starts = try #require(effects.first { $0["metric"] == "left_at_startup" })
    let turnedAway = number(starts["observed"]?[...] ?? "") - number(starts["expected"]?[...] ?? "")
    #expect(abs(number(size.2) - number(before?["value"]?[...] ?? "") - turnedAway) <= 1)
    #expect(result.output.unwrapped.contains(headline.dropLast()) && result.output.contains(#/before +during/#))

    let chart = try String(contentsOfFile: "\(scratch.path)/a/charts/incident.svg", encoding: .utf8)
    for legend in ["with the failure", "normal, judging by the other sites"] {
      #expect(chart.contains(">\(legend)</text>"))
    }
    #expect(chart.contains(">edge-0 down</text>") && chart.contains(#/t-paleGrey"[^>]*><title>edge link 3/#))
    #expect(page?.contains("Shorten the failover") == true)
    #expect(page?.matches(of: #/<option data-curves/#).count == 4)
  }

  @Test("live viewers who give up at a vendor have the interval of their sample, and the page says what to do")
  func lostAtVendor() throws {
    let scratch = try Scratch()
    let scenario = """
      {"name": "final", "fidelity": "fast", "start": "20:00", "duration": "14min", "warmup": "0s",
       "live": [{"name": "final", "start": "20:00", "length": "14min", "audience": {"curve": [
         {"at": "20:00", "viewers": 0}, {"at": "20:02", "viewers": 50000}, {"at": "20:14", "viewers": 50000}]}}],
       "catalog": {"titles": 1, "manifest": "none", "rungs": ["1Mbit/s", "3Mbit/s"],
         "lengths": [{"share": 1, "mean": "45min"}]},
       "viewers": {"memberships": 0, "access": [{"share": 1, "rate": "30Mbit/s"}], "sample_rate": 100},
       "cdn": {"edge": {"sites": 0}, "providers": [{"name": "a"}, {"name": "b", "share": 0.5}]},
       "failures": [{"at": "20:09", "what": "provider", "which": ["a"], "duration": "3min"}]}
      """
    _ = try scratch.write(scenario, to: "final.json")
    let result = try scratch.shell("simrun final.json -o a")
    try #require(result.status == 0, "\(result.errors)")
    let page = try scratch.files("a")["report.html"]
    let size = try #require(
      try lead(page).firstMatch(of: #/([\d,]+) viewers (?:gave up|had a fatal error) \((?:\+-|±) (\d+) %\)/#))
    let played = number(size.1) / 100
    #expect(abs(number(size.2) - 196 / played.squareRoot()) < 1.5)
    #expect(page?.contains("Shorten the failover") == true)
  }

  @Test("the page of a service without own sites opens with its bill")
  func buyer() throws {
    let scratch = try Scratch()
    _ = try scratch.shell(
      "simrun run \(Tool.path("scenarios/vendors.json")) --days 2 --set viewers.memberships=500 -o a")
    #expect(
      try lead(scratch.files("a")["report.html"]).starts(
        with: #/Delivery costs \$[\d,.]+ a month at [a-z' ]+ prices; /#))
  }

  @Test("fit writes a page with the plays of each day, the titles as text, and what it dropped")
  func fit() throws {
    let scratch = try Scratch()
    let rows = (1...4).flatMap { day in (0..<10 * day).map { "2026-03-0\(day)T20:\(10 + $0):00Z,<b>t\($0 % 2)\n" } }
    _ = try scratch.write("time,title\n" + rows.joined() + "2026-03-02T20:00:00Z,\n", to: "views.csv")
    #expect(try scratch.shell("simrun fit views.csv -o f/s.json").output.contains("f/fit.html"))
    let page = try #require(try scratch.files("f")["fit.html"])
    #expect(try lead(page) == "100 plays of 2 titles, from 2026-03-01 to 2026-03-04.")
    for day in 1...4 { #expect(page.contains("<title>2026-03-0\(day): \(10 * day)</title>")) }
    #expect(page.contains("&lt;b&gt;t0") && !page.contains("<b>") && page.contains("1 row: no title"))
    _ = try scratch.shell("simrun fit views.csv -o f/s.json --no-html")
    #expect(try scratch.files("f")["fit.html"] == nil)
  }

  @Test("the page of --against opens with the verdict, also when it is made again", .long)
  func slowTierAgainst() throws {
    let scratch = try Scratch()
    let result = try scratch.shell(
      "simrun fit \(Tool.path("Tests/Fixtures/logs/muc1.log.gz")) -o e.json > /dev/null && "
        + "simrun run e.json --set player.abr=fixed:q=0 --against measured -o a && simrun report a")
    let verdict = try lead(scratch.files("a")["report.html"])
    #expect(verdict.contains("differ from the measurement") && result.output.unwrapped.contains(verdict))
  }
}
