import Foundation
import Testing

@Suite("Restarts, open outages and plans for unhealthy clusters")
struct ClusterWarningTests {
  private static let identifiers = ["a", "b", "c"].map { String(repeating: $0, count: 40) }
  private static let nodes = """
    \(identifiers[0]) 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460
    \(identifiers[1]) 10.0.0.2:6379@16379,cache-2 master - 0 0 2 connected 5461-10922
    \(identifiers[2]) 10.0.0.3:6379@16379 master - 0 0 3 connected 10923-16383
    """

  private func summary(killing victims: String, options: String = "") throws -> String {
    let scratch = try Scratch()
    let scenario = """
      {"name": "c", "kind": "cluster", "duration": "60s", "cluster": {"masters": 3, "keys": 100000,
       "load": {"commands": "20/s"}, "events": [{"at": "00:00:10", "action": "kill", \(victims)}]}}
      """
    _ = try scratch.write(scenario, to: "c.json")
    return try scratch.shell("simrun run c.json -j 1 --no-html \(options) 2>&1").output.unwrapped
  }

  private func plan(_ arguments: String, of nodes: String = nodes) throws -> String {
    let scratch = try Scratch()
    _ = try scratch.write(nodes, to: "nodes.txt")
    let command = "simrun cluster plan \(arguments) --from-file nodes.txt"
    return try scratch.shell("script -qec '\(command)' /dev/null < /dev/null").output.unwrapped
  }

  @Test("only a run with a restart names the default persistence")
  func persistence() throws {
    let restart = #""for": "3s""#
    #expect(try summary(killing: restart).contains("durable writes (cluster.persistence)"))
    #expect(try !summary(killing: #""masters": 1"#).contains("persistence"))
    let empty = try summary(killing: restart, options: "--set cluster.persistence=none")
    #expect(empty.contains(#/Writes \d\d acknowledged writes lost/#), "\(empty)")
    #expect(!empty.contains("Assumed"))
  }

  @Test(
    "an outage that does not end gives its cause",
    arguments: [
      ("[0, 1]", "15s", "no majority"), ("[0, 3]", "15s", "has no replica"), ("[0]", "60s", "outlasts the run"),
    ])
  func openOutage(nodes: String, timeout: String, cause: String) throws {
    let text = try summary(killing: "\"nodes\": \(nodes)", options: "--set cluster.node_timeout=\(timeout)")
    #expect(text.contains("still unavailable at the end of the run (50 s so far)"), "\(text)")
    #expect(text.contains(cause), "\(text)")
  }

  @Test("a failover ends an outage")
  func closedOutage() throws {
    #expect(try !summary(killing: #""masters": 1"#).contains("did not end"))
  }

  @Test("a plan shows short IDs with addresses, and CSV has whole IDs")
  func names() throws {
    let reshard = "reshard --slots 10 --sources aaa --to 10.0.0.2:6379"
    #expect(try plan(reshard).contains("0 9 aaaaaaaa 10.0.0.1:6379 bbbbbbbb 10.0.0.2:6379"))
    #expect(try plan(reshard + " --format csv").contains("0,9,\(Self.identifiers[0]),\(Self.identifiers[1])"))
    #expect(try plan("rebalance") == "No slot moves: the cluster is balanced")
  }

  @Test("a plan warns of a failed master and of open slots", arguments: ["rebalance", "reshard --slots 9 --to a"])
  func unhealthy(command: String) throws {
    let failed = Self.nodes.replacing("cache-2 master", with: "cache-2 master,fail")
    #expect(try plan(command, of: failed).contains("unreachable: bbbbbbbb (10.0.0.2:6379)"))
    let open = Self.nodes + " [77-<-\(Self.identifiers[0])]"
    #expect(try plan(command, of: open).contains("open (migrating or importing): 77."))
  }
}
