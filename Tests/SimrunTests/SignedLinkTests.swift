import Foundation
import TestTiers
import Testing

@Suite("Signed links keep expiring")
struct SignedLinkTests {
  private let scratch: Scratch

  private static let fit = "simrun fit edge.log --disk edge=5GB -j 1 --no-html -o m/s.json"
  private static let plan = "simrun m/s.json -j 1 --days 2 --no-html --set cdn.edge.policy=hot-title-placement -o p"
  private static let none = " --set cdn.edge.signed_links=none"
  private static let start = 1_772_409_600

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(
      #"""
      {"name": "s", "fidelity": "caches", "start": "00:00", "duration": "2d", "warmup": "1d",
       "catalog": {"titles": 400, "lengths": [{"share": 1, "mean": "1min"}], "manifest": "none", "rungs": ["4Mbps"]},
       "viewers": {"memberships": 1000, "sessions_per_day": 1, "access": [{"share": 1, "rate": "50Mbps"}]},
       "cdn": {"edge": {"disk": "1GiB", "prefill": "empty", "signed_links": ["?expires"]},
               "prices": {"egress_per_gb": 0.1, "midgress_per_gb": 1}}}
      """#, to: "s.json")
  }

  @discardableResult
  private func shell(_ script: String) throws -> String {
    let result = try scratch.shell("set -e; exec 2>&1\n" + script)
    #expect(result.status == 0, "\(result.output)")
    return result.output
  }

  /// Writes two days of an nginx with `inactive=1h`, whose viewers share the signature of each title.
  private func writeLog(_ pattern: String) throws {
    var (lines, lastUse) = ("", [String: Int]())
    for session in 0..<200 {
      let draw = session * session * 7_919 % 1_009
      let title = draw * draw / 80_000
      for segment in 0..<8 {
        let time = Self.start + session * 860 + draw % 700 + 4 * segment
        let url = pattern.replacing("FILE", with: "vod/t\(title)/r0/seg-\(segment).m4s")
          .replacing("HASH", with: "a3f9c1e7b5d2c8e4f6a0b9d3e1c7f5\(10 + title)")
          .replacing("OPAQUE", with: "Qx7Kp2ZrT4mW9bLs0vYc\(10 + title)").replacing(
            "SEGMENT", with: "seg-\(segment).m4s"
          )
          .replacing("END", with: "\(Self.start + 7 * 86_400)")
        let isHit = lastUse.updateValue(time, forKey: url).map { time - $0 <= 3_600 } ?? false
        let bytes = 900_000 + 1_000 * (8 * title + segment)
        lines += "\(time).000 10.0.0.\(session) \"GET \(url) HTTP/1.1\" 200 \(bytes) \(isHit ? "HIT" : "MISS")\n"
      }
    }
    _ = try scratch.write(lines, to: "edge.log")
  }

  /// Returns the row `Configure` of deploy.csv, and the active lines of all server files.
  @discardableResult
  private func compare(_ options: String, of file: String = "s.json") throws -> (row: String, lines: String) {
    try shell("simrun compare \(file) -q -j 1 --replications 1 --no-html -o a \(options)")
    return (try shell("grep ^Configure a/deploy.csv"), try shell("find a -name '*.conf' -exec sed '/^#/d' {} +"))
  }

  @Test(
    "fit records the signed parts of URLs",
    arguments: [
      ("/FILE?md5=HASH&expires=END", "?expires ?md5"), ("/FILE?st=HASH&e=END", "?e ?st"),
      ("/FILE?Expires=END&Signature=HASH&Key-Pair-Id=K2", "?Expires ?Key-Pair-Id ?Signature"),
      ("/FILE?X-Amz-Expires=3600&X-Amz-Signature=HASH", "?X-Amz-Expires ?X-Amz-Signature"),
      ("/FILE?hdnts=exp=END~hmac=HASH", "?hdnts"), ("/FILE?txSecret=HASH&lang=en", "?txSecret"),
      ("/hdntl=exp=END~acl=/*~hmac=HASH/FILE", "path"), ("/HASH/END/FILE", "path"), ("/HASH,END/FILE", "path"),
      ("/HASH/69a4d300/FILE", "path"), ("/eyJHASH/FILE", "path"), ("/t/OPAQUE/FILE", "path"),
      ("/FILE", ""), ("/HASH/1700000000/FILE", ""), ("/FILE?v=2&utm_source=HASH&CMCD=sid%3DHASH", ""),
    ])
  func recorded(pattern: String, parts: String) throws {
    try writeLog(pattern)
    let output = try shell(Self.fit)
    let list = try shell("cat m/s.json").firstMatch(of: /"signed_links": \[([^\]]*)\]/)?.1 ?? ""
    #expect(list.matches(of: /"([^"]*)"/).map(\.1).joined(separator: " ") == parts)
    #expect(output.contains("links       signed") == !parts.isEmpty)
  }

  @Test(
    "signatures in the path get into no file, and titles keep their names",
    arguments: [
      "/HASH,END/FILE", "/HASH/END/FILE", "/END/HASH/FILE", "/HASH/69a4d300/FILE", "/eyJHASH/FILE", "/t/OPAQUE/FILE",
    ])
  func signaturesStayOut(pattern: String) throws {
    try writeLog(pattern)
    try shell("\(Self.fit.replacing("--no-html", with: "")) > said; \(Self.plan)")
    #expect(try shell("grep -rlE 'a3f9c1e7b5|Qx7Kp2Zr' said m p || true").isEmpty)
    let plan = try scratch.rows("p/placement.csv")
    #expect(!plan.isEmpty && plan.allSatisfy { $0["path"]?.hasSuffix("/vod/\($0["title"] ?? "")/r0/seg-") == true })
  }

  @Test("a signature that is the only name of its title is masked", arguments: ["", "--cache-key host"])
  func masked(options: String) throws {
    try writeLog("/eyJHASH/r0/SEGMENT")
    #expect(try shell("\(Self.fit) \(options) > said; \(Self.plan); cat said").contains("13 seen"))
    #expect(try shell("grep -rl a3f9c1e7b5 said m p || true").isEmpty)
    #expect(try scratch.rows("p/placement.csv").allSatisfy { $0["path"] == "" })
  }

  @Test("the random ID of an asset is written only on request", arguments: ["/HASH/FILE", "/OPAQUE/r0/SEGMENT"])
  func assetIDs(pattern: String) throws {
    try writeLog(pattern)
    #expect(try !shell("\(Self.fit); cat m/titles.csv").contains(/a3f9c1e7b5|Qx7Kp2Zr/))
    #expect(try shell("\(Self.fit) --public-paths > said; cat m/titles.csv").contains(/\/(a3f9c1e7b5|Qx7Kp2Zr)/))
  }

  @Test("a plan leaves out the signed paths that an earlier release has fitted")
  func storedSignatures() throws {
    try writeLog("/HASH,END/FILE")
    let signed = "/a3f9c1e7b5d2c8e4f6a0b9d3e1c7f510/\(Self.start + 86_400)"
    let output = try shell("\(Self.fit) > said; sed -i 's,/vod/t0/,\(signed)&,' m/titles.csv; \(Self.plan)").unwrapped
    #expect(output.contains("left out for a signature in the path: 1"))
    #expect(try !shell("cat p/placement.csv").contains("a3f9c1e7b5"))
  }

  @Test(
    "without the statement, Configure gives the saving and the line to add, and no file", .long,
    arguments: [
      "", "--set 'cdn.edge.signed_links=[]'", "--vary cdn.edge.policy=lru,nginx:inactive=30d,min-uses=3",
      "--vary cdn.edge.policy=nginx:inactive=30d,min-uses=3 --vary cdn.edge.signed_links=none",
      "--vary cdn.edge.policy=varnish",
      "--set cdn.edge.policy=trafficserver",
      #"--set 'cdn.shield={"disk": "2GB"}' --vary cdn.shield.policy=lru,nginx:min-uses=2"#,
    ])
  func slowTierWithheld(options: String) throws {
    let (row, lines) = try compare(options)
    #expect(lines.isEmpty && row.contains(#"""signed_links"": ""none"""#) && !row.contains(".conf"), "\(row)")
    let saving = try scratch.rows("a/deploy.csv")[0]["saving_per_year"]
    if options.contains("--vary cdn.edge.signed_links") { return }
    #expect(try compare(options.replacing("--set 'cdn.edge.signed_links=[]'", with: "") + Self.none).lines != "")
    #expect(try scratch.rows("a/deploy.csv")[0]["saving_per_year"] == saving)
  }

  @Test("the statement survives --dry-run, and withdrawing it removes the files", .long)
  func slowTierWithdrawn() throws {
    try shell("simrun s.json --dry-run \(Self.none) > none.json")
    #expect(try compare("", of: "none.json").lines.contains("inactive=30d;"))
    #expect(try compare("").lines.isEmpty)
  }

  @Test("the line to add is never broken", .long, arguments: [60, 70, 80, 90, 100])
  func slowTierWholeLine(width: Int) throws {
    let output = try shell("COLUMNS=\(width) simrun compare s.json -j 1 --replications 1 --no-html -o a")
    #expect(output.contains(#""signed_links": "none""#))
  }

  @Test("only none is a statement")
  func otherWords() throws {
    #expect(
      try shell("simrun validate s.json --set cdn.edge.signed_links=nope || true").contains("unknown name 'nope'"))
    #expect(try shell(#"simrun s.json --dry-run --set 'cdn.edge.signed_links=["none"]'"#).contains(#"["none"]"#))
  }

  @Test("revalidation needs the statement too, because nginx renews the copy of a title that has become private", .long)
  func slowTierRevalidation() throws {
    let today = "--set cdn.edge.policy=nginx:inactive=30min --set cdn.edge.ttl=5min --set cdn.edge.revalidate=false"
    #expect(try compare(today).lines.isEmpty)
    #expect(try scratch.rows("a/deploy.csv").map { $0["step"] } == ["Configure", "Placement"])
    #expect(try compare(today + Self.none).lines.contains("proxy_cache_revalidate on;\n"))
  }

  @Test(
    "an assumed disk size is a placeholder", .long,
    arguments: [#"s/"disk": "1GiB",//"#, #"s|"disk": "1GiB",|"//disk": "assumed for sites without their own", &|"#])
  func slowTierAssumedDisk(edit: String) throws {
    try shell("sed -i '\(edit)' s.json")
    let options = "--vary cdn.edge.policy=nginx:min-uses=2,varnish,trafficserver" + Self.none
    let lines = try compare(options).lines
    #expect(lines.matches(of: /YOUR_SIZE/).count == 4 && !lines.contains(/\d{4}[mM]\b/), "\(lines)")
    #expect(try !compare("\(options) --set cdn.edge.disk=1GiB").lines.contains("YOUR_SIZE"))
    try compare(options + #" --set 'cdn.edge.sites=[{"name": "x", "disk": "2GiB"}, {"name": "y"}]'"#)
    #expect(try shell("grep -h '^[^#]' a/varnish-edge-2GiB.conf").contains(",2048m"))
    #expect(try shell("grep -h '^[^#]' a/varnish-edge-assumed-*.conf").contains(",YOUR_SIZE"))
  }

  @Test("the page of a stored comparison warns of server files that were written without the statement", .long)
  func slowTierStoredFiles() throws {
    let count = "simrun report a > log; grep -c 'serve requests that the origin refuses' a/report.html || true"
    try compare(Self.none)
    #expect(try shell(count) == "0\n")
    #expect(try shell(#"sed -i 's/"signed_links": "none"/"signed_links": []/' a/run.json; "# + count) == "1\n")
  }
}
