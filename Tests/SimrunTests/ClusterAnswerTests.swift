import Foundation
import Testing

@Suite("The cluster's answers")
struct ClusterAnswerTests {
  private static let scenario = """
    {"name": "c", "kind": "cluster", "duration": "90s", "cluster": {"masters": 3, "keys": 1000000,
     "load": {"commands": "20/s"}, "events": [{"at": "00:00:10", "action": "scale-out"}]}}
    """

  /// What a command prints, with single spaces between its words.
  private func said(_ command: String) throws -> String {
    let scratch = try Scratch()
    _ = try scratch.write(Self.scenario, to: "c.json")
    return try scratch.shell(command).output.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test("a run says how long its reshard took, or that it did not finish")
  func reshard() throws {
    let finished = try said("simrun run c.json --no-html")
    #expect(
      finished.contains(#/Reshard took [34]\d(\.\d)? s, 4,096 slots migrated Clients no slot was/#), "\(finished)")
    #expect(finished.contains(#/\d MOVED/#) && finished.contains("0 acknowledged writes lost"))
  }

  @Test(
    "a reshard that outlasts the run says how far it got, and when it would end",
    arguments: [
      "cluster.pipeline=1", "cluster.migration=atomic --set cluster.key_bytes=100kB --set cluster.bandwidth=2Gbit/s",
    ])
  func unfinished(setting: String) throws {
    func value(_ metric: String, after duration: String) throws -> (seconds: Double, text: String) {
      let text = try said(
        "simrun run c.json --no-html --set \(setting) --set duration=\(duration) -o r; cat r/summary.csv")
      return (
        try #require(
          text.firstMatch(of: Regex<(Substring, Substring)>("\(metric),s,([\\d.]+)")).flatMap { Double($0.1) }), text
      )
    }
    let (left, text) = try value("cluster_reshard_left_s", after: "90s")
    #expect(text.contains(#/did not finish \([\d,]+ of 4,096 slots migrated; it would end about .* after the run/#))
    #expect(abs(try value("cluster_reshard_s", after: "5min").seconds - (80 + left)) < 1)
  }

  @Test("a scale-in names the stops of redis-cli, and the setting that avoids them")
  func scaleIn() throws {
    let run =
      "simrun run c.json --no-html --set cluster.masters=8 --set cluster.keys=1000 --set "
      + #"'cluster.events=[{"at": "00:00:10", "action": "scale-in", "masters": 4}]'"#
    let stopped = try said(run)
    #expect(
      stopped.contains("redis-cli stopped 3 times") && stopped.contains("cluster-allow-replica-migration no"),
      "\(stopped)")
    let avoided = try said(run + " --set cluster.replica_migration=false")
    #expect(
      !avoided.contains(/redis-cli|died/) && [stopped, avoided].allSatisfy { $0.contains("8,192 slots migrated") },
      "\(avoided)")
  }

  @Test("a comparison ranks reshards by their time, and rules out one that does not finish")
  func comparison() throws {
    let text = try said("simrun compare c.json --no-html --replications 2 --vary cluster.pipeline=1,10,50")
    #expect(
      text.contains("ranked by reshard time") && text.contains(#/1 50 .* 3 1 .*an unfinished reshard/#), "\(text)")
  }

  @Test("a comparison of timeouts shows their gossip and false failovers")
  func timeouts() throws {
    let text = try said(
      "simrun compare c.json --no-html --replications 2 --vary cluster.node_timeout=1s,15s "
        + "--set cluster.client_timeout=1s --set "
        + #"'cluster.events=[{"at": "00:00:10", "action": "freeze", "for": "6s"}]'"#)
    #expect(text.contains("times the gossip, and 1 false failover instead of 0; the best without any is"), "\(text)")
    #expect(text.contains("gossip false failovers"), "\(text)")
  }

  @Test("failovers open with their median and p95 on a terminal only, and the timeout takes a unit")
  func failover() throws {
    let command = "simrun cluster failover --runs 5 --node-timeout"
    let rows = try said("\(command) 2s")
    #expect(try rows.hasPrefix("run,pfail_first_ms,") && rows == said("\(command) 2000"))
    // CI hides the progress line, which appears only on a slow machine.
    let screen = try said("CI=1 script -qec '\(command) 2s' /dev/null < /dev/null")
    #expect(screen.contains(#/^Time until the slots are served again: median [34]\.?\d* s, p95/#), "\(screen)")
  }
}
