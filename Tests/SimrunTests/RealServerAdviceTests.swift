import Foundation
import TestTiers
import Testing

@Suite("From a log with expiry and tokens to directives and plans")
struct RealServerAdviceTests {
  private let scratch: Scratch

  private static let fit = "simrun fit edge.log --disk edge=300MB --no-html -o m/s.json"
  private static let compare =
    "simrun compare m/s.json -j 1 --days 4 --replications 1 --no-html -o a --set cdn.edge.signed_links=none"
  private static let plan = "simrun m/s.json -j 1 --days 2 --no-html --set cdn.edge.policy=hot-title-placement -o p"

  init() throws { scratch = try Scratch() }

  @discardableResult
  private func shell(_ script: String) throws -> String {
    let result = try scratch.shell("set -e; exec 2>&1\n" + script)
    #expect(result.status == 0, "\(result.output)")
    return result.output
  }

  /// Writes four days of an LRU of 300 segments, whose copies expire after six hours.
  private func writeLog(
    firstDay: Int = 0, expired: String = "EXPIRED", keyHasQuery: Bool = true,
    path: (_ title: Int, _ rung: Int, _ segment: Int) -> String = { "/vod/t\($0)/r\($1)/seg-\($2).m4s" },
    query: (_ session: Int) -> String = { _ in "" }
  ) throws {
    var cache: [(key: String, fetched: Int)] = []
    var lines = ""
    for session in 60 * firstDay..<60 * (firstDay + 4) {
      let draw = session * session * 7_919 % 1_009
      let title = draw * draw / 25_000
      let rung = title % 2 == 0 && session % 3 > 0 ? 1 : 0
      for segment in 0..<12 {
        let time = 1_772_409_600 + session * 1_439 + 4 * segment
        let url = path(title, rung, segment) + query(session)
        let key = keyHasQuery ? url : path(title, rung, segment)
        let fetched = cache.firstIndex { $0.key == key }.map { cache.remove(at: $0).fetched }
        let status = fetched.map { time - $0 > 21_600 ? expired : "HIT" } ?? "MISS"
        cache = cache.suffix(299) + [(key, status == "HIT" ? fetched ?? time : time)]
        let client = "10.0.\(session / 250).\(session % 250)"
        lines += "\(time).000 \(client) \"GET \(url) HTTP/1.1\" 200 \(900_000 + rung * 300_000) \(status)\n"
      }
    }
    _ = try scratch.write(lines, to: "edge.log")
  }

  private static func mixedQuery(_ session: Int) -> String {
    "?v=2" + ["&token=a\(session)", "&CMCD=sid%3D%22\(session)%22", "", ""][session % 4]
  }

  /// The paths of the plan's rows with some actions.
  private func paths(_ actions: String) throws -> Set<Substring> {
    Set(try shell("awk -F, '$5 ~ /\(actions)/ { print $7 }' p/placement.csv").split(separator: "\n"))
  }

  @Test("expiry is no eviction", arguments: [("EXPIRED", false), ("STALE", false), ("REVALIDATED", true)])
  func expiry(status: String, revalidates: Bool) throws {
    try writeLog(expired: status)
    let scenario = try shell("\(Self.fit) > said; cat m/s.json")
    #expect(scenario.contains(#""ttl": "6h""#))
    #expect(scenario.contains(#""revalidate": \#(revalidates)"#))
    #expect(!scenario.contains("inactive"))
  }

  @Test("a query is blamed only if it never hits", arguments: [false, true])
  func queries(keyHasQuery: Bool) throws {
    try writeLog(keyHasQuery: keyHasQuery, query: Self.mixedQuery)
    let output = try shell("\(Self.fit); cat m/s.json")
    #expect(output.matches(of: /"(cmcd|token)": 0\.2/).count == (keyHasQuery ? 2 : 0))
    #expect(!output.contains("not recognised"))
  }

  @Test("a log in which every session has a token does not put its status column in doubt")
  func onlyTokens() throws {
    try writeLog(query: { "?token=a\($0)" })
    let output = try shell(Self.fit)
    #expect(output.contains("100 % of the traffic never hits"))
    #expect(!output.contains("--columns") && !output.contains("stores nothing"))
  }

  @Test("a stale response that starts no fetch is a hit", arguments: ["UPDATING", "HIT-STALE", "stale"])
  func staleHits(status: String) throws {
    try writeLog(expired: status)
    #expect(try !shell("\(Self.fit) > said; cat m/s.json").contains(#""ttl""#))
  }

  @Test("a cache that stores nothing is named, its queries are not blamed, and no policy hits", .long)
  func slowTierNothingStored() throws {
    try writeLog(query: Self.mixedQuery)
    let output = try shell("sed -i -E 's/HIT|EXPIRED/MISS/' edge.log; \(Self.fit)").unwrapped
    #expect(output.contains("the cache stores nothing") && output.matches(of: /warning/).count == 1)
    #expect(!output.contains("never hits") && !output.contains("not in the log"))
    #expect(try shell(Self.compare).contains("no directive helps"))
    let ratios = try shell("grep ,all,byte_hit_ratio, a/summary.csv").split(separator: "\n")
    #expect(ratios.count == 5 && ratios.allSatisfy { $0.contains(/byte_hit_ratio,+0(,|$)/) })
  }

  @Test("a site that stores nothing leaves the others their disks")
  func oneSiteStoresNothing() throws {
    try writeLog()
    let output = try shell(
      "sed -E 's/HIT|EXPIRED/MISS/; s/ 10/ 11/' edge.log > bad.log; \(Self.fit) bad.log; cat m/sites.csv")
    #expect(output.contains("edge,0.5,300MB") && output.contains("bad,0.5,0B") && !output.contains("not recognised"))
  }

  @Test(
    "quiet hours at the ends of a log belong to its days, and busy ones do not",
    arguments: [("h >= 5", true), ("h >= 2 && h < 22", true), ("t < 90", false), ("t < 30 || t > 45 && t < 90", false)])
  func wholeDays(kept: String, isWhole: Bool) throws {
    try writeLog()
    try shell("awk '{ t = ($1 - 1772409600) / 3600; h = t % 24 } \(kept)' edge.log > cut; mv cut edge.log")
    let scenario = try shell("\(Self.fit) > said; cat m/s.json")
    #expect(scenario.contains(#""length": "4d""#) == isWhole)
    #expect(scenario.contains(#""start": "00:00"#))
  }

  private func activeLines(_ files: String) throws -> String { try shell("sed '/^#/d; /^$/d' a/\(files).conf") }

  @Test("each change of the key is a comment with its own saving", .long)
  func slowTierDirectives() throws {
    try writeLog(query: Self.mixedQuery)
    let output = try shell("\(Self.fit); \(Self.compare)").unwrapped
    let steps = try shell("cat a/deploy.csv")
    let saving = /a cache key without (?:it|them) saves another \$([0-9.]+) a year/
    let amounts = steps.matches(of: saving).compactMap { Double($0.1) }
    #expect(amounts.count == 2, "\(steps)")
    // The terminal has only the steps that save at least 0.1 % of the bill.
    let bill = try #require(Double(try scratch.rows("a/recommendation.csv")[0]["reference_cost_per_month"] ?? ""))
    let least: Double = 0.001 * 12 * bill
    #expect(output.matches(of: saving).count == amounts.count { $0 >= least }, "\(amounts) of \(bill)")
    #expect(steps.contains(/Configure,.*revalidate=true.*cmcd=0\.2.*token=0\.2/))
    #expect(steps.contains(/CMCD,.*cmcd=0[^.].*token=0\.2/))
    #expect(
      try activeLines("nginx-edge-location")
        == "proxy_cache_lock on;\nproxy_cache_revalidate on;\nproxy_ignore_client_abort on;\n")
    let location = try shell("cat a/nginx-edge-location.conf")
    #expect(location.contains("\n# proxy_cache_key $scheme$proxy_host$uri?v=$arg_v;"))
    #expect(location.matches(of: /ONLY IF the edge checks access itself/).count == 2)
  }

  @Test(
    "no server gets an active key or lifetime, or the saving of one", .long,
    arguments: ["session_keys.cmcd=0", "ttl=9d"])
  func slowTierKeyAndLifetime(change: String) throws {
    try writeLog(query: Self.mixedQuery)
    let designs = "--vary cdn.edge.policy=nginx:min-uses=2,varnish,trafficserver --vary cdn.edge.\(change)"
    #expect(try shell("\(Self.fit); \(Self.compare) \(designs)").unwrapped.contains("has an unknown saving"))
    #expect(try !activeLines("*").contains(/proxy_cache |_key|_valid|CMCD|ttl|revalidate/))
    #expect(try shell("grep -l 'A hit skips the origin' a/*.conf | wc -l") == "5\n")
  }

  @Test(
    "with a token that all viewers share for a day, only --vary changes the admission", .long,
    arguments: ["lru", "nginx:inactive=1h", "nginx:inactive=1h,min-uses=2", "trafficserver"])
  func slowTierDailyTokens(policy: String) throws {
    try writeLog(query: { "?token=a\($0 / 60)" })
    let compare = "\(Self.compare) --set cdn.edge.policy=\(policy)"
    try shell("\(Self.fit); \(compare)")
    let lines = try shell("find a -name '*.conf' -exec sed '/^#/d' {} +")
    let rules = lines.matches(of: /min_uses \d|cache_promote|inactive=\w+/).map { String($0.output) }
    let kept: Set = ["inactive=30d", "inactive=365d", policy.hasSuffix("=2") ? "min_uses 2" : ""]
    #expect(kept.isSuperset(of: rules), "\(lines)")
    try shell("\(Self.compare) --vary cdn.edge.policy=nginx:min-uses=4; grep -q 'caution: if viewers' a/deploy.csv")
    #expect(try activeLines("nginx-edge-location").contains("proxy_cache_min_uses 4;"))
  }

  @Test("a far worse design that ran only once is not marked as a contender", .long)
  func slowTierUnrepeatedDesigns() throws {
    try writeLog(query: Self.mixedQuery)
    let compare = Self.compare.replacing("--replications 1", with: "--set cdn.prices.midgress_per_gb=0.09")
    let rows = try shell("\(Self.fit) > said; \(compare)").split(separator: "\n").filter {
      $0.contains(/\s0\.2\d+ +\$/)
    }
    #expect(rows.count == 3 && !rows.contains { $0.contains("*") }, "\(rows)")
  }

  @Test("Traffic Server is offered cache_promote, and Varnish gets a file", .long)
  func slowTierOtherServers() throws {
    try writeLog()
    try shell(
      "\(Self.fit); \(Self.compare) --set cdn.edge.policy=trafficserver; grep -q admission=promote a/ranking.csv")
    let options = try shell("\(Self.compare) -q --vary cdn.edge.policy=lru,varnish; cat a/varnish-edge.conf")
    #expect(options.contains("\n-s file,YOUR_PATH,"))
  }

  @Test("a plan continues the night before, and replaces one for the same night", .long, arguments: [1, 3])
  func slowTierNights(servers: Int) throws {
    let plan = "\(Self.plan) --set cdn.edge.servers=\(servers)"
    try writeLog()
    try shell("\(Self.fit); \(plan)")
    #expect(try paths("keep|remove").isEmpty)
    let first = try paths("add")
    try writeLog(firstDay: 2)
    try shell("\(Self.fit); \(plan)")
    #expect(try paths("keep|remove") == first)
    #expect(try paths("add").isDisjoint(with: first))
    #expect(try 2 * paths("keep").count > first.count)
    #expect(try shell("grep -A3 previous_plan p/run.json").contains(#""night": "2026-03-06""#))
    try shell("cp p/placement.csv second; \(plan); cmp second p/placement.csv")
  }

  @Test("an edited plan gives the same next plan, or a message that names the cell")
  func editedPlan() throws {
    try writeLog()
    try shell("\(Self.fit); \(Self.plan); sed s/,add,/,keep,/ p/placement.csv > kept.csv; cp p/placement.csv added.csv")
    func replan(_ file: String, edit: String) throws -> String {
      try shell("sed '\(edit)' \(file) > p/placement.csv; \(Self.plan) -q --force || true").unwrapped
    }
    let respelled = "2s/^edge/EDGE/; 3s/,keep,/,Keep,/; s/2026-03-06/6 Mar 2026/"
    for file in ["kept.csv", "added.csv"] {
      _ = try replan(file, edit: "")
      let clean = try shell("cat p/placement.csv")
      #expect(try !replan(file, edit: respelled).contains("previous plan"))
      #expect(try shell("cat p/placement.csv") == clean)
    }
    for (edit, message) in [
      ("2s/^edge/edgy/", "placement.csv:2 (column 1): the previous plan has the unknown site 'edgy'"),
      ("2s/vod/VOD/", "'/VOD/t0/r0/seg-' of the previous plan is now '/vod/t0/r0/seg-'"),
      ("s,2026-03-06,06/03/2026,", "'06/03/2026' is ambiguous"), ("s/2026-03-06/46087/", "'46087' is not a date"),
      ("$s/2026-03-06//", "the night differs"),
    ] {
      let output = try replan("kept.csv", edit: edit)
      #expect(output.contains(message))
    }
  }

  @Test("paths are decoded, safe, and only those that were delivered")
  func plannedPaths() throws {
    let names = [0: "a%20b", 3: "%2e%2e", 5: "x%0Ay"]
    try writeLog(path: { "/vod/\(names[$0] ?? "t\($0)")/r\($1)/seg-\($2).m4s" }, query: { "?token=a\($0)" })
    let redirect = #"1772409900.000 10.9.9.9 "GET /vod/t1/r1/seg-0.m4s HTTP/1.1" 302 150 MISS"#
    let output = try shell("echo '\(redirect)' >> edge.log; \(Self.fit); \(Self.plan) --set cdn.edge.disk_factor=9")
    let planned = try paths("add")
    #expect(planned.contains("/vod/a b/r1/seg-"))
    #expect(planned.allSatisfy { $0.wholeMatch(of: #//vod/(a b/r.|t\d*[02468]/r1|t\d+/r0)/seg-/#) != nil })
    #expect(output.unwrapped.contains("control characters in the path: 2"))
  }

  @Test("renditions that share a prefix get no path")
  func sharedPrefix() throws {
    try writeLog(path: { "/vod/t\($0)/seg-\($2)-r\($1).ts" })
    let output = try shell("\(Self.fit) --url '/vod/{title}/seg-{segment}-{rendition}.ts'; \(Self.plan)")
    #expect(output.unwrapped.contains("no path could be derived"))
    #expect(try paths("add").isEmpty)
  }

  @Test(
    "below min-uses, nginx fetches only the range",
    arguments: [
      ("--size 1MB --policy nginx:min-uses=3", "30000,125000"), ("--size 1MB --policy nginx", "30000,100000"),
      ("--size 1MB --policy nginx:min-uses=3 --slice 10kB", "30000,50000"),
      ("--tiers nginx:min-uses=3@1MB,lru@1MB", "125000,100000"),
    ])
  func ranges(options: String, sentAndFetched: String) throws {
    let requests = "0,a,15000,bytes=0-14999\n1,a,10000,bytes=5000-14999\n2,a,5000,bytes=95000-\n"
    _ = try scratch.write("time,id,size,range\n" + requests, to: "input")
    #expect(try shell("simrun cache input \(options)").contains(",\(sentAndFetched),"))
  }
}
