import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Regions whose viewers live by their own clocks and watch in their own way.
@Suite("Regions")
struct RegionTests {
  private static let sites =
    #"cdn.edge.sites=[{"name": "here", "region": "west"}, {"name": "there", "region": "east"}]"#

  @Test("a region's day begins with its clock: the platform's peak is the sum of peaks at different hours")
  func clocks() throws {
    // All of a day's viewers come between 20:00 and 21:00.
    var hours = [String](repeating: "0", count: 24)
    hours[20] = "1"
    hours[21] = "1"
    let diurnal = "viewers.diurnal=[\(hours.joined(separator: ","))]"
    let scenario = try TestPlatform.scenario(
      Self.sites, diurnal, "start=19:00", "duration=4h", "viewers.premiere=null",
      #"regions=[{"name": "west"}, {"name": "east", "time_zone": 1}]"#)
    let west = ArrivalRates(scenario: scenario, ofSite: 0, share: 1).regular
    let east = ArrivalRates(scenario: scenario, ofSite: 1, share: 1).regular
    // Clocks in the east are ahead, so its evening is over an hour sooner.
    for time in stride(from: 0.0, through: 10_000, by: 500) {
      #expect(abs(east.perSecond(at: time) - west.perSecond(at: time + 3_600)) < 1e-9)
    }
    let both = ArrivalRates(scenario: scenario).regular
    for time in stride(from: 0.0, through: 14_000, by: 700) {
      #expect(abs(both.perSecond(at: time) * 2 - west.perSecond(at: time) - east.perSecond(at: time)) < 1e-9)
    }
  }

  @Test("some sites tell how many watch on the whole platform, unless the others live by another clock")
  func wholePeak() throws {
    func run(_ regions: String) throws -> PlatformResults {
      try TestPlatform.run([
        Self.sites, regions, "viewers.premiere=null", "scale.fraction=0.5", "duration=3min", "warmup=0s",
      ])
    }
    let alike = try run(#"regions=[{"name": "west"}, {"name": "east"}]"#)
    #expect(alike.value("concurrency_peak_whole") == 2 * alike.value("concurrency_peak"))
    let unlike = try run(#"regions=[{"name": "west"}, {"name": "east", "time_zone": 3}]"#)
    #expect(unlike.value("concurrency_peak") > 0 && unlike.value("concurrency_peak_whole").isNaN)
  }

  @Test("a table of demand has the viewers of a region's premiere at its title")
  func demandTable() throws {
    let scenario = try TestPlatform.scenario(
      Self.sites, "viewers.premiere=null",
      """
      regions=[{"name": "west"},
      {"name": "east", "premiere": {"at": "20:02", "sessions": 400, "rise": "30s", "fall": "1min", "length": "10min"}}]
      """)
    let table = DemandTable(
      scenario: scenario, pattern: TestPlatform.pattern, identity: RunIdentity(seed: 1), hours: 1)
    // One of two sites sees all 400.
    #expect((140...260).contains(table.requests[0][50]), "\(table.requests[0][50])")
  }

  @Test("each region has its accesses, its titles and its premiere", arguments: ["exact", "fast"])
  func habits(fidelity: String) throws {
    let run = try TestPlatform.run([
      Self.sites, "fidelity=\(fidelity)",
      """
      regions=[{"name": "west", "access": [1, 0], "own_titles": 0.3},
      {"name": "east", "access": [0, 1], "own_titles": 0.3,
      "premiere": {"at": "20:02", "sessions": 100, "rise": "30s", "fall": "1min", "length": "10min"}}]
      """,
    ])
    let (west, east) = (run.sessions.filter { $0.site == 0 }, run.sessions.filter { $0.site == 1 })
    #expect(west.allSatisfy { $0.accessClass == 0 } && east.allSatisfy { $0.accessClass == 1 })
    // Title 50 is the premiere of all, 51 that of the east.
    #expect(!west.contains { $0.title == 51 } && east.count { $0.title == 51 } > 60)
    let common = Set(west.map(\.title)).intersection(east.map(\.title)).subtracting([50])
    #expect(common.count < 30 && !common.isEmpty, "\(common.count)")
  }

  @Test(
    "what speaks against regions is told with what was meant",
    arguments: [
      (#"regions=[{"name": "west"}]"#, "there is no region 'east'"),
      (#"regions=[{"name": "west"}, {"name": "east"}, {"name": "north"}]"#, "no site is in 'north'"),
      (#"regions=[{"name": "west", "access": [1]}, {"name": "east"}]"#, "has 2 classes"),
    ])
  func mistakes(regions: String, message: String) throws {
    let error = try #require(throws: InputError.self) { try TestPlatform.scenario(Self.sites, regions) }
    #expect("\(error)".contains(message), "\(error)")
  }
}
