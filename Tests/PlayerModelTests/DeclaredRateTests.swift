import MediaFormats
import SimEngine
import Testing
import TextFormats

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("Declared peaks and averages")
struct DeclaredRateTests {
  private typealias Rung = (height: Int, peakKbps: Int, averageKbps: Int?)

  private let peaked: [Rung] = [(360, 1200, 800), (720, 3000, 2000), (1080, 8000, 4000)]
  private let inverted: [Rung] = [(240, 2400, 300), (480, 1300, 750), (720, 1600, 700)]

  private func master(_ rungs: [Rung]) -> [UInt8] {
    let variants = rungs.map { height, peak, average in
      let attribute = average.map { ",AVERAGE-BANDWIDTH=\($0)000" } ?? ""
      return "#EXT-X-STREAM-INF:BANDWIDTH=\(peak)000\(attribute),RESOLUTION=\(2 * height)x\(height)\n\(peak).m3u8\n"
    }
    return Array("#EXTM3U\n\(variants.joined())".utf8)
  }

  private func play(_ rungs: [Rung], _ abr: AbrName, live: LiveOptions? = nil) throws -> PlayReport {
    var options = PlayOptions(abr: AbrSpecification(abr))
    options.live = live
    let network = try #require(try RecordedNetwork(constantRate: "7Mbit/s"))
    return try PlayReport(
      title: PlayTitle(text: master(rungs), path: "master.m3u8"), network: network, options: options)
  }

  /// The rate of the last segment, which lasts 6 s.
  private func finalKbps(_ report: PlayReport) throws -> Int {
    let column = try #require(report.segmentColumns.firstIndex(of: "size_bytes"))
    let bytes = try #require(report.segments.last.flatMap { Int($0[column]) })
    return bytes * 8 / 6000
  }

  @Test(
    "each preset chooses by the rate of its real player",
    arguments: [(AbrName.hlsJs, 4000), (.shaka, 2000), (.media3, 2000), (.stagefright, 2000)])
  func rate(abr: AbrName, kbps: Int) throws {
    #expect(try finalKbps(play(peaked, abr)) == kbps)
  }

  @Test("each preset has its own top rung", arguments: [(AbrName.hlsJs, 700), (.shaka, 300), (.media3, 300)])
  func order(abr: AbrName, kbps: Int) throws {
    #expect(try finalKbps(play(inverted, abr)) == kbps)
  }

  @Test("hls.js needs two buffered segments for the average", arguments: [(7999.0, 0), (8000, 1)])
  func bufferThreshold(levelMs: Double, quality: Int) {
    let ladder = QualityLadder(
      bitratesKbps: [600, 3000, 5000], averagesKbps: [400, 2000, 2100], audioKbps: 0, segmentDuration: .seconds(4))
    defer { withExtendedLifetime(ladder) {} }
    let view = ladder.view(bitrateScale: 2, qualities: 2)
    var rule = HlsJsRule()
    rule.downloaded(
      DownloadOutcome(
        segment: 0, quality: 0, sizeBits: 1, receivedBits: 1, totalMs: 1, firstByteMs: 0, levelMs: 0, ladder: view))
    let context = DecisionContext(
      segment: 1, segmentCount: 9, levelMs: levelMs, throughputKbps: 7000, latencyMs: 50, ladder: view)
    #expect(rule.choose(context).quality == quality)
  }

  @Test("a live stream keeps the averages and the order")
  func live() throws {
    #expect(try play(peaked, .shaka, live: LiveOptions()).segments.last?[1] == "1")
    let highPeak: [Rung] = [(360, 1200, 800), (1080, 8000, 2000)]
    #expect(try play(highPeak, .hlsJs, live: LiveOptions()).segments.contains { $0[1] == "1" })
    let session = try #require(try play(inverted, .hlsJs, live: LiveOptions()).quality)
    #expect(abs(session.meanBitrateKbps - 1600) < 1e-6)
  }

  @Test("the reported bit rate stays the peak, with the measured mean beside it")
  func reportedRate() throws {
    let report = try play([(720, 3000, 1500)], .shaka)
    #expect(report.quality?.meanBitrateKbps == 3000)
    #expect(report.measuredShare == 0.5)
  }

  @Test("video quality is the estimate for the measured rate, not for the peak")
  func quality() throws {
    let title = try PlayTitle(text: master([(1080, 6000, 3100)]), path: "master.m3u8")
    let played = P1203Session.VideoSegment(durationSeconds: 6, kbps: 6000, pixels: 1, framesPerSecond: 25)
    #expect(abs(title.pictureQuality(of: [played]) - 90.909) < 0.001)
  }

  @Test("a missing or zero average is the peak")
  func missingAverage() throws {
    let ladder = try MediaLadder(text: master([(240, 500, nil), (480, 900, 0), (720, 2000, 800)]), manifest: "m.m3u8")
    #expect(MediaLadder.declaredAverages(of: ladder.video) == [500_000, 900_000, 800_000])
    #expect(MediaLadder.declaredAverages(of: Array(ladder.video.prefix(2))).isEmpty)
  }
}
