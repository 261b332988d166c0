@testable import AdaptivePlayers
@testable import PlayerModel
import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Takes the highest quality that would arrive in half of a segment's time.
private final class HalfModel: BitrateModel {
  func choose(_ features: UnsafeBufferPointer<Float>, among count: Int) -> Int {
    (0..<count).last { features[10 + $0] < 0.5 } ?? 0
  }
}

@Suite("Time that learned rules take for a choice")
struct InferenceTests {
  private static let model = "a model of InferenceTests"
  private static let devices = #"viewers.devices=[{ "name": "tv", "share": 1 }, { "name": "phone", "share": 1 }]"#

  private func scenario(_ overrides: [String]) throws -> Scenario {
    for precision in ["w8a8", "fp32"] {
      _ = BitrateModels.share(HalfModel(), as: Self.model, precision: precision)
    }
    return try TestPlatform.scenario(
      [
        "player.abr=neural:model=\(Self.model)", "player.cmcd_sample=1", "warmup=0s", "duration=4min",
        "viewers.premiere=null",
      ] + overrides)
  }

  /// The shortest time between a segment's arrival and the next request of each session, in whole milliseconds.
  private func pauses(_ overrides: String...) throws -> Set<Int64> {
    let run = try TestPlatform.run(try scenario(overrides))
    let sessions = Dictionary(grouping: try #require(run.requests), by: \.session.identifier).values
    var pauses: Set<Int64> = []
    for session in sessions {
      let requests = session.sorted { $0.at < $1.at }
      let waits = zip(requests, requests.dropFirst()).compactMap { request, next in
        request.endedAt.map { next.at - $0 - next.roundTrip }
      }
      if let least = waits.min() { pauses.insert(Int64((least.seconds * 1_000).rounded())) }
    }
    return pauses
  }

  @Test("a request leaves when the network has answered, by precision and device")
  func delay() throws {
    #expect(try pauses() == [0])
    #expect(try pauses("player.inference=150ms") == [150])
    let cases =
      #"player.inference={ "time": "9ms", "cases": [{ "precision": "fp32", "time": "70ms" }, "#
      + #"{ "devices": ["tv"], "time": "40ms" }] }"#
    #expect(try pauses(Self.devices, cases) == [40, 9])
    #expect(try pauses(Self.devices, cases, "player.abr=neural:model=\(Self.model),precision=fp32") == [70])
    #expect(try pauses("player.inference=150ms", "player.abr=throughput") == [0], "asks no network")
  }

  @Test("a slow network costs bitrate and stalls, and the envelope tells its time")
  func consequence() throws {
    let fast = try TestPlatform.run(try scenario([]))
    let slow = try TestPlatform.run(try scenario(["player.inference=3s"]))
    #expect(slow.value("rebuffer_ratio") > fast.value("rebuffer_ratio") + 0.01)
    let told = Explanation(
      scenario: try scenario([Self.devices, #"player.inference={ "cases": [{ "devices": ["tv"], "time": "40ms" }] }"#]),
      pattern: TestPlatform.pattern
    ).rows.first { $0.quantity == "choice_time" }
    #expect(told?.value == 0.02)
  }

  @Test(
    "what cannot be is refused with its place",
    arguments: [
      (#"player.inference={ "cases": [{ "precision": "int8", "time": "1ms" }] }"#, "'int8' is not a precision"),
      (#"player.inference={ "cases": [{ "devices": ["tb"], "time": "1ms" }] }"#, "is called 'tb'"),
      (#"player.inference={ "cases": [{ "precision": "w8a8" }] }"#, "time"),
      ("player.inference=12", "has no unit"),
      (#"cdn.edge.inference={ "cases": [{ "devices": ["tv"], "time": "1ms" }] }"#, "apply to viewers"),
    ])
  func refused(override: String, words: String) {
    do {
      _ = try TestPlatform.scenario(Self.devices, override)
      Issue.record("accepted: \(override)")
    } catch { #expect("\(error)".contains(words) && "\(error)".contains("inference"), "\(error)") }
  }
}
