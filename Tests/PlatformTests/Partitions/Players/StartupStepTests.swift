import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Start-up steps")
struct StartupStepTests {
  private static let platform = [
    "duration=5min", "warmup=0s", "viewers.premiere=null", "viewers.memberships=15000", "cdn.edge.disk=1TB",
    "network.edge_link=100Gbit/s", #"viewers.access=[{"share": 1, "rate": "1Gbit/s"}]"#, "viewers.complete_share=0",
    #"viewers.partial={"alpha": 1, "beta": 100}"#, #"viewers.round_trip={"mean": "10ms", "cv": 0}"#,
  ]

  @Test("each step takes its time by device, and the parts add up to the start-up", arguments: ["exact", "fast"])
  func parts(fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "fidelity=\(fidelity)", "viewers.patience.lost_per_second=0",
        #"viewers.startup={"dns": {"mean": "100ms", "share": 0.5}, "license": {"mean": "300ms", "cv": 0}, "device": {"mean": "1s"}}"#,
        #"viewers.devices=[{"name": "a", "share": 1}, {"name": "b", "share": 1, "startup": {"device": {"mean": "3s"}}}]"#,
      ])
    func part(_ name: String) -> Double { results.value("startup_part_mean_s", entity: name) }
    #expect(abs(part("dns") - 0.05) < 0.005 && abs(part("device") - 2) < 0.1)
    #expect(
      abs(part("license") - 0.3) < 1e-9 && abs(part("connection") - 0.02) < 1e-6 && abs(part("manifest") - 0.02) < 1e-6)
    #expect(abs(StartupSteps.parts.reduce(0) { $0 + part($1.name) } - results.value("startup_mean_s")) < 1e-9)
    #expect(part("gateway").isNaN && results.value("left_at_startup") == 0)
  }

  @Test("an error is a start failure, unless the viewer has left before it", arguments: ["exact", "fast"])
  func failures(fidelity: String) throws {
    let results = try TestPlatform.run(
      Self.platform + [
        "fidelity=\(fidelity)", #"viewers.patience={"startup_grace": "1s", "lost_per_second": 0.1}"#,
        #"viewers.startup={"dns": {"failure": 0.1}, "license": {"mean": "4s", "cv": 0, "failure": 0.2}}"#,
      ])
    // Of the 90 % who pass DNS, 30 % leave while they wait for the licence, and a fifth of the others fail there.
    #expect(abs(results.value("video_start_failure_share") - (0.1 + 0.9 * 0.7 * 0.2)) < 0.025)
    #expect(abs(results.value("exit_before_start_share") - 0.9 * 0.31) < 0.025)
    #expect(abs(results.value("lost_share", entity: "dns") - 0.1) < 0.02)
    #expect(abs(results.value("lost_share", entity: "license") - (0.27 + 0.126)) < 0.03)
  }
}
