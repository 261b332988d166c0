import Foundation
import TestTiers
import Testing

@Suite("Formulas, plug-ins and bounds on the command line")
struct OwnPolicyTests {
  private static let weeks =
    platform("viewers.memberships=100", "cdn.edge.disk=5GB", "cdn.history=0s") + ["--days", "1"]
  /// Fewer requests, for the tests in which a plug-in answers each of them.
  private static let fewViewers =
    platform("viewers.memberships=25", "viewers.premiere=null", "cdn.edge.disk=2GB", "cdn.history=0s")
    + ["--days", "1"]
  private static let evening =
    platform(
      "fidelity=fast", "warmup=1min", "scale.viewers=0.1", "network.origin_link=100Gbit/s",
      "network.edge_link=30Gbit/s",
      "cdn.history=10min", "failures=[]", "cdn.edge.disk=2GB", "cdn.sample_rate=3")
    + ["--until", "6min", "--shadow"]

  private static func platform(_ settings: String...) -> [String] {
    [Tool.path("scenarios/smoke.json"), "--set", "cdn.edge.prefill=empty"] + settings.flatMap { ["--set", $0] }
  }

  private let scratch: Scratch

  /// A folder with the guide's LRU class and a trace.
  init() throws {
    scratch = try Scratch()
    let guide = try String(contentsOfFile: Tool.path("docs/guides/own-policy.md"), encoding: .utf8)
    let code = try #require(guide.firstMatch(of: /(?s)```python\n(.*?)```/)?.1)
    _ = try scratch.write(String(code), to: "mine.py")
    #expect(try call("cache", "generate", "t.csv", "--requests", "20000", "--titles", "200").status == 0)
  }

  private func call(_ arguments: String...) throws -> Tool.Result { try Tool.call(arguments, in: scratch.path) }

  private func compare(_ platform: [String], repeats: Bool = false, _ arguments: String...) throws -> Tool.Result {
    try Tool.call(
      ["compare"] + platform + arguments + (repeats ? [] : ["--replications", "1"]) + ["-o", "out"], in: scratch.path)
  }

  private func records(_ text: String?) -> [[String: String]] {
    let rows = (text ?? "").split(separator: "\n").map { $0.components(separatedBy: ",") }
    return rows.dropFirst().map { Dictionary(zip(rows[0], $0)) { first, _ in first } }
  }

  /// The rows of cdn.csv for each configuration, without its name.
  private func cacheCounts() throws -> [String: [[String: String]]] {
    Dictionary(grouping: records(try scratch.files("out")["cdn.csv"])) { $0["configuration"] ?? "" }
      .mapValues { $0.map { $0.filter { $0.key != "configuration" } } }
  }

  @Test("LRU in Python has exactly the counts of the built-in one on a trace", arguments: ["none", "second-hit"])
  func trace(admission: String) throws {
    let result = try call(
      "cache", "t.csv", "--plugin", "mine.py", "--policy", "lru,plugin:mine", "--size", "10%", "--admission", admission,
      "--print", "csv")
    let rows = records(result.output).map { [$0["n_miss"], $0["miss_bytes"], $0["status"]] }
    #expect(result.status == 0 && rows.count == 2 && rows[0] == rows[1] && rows[0][2] == "ok", "\(result)")
  }

  @Test(
    "and in a run of the caches, with any equipment", .long,
    arguments: [
      ["cdn.edge.servers=1"], ["cdn.edge.prefill=popular", "cdn.edge.prefix_segments=2", "cdn.edge.servers=3"],
      ["cdn.edge.admission=second-hit", "cdn.edge.ttl=1h"],
      [#"failures=[{"at":"19:00","what":"edge-site","duration":"10min"}]"#, "start=00:00"],
    ])
  func slowTierCacheRun(settings: [String]) throws {
    let result = try compare(
      Self.fewViewers + settings.flatMap { ["--set", $0] }, repeats: settings.count == 1, "--plugin", "mine.py:LRU",
      "--vary",
      "cdn.edge.policy=lru,plugin:mine")
    #expect(result.status == 0, "\(result.errors)")
    let counts = try cacheCounts()
    #expect(counts.count == 2 && counts["cdn.edge.policy=lru"] == counts["cdn.edge.policy=plugin:mine"])
  }

  @Test("and in a shadow, also upstream", .long, arguments: ["edge", "regional"])
  func slowTierShadow(tier: String) throws {
    let result = try compare(
      Self.evening, "--set", #"cdn.regional={"count":1,"disk":"3GB","ttl":"2min","link":"100Gbit/s"}"#, "--plugin",
      "mine.py",
      "--vary", "cdn.\(tier).policy=fifo,lru,plugin:mine")
    #expect(result.status == 0, "\(result.errors)")
    let counts = try cacheCounts()
    #expect(counts.count == 3 && counts["cdn.\(tier).policy=lru"] == counts["cdn.\(tier).policy=plugin:mine"])
  }

  @Test(
    "a broken plug-in gets an error, and the other configurations finish", .long,
    arguments: [
      ("return 1 / 0", "bad.py:5: in evict: ZeroDivisionError"), ("return 12345", "evict returned 12345"),
      ("__import__('time').sleep(600)", "did not answer within 5 s"), ("__import__('os').abort()", "by signal 6"),
      ("return (", "SyntaxError"),
    ])
  func slowTierBroken(body: String, words: String) throws {
    let methods = ["__init__", "on_hit", "on_miss"].map { "    def \($0)(self, _): pass\n" }.joined()
    _ = try scratch.write("class Bad:\n\(methods)    def evict(self, _): \(body)\n", to: "bad.py")
    let timeout = body.contains("sleep") ? "5s" : "60s"
    let result = try compare(
      Self.fewViewers, repeats: body == "return 12345", "--plugin", "bad.py", "--plugin-timeout", timeout, "--vary",
      "cdn.edge.policy=plugin:bad,lru,fifo")
    #expect(result.status == 1 && result.errors.contains(words), "\(result.errors)")
    #expect(try Set(cacheCounts().keys) == ["cdn.edge.policy=lru", "cdn.edge.policy=fifo"])
    #expect(try scratch.files("out")["report.html"]?.contains("cdn.edge.policy=plugin:bad: left out") == true)
  }

  @Test(
    "any program can use the protocol, and its answers are checked",
    arguments: [
      ("skip", ""), ("store 7", "evicted object 7, which it does not hold"), ("hit", "which it does not hold"),
      ("store", "bytes in a cache of"), ("yes", "answered 'yes'"),
    ])
  func wire(answer: String, words: String) throws {
    _ = try scratch.write(
      "#!/bin/sh\necho ready\nwhile read -r kind rest; do if [ \"$kind\" = request ]; then echo \(answer); fi; done\n",
      to: "p")
    #expect(try Tool.shell("chmod +x p", in: scratch.path).status == 0)
    let result = try call(
      "cache", "t.csv", "--limit", "300", "--plugin", "p", "--policy", "plugin:p,lru", "--size", "1%", "--print", "csv")
    #expect(records(result.output)[1]["status"] == "ok")
    if words.isEmpty {
      #expect(result.status == 0 && records(result.output)[0]["n_miss"] == "300")
    } else {
      #expect(result.status == 1 && result.errors.contains(words), "\(result.errors)")
    }
  }

  @Test("a class that asks for sessions is told of each, and its requests carry the video", .long)
  func slowTierSessions() throws {
    let code = """
      from mine import LRU
      class Counting(LRU):
          def on_session(self, session):
              assert 0 <= session.segment < session.segments and session.title >= 0
              print("a session")
          def admit(self, request):
              assert request.id == request.title << 30 | request.rendition << 24 | request.segment
              return False
      """
    _ = try scratch.write(code, to: "counting.py")
    let result = try Tool.call(
      ["run"] + Self.weeks + ["--plugin", "counting.py", "--set", "cdn.edge.policy=plugin:counting", "-o", "out"]
        + ["--set", "warmup=0s", "--set", "viewers.earlier=0s", "--set", "viewers.premiere=null", "-j", "1"]
        + ["--set", "cdn.history=0s"],
      in: scratch.path)
    let summary = records(try scratch.files("out")["summary.csv"]).filter { $0["entity"] == "all" }
    func value(_ metric: String) throws -> Double {
      try #require(summary.first { $0["metric"] == metric }?["value"].flatMap(Double.init))
    }
    // A few viewers leave before their first request.
    #expect((0.9...1).contains(try Double(result.errors.ranges(of: "a session").count) / value("sessions")))
    #expect(try value("byte_hit_ratio") < 0.01)
  }

  @Test("files beside a plug-in do not replace standard modules, and its extension may be in capitals")
  func neighbours() throws {
    for name in ["signal", "random", "pkgutil"] { _ = try scratch.write("raise SystemExit(3)", to: "\(name).py") }
    try FileManager.default.moveItem(atPath: scratch.path + "/mine.py", toPath: scratch.path + "/mine.PY")
    let result = try call(
      "cache", "t.csv", "--plugin", "mine.PY", "--policy", "lru,plugin:mine", "--size", "10%", "--print", "csv")
    #expect(result.status == 0 && Set(records(result.output).map { $0["n_miss"] }).count == 1, "\(result)")
  }

  @Test("a title is the same with a no-break space")
  func noBreakSpace() throws {
    let misses = try [" ", "\u{A0}"].map { space in
      let lines = (0..<600).map {
        "\($0),o\($0 % 7)-\($0 % 5),10,film\($0 % 5 == 4 ? space : " ")\($0 % 7),\($0 % 5)\n"
      }
      _ = try scratch.write("time,id,size,title,segment\n" + lines.joined(), to: "v.csv")
      let result = try call("cache", "v.csv", "--policy", "score:length==5", "--size", "70", "--print", "csv")
      return try #require(records(result.output).first?["n_miss"])
    }
    #expect(misses[0] == misses[1])
  }

  @Test("the memory estimate counts the title tables of video-aware", .long)
  func releaseTierMemory() throws {
    let gigabytes = try ["fifo", "video-aware"].map { policy in
      let output = try call("explain", Tool.path("scenarios/ugc.json"), "--set", "cdn.edge.policy=\(policy)").output
      return try #require(output.firstMatch(of: /run_memory,([\d.]+),GB/).flatMap { Double($0.1) })
    }
    // Six sites and 600,000 titles; the measured difference is 0.2 GB.
    #expect((0.15...0.4).contains(gigabytes[1] - gigabytes[0]))
  }

  @Test("a changed plug-in is run again", .long)
  func slowTierChanged() throws {
    let arguments = Self.fewViewers + ["--plugin", "mine.py", "--vary", "cdn.edge.policy=fifo,plugin:mine"]
    _ = try compare(arguments)
    #expect(try cacheCounts()["cdn.edge.policy=fifo"] != cacheCounts()["cdn.edge.policy=plugin:mine"])
    #expect(try Tool.shell("sed -i 's/self.order.move_to_end.*/pass/' mine.py", in: scratch.path).status == 0)
    _ = try compare(arguments)
    #expect(try cacheCounts()["cdn.edge.policy=fifo"] == cacheCounts()["cdn.edge.policy=plugin:mine"])
  }

  @Test("only the command line names a program, and only for replays")
  func refusals() throws {
    let smoke = Tool.path("scenarios/smoke.json")
    for (arguments, words) in [
      (["--days", "1", "--set", "cdn.edge.policy=plugin:mine.py"], "only the option --plugin"),
      (["--plugin", "mine.py", "--set", "cdn.edge.policy=plugin:mine"], "cannot serve simulated players"),
      (["--plugin", "mine.py"], "no cache has this policy"), (["--plugin", "other.py"], "other.py"),
    ] {
      let result = try Tool.call(["run", smoke] + arguments, in: scratch.path)
      #expect(result.status != 0 && result.errors.contains(words), "\(result.errors)")
    }
  }

  @Test("a formula in a file is the same as on the command line, and an error in it has its line", .long)
  func slowTierFormulaFile() throws {
    _ = try scratch.write("\u{FEFF}# Plays\r\nsqrt(title_rate)\r\n  * rendition_share\r\n", to: "my.score")
    let policies = "cdn.edge.policy=score:my.score,score:sqrt(title_rate)*rendition_share"
    #expect(try compare(Self.weeks, "--vary", policies).status == 0)
    let counts = Array(try cacheCounts().values)
    #expect(counts.count == 2 && counts[0] == counts[1])
    _ = try scratch.write("uses\n * sise", to: "my.score")
    let result = try compare(Self.weeks, "--vary", policies)
    #expect(result.errors.contains("my.score:2:4") && result.errors.contains("'size'"), "\(result.errors)")
  }

  @Test(
    "the bounds follow the ranking, and a huge disk reaches the infinite cache", .long, arguments: [weeks, evening])
  func slowTierBounds(platform: [String]) throws {
    let platform = platform.map { $0.hasPrefix("cdn.edge.disk") ? "seed=2" : $0 }
    let result = try compare(
      platform, "--bounds", "--vary", "cdn.edge.policy=fifo,video-aware", "--vary", "cdn.edge.disk=300MB,100TB")
    #expect(result.status == 0 && result.output.contains("gap closed"), "\(result)")
    let rows = records(try scratch.files("out")["ranking.csv"])
    #expect(rows.map { $0["rank"] } == ["1", "2", "3", "4", "", "", ""])
    func row(_ name: String) throws -> [String: String] {
      try #require(rows.first { $0["configuration"]?.hasPrefix(name) == true })
    }
    func ratio(_ name: String) throws -> Double { try #require(row(name)["byte_hit_ratio"].flatMap(Double.init)) }
    let (aware, huge) = (
      "cdn.edge.policy=video-aware cdn.edge.disk=300MB", "cdn.edge.policy=video-aware cdn.edge.disk=100TB"
    )
    #expect(try ratio(aware) < ratio("offline bound") && ratio("offline bound") < ratio("infinite"))
    #expect(try (0..<(platform.contains("--shadow") ? 0.02 : 1e-9)).contains(ratio("infinite") - ratio(huge) + 1e-12))
    // LRU is the reference although it was not asked for.
    let share = try #require(row(aware)["gap_closed_share"].flatMap(Double.init))
    let (own, bound) = try (ratio(aware), ratio("offline bound"))
    #expect(try compare(platform, "--set", "cdn.edge.disk=300MB", "--vary", "cdn.edge.policy=fifo,lru").status == 0)
    let plain = records(try scratch.files("out")["ranking.csv"]).first { $0["configuration"] == "cdn.edge.policy=lru" }
    let lru = try #require(plain?["byte_hit_ratio"].flatMap(Double.init))
    #expect(abs(share - (own - lru) / (bound - lru)) < 1e-3)
  }

  @Test(
    "video-aware has the same results alone and beside others, for any number of threads, and leaves theirs alone",
    .long)
  func slowTierIndependence() throws {
    let platform = Self.weeks + ["--set", "cdn.history=6h"]
    _ = try compare(platform, "--vary", "cdn.edge.policy=s3fifo,video-aware", "-j", "1")
    let together = try cacheCounts()
    for (policy, other) in [("s3fifo", "lru"), ("video-aware", "score:approaching")] {
      try FileManager.default.removeItem(atPath: scratch.path + "/out")
      _ = try compare(platform, "--vary", "cdn.edge.policy=\(other),\(policy)", "-j", "3")
      let own = try #require(try cacheCounts()["cdn.edge.policy=\(policy)"])
      #expect(own == together["cdn.edge.policy=\(policy)"])
    }
  }

  @Test(
    "on the library video-aware misses 5 % fewer bytes than the best classic policy, and writes half as much", .long)
  func releaseTierLibrary() throws {
    let policies = ["video-aware", "lru", "s3fifo", "arc", "wtinylfu"]
    _ = try compare(
      [Tool.path("scenarios/library.json"), "--seed", "7", "--set", "scale.fraction=0.05", "--no-html"], "--vary",
      "cdn.edge.policy=" + policies.joined(separator: ","))
    let counts = try cacheCounts()
    let found = try policies.map { policy in
      let edge = try #require(counts["cdn.edge.policy=\(policy)"]?.first { $0["tier"] == "edge" })
      return try ["fetched_bytes", "disk_written_bytes"].map { try #require(edge[$0].flatMap(Double.init)) }
    }
    let best = try #require(found.dropFirst().min { $0[0] < $1[0] })
    #expect(found[0][0] <= 0.95 * best[0] && found[0][1] <= 0.5 * best[1], "\(found)")
  }

  @Test("a trace gets the bounds too, and its columns say which video an object is")
  func traceBounds() throws {
    let lines = (0..<600).map { "\($0),o\($0 % 7)-\($0 % 5),10,film\($0 % 7),hd,\($0 % 5)\n" }
    _ = try scratch.write("time,id,size,video,quality,chunk\n" + lines.joined(), to: "v.csv")
    let result = try call(
      "cache", "v.csv", "--policy", "score:length==5 + 0*position,score:-position", "--size", "70", "--bounds",
      "--print", "csv")
    let rows = records(result.output)
    #expect(rows.map { $0["policy"] }.suffix(2) == ["offline-bound", "infinite-cache"], "\(result)")
    // The first segments of the seven films stay, and each hits on all but the first of its 120 / 7 requests.
    #expect(rows[3]["miss_bytes"] == "350" && rows[2]["n_miss"] == "")
    #expect(try #require(rows[1]["n_miss"].flatMap(Int.init)) < 500)
  }
}
