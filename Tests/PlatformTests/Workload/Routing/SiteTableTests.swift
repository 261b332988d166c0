import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Edge sites that are described one by one, in a list or a table.
@Suite("Unlike sites")
struct SiteTableTests {
  /// The sites of a table, read and checked as part of a scenario.
  static func sites(_ table: String) throws -> [SiteSettings] { try scenario(table).cdn.edge.listed }

  /// The test platform with the sites of a table.
  static func scenario(_ table: String, _ overrides: String...) throws -> Scenario {
    var json = try JSONText(parsing: TestPlatform.text, source: "test.json")
    for override in overrides {
      let parts = override.split(separator: "=", maxSplits: 1)
      try json.set(path: String(parts[0]), to: String(parts[1]), origin: "--set \(override)")
    }
    json.root.replace(
      ["cdn", "edge", "sites"],
      with: try SiteSettings.settings.list(fromTable: Array(table.utf8), source: "sites.csv"))
    return try SettingsDecoder.decode(Scenario.self, from: json)
  }

  @Test("more sites than a run has room for are refused, unless a part of them is simulated")
  func tooMany() throws {
    let error = try #require(throws: InputError.self) { try TestPlatform.scenario("cdn.edge.sites=70000") }
    #expect("\(error)".contains("(cdn.edge.sites): 70000 sites would be simulated"), "\(error)")
    #expect("\(error)".contains("scale.fraction=0.93"), "\(error)")
    _ = try TestPlatform.scenario("cdn.edge.sites=70000", "scale.fraction=0.93")
  }

  @Test(
    "equal sites in a list or a table are the run of as many by number, byte by byte", arguments: ["exact", "fast"])
  func equalSites(fidelity: String) throws {
    let number = try TestPlatform.run(["cdn.edge.sites=3", "fidelity=\(fidelity)", "cdn.regional={\"count\": 2}"])
    let list = try TestPlatform.run([
      #"cdn.edge.sites=[{"share": 0.2}, {"share": 0.2, "disk": "5GB"}, {"share": 0.2, "link": "1Gbit/s"}]"#,
      "fidelity=\(fidelity)", "cdn.regional={\"count\": 2}",
    ])
    let table = try TestPlatform.run(
      try Self.scenario("name\nedge-0\nedge-1\nedge-2\n", "fidelity=\(fidelity)", "cdn.regional={\"count\": 2}"))
    for other in [list, table] {
      #expect(other.digest == number.digest)
      #expect(other.summary == number.summary)
      #expect(other.timeseries == number.timeseries)
      #expect(other.cdn == number.cdn)
    }
  }

  private static let unlike = """
    name,share,disk,link,latency,regional,servers
    paris,0.5,5GB,2Gbit/s,10ms,west,1
    lyon,0.3,1GB,1Gbit/s,20ms,west,1
    berlin,0.2,500MB,500Mbit/s,,east,1
    """

  @Test("each site has its viewers, disk, link and regional cache", arguments: ["exact", "fast"])
  func unlikeSites(fidelity: String) throws {
    let run = try TestPlatform.run(
      try Self.scenario(
        Self.unlike, "fidelity=\(fidelity)", "viewers.premiere=null", "cdn.regional={\"disk\": \"20GB\"}"))
    let names = ["paris", "lyon", "berlin"]
    #expect(run.siteNames == names)
    let traffic = names.map { run.value("edge_gbps", entity: $0) }
    #expect(traffic[0] > traffic[1] && traffic[1] > traffic[2])
    let hits = names.map { run.value("byte_hit_ratio", entity: $0) }
    // Who runs ahead knows uses to the minute, in which the two small disks turn over.
    #expect(hits[0] > hits[1] && (hits[1] > hits[2] || fidelity == "fast"), "\(hits)")
    // Half of the viewers on a link of 2 Gbit/s, a fifth of them on one of 500 Mbit/s.
    let use = names.map { run.value("edge_utilisation", entity: $0) }
    #expect(abs(use[0] - traffic[0] / 2) < 1e-9 && abs(use[2] - traffic[2] / 0.5) < 1e-9)
    #expect(!run.value("regional_hit_ratio", entity: "west").isNaN)
    #expect(!run.value("regional_hit_ratio", entity: "east").isNaN)
  }

  @Test("where each site has its own disk and link, another one for all is refused, and a factor changes them")
  func factors() throws {
    for (key, suggestion) in [("cdn.edge.disk=1TB", "disk_factor"), ("network.edge_link=1Gbit/s", "edge_link_factor")] {
      let error = #expect(throws: InputError.self) { try Self.scenario(Self.unlike, "cdn.regional={}", key) }
      #expect(error?.description.contains("has no effect") == true && error?.description.contains(suggestion) == true)
    }
    let twice = try Self.scenario(
      Self.unlike, "cdn.regional={}", "cdn.edge.disk_factor=2", "network.edge_link_factor=0.5")
    #expect(
      (0..<3).map { twice.cdn.edge.cache(ofSite: $0).diskBytes } == [10_000_000_000, 2_000_000_000, 1_000_000_000])
    #expect((0..<3).map { twice.edgeBitsPerSecond(ofSite: $0) } == [1_000_000_000, 500_000_000, 250_000_000])
    let overflow = #expect(throws: InputError.self) {
      try Self.scenario("name,disk\nnorth,900000TB\n", "cdn.edge.disk_factor=100")
    }
    #expect(overflow?.description.contains("makes a disk larger than 1 EB") == true)
    // A site without a disk of its own has that of all.
    _ = try Self.scenario("name,disk\nnorth,5GB\nsouth,\n", "cdn.edge.disk=1TB")
  }

  @Test("services answer over the way on which they were asked")
  func farFromServices() throws {
    /// How much longer start-ups take at a site that is 100 ms further away.
    func difference(_ services: String) throws -> Double {
      let run = try TestPlatform.run(
        try Self.scenario(
          "name,latency,disk\nnear,10ms,1TB\nfar,110ms,1TB\n", services, "viewers.premiere=null",
          "network.edge_link=10Gbit/s", "output.session_sample=1"))
      let medians = [0, 1].map { site in
        let all = run.sessions.filter { $0.site == site }.compactMap(\.startupDelay?.seconds).sorted()
        return all[all.count / 2]
      }
      return medians[1] - medians[0]
    }
    // Without services only segments come from afar.
    let (with, without) = (try difference(#"services={"gateway": {"servers": 8}}"#), try difference("services=null"))
    #expect(abs(with - without - 0.2) < 0.03, "\(with) \(without)")
  }

  @Test("the sum over sites is the platform: sessions, bytes and cost")
  func sums() throws {
    let run = try TestPlatform.run(try Self.scenario(Self.unlike, "cdn.regional={}"))
    let edge = run.cdn.filter { $0.tier == "edge" }
    let all = try #require(edge.first)
    let sites = edge.dropFirst()
    #expect(all.requests == sites.reduce(0) { $0 + $1.requests } && all.requests > 0)
    #expect(all.sentBytes == sites.reduce(0) { $0 + $1.sentBytes })
    #expect(all.fetchedBytes == sites.reduce(0) { $0 + $1.fetchedBytes })
    #expect(abs(all.cost - sites.reduce(0) { $0 + $1.cost }) < 1e-9)
  }

  @Test("a failure names the site that it hits, and only that one stands still")
  func failureByName() throws {
    let failure = #"failures=[{"at": "20:04", "what": "edge-link", "which": ["lyon"], "duration": "4min"}]"#
    let run = try TestPlatform.run(try Self.scenario(Self.unlike, failure, "cdn.regional={}"))
    #expect(run.value("rebuffer_ratio", entity: "lyon") > 0.05)
    #expect(run.value("rebuffer_ratio", entity: "paris") < 0.02)
    let wrong = failure.replacing("lyon", with: "lion")
    let error = try #require(throws: InputError.self) { try Self.scenario(Self.unlike, wrong, "cdn.regional={}") }
    #expect("\(error)".contains("there is no edge site 'lion' (did you mean 'lyon'?)"), "\(error)")
  }

  @Test("a scenario reads back from what it resolves to")
  func resolved() throws {
    let scenario = try Self.scenario(Self.unlike, "cdn.regional={}")
    let text = Scenario.settings.resolved(scenario).text()
    let again = try SettingsDecoder.decode(Scenario.self, from: try JSONText(parsing: text, source: "again"))
    #expect(again == scenario)
  }

  @Test(
    "a mistake in a table of sites is told with its line and column, and with what was meant",
    arguments: [
      ("name,disc\na,5GB\n", "sites.csv:1 (column 2)", "did you mean 'disk'?"),
      ("name,share\na,0.5\nb,0.2\n", "sites.csv:3 (column 2)", "add up to 0.7, not to 1"),
      ("name,disk\na,5GB\nb,\na,1GB\n", "sites.csv:4 (column 1)", "two sites are called 'a'"),
      ("name,neighbours\nparis,\nlyon,pari\n", "sites.csv:3 (column 2)", "did you mean 'paris'?"),
      ("name,link\na,5GB\n", "sites.csv:2 (column 2)", "bit rate"),
      ("name,latitude,longitude\na,48.8,2.3\nb,,\n", "sites.csv:3", "this site has no 'latitude'"),
      ("name,regional\na,west\n", "sites.csv:2 (column 2)", "add 'cdn.regional'"),
      ("name,share\na,1,7\n", "sites.csv:2 (column 3)", "3 fields"),
    ])
  func mistakes(table: String, place: String, meant: String) throws {
    let error = try #require(throws: InputError.self) { try Self.sites(table) }
    let text = "\(error)"
    #expect(text.hasPrefix(place) && text.contains(meant), "\(text)")
  }
}
