import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners
@testable import Scenarios

@Suite("The lengths of titles")
struct TitleLengthTests {
  @Test(
    "a short title keeps its length and bit rate, and a long one its segments",
    arguments: [(10, 10), (13, 13), (12, 12), (603, 604)] as [(Double, Double)], [false, true])
  func length(seconds: (stated: Double, played: Double), isListed: Bool) throws {
    var scenario = try TestPlatform.scenario(
      #"catalog={"titles": 1, "complexity_cv": 0, "lengths": [{"share": 1, "mean": "\#(seconds.stated)s", "cv": 0}]}"#)
    if isListed { scenario.catalog.listed = [ListedTitle(name: "clip", lengthS: seconds.stated, weight: 1)] }
    let pattern = SegmentPattern(segmentDuration: .seconds(4), videoBytes: [[1_000_000]], audioBytes: [0])
    let catalog = Catalog.shared(scenario: scenario, pattern: pattern, identity: RunIdentity(seed: 1))
    #expect(abs(catalog.length(ofTitle: 0).seconds - seconds.played) < 1e-6)
    let rate = Double(catalog.fileBytes(title: 0, representation: 0)) / seconds.played
    #expect(abs(rate - 250_000) < 10)
  }
}
