import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore

@Suite("Errors of the origin at the player")
struct UpstreamErrorTests {
  /// Patient viewers of dash.js, whose caches hold next to nothing.
  private static let platform = [
    "duration=7min", "viewers.premiere=null", "viewers.memberships=600", "viewers.earlier=1h", "cdn.edge.disk=20MB",
    "network.origin_link=10Gbit/s", "player.abr=dash.js@5.1", "viewers.patience.stall_mean=1h",
  ]
  private static let errors = #"failures=[{"at": "20:03", "what": "origin", "duration": "150s"}]"#
  private static let silence = #"failures=[{"at": "20:03", "what": "origin-link", "remaining": 0, "duration": "200s"}]"#
  private static let live = ["viewers.memberships=0", #"live=[{"name": "news", "audience": {"viewers": 60}}]"#]

  @Test(
    "players give up during an outage, unless the edge holds their requests",
    arguments: [
      [errors], [errors, "fidelity=fast"], [errors, #"cdn.regional={"count": 1, "disk": "20MB"}"#], [silence],
      [errors] + live,
    ])
  func outage(overrides: [String]) throws {
    let passed = try TestPlatform.run(Self.platform + overrides)
    let held = try TestPlatform.run(Self.platform + overrides + ["cdn.origin.on_error=retry"])
    #expect(passed.value("fatal_errors") > 25 && held.value("fatal_errors") == 0)
  }

  @Test("retries hide an outage of a second")
  func shortOutage() throws {
    let results = try TestPlatform.run(Self.platform + [Self.errors, "failures.0.duration=1s"])
    #expect(results.value("origin_failures") > 5 && results.value("fatal_errors") == 0)
  }
}
