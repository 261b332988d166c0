@testable import ClusterModel
@testable import ClusterStudies
import Glibc
import ReferenceData
import SimEngine
import Testing
import TextFormats

@Suite("Redirections")
struct RedirectionTests {
  @Test("every node replies at every stage of a migration as Redis does")
  func migration() throws {
    let script = try RedirectionScript(file: Reference.path("redis/migration_steps.csv"))
    let expected = try Reference.rows("redis/migration_steps.csv", ["reply"])
    let replies = try script.replies()
    #expect(replies.count == 340)
    for (index, reply) in replies.enumerated() {
      let step = script.steps[index]
      #expect(reply == expected[index][0], "\(step.stage) \(step.node) [\(step.prefix)] \(step.command)")
    }
  }

  @Test("with masters dead, nodes reply as their options say")
  func clusterDown() throws {
    let file = Reference.path("redis/clusterdown_matrix.csv")
    #expect(
      CoverageScript.isOne(file: file) && !CoverageScript.isOne(file: Reference.path("redis/migration_steps.csv")))
    let script = try CoverageScript(file: file)
    let rows = try Reference.rows("redis/clusterdown_matrix.csv", ["cluster_state", "reply"])
    #expect(rows.count == 72)
    for (index, answer) in try script.answers().enumerated() {
      #expect([answer.state, answer.reply] == rows[index], "\(script.steps[index].fields)")
    }
  }
}

@Suite("Transactions")
struct TransactionTests {
  /// Replies of one connection to one node, half-way through a migration of the slot of `{t}`, where keys `moved*` have
  /// gone; recorded from Redis 7.0.15.
  @Test(
    "ASKING holds for a whole transaction, and EXEC is judged by all its keys",
    arguments: [
      ("dst", "ASKING", "MULTI/GET {t}moved/EXEC", "OK | QUEUED | [\"val-moved\"]"),
      (
        "dst", "ASKING", "MULTI/GET {t}moved/GET {t}moved/EXEC",
        "OK | QUEUED | QUEUED | [\"val-moved\", \"val-moved\"]"
      ),
      (
        "dst", "ASKING", "MULTI/GET {t}moved/GET {t}absent/EXEC",
        "OK | QUEUED | QUEUED | -TRYAGAIN Multiple keys request during rehashing of slot"
      ),
      (
        "dst", "", "MULTI/GET {t}moved/EXEC",
        "OK | -MOVED 4574 HOST0 | -EXECABORT Transaction discarded because of previous errors."
      ),
      (
        "dst", "ASKING", "MULTI/DEL {t}absent {t}new/TYPE {t}notmoved2/INCR {t}count/EXEC",
        "OK | -TRYAGAIN Multiple keys request during rehashing of slot | QUEUED | QUEUED | "
          + "-EXECABORT Transaction discarded because of previous errors."
      ),
      (
        "src", "", "MULTI/GET {t}moved/GET {t}notmoved/EXEC",
        "OK | -ASK 4574 HOST1 | QUEUED | -EXECABORT Transaction discarded because of previous errors."
      ),
      ("src", "", "MULTI/GET {t}notmoved/DISCARD", "OK | QUEUED | OK"), ("src", "", "EXEC", "-ERR EXEC without MULTI"),
      ("src", "MULTI", "MULTI", "-ERR MULTI calls can not be nested"),
      ("dst", "ASKING", "MGET {t}moved {t}moved", "[\"val-moved\", \"val-moved\"]"),
      ("dst", "ASKING", "EXISTS {t}absent {t}absent", "0"),
      ("src", "", "EVAL \"return redis.call('get',KEYS[1])\" 1 {t}notmoved", "val-notmoved"),
      (
        "src", "", "EVAL \"return 1\" 2 {t}notmoved other", "-CROSSSLOT Keys in request don't hash to the same slot"
      ),
    ])
  func halfMoved(node: String, prefix: String, command: String, reply: String) throws {
    #expect(try replies(node: node, prefix: prefix, command: command) == [reply])
  }

  @Test(
    "SET takes conditions and expiries",
    arguments: [
      ("SET {t}notmoved a NX / GET {t}notmoved / SET {t}notmoved b xx GET", "null | val-notmoved | val-notmoved"),
      ("SET other-slot a XX / SET other-slot a NX EX 60 / SET other-slot b KEEPTTL GET", "null | OK | a"),
      ("SET own a PXAT 1 / GET own / SET own b EXAT 9999999999 / GET own", "OK | null | OK | b"),
      (
        "SET own a NX XX / SET own a EX / SET own a EX 1 PX 1",
        "-ERR syntax error | -ERR syntax error | -ERR syntax error"
      ),
      (
        "SET own a EX 0 / SET own a PX x",
        "-ERR invalid expire time in 'set' command | -ERR value is not an integer or out of range"
      ),
      ("SET {t}moved a NX", "-ASK 4574 HOST1"),
    ])
  func setOptions(command: String, reply: String) throws {
    #expect(try replies(node: "src", prefix: "", command: command) == [reply])
  }

  @Test("an expiry survives INCR, KEEPTTL and a migration, and a plain SET removes it")
  func expiry() throws {
    var cluster = try Cluster(ClusterSettings())
    let slot = HashSlot(key: "k").index
    let owner = cluster.slotOwner(slot, seenBy: 0)
    let source = try #require(owner)
    func ask(_ commands: String..., at node: Int) throws -> String {
      var connection = ClientConnection()
      return try commands.map { cluster.execute(try Command($0), at: node, on: &connection).description }.last ?? ""
    }
    for key in ["a", "b", "c"] { _ = try ask("SET {k}\(key) 1 EX 5", at: source) }
    _ = try ask("INCR {k}a", "SET {k}b 7 KEEPTTL", "SET {k}c 8", at: source)
    let target = (source + 1) % 3
    try cluster.migrate(cluster.keys(in: slot, at: source), from: source, to: target)
    try cluster.setSlot(slot, .importing(from: source), at: target)
    try cluster.setSlot(slot, .node(target), at: target)
    cluster.advance(through: cluster.now + .seconds(4))
    #expect(try ask("MGET {k}a {k}b {k}c", at: target) == #"["2", "7", "8"]"#)
    cluster.advance(through: cluster.now + .seconds(2))
    #expect(try ask("MGET {k}a {k}b {k}c", at: target) == #"[null, null, "8"]"#)
  }

  @Test("who asks a node that there is not is told which there are")
  func unknownNode() {
    let error = #expect(throws: InputError.self) { try replies(node: "a", prefix: "", command: "GET {t}moved") }
    #expect(
      error?.diagnostics.first?.suggestion == "there are src, dst, third, src_replica, dst_replica, third_replica")
  }

  /// What a node replies once half of the keys have moved.
  private func replies(node: String, prefix: String, command: String) throws -> [String] {
    // Cases run side by side, and so may other copies of the suite.
    var template = Array("/tmp/simrun-script-XXXXXX.csv".utf8CString)
    let file = try #require(fdopen(mkstemps(&template, 4), "w"))
    let path = String(decoding: template.dropLast().map(UInt8.init), as: UTF8.self)
    func quoted(_ text: String) -> String {
      let parts = text.split(separator: "\"", omittingEmptySubsequences: false)
      return "\"" + parts.joined(separator: "\"\"") + "\""
    }
    let text = "step,node,prefix_commands,command\n3,\(node),\(quoted(prefix)),\(quoted(command))\n"
    fputs(text, file)
    fclose(file)
    defer { remove(path) }
    return try RedirectionScript(file: path).replies()
  }
}
