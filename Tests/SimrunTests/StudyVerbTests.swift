import Foundation
import TestTiers
import Testing

@Suite("simrun compare, verify, schema")
struct StudyVerbTests {
  private let smoke = Tool.quickSmoke

  @Test("a comparison pairs replications, writes compare.csv, and fails where a threshold is met", .long)
  func slowTierCompare() throws {
    let scratch = try Scratch()
    func compare(_ condition: String, jobs: String, out: String) throws -> Tool.Result {
      try Tool.call(
        "compare", smoke, "--until", "7min", "--vary", "cdn.edge.disk=5GB,40GB", "--replications", "3", "--jobs", jobs,
        "--fail-if", condition, "--out", "\(scratch.path)/\(out)")
    }
    let fine = try compare("origin_bytes.relative_difference > 0", jobs: "1", out: "a")
    #expect(fine.status == 0, "\(fine.errors)")
    #expect(fine.output.hasPrefix("smoke: 2 designs ranked by cost, best first"))
    #expect(fine.output.contains("\nRecommended: keep today's design\n"))
    #expect(fine.output.contains(#/\n2  5GB +\$[0-9,]+ +\+[0-9.]+ % /#), "\(fine.output)")
    let bad = try compare("origin_bytes.relative_difference < 0", jobs: "2", out: "b")
    #expect(bad.status == 3)
    #expect(try scratch.tables("a") == scratch.tables("b"))
    let csv = try #require(try scratch.files("a")["compare.csv"])
    #expect(
      csv.hasPrefix(
        "metric,unit,configuration,n,mean,half_width_95,baseline,difference,difference_half_width_95,"
          + "relative_difference,variance_reduction,p_holm,component,cdn.edge.disk\n"))
  }

  @Test("an explanation beside a run of other viewers says so")
  func otherViewers() throws {
    let scratch = try Scratch()
    #expect(try Tool.call(smoke, "--until", "6min", "--quiet", "--no-html", "--out", "\(scratch.path)/a").status == 0)
    let same = try Tool.call("explain", smoke, "--against", "\(scratch.path)/a")
    #expect(same.status == 0 && same.errors.isEmpty, "\(same.errors)")
    let others = ["--set", "viewers.memberships=50000", "--against", "\(scratch.path)/a"]
    #expect(try Tool.call(["explain", smoke] + others).errors.contains("had other viewers"))
  }

  @Test("parameters of a policy may follow a comma, and a verdict names the policy as it was given")
  func policyParameters() throws {
    let result = try Tool.call(
      "compare", smoke, "--until", "6min", "--vary", "cdn.edge.policy=lru,s3fifo:small-ratio=0.2,threshold=1",
      "--replications", "2", "--metric", "origin_bytes")
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.output.contains("  s3fifo:small-ratio=0.2,threshold=1 "), "\(result.output)")
  }

  @Test("a value for a key that is varied, and a value that is varied twice, are refused")
  func lostValues() throws {
    let lost = try Tool.call("compare", smoke, "--vary", "player.abr=bola,throughput", "--set", "player.abr=dynamic")
    #expect(lost.status == 65)
    #expect(lost.errors.contains("--set player.abr=dynamic: it has no effect, because 'player.abr' is varied"))
    let twice = try Tool.call("compare", smoke, "--vary", "player.abr=bola,bola")
    #expect(twice.status == 65 && twice.errors.contains("the value 'bola' appears twice"), "\(twice.errors)")
  }

  @Test("one replication gives no interval, and the verdict says so")
  func oneReplication() throws {
    let result = try Tool.call(
      "compare", smoke, "--until", "6min", "--vary", "player.abr=bola,throughput", "--replications", "1")
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.output.contains("one replication is too few"))
    #expect(!result.output.contains("+-"))
  }

  @Test("nine configurations are answered with a recommendation and a short table, ranked by what is asked for", .long)
  func slowTierRanking() throws {
    func compare(_ options: String...) throws -> Tool.Result {
      try Tool.call(
        ["compare", smoke, "--until", "6min", "--vary", "cdn.edge.disk=5GB,10GB,40GB", "--vary"]
          + ["cdn.edge.policy=lru,s3fifo,hot-title-placement", "--replications", "2", "--no-html"] + options)
    }
    let result = try compare("--rank-by", "origin")
    #expect(result.status == 0, "\(result.errors)")
    let lines = OneScreenTests.check(result.output)
    #expect(lines[0].contains("9 designs ranked by origin traffic, best first"))
    #expect(lines[2].hasPrefix("Best so far: ") && result.output.contains("2 replications are too few"))
    let heading = try #require(lines.firstIndex { $0.contains(#/edge.disk +edge.policy +origin, /#) })
    let traffic = lines[heading + 1...heading + 9].compactMap { line in
      line.firstMatch(of: #/(?:lru|s3fifo|placement) +([0-9.]+)/#).flatMap { Double($0.1) }
    }
    #expect(traffic.count == 9 && traffic == traffic.sorted(), "\(result.output)")
    #expect(lines[2].hasSuffix(", by origin traffic") || lines[3].hasSuffix("traffic"))
    #expect(try compare("--rank-by", "sessions").errors.contains("viewers.sessions cannot be ranked"))
    #expect(try compare("--rank-by", "orgin_bytes").errors.contains("origin_bytes"))
  }

  @Test("verify finds the scenario reproducible in every way of running it")
  func verify() throws {
    let result = try Tool.call("verify", smoke, "--until", "6min")
    #expect(result.status == 0, "\(result.output)\(result.errors)")
    #expect(result.output.contains("fused multiply-add masked: identical"))
    #expect(result.output.contains("heap queue: identical"))
    #expect(!result.output.contains("DIFFERENT"))
  }

  @Test("the schema is JSON and knows the scenario's keys")
  func schema() throws {
    let result = try Tool.call("schema")
    let object = try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any]
    let properties = try #require(object?["properties"] as? [String: Any])
    for key in ["name", "duration", "viewers", "cdn", "player"] { #expect(properties[key] != nil) }
  }

  @Test("simrun alone says what it is and what to try")
  func overview() throws {
    let result = try Tool.call()
    #expect(result.status == 0)
    #expect(result.output.contains("simrun init smoke && simrun run smoke.json"))
  }
}
