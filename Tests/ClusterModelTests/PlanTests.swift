@testable import ClusterModel
@testable import ClusterStudies
import SimEngine
import Testing
import TextFormats

@Suite("Slot plans")
struct PlanTests {
  @Test("fewer than three masters are refused", arguments: [-1, 0, 2, 16385])
  func refusals(masters: Int) {
    #expect(throws: PlanRefusal.self) { try SlotAllocation.ranges(masters: masters) }
  }

  @Test("any number of masters share all slots without gap", arguments: [3, 4, 17, 100, 333, 1000, 4097])
  func coverage(masters: Int) throws {
    let ranges = try SlotAllocation.ranges(masters: masters)
    #expect(ranges.count == masters)
    #expect(ranges.flatMap(Array.init) == Array(0..<16384))
  }

  @Test("a reshard moves what was asked, from every source by its share, lowest slots first")
  func reshard() throws {
    var layout = try ClusterLayout(masters: 3)
    let plan = try SlotPlan(resharding: layout.owners, count: 100, to: 2, from: [0, 1])
    #expect(plan.moves.count == 100)
    #expect(plan.ranges.map(\.slots) == [0...48, 5461...5511])
    plan.apply(to: &layout.owners)
    #expect(layout.owners.map(\.slots.count) == [5412, 5411, 5561])
  }

  @Test("impossible reshards are refused with the reason")
  func reshardRefusals() throws {
    let owners = try ClusterLayout(masters: 3).owners
    #expect(throws: PlanRefusal.self) { try SlotPlan(resharding: owners, count: 0, to: 0) }
    #expect(throws: PlanRefusal.self) { try SlotPlan(resharding: owners, count: 10_924, to: 0) }
    #expect(throws: PlanRefusal.self) { try SlotPlan(resharding: owners, count: 1, to: 0, from: [0]) }
    #expect(throws: PlanRefusal.self) { try SlotPlan(resharding: owners, count: 1, to: 0, from: [1, 1]) }
  }

  @Test("while nobody owns some slots, a rebalance never takes from a master that has none", arguments: [1, 2, 3])
  func rebalanceWithoutCoverage(lost: Int) throws {
    var owners = try ClusterLayout(masters: 5).owners
    for index in 0..<lost { owners[index].slots = SlotSet() }
    var rule = SlotPlan.BalanceRule(masters: 5)
    rule.weights[0] = 0
    rule.usesEmptyMasters = true
    let plan = try SlotPlan(rebalancing: owners, by: rule)
    #expect(plan.moves.allSatisfy { !owners[$0.source].slots.isEmpty && $0.destination != 0 })
  }

  @Test("a rebalance leaves every master within one slot of its weighted share, and a second one moves nothing")
  func rebalance() throws {
    var random = RandomStream(StreamKey(seed: 3, replication: 0, entity: "test", purpose: "plans"))
    for _ in 0..<60 {
      let masters = 3 + random.below(8)
      var owners = try ClusterLayout(masters: masters).owners
      for _ in 0..<4 {
        let to = random.below(masters)
        try SlotPlan(resharding: owners, count: 1 + random.below(900), to: to).apply(to: &owners)
      }
      var rule = SlotPlan.BalanceRule(masters: masters)
      for index in rule.weights.indices { rule.weights[index] = Float(1 + random.below(3)) }
      rule.thresholdPercent = 0.001
      let total = rule.weights.reduce(0, +)
      let plan = try SlotPlan(rebalancing: owners, by: rule)
      plan.apply(to: &owners)
      #expect(owners.reduce(0) { $0 + $1.slots.count } == 16384)
      #expect(Set(plan.moves.map(\.slot)).count == plan.moves.count, "a slot moves at most once")
      for (owner, weight) in zip(owners, rule.weights) {
        let share = 16384 / Double(total) * Double(weight)
        #expect(abs(Double(owner.slots.count) - share) <= Double(masters))
      }
      rule.thresholdPercent = 2
      #expect(try SlotPlan(rebalancing: owners, by: rule).moves.isEmpty)
    }
  }

  private static let nodeLines = """
    0 10.0.0.1:6379@16379,,tls-port=0,shard-id=7 myself,master - 0 0 1 connected 0-5459 5460 [5460->-1]
    r 10.0.0.4:6379@16379 slave 0 0 1700000000000 1 connected
    1 10.0.0.2:6379@16379,redis-1 master - 0 1700000000000 2 connected 5461-10922
    old :0@0 master,fail,noaddr - 1 1 0 disconnected
    2 10.0.0.3:6379 master,fail? - 0 1700000000000 3 disconnected 10923-16383

    """

  @Test(
    "a layout is read from CLUSTER NODES, nodes.conf, and every format of a new cluster's plan",
    arguments: [
      nodeLines, (nodeLines + "vars currentEpoch 3 lastVoteEpoch 0\n").replacing("\n", with: "\r\n"),
      "node,first_slot,last_slot\n0,0,99\n1,5461,10922\n0,100,5460\n2,10923,16383\n",
      "node  first_slot  last_slot\n----  ----  ----\n 0  0  5460\n 1  5461  10922\n 2  10923  16383\n",
      """
      [{"node": 0, "first_slot": 0, "last_slot": 5460}, {"node": 1, "first_slot": 5461, "last_slot": 10922},
       {"node": 2, "first_slot": 10923, "last_slot": 16383}]
      """,
    ])
  func textLayouts(text: String) throws {
    #expect(try ClusterState(parsing: Array(text.utf8), source: "nodes").layout == ClusterLayout(masters: 3))
  }

  @Test(
    "a text that is no layout is refused with its line",
    arguments: [
      ("slot_first,slot_last,source,destination\n", "nodes:1: this line describes no node"),
      (nodeLines.replacing("5461-", with: "5460-"), "nodes:3: slot 5460 is served twice"),
      (nodeLines.replacing("16383", with: "16384"), "nodes:5: '10923' to '16384' is not a range"),
      ("node,first_slot,last_slot\n0,0\n", "nodes:2: a row needs"),
      ("node,first_slot,last_slot\n0,0,9\n", "nodes: 16374 slots are unassigned"),
    ])
  func badTexts(text: String, reason: String) {
    let error = #expect(throws: InputError.self) { try ClusterState(parsing: Array(text.utf8), source: "nodes") }
    #expect(error?.description.hasPrefix(reason) == true, "\(String(describing: error))")
  }

  @Test(
    "a layout file that cannot be is refused with the place",
    arguments: [
      (#"{"nodes":[{"id":"a","slots":[[0,9]]},{"id":"b","slots":[[9,16383]]}]}"#, "served twice"),
      (#"{"nodes":[{"id":"a","slots":[[0,9]]},{"id":"b","slots":[[11,16383]]}]}"#, "1 slots are unassigned"),
      (#"{"nodes":[{"id":"a","slots":[[0,16384]]}]}"#, "not a range"),
      (#"{"nodes":[{"id":"a","slots":[[7,3]]}]}"#, "backwards"),
      (#"{"nodes":[{"id":"a","slots":[]},{"id":"a","slots":[]}]}"#, "already"),
      (#"{"nodes":[{"id":"a","slot":[]}]}"#, "no key"), (#"{"nodes":3}"#, "not an array"), ("[]", "object"),
    ])
  func badLayouts(text: String, reason: String) throws {
    let text = try JSONText(parsing: text, source: "state.json")
    do {
      _ = try ClusterLayout(text)
      Issue.record("accepted")
    } catch {
      #expect("\(error)".contains(reason))
      #expect("\(error)".hasPrefix("state.json:1:"))
    }
  }
}
