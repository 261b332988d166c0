import Testing

@testable import FitMeasures
@testable import Fitting

@Suite("Kinds of titles")
struct KindTests {
  @Test("a few words with which all names begin are the kinds")
  func words() {
    let names = (0..<100).map { "\($0 % 3 == 0 ? "film" : "Series")-\($0)" } + ["special"]
    let kinds = TitleKinds.kinds(names: names, lengthsS: names.map { _ in 60 })
    #expect(kinds.prefix(2) == ["film", "series"] && kinds.last == "other")
  }

  @Test("names that say nothing leave it to the length")
  func lengths() {
    let names = (0..<90).map { "\(String($0 * 7_919, radix: 16))a" }
    let kinds = TitleKinds.kinds(names: names, lengthsS: names.indices.map { [120, 1800, 5400][$0 % 3] })
    #expect(kinds.prefix(3) == ["clip", "episode", "film"])
  }
}
