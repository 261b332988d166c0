import Foundation
import TestTiers
import Testing

@Suite("Advice for real servers")
struct DeploymentTests {
  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(
      #"""
      {"name": "s", "fidelity": "caches", "start": "00:00", "duration": "4d", "warmup": "3d",
       "catalog": {"titles": 400, "lengths": [{"share": 1, "mean": "2min"}], "manifest": "none", "rungs": ["4Mbps"]},
       "viewers": {"memberships": 1000, "sessions_per_day": 1, "access": [{"share": 1, "rate": "50Mbps"}]},
       "cdn": {"edge": {"disk": "2GiB", "prefill": "empty", "signed_links": "none"},
               "prices": {"egress_per_gb": 0.1, "midgress_per_gb": 0.1}}}
      """#, to: "s.json")
  }

  @discardableResult
  private func shell(_ script: String) throws -> String {
    let result = try scratch.shell("set -e; exec 2>&1\n" + script)
    #expect(result.status == 0, "\(result.output)")
    return result.output
  }

  /// The rows of a table without commas in its cells.
  private func rows(_ file: String) throws -> [[String: String]] {
    let lines = try shell("cat \(file)").split(separator: "\n").map { $0.components(separatedBy: ",") }
    return lines.dropFirst().map { Dictionary(uniqueKeysWithValues: zip(lines[0], $0)) }
  }

  /// Writes edge.log from a trace and the answers of a real server.
  private func writeLog(_ run: String, status: String = #"$8 > 0"#) throws {
    let folder = Tool.path("Tests/Reference/real/servers")
    try shell(
      #"""
      zcat '\#(folder)/hits/\#(run).gz' | fold -w1 > hits
      zcat '\#(folder)/\#(run.prefix { $0 != "-" }).csv.gz' | sed 1d | paste -d, - hits | awk -F, '{
        printf "%d.000 %s \"GET /vod/t%d/r%d/seg-%d.m4s HTTP/1.1\" 200 %d %s\n", 1772409600 + $1, $7, $4, $5, $6, $3,
          (\#(status) ? "HIT" : "MISS") }' > edge.log
      """#)
  }

  @Test("compare without options ranks five policies, as its printed options do, and writes safe directives", .long)
  func slowTierBareComparison() throws {
    let common = #"s.json --replications 1 --set 'cdn.edge.sites=[{"name": "a; include x; }"}]'"#
    let output = try shell("simrun compare \(common) -o a").unwrapped
    let options = try #require(output.firstMatch(of: /Options: (.*?) (warning|Report)/)).1.replacing("\\ ", with: "")
    #expect(output.contains("5 designs") && output.contains("proxy_cache_min_uses 3 and inactive=30d saves $"))
    try shell("simrun compare \(common) \(options) --no-html -o b; cmp a/ranking.csv b/ranking.csv")
    try shell("simrun report a; grep -q nginx-edge.conf a/report.html; test -s a/placement.csv")
    #expect(try !shell("cat a/nginx-edge.conf").contains("x;"))
    let lines = try shell("grep -v '^#' a/nginx-edge.conf").split(separator: "\n")
    #expect(
      lines.count == 2 && lines[0].hasSuffix("max_size=2048m inactive=30d;") && lines[1] == "proxy_cache_min_uses 3;")
    let zone = try #require(lines[0].firstMatch(of: /video:(\d+)m/)).1
    let run = "simrun s.json --no-html --set cdn.edge.policy=nginx:inactive=30d,min-uses=3,keys-zone="
    #expect(try !shell("\(run)\(zone)MiB").contains("keys_zone") && shell("\(run)64KiB").contains("keys_zone"))
  }

  @Test("a scenario's own vary comes first, and one without caches gets suggestions")
  func otherComparisons() throws {
    let own = try shell(
      #"simrun compare s.json --replications 1 --no-html --set 'vary=[{"path": "cdn.edge.disk", "values": ["1GB", "2GiB"]}]'"#
    )
    #expect(own.contains("2 designs") && !own.contains("nginx"))
    let vendors = try Tool.call("compare", Tool.path("scenarios/cluster-100.json"), in: scratch.path)
    #expect(vendors.status == 2 && vendors.errors.contains("--vary cluster."))
  }

  @Test("the plan leads from the disks at the end of a run to those of a day later", arguments: [1, 3])
  func plan(servers: Int) throws {
    let run =
      "simrun s.json -q --no-html --set cdn.edge.policy=hot-title-placement --set cdn.edge.forecaster=nightly "
      + "--set cdn.edge.servers=\(servers) --set catalog.drift=0.3"
    try shell("\(run) -o a; \(run) --set duration=5d --set warmup=4d -o b")
    let (plan, today, tomorrow) = (try rows("a/placement.csv"), try rows("a/cdn.csv")[0], try rows("b/cdn.csv")[0])
    func bytes(_ actions: String..., on server: Int? = nil) -> Int {
      plan.filter { actions.contains($0["action"] ?? "") && (server == nil || Int($0["server"] ?? "") == server) }
        .reduce(0) { $0 + (Int($1["bytes"] ?? "") ?? 0) }
    }
    #expect(
      "\(bytes("keep", "remove"))" == today["resident_bytes"] && "\(bytes("keep", "add"))" == tomorrow["resident_bytes"]
    )
    #expect(bytes("add") > 0 && "\(bytes("add"))" == tomorrow["fill_bytes"])
    for server in 0..<servers { #expect(bytes("keep", "add", on: server) <= (2 << 30) / servers) }
  }

  @Test("the plan of a record has the log's names as text, however long the run is", .long)
  func slowTierRecordedPlan() throws {
    try writeLog("small-nginx-mib32-min_uses3")
    let run = "simrun m/s.json -q --no-html --set cdn.edge.policy=hot-title-placement"
    try shell(
      """
      simrun fit edge.log --no-html -o m/s.json
      sed -i -E 's/(^|,)t1,/\\1=1+1,/' m/*.csv
      \(run) --days 4 -o a; \(run) --days 21 -o b; cmp a/placement.csv b/placement.csv
      """)
    let plan = try rows("a/placement.csv")
    #expect(plan.contains { $0["title"] == "'=1+1" && $0["rendition"] == "r2" })
    #expect(plan.allSatisfy { $0["title"]?.wholeMatch(of: /t\d+|'=1\+1/) != nil })
  }

  @Test(
    "fit recognises real servers",
    arguments: [
      ("small-nginx-mib32-min_uses3", "nginx:inactive=30d,min-uses=3"),
      ("small-nginx-mib128-inactive12h", "nginx:inactive=12h"),
      ("large-trafficserver-mib1280-ram_mib128", "trafficserver"),
    ])
  func recognition(run: String, policy: String) throws {
    try writeLog(run)
    let output = try shell("simrun fit edge.log --no-html -o m/s.json; cat m/s.json")
    #expect(output.contains("\"\(policy)\"") && !output.contains("log_mismatch"), "\(output)")
  }

  @Test("fit and compare say when no cache explains the log")
  func unknownCache() throws {
    try writeLog("small-nginx-mib32-min_uses3", status: "seen[$2]++ && $4 % 2")
    #expect(try shell("simrun fit edge.log --no-html -o m/s.json").contains("not recognised"))
    let output = try shell(
      "simrun compare m/s.json --days 2 --replications 1 --no-html --vary cdn.edge.policy=lru,fifo")
    #expect(output.unwrapped.contains("the fitted policy contradicts"))
  }

  @Test(
    "parts of a file count the bytes that were sent, and fetch the file or its slices",
    arguments: [
      "time,id,objectSize,responseSize,responseHeaderSize,rangeStart,rangeEnd\n0,a,100000,15500,500,0,-1\n"
        + "1,b,-1,9,0,-1,-1\n1,a,100000,10500,500,5000,14999\n2,a,100000,5500,500,95000,199999\n",
      "time,id,size,range\n0,a,15000,bytes=0-14999\n1,a,10000,bytes=5000-14999\n2,a,5000,bytes=95000-\n",
      "1772409600.000 /a.mp4 206 15000 bytes=0-\n1772409601.000 /a.mp4 206 10000 bytes=5000-\n"
        + "1772409602.000 /a.mp4 206 5000 bytes=95000-\n",
      "1772409600.000 /a.mp4 206 15000 bytes=0-99999\n1772409601.000 /a.mp4 206 10000 bytes=5000-99999\n"
        + "1772409602.000 /a.mp4 206 5000 bytes=95000-99999\n",
    ])
  func ranges(text: String) throws {
    _ = try scratch.write(text, to: "input")
    let format = text.hasPrefix("time") ? "" : "--log-format '$msec $uri $status $body_bytes_sent $http_range'"
    for (options, fetched) in [
      ("--size 1MB", "100000"), ("--tiers lru@1MB", "100000"), ("--size 1MB --slice 10kB", "30000"),
    ] {
      try shell("simrun cache input \(format) \(options) > out")
      let row = try #require(try rows("out").first)
      #expect([row["req_bytes"], row["miss_bytes"], row["written_bytes"]] == ["30000", fetched, fetched])
    }
  }
}
