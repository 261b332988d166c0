import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Who goes where when sites are lost or too full, against what can be worked out by hand.
@Suite("Steering by distance, load and cost")
struct SteeringTests {
  // MARK: - Places

  @Test(
    "distances between cities are those of an atlas, within half a percent",
    arguments: [
      ((48.86, 2.35), (50.63, 3.06), 203.0), ((48.86, 2.35), (51.51, -0.13), 344),
      ((52.52, 13.40), (40.42, -3.70), 1_870), ((51.51, -0.13), (-33.87, 151.21), 16_990),
    ])
  func distances(from: (Double, Double), to: (Double, Double), kilometres: Double) {
    let found = Place(latitude: from.0, longitude: from.1).kilometres(to: Place(latitude: to.0, longitude: to.1))
    #expect(abs(found / kilometres - 1) < 0.005, "\(found)")
  }

  // MARK: - Plans

  private static func neighbourhood(_ sites: Int) throws -> Neighbourhood {
    Neighbourhood(scenario: try TestPlatform.scenario("cdn.edge.sites=\(sites)", "cdn.steering={}"), sites: sites)
  }

  @Test("without places the nearest sites are those of the same region, then the others, each by number")
  func regions() throws {
    let sites = ["west", "east", "east", "west", "west"].map { #"{ "region": "\#($0)" }"# }.joined(separator: ", ")
    let scenario = try TestPlatform.scenario(
      "cdn.edge.sites=[\(sites)]", #"regions=[{ "name": "west" }, { "name": "east" }]"#, "cdn.steering={}")
    let neighbourhood = Neighbourhood(scenario: scenario, sites: 5)
    #expect(neighbourhood.nearest(to: 0, 4) { _ in true } == [3, 4, 1, 2])
    #expect(neighbourhood.nearest(to: 2, 4) { _ in true } == [1, 3, 0, 4])
    #expect(neighbourhood.nearest(to: 0, 2) { $0 != 3 } == [4, 1])
  }

  @Test("a lost site's load fills the room of its neighbours, and the provider has the rest")
  func loss() throws {
    var rules = SteeringPlan.Rules()
    rules.neighboursAbove = 0.8
    rules.providerAbove = 0.8
    // Room: 8 - 6 at site 0, 8 - 3 at site 2; the lost site carried 10.
    let loads = [
      SiteLoad(rate: 6, capacity: 10), SiteLoad(rate: 10, capacity: 12, isLost: true), SiteLoad(rate: 3, capacity: 10),
      SiteLoad(rate: 1, capacity: 10),
    ]
    let plan = SteeringPlan(loads, rules, try Self.neighbourhood(4), providers: [4, 4, 4, 4])
    let failoverTargets = plan.courses[1].afterLoss
    #expect(failoverTargets.map(\.place) == [0, 2, 4])
    #expect(zip(failoverTargets.map(\.upTo), [0.2, 0.7, 1]).allSatisfy { abs($0 - $1) < 1e-9 })
  }

  @Test("abandoned misses that take back more bytes than a site has just carried leave no negative load")
  func loadAfterAbandonedMisses() throws {
    let board = SiteLoads(
      SteeringPlan.Rules(), try Self.neighbourhood(2), providers: [nil, nil], interval: .seconds(1))
    func reports(_ bytes: [Int64], possible: Double) -> [SiteLoads.Report] {
      bytes.map { SiteLoads.Report(carriedBytes: $0, possibleBytes: possible) }
    }
    board.update(reports([500, 500], possible: 1_000), at: .zero + .seconds(1))
    board.update(reports([400, 600], possible: 2_000), at: .zero + .seconds(2))
    let rates: [Double] = board.loads.map(\.rate)
    #expect(rates == [0, 800])
  }

  @Test("a site above its limit sends who comes to the nearest site with room; then to the provider; below it nobody")
  func overload() throws {
    var rules = SteeringPlan.Rules()
    rules.neighboursAbove = 0.8
    rules.providerAbove = 0.9
    let loads = [SiteLoad(rate: 9.5, capacity: 10), SiteLoad(rate: 8.5, capacity: 10), SiteLoad(rate: 7, capacity: 10)]
    let plan = SteeringPlan(loads, rules, try Self.neighbourhood(3), providers: [3, 3, 3])
    // Site 0 has 1.5 too much and site 2 room for 1; what is left of its newcomers goes to the provider.
    #expect(plan.courses[0].newcomers.map(\.place) == [2, 3])
    #expect(abs(plan.courses[0].newcomers[0].upTo - 2.0 / 3) < 1e-9)
    // Site 1 finds no room, and is not full enough for the provider.
    #expect(plan.courses[1].newcomers.isEmpty && plan.courses[2].newcomers.isEmpty)
  }

  @Test("a provider comes first for the sites of those regions where it is cheaper")
  func cheaperProvider() throws {
    let scenario = try TestPlatform.scenario(
      #"cdn.edge.sites=[{"region": "west"}, {"region": "east"}]"#, #"regions=[{"name": "west"}, {"name": "east"}]"#,
      "cdn.prices.egress_per_gb=0.05", "cdn.overflow={}",
      """
      cdn.providers=[{"name": "second", "contracts": [
      {"regions": ["west"], "per_gb": [{"price": 0.1}]}, {"regions": ["east"], "per_gb": [{"price": 0.01}]}]}]
      """)
    #expect((0..<2).map(scenario.isOverflowCheaper(ofSite:)) == [false, true])
    var rules = SteeringPlan.Rules()
    (rules.neighboursAbove, rules.providerAbove) = (0.8, 0.8)
    rules.providerFirst = [1]
    let loads = [SiteLoad(rate: 9, capacity: 10), SiteLoad(rate: 9, capacity: 10), SiteLoad(rate: 0, capacity: 10)]
    let plan = SteeringPlan(loads, rules, try Self.neighbourhood(3), providers: [3, 4, nil])
    #expect(plan.courses.map { $0.newcomers.map(\.place) } == [[2], [4], []])
  }

  @Test("from a dead link everybody goes where they would if the site were lost")
  func deadLink() throws {
    var rules = SteeringPlan.Rules()
    rules.neighboursAbove = 0.8
    rules.askingShare = 0.5
    let loads = [SiteLoad(rate: 0, capacity: 0), SiteLoad(rate: 1, capacity: 10), SiteLoad(rate: 1, capacity: 10)]
    let course = SteeringPlan(loads, rules, try Self.neighbourhood(3), providers: [nil, nil, nil]).courses[0]
    #expect(
      course.newcomers.map(\.place) == [1, 2] && course.newcomers.map(\.upTo) == [0.5, 1] && course.movingShare == 1)
  }

  @Test("with a steering manifest as many move as are too many, whatever part of them asks in an interval")
  func manifest() throws {
    var rules = SteeringPlan.Rules()
    rules.providerAbove = 0.8
    rules.askingShare = 0.5
    let plan = SteeringPlan(
      [SiteLoad(rate: 10, capacity: 10)], rules, try Self.neighbourhood(1), providers: [1])
    // A fifth of the load has to go; half of the viewers ask.
    #expect(abs(plan.courses[0].movingShare - 0.4) < 1e-9)
  }

  private static let third = 10.0 / 3
  private static let divisions: [([Double], [Double])] = [
    ([2, 8, 8], [2, 4, 4]), ([1, 2, 4], [2, 3, 5]), ([9, 9, 9], [third, third, third]),
  ]

  @Test("a shared link is divided max-min fair, and all of it", arguments: divisions)
  func division(demands: [Double], parts: [Double]) {
    let found = SharedLinks.divide(10, among: demands)
    for (one, part) in zip(found, parts) { #expect(abs(one - part) < 1e-9, "\(found)") }
    #expect(abs(found.reduce(0, +) - 10) < 1e-9)
  }

  // MARK: - Runs

  private static let overflow = [
    "viewers.premiere=null", "duration=30min", "warmup=0s", "cdn.edge.sites=2", "viewers.earlier=1h",
    "network.origin_link=50Gbit/s", "cdn.edge.disk=20GB",
    #"cdn.providers=[{"name": "second", "hit_ratio": 0.9, "contracts": [{"per_gb": [{"price": 0.1}], "days": 1}]}]"#,
  ]

  @Test("links stay at the threshold, and the provider has what goes beyond", arguments: ["exact", "fast"])
  func threshold(fidelity: String) throws {
    let base = Self.overflow + ["fidelity=\(fidelity)", "network.edge_link=100Gbit/s"]
    let free = try TestPlatform.run(base)
    let gbps = free.value("edge_gbps") / 2
    // Links for what the sites carry: 60 % of that is the threshold.
    let tight = try TestPlatform.run(
      base + [
        "network.edge_link=\(Int(gbps * 1e6))kbit/s", #"cdn.overflow={"above": 0.6}"#,
        #"cdn.steering={"by": "manifest", "ttl": "60s", "interval": "60s"}"#,
      ])
    let last = tight.timeseries.filter { $0.metric == "edge_utilisation" && $0.entity == "all" }.suffix(10)
    let use = last.reduce(0) { $0 + $1.value } / Double(last.count)
    #expect(abs(use - 0.6) < 0.06, "\(use)")
    #expect(tight.value("provider_sessions") > 0)
    // Nobody is lost: both carry together what the sites did alone.
    let sum = tight.value("edge_gbps") + tight.value("provider_gbps")
    #expect(abs(sum / (2 * gbps) - 1) < 0.05, "\(sum) \(2 * gbps)")
    #expect(abs(tight.value("provider_byte_hit_ratio") - 0.9) < 0.06, "\(tight.value("provider_byte_hit_ratio"))")
    // One day of the month is billed: the bytes at 0.1 $ a GB.
    #expect(abs(tight.value("cost_overflow") - tight.value("provider_bytes") / 1e9 * 0.1) < 1e-6)
  }

  @Test("a share of the viewers goes to the provider at all times", arguments: ["exact", "fast"])
  func constantShare(fidelity: String) throws {
    let run = try TestPlatform.run(
      Self.overflow + [#"cdn.overflow={"above": 10, "share": 0.3}"#, "fidelity=\(fidelity)", "viewers.earlier=0s"])
    let share = run.value("provider_sessions") / run.value("sessions")
    #expect(abs(share - 0.3) < 0.05, "\(share)")
  }

  @Test("the peak of a short run is its mean")
  func shortRun() throws {
    let run = try TestPlatform.run(
      Self.overflow + [#"cdn.overflow={"above": 10, "share": 0.3}"#, "duration=4min", "viewers.earlier=0s"])
    #expect(run.value("provider_gbps") > 0)
    #expect(abs(run.value("provider_peak_gbps") / run.value("provider_gbps") - 1) < 1e-9)
  }

  @Test("a shared link whose sites are all simulated costs as much as in the whole platform")
  func linkContract() throws {
    let contract = #"{"per_gb": [{"price": 0.1}], "commitment": "1000TB", "days": 1}"#
    let run = try TestPlatform.runWithBill([
      "viewers.premiere=null", "scale.fraction=0.5",
      #"network.shared_links=[{"name": "ring", "sites": ["edge-0"], "capacity": "1Gbit/s", "contract": \#(contract)}]"#,
    ])
    #expect(abs(run.value("cost_per_month_transit") / 100_000 - 1) < 1e-9)
  }

  @Test("when a site is lost its viewers watch on elsewhere, in both engines alike", arguments: ["exact", "fast"])
  func lostSite(fidelity: String) throws {
    let run = try TestPlatform.run(
      Self.overflow + [
        "cdn.edge.sites=3", "fidelity=\(fidelity)", #"cdn.overflow={"above": 0.9}"#,
        #"cdn.steering={"above": 0.8, "detection": "2s", "ttl": "5s"}"#, "network.edge_link=1Gbit/s",
        #"failures=[{"at": "20:15", "what": "edge-site", "which": [1], "duration": "10min"}]"#,
      ])
    #expect(run.value("steered_sessions") > 30)
    #expect(run.value("left_in_stall") < run.value("steered_sessions") / 10)
    let lost = run.timeseries.filter { $0.metric == "edge_gbps" && $0.entity == "edge-1" }
    #expect(lost.filter { ($0.timeS ?? 0) > 1_000 && ($0.timeS ?? 0) <= 1_500 }.allSatisfy { $0.value < 1e-6 })
  }

  @Test("sites behind a shared link carry together no more than it does", arguments: ["exact", "fast"])
  func sharedLink(fidelity: String) throws {
    let shared = #"network.shared_links=[{"name": "ring", "sites": ["edge-0", "edge-1"], "capacity": "150Mbit/s"}]"#
    let run = try TestPlatform.run(["viewers.premiere=null", "cdn.edge.sites=3", shared, "fidelity=\(fidelity)"])
    let use = run.timeseries.filter { $0.metric == "shared_utilisation" }.map(\.value)
    #expect(!use.isEmpty && use.allSatisfy { $0 < 1.02 }, "\(use)")
    #expect(run.value("shared_full_s", entity: "ring") >= 120)
    #expect(run.value("edge_gbps", entity: "edge-2") > run.value("edge_gbps", entity: "edge-0") * 1.3)
  }

  @Test("sites run ahead after those that send viewers to them; a circle is opened in the circle")
  func layers() {
    #expect(SessionHandover.layers([[], [], []]) == [[0, 1, 2]])
    #expect(SessionHandover.layers([[], [0], [1, 0], []]) == [[2, 3], [1], [0]])
    let circle = SessionHandover.layers([[], [2, 0], [1]])
    #expect(circle == [[1], [0, 2]] || circle == [[2], [1], [0]])
  }

  @Test("links carry no more than they can, however many viewers full sites send to one another")
  func fullLinks() throws {
    let run = try TestPlatform.run(
      Self.overflow + [
        "cdn.edge.sites=8", "fidelity=fast", #"cdn.overflow={"above": 0.9}"#, "network.edge_link=30Mbit/s",
        #"cdn.steering={"above": 0.6, "detection": "2s"}"#,
      ])
    let use = run.timeseries.filter { $0.metric == "edge_utilisation" }.map(\.value)
    #expect(run.value("steered_sessions") > 1_000)
    #expect(!use.isEmpty && use.allSatisfy { $0 < 1.0001 }, "\(use.max() ?? 0)")
  }
}
