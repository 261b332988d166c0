import Scenarios
import Testing
import TextFormats

@testable import ScenarioFiles

@Suite("Overrides of list items, and of keys that all sites replace")
struct OverridePathTests {
  private static let lists = [
    #"viewers.devices=[{"name": "tv", "share": 1}, {"name": "os.9", "share": 1}]"#,
    #"regions=[{"name": "x"}, {"name": "y"}]"#, #"cdn.edge.sites=[{"region": "x"}, {"region": "y"}]"#,
    #"network.shared_links=[{"name": "transit", "regions": ["x"], "capacity": "5Gbit/s"}]"#,
  ]

  @Test(
    "a name addresses the same item as its position",
    arguments: [
      ("viewers.devices.os.9.height=720", "viewers.devices.1.height=720"),
      ("regions.y.time_zone=2", "regions[1].time_zone=2"),
      ("network.shared_links.transit.capacity=1Gbit/s", "network.shared_links.0.capacity=1Gbit/s"),
    ])
  func names(byName: String, byPosition: String) throws {
    let scenarios = try [[byName], [byPosition], []].map { try ScenarioFile.smoke(Self.lists + $0).scenario }
    #expect(scenarios[0] == scenarios[1] && scenarios[0] != scenarios[2])
  }

  @Test("an unknown name is refused")
  func unknownName() {
    let error = #expect(throws: InputError.self) { try ScenarioFile.smoke(Self.lists + ["viewers.devices.tw.share=1"]) }
    #expect(error?.description.contains("there is no device 'tw'") == true)
  }

  @Test(
    "a key has no effect only if every site has its own value",
    arguments: [("cdn.edge.servers=3", "servers=2"), ("network.backhaul_latency=40ms", "latency=9ms")], [1, 2])
  func hiddenKeys(settings: (general: String, own: String), sites: Int) throws {
    let own = (0..<sites).map { "cdn.edge.sites.\($0).\(settings.own)" }
    let today = try ScenarioFile.smoke(Self.lists + own)
    let parts = settings.general.split(separator: "=").map(String.init)
    let change = ScenarioOverride(path: parts[0], value: parts[1], origin: "--change \(settings.general)")
    let warnings = ScenarioFile.warningsOfUnusedOverrides(in: [today, try today.with([change])])
    #expect(warnings.contains { $0.contains("every site has its own") } == (sites == 2), "\(warnings)")
  }
}
