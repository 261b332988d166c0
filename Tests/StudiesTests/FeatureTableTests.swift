import Scenarios
import Testing
import TextFormats

@Suite("The table of features by mode")
struct FeatureTableTests {
  private let keys = Scenario.settings.leafPaths.map { $0.replacing(/\[[a-z-]*\]/, with: "[]") }

  @Test("every scenario key has an entry")
  func coverage() {
    #expect(keys.filter { Feature.of(key: $0.replacing("[]", with: ".0")) == nil } == [])
  }

  @Test("every key of an entry exists")
  func spelling() {
    let unknown = Feature.all.flatMap(\.keys).filter { entry in
      !keys.contains { $0 == entry || $0.hasPrefix(entry + ".") || $0.hasPrefix(entry + "[") }
    }
    #expect(unknown == ["format_version"].filter { !keys.contains($0) })
  }
}
