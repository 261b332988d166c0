import Foundation
import MediaFormats
import Scenarios
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Short samples extended by scenes")
struct SceneTests {
  private static let folder =
    URL(filePath: #filePath).appending(path: "../../../../../scenarios/clip").standardized.path

  /// The clip of peak.json; a title file with the same sizes gets generated ones.
  private static func clip(_ source: SizeSequence) throws -> SegmentPattern {
    var pattern = try SegmentPattern(ladder: MediaLadder(manifest: folder + "/manifest.mpd"), source: "clip")
    pattern.isTitleFile = source == .generated
    return pattern
  }

  /// Titles with the lengths of peak.json.
  private func catalog(_ source: SizeSequence, _ settings: String...) throws -> Catalog {
    let common = [
      "catalog.scenes=true", "catalog.titles=201",
      #"catalog.rungs=["400kbit/s", "900kbit/s", "1750kbit/s", "3Mbit/s", "4Mbit/s"]"#,
      #"catalog.lengths=[{"share": 0.65, "mean": "42min"}, {"share": 0.35, "mean": "105min", "cv": 0.2}]"#,
    ]
    let scenario = try TestPlatform.scenario(common + settings)
    return Catalog.shared(scenario: scenario, pattern: try Self.clip(source), identity: RunIdentity(seed: 1))
  }

  private func sizes(ofTitle title: Int, rung: Int = 4, in catalog: Catalog) -> [Double] {
    (0..<catalog.segments(ofTitle: title)).map {
      Double(catalog.bytes(title: title, representation: rung, segment: $0))
    }
  }

  /// The cv, the busiest minute over the mean, the autocorrelation at 4 and 20 s, and the peak over the mean.
  private func statistics(_ sizes: [Double]) -> [Double] {
    let mean = sizes.reduce(0, +) / Double(sizes.count)
    let deviations = sizes.map { $0 / mean - 1 }
    func products(lag: Int) -> Double { zip(deviations, deviations.dropFirst(lag)).map(*).reduce(0, +) }
    let squares = products(lag: 0)
    let busiest = sizes.indices.dropLast(14).map { sizes[$0...].prefix(15).reduce(0, +) }.max() ?? 0
    let cv = (squares / Double(sizes.count)).squareRoot()
    return [cv, busiest / 15 / mean, products(lag: 1) / squares, products(lag: 5) / squares, (sizes.max() ?? 0) / mean]
  }

  @Test(
    "the median title varies like the ten Netflix titles of dashem", arguments: [SizeSequence.generated, .reordered])
  func likeFilms(source: SizeSequence) throws {
    let catalog = try catalog(source)
    let titles = (0..<201).map { statistics(sizes(ofTitle: $0, in: catalog)) }
    let ranges: [ClosedRange<Double>] = [0.30...0.50, 1.32...1.84, 0.52...0.76, 0.20...0.53, 1.8...2.4]
    for (index, range) in ranges.enumerated() {
      let median = titles.map { $0[index] }.sorted()[100]
      #expect(range.contains(median), "statistic \(index) is \(median)")
    }
  }

  @Test(
    "every title keeps its mean rate, and a file is as large as its segments",
    arguments: [SizeSequence.generated, .reordered])
  func means(source: SizeSequence) throws {
    let catalog = try catalog(source)
    for title in 0..<20 {
      let sizes = sizes(ofTitle: title, in: catalog)
      let total = sizes.reduce(0, +)
      let tolerance = source == .generated ? Double(sizes.count) : try #require(sizes.max())
      #expect(abs(total - 2e6 * catalog.complexity(ofTitle: title) * Double(sizes.count)) < tolerance)
      #expect(abs(total - Double(catalog.fileBytes(title: title, representation: 4))) <= Double(sizes.count) / 2)
    }
  }

  @Test("without scaling, all renditions and the audio of a position are the files of one segment of the clip")
  func realFiles() throws {
    let files = try (1...8).map { segment in
      try (0...5).map { Double(try Data(contentsOf: URL(filePath: "\(Self.folder)/seg-\($0)-00\(segment).m4s")).count) }
    }
    let catalog = try catalog(.reordered, "catalog.rungs=[]", "catalog.complexity_cv=0")
    for title in 0..<5 {
      let columns = (0...5).map { sizes(ofTitle: title, rung: $0, in: catalog) }
      let positions = columns[0].indices.map { position in columns.map { $0[position] } }
      #expect(Set(positions) == Set(files))
    }
  }

  @Test("a title begins with the largest of the eight segments no more often than with any other")
  func firstSegments() throws {
    let catalog = try catalog(.reordered, "catalog.titles=2000", "catalog.complexity_cv=0")
    let largest = (0..<2_000).count { catalog.bytes(title: $0, representation: 4, segment: 0) > 3_500_000 }
    #expect((180...320).contains(largest))
  }

  @Test("each segment gets an equal share of the positions")
  func equalShares() {
    let sequence = SceneModel(count: 1_000, segment: .seconds(4), encode: 0).sequence(ofSizes: [3, 1, 9, 3])
    #expect((0..<4).map { segment in sequence.count { $0 == segment } } == [250, 250, 250, 250])
  }

  @Test("only a short clip with at least four varied segments is reordered")
  func sources() {
    func source(_ sizes: [Int64], hasScenes: Bool = true) -> SizeSequence {
      let pattern = SegmentPattern(segmentDuration: .seconds(4), videoBytes: [sizes], audioBytes: sizes.map { _ in 0 })
      return SizeSequence(pattern, hasScenes: hasScenes)
    }
    #expect(source([69, 131, 69, 131]) == .reordered)
    #expect(source([71, 129, 71, 129]) == .generated)
    #expect(source([10, 100, 190]) == .generated)
    #expect(source(Array(1...150)) == .repeated)
    #expect(source([69, 131, 69, 131], hasScenes: false) == .repeated)
  }
}
