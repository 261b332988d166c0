import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Values that runs share")
struct SharedValueTests {
  @Test("a value is computed again only after the count or the size has displaced it")
  func recentValues() {
    let recent = RecentValues<Int, Int>(maxCount: 3, maxSize: 10)
    var computed: [Int] = []
    for key in [1, 2, 3, 1, 4, 1, 2, 50, 50, 2, 50] {
      let value = recent.value(for: key, size: Double(key)) {
        computed.append(key)
        return -key
      }
      #expect(value == -key)
    }
    #expect(computed == [1, 2, 3, 4, 2, 50, 50])
  }

  @Test("a catalog depends on the titles and the seed, and not on the caches")
  func catalogInputs() throws {
    func inputs(_ settings: String..., seed: UInt64 = 1) throws -> CatalogInputs {
      CatalogInputs(
        scenario: try TestPlatform.scenario(settings), pattern: TestPlatform.pattern, identity: RunIdentity(seed: seed))
    }
    let plain = try inputs()
    #expect(try inputs("cdn.edge.policy=arc", "cdn.edge.disk=3GB") == plain)
    for other in try [inputs(seed: 2), inputs("catalog.titles=7"), inputs("cdn.history=3d")] { #expect(other != plain) }
  }

  @Test("changing a copy of a scenario leaves the original as it was")
  func scenarioIsValue() {
    let original = Scenario()
    var copy = original
    copy.cdn.edge.sites = 7
    #expect(original.cdn.edge.sites == 1)
    #expect(copy != original)
    copy[keyPath: \.cdn.edge.sites] = 1
    #expect(copy == original)
  }
}
