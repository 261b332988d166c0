import Scenarios
import SimEngine
import Testing

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

@Suite("Ordinary days do not depend on events")
struct OrdinaryDaysTests {
  private static let twoDays = [
    "fidelity=caches", "start=00:00", "duration=2d", "warmup=1d", "viewers.premiere=null", "viewers.memberships=20",
    "cdn.edge.prefill=empty", "cdn.sample_rate=7",
  ]
  private static let events = [
    #"failures=[{"at": "03:00", "what": "edge-site", "which": [0], "duration": "2h"}]"#,
    #"failures=[{"at": "14:00", "what": "origin", "duration": "1h"}]"#,
    #"viewers.premiere={"at": "09:10", "sessions": 200}"#,
    #"live=[{"name": "show", "start": "21:00", "length": "30min", "audience": {"viewers": 20}}]"#,
  ]

  @Test("they have the same bytes, whether the caches can be copied or not", arguments: events, ["none", "second-hit"])
  func sameDays(event: String, admission: String) throws {
    let settings = Self.twoDays + ["cdn.edge.admission=\(admission)"]
    let expected = try TestPlatform.runWithBill(settings).month.ordinary.cycle
    let found = try TestPlatform.runWithBill(settings + [event]).month.ordinary.cycle
    #expect(found.periods == expected.periods)
    for flow in [TrafficAccounts.Flow.sent, .fetched, .written] {
      let difference = zip(found.rates(flow, of: [0]), expected.rates(flow, of: [0])).map { abs($0 - $1) }.max()
      #expect(difference == 0, "\(flow)")
    }
  }

  @Test("they begin after the warm-up, also if the run measures less than a day")
  func afterWarmup() throws {
    let month = try TestPlatform.runWithBill(Self.twoDays + ["duration=1d", "warmup=12h"]).month
    #expect(month.ordinary.cycle.periods.first?.lowerBound == .seconds(43_200))
  }

  @Test("a live event adds just its own bytes to the month")
  func liveEventAddsItself() throws {
    let settings = Self.twoDays + ["duration=4d"]
    let ordinary = try TestPlatform.runWithBill(settings).monthUsage
    let withShow = try TestPlatform.runWithBill(settings + [Self.events[3]]).monthUsage
    #expect(abs((withShow.bytes - ordinary.bytes) / withShow.liveBytes - 1) < 1e-3)
  }
}
