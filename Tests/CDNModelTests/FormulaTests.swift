import TestTiers
import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("A policy as a formula")
struct FormulaTests {
  /// The value of a formula in which every feature is 3.
  private func value(_ text: String) throws -> Double {
    let formula = try FormulaParser.compile(text)
    var stack = [Double](repeating: 0, count: formula.depth)
    stack.withUnsafeMutableBufferPointer { stack in
      guard let first = stack.baseAddress else { return }
      formula.evaluate(count: 1, stack: first) { _, column in column[0] = 3 }
    }
    return stack[0]
  }

  private func failure(_ text: String) -> FormulaParser.Failure? {
    do { _ = try FormulaParser.compile(text) } catch { return error }
    return nil
  }

  private func counts(_ policies: String, _ trace: RequestTrace, capacity: Int64) throws -> [ReplayCounts] {
    var options = CacheStudyOptions(
      policies: try PolicyRegistry.standard.choices(policies), capacities: [.absolute(capacity)])
    options.validationInterval = 1_000
    let rows = CacheStudy.rows(trace: trace, options: options)
    #expect(rows.allSatisfy { $0.status == "ok" })
    return rows.map(\.counts)
  }

  @Test(
    "operators and functions have their usual meaning",
    arguments: [
      ("1 + 2 * uses", 7), ("10 - 4 - uses", 3), ("12 / 2 / uses", 2), ("-uses ^ 2", -9), ("2 ** uses ^ 2", 512),
      ("2^-1", 0.5), ("(1 + 2) * age", 9), ("min(2, size) + max(2, size)", 5), ("if(uses >= 3, 1e1, 2e-1)", 10),
      ("if(uses != 3, 1e1, 2.5e-1)", 0.25), ("(uses < 3) + (uses <= 3) + (uses > 2) + (uses == 3)", 3),
      ("sqrt(abs(-uses * 3)) + log(1) + exp(0)", 4), ("uses # three\r\n  + .5", 3.5), ("1 / 0", .infinity),
      ("-1 / 0", -.infinity), ("min(0 / 0, 2) + max(1, 0 / 0)", 3),
    ] as [(String, Double)])
  func values(text: String, expected: Double) throws { #expect(try value(text) == expected) }

  @Test(
    "an error has its place, and a wrong name the nearest one",
    arguments: [
      ("uses * titel_rate", 1, 8, "the nearest is 'title_rate'"), ("1 +\n  lg(age)", 2, 3, "the nearest is 'log'"),
      ("(uses + 1", 1, 10, "ends where ')'"), ("uses age", 1, 6, "expected an operator"), ("", 1, 1, "ends where"),
      ("min(1)", 1, 6, "min takes 2 values"), ("1e999", 1, 1, "not a number"), ("uses \u{1B}", 1, 6, "U+1B"),
    ] as [(String, Int, Int, String)])
  func errors(text: String, line: Int, column: Int, words: String) throws {
    let found = try #require(failure(text))
    #expect(found.line == line && found.column == column && found.message.contains(words), "\(found)")
  }

  @Test("length and nesting are limited")
  func limits() throws {
    func nested(_ depth: Int) -> String {
      String(repeating: "(", count: depth) + "1" + String(repeating: ")", count: depth)
    }
    #expect(try value(nested(32)) == 1)
    for text in [nested(33), String(repeating: "-", count: 500) + "1", String(repeating: "1^", count: 500) + "1"] {
      #expect(failure(text)?.message.contains("nested at most 32") == true)
    }
    #expect(try value(String(repeating: "1+", count: 999) + "1") == 1_000)
    for text in [String(repeating: "1+", count: 1_000) + "1", String(repeating: "a", count: 1_000_000)] {
      #expect(failure(text)?.message.contains("at most 2000 characters") == true)
    }
  }

  @Test("random texts are refused, or compile to what their one-line form compiles to", .long)
  func slowTierFuzz() throws {
    let words = [
      "uses", "age", "forecast", "min", "if", "log", "(", "(", ")", ")", ",", "+", "-", "*", "**", "/", "^", "<", "=",
      "==",
      "!", "1", "0", ".", "e", "1e", "#", " ", "\n", "\r", "\u{0}", "é", "\u{301}", "0x1p", "_",
    ]
    var (random, compiled) = (TestRandom(seed: 1), 0)
    for _ in 0..<(Build.isOptimised ? 100_000 : 20_000) {
      let text = (0...random.below(9)).map { _ in words[random.below(words.count)] }.joined()
      guard let formula = try? FormulaParser.compile(text) else { continue }
      #expect(try FormulaParser.compile(formula.text).steps == formula.steps, "\(text)")
      _ = try value(text)
      compiled += 1
    }
    #expect(compiled > 200)
  }

  @Test("commas inside parentheses belong to the formula, and parameters follow it")
  func lists() throws {
    let choices = try PolicyRegistry.standard.choices("lru,score:'max(uses, 2)',samples=4,score:uses==1,fifo")
    #expect(choices.map(\.entry.description.name) == ["lru", "score:max(uses, 2)", "score:uses==1", "fifo"])
    #expect(choices[1].arguments.integer("samples") == 4)
    #expect(try CacheTier.list("score:uses*size@1%,3*score:min(uses,2)@2%").map(\.caches) == [1, 3])
    #expect(
      ["a.score", "./a", "1.5*uses", "uses/2."].map { FormulaText("score:" + $0)?.fileName } == [
        "a.score", "./a", nil, nil,
      ])
  }

  @Test("LRU as a formula comes within one point", arguments: [2_000, 20_000, 100_000] as [Int64])
  func lru(capacity: Int64) throws {
    let trace = PolicyTests.trace(seed: 3, requests: 50_000, objects: 2_000)
    let found = try counts("lru,score:-idle,score:-idle_requests", trace, capacity: capacity)
    for formula in found.dropFirst() { #expect(abs(formula.byteMissRatio - found[0].byteMissRatio) < 0.01) }
  }

  @Test("NaN is the lowest score, and the newcomer wins a tie")
  func notANumber() throws {
    let trace = RequestTrace(name: "", ids: [0, 0, 1, 1, 0], bytes: [1, 1, 1, 1, 1])
    let found = try counts("score:if(uses==1,0/0,-1e300),score:0/0", trace, capacity: 1)
    #expect(found.map(\.admittedBytes) == [1, 3] && found.map(\.misses) == [3, 3])
  }

  @Test("the formula 'forecast' is video-aware without its margin")
  func forecast() throws {
    let found = try counts("video-aware:margin=1,score:forecast,lru", VideoPolicyTests.trace(), capacity: 1_500)
    #expect(found[0] == found[1] && found[0] != found[2])
  }

  @Test(
    "each feature has the documented value",
    arguments: [
      "size == 70", "uses == 1", "age == 0", "idle == 0", "idle_requests == 0", "segment_rate == 1", "rendition == 2",
      "position == 0.955", "length == 100", "abs(file_rate - 0.01) < 1e-9", "abs(title_rate - 2) < 1e-9",
      "abs(rendition_share - 0.2) < 1e-9", "approaching == 1",
    ])
  func features(claim: String) throws {
    final class Titles: TitleLengths {
      func length(of title: Int) -> (segments: Int32, segmentSeconds: Float) { (title == 7 ? 100 : 50, 4) }
    }
    // The newcomer is stored only if the claim holds for it, and not for the resident.
    let policy = try EdgePolicy(
      "score:if(size == 70, 2 * (\(claim)) - 1, \(claim)) * if(size == 70, 1, 2),half-life=1000")
    var load = CacheLoad()
    load.titles = Titles()
    var servers = try CacheServers(CacheEquipment(), seed: 0) { _ throws(PolicyFailure) in
      try EdgeCache(policy, capacityBytes: 100, prefixShare: 0, load: load, seed: 0)
    }
    let resident = SegmentKey(title: 1, representation: 0, segment: 0)
    servers.sessionStarts(with: resident, now: 0)
    servers.admit(resident, bytes: 60, now: 0)
    servers.sessionStarts(with: SegmentKey(title: 7, representation: 0, segment: 99), now: 0)
    servers.sessionStarts(with: SegmentKey(title: 7, representation: 0, segment: 0), now: 0)
    servers.admit(SegmentKey(title: 1, representation: 0, segment: 1), bytes: 200, now: 0)
    if claim.contains("segment_rate") || claim.contains("uses") || claim.contains("file_rate") {
      _ = servers.lookup(resident, bytes: 60, now: 0)
    }
    let newcomer = SegmentKey(title: 7, representation: 2, segment: 95)
    _ = servers.lookup(newcomer, bytes: 70, now: 5_000_000_000)
    let isStored = servers.admit(newcomer, bytes: 70, now: 5_000_000_000)
    #expect(isStored)
  }
}
