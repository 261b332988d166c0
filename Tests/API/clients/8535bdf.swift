// A client of release 8535bdf. It uses declarations that were moved or deprecated since.

import BackendModel
import CDNModel
import ClusterModel
import IngestModel
import NetModel
import Platform
import PlayerModel
import QuantEval
import SimEngine
import TextFormats

let text = """
  {
    "name": "client", "start": "20:00", "duration": "2min",
    "catalog": { "titles": 20, "lengths": [{ "share": 1, "mean": "20min" }] },
    "viewers": { "memberships": 1000, "sessions_per_day": 40, "access": [{ "share": 1, "rate": "20Mbit/s" }] },
    "cdn": { "edge": { "sites": 2 } }
  }
  """
var scenario = try SettingsDecoder.decode(Scenario.self, from: JSONText(parsing: text, source: "client.json"))
let pattern = SegmentPattern(
  segmentDuration: .seconds(4), videoBytes: [[40_000, 42_000], [400_000, 420_000]], audioBytes: [32_000, 32_000])

scenario.catalog.rungsBitsPerSecond = [500_000, 2_000_000]
scenario.player.bufferTarget = .seconds(20)
scenario.player.throughputOver = ThroughputSpan.request
scenario.cdn.edge.diskBytes = 5_000_000_000
scenario.cdn.edge.prefill = EdgeSettings.Prefill.empty
var regional = RegionalSettings()
regional.count = 1
regional.diskBytes = 20_000_000_000
scenario.cdn.regional = regional
var shield: ShieldSettings = ShieldSettings()
precondition(shield.diskBytes == 400_000_000_000_000 && shield.originLatency == .milliseconds(5))
shield.diskBytes = 50_000_000_000
scenario.cdn.shield = shield
let untyped = ShieldSettings()
precondition(untyped.diskBytes == 400_000_000_000_000)

@MainActor func world() throws -> World {
  try World(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1))
}
let results = try world().run(jobs: 1)
precondition(results.isComplete && results.summary.contains { $0.metric == "sessions" && $0.value > 0 })
precondition(results.reached == .zero + scenario.duration)
let typed: PlatformResults = try world().run(jobs: 2)
precondition(typed.digest == results.digest)

// The order of the assignments must not matter.
var failure = FailureSettings()
failure.keepsContent = true
failure.which = [1]
failure.component = .edgeSite
failure.at = scenario.start + .seconds(30)
let written = #"{"at": "20:00:30", "what": "edge-site", "which": [1], "duration": "1min", "keeps_content": true}"#
let decoded = try SettingsDecoder.decode(FailureSettings.self, from: JSONText(parsing: written, source: "failure"))
precondition(decoded == failure && failure.keepsContent)
scenario.failures = [failure]
let failing = try world().run(jobs: 1)
precondition(failing.digest != results.digest)

precondition(CSVText.row(["a,b", "c"]) == Array("\"a,b\",c\n".utf8))
precondition((CallTotals() - CallTotals()).arrivals == 0 && (ClientCounts() + ClientCounts()).served == 0)
precondition(IngestEvent.kindNames.count == 13)
func time(of totals: StoreTotals) -> SimTime { totals.at }

final class LastObjectStore: ReactiveStore, @unchecked Sendable {
  private var last: SegmentKey?
  let (residentBytes, residentCount, capacity, evictions) = (Int64(0), 0, Int64(1), UInt64(0))
  func lookup(_ key: SegmentKey, bytes: Int64) -> Bool { contains(key) }
  func admit(_ key: SegmentKey, bytes: Int64) -> Bool {
    last = key
    return true
  }
  func contains(_ key: SegmentKey) -> Bool { key == last }
  func removeAll() { last = nil }
  func validate() throws(InvariantViolation) {}
}
let store: any ReactiveStore = LastObjectStore()
precondition(store.admit(SegmentKey(rawValue: 1), bytes: 1) && store.lookup(SegmentKey(rawValue: 1), bytes: 1))

func completeOneFlow(on network: inout some FlowNetwork & ~Copyable) {
  _ = network.startFlow(bytes: 1_000, route: 0, owner: 0, at: .zero)
  if let end = network.nextCompletion { _ = network.popCompleted(at: end) }
}
do {
  var link = EdgeLink(capacity: BitRate(bitsPerSecond: 1e6), classCaps: [BitRate(bitsPerSecond: 1e6)])
  completeOneFlow(on: &link)
  precondition(link.completedFlows == 1)
}

var player = PlayerModel.PlayerSettings()
player.liveLatency = .seconds(10)
precondition(player.usableCapacity(segmentDuration: .seconds(2)) == .seconds(10))

let stored = StoredQuantization(scales: [0.5], zeroPoints: [0], axis: 0, minimum: -128, maximum: 127)
let operations: [QuantEval.Operation] = [
  .unsqueeze([1]), .transpose([0, 2, 1]), .squeeze([2]), .pad([0, 0, 0, 1], axes: [], value: 9), .concatenate(axis: 1),
  .quantize(stored), .dequantize(stored),
]
precondition(Set(operations).count == 7 && Forward.batch == 64)
let nodes = operations.enumerated().map {
  Node(name: "n\($0)", operation: $1, inputs: ["t\($0)"], output: "t\($0 + 1)")
}
let network = try Network(
  name: "client", inputName: "t0", inputShape: [2], outputName: "t7", nodes: nodes, parameters: ParameterTable(),
  source: "client")
precondition(Forward(network).outputs(Tensor(shape: [1, 2], values: [1.1, 2.4])).values == [1, 2.5, 9])
