import SimEngine
import Testing
import TextFormats

@testable import AdaptivePlayers
@testable import PlayerModel

/// Chromium keeps 150 MiB, or 157.29 MB, and Media3 2200 blocks of 64 KiB, or 144.18 MB.
///
/// Titles have constant rates.
@Suite("Limits of the buffers of real players")
struct BufferLimitTests {
  private static func title(_ rungs: Double..., segmentMs: Double = 4000) -> PlayTitle {
    PlayTitle(
      source: "title", segmentMs: segmentMs, bitratesKbps: rungs,
      sizesBits: (0..<200).flatMap { _ in rungs.map { $0 * segmentMs } })
  }

  private func settings(_ abr: String) throws -> PlayerSettings {
    PlayOptions(abr: try AbrSpecification(parsing: abr)).playerSettings(for: Self.title(1000))
  }

  private func play(_ abr: String, _ title: PlayTitle) throws -> PlayReport {
    let network = try #require(try RecordedNetwork(constantRate: "400Mbit/s"))
    return try PlayReport(title: title, network: network, options: PlayOptions(abr: AbrSpecification(parsing: abr)))
  }

  /// The buffer at the requests of the second half of a title.
  private func levels(_ abr: String, _ title: PlayTitle) throws -> [Double] {
    let report = try play(abr, title)
    let index = try #require(report.segmentColumns.firstIndex(of: "buffer_s"))
    return report.segments.suffix(100).compactMap { Double($0[index]) }
  }

  @Test(
    "a preset requests its next segment at the level that its bytes allow",
    arguments: [
      // A second has 1 MB, and the next 4 MB must fit.
      ("hls.js:buffer=300s", 8000.0, 153.29),
      // A second has 5 MB. Shaka needs room for the next 20 MB, and Media3 only any room.
      ("shaka:buffer=60s", 40_000, 27.46), ("media3", 40_000, 28.84), ("media3:buffer=200s", 8000, 144.18),
      // 31.46 s fit, so dash.js lowers its target to 0.576 of that, 18.1 s, of which the next segment takes 4 s.
      ("dash.js", 40_000, 14.1), ("dash.js:buffer=60s", 40_000, 14.1),
      // These fit, or have no limit.
      ("media3", 20_000, 50), ("dash.js", 20_000, 56), ("hls.js:buffer=150s", 8000, 150), ("stagefright", 80_000, 26),
    ])
  func fullLevel(abr: String, kbps: Double, level: Double) throws {
    // dash.js and Shaka look at a full buffer every 0.5 s.
    let polls = abr.hasPrefix("dash.js") || abr.hasPrefix("shaka")
    let found = try levels(abr, Self.title(kbps))
    #expect(found.allSatisfy { $0 < level + 0.01 && $0 > level - (polls ? 0.52 : 0.01) }, "\(found.suffix(5))")
  }

  @Test("Media3 pauses at its limit in bytes, until the buffer has fallen to its lower level")
  func refill() throws {
    let found = try levels("media3:buffer=90s,refill_below=15s", Self.title(40_000))
    #expect(abs((found.min() ?? 0) - 15) < 0.01 && (25...28.84).contains(found.max() ?? 0), "\(found)")
    // The limit also holds below that level.
    #expect(try levels("media3:buffer=90s,refill_below=40s", Self.title(40_000)).allSatisfy { abs($0 - 28.84) < 0.01 })
  }

  @Test("segments that exceed the limit by themselves still play")
  func hugeSegments() throws {
    for abr in ["dash.js", "hls.js", "shaka", "media3"] {
      #expect(try levels(abr, Self.title(200_000, segmentMs: 10_000)).allSatisfy { $0 <= 10.01 }, "\(abr)")
    }
  }

  @Test("the bytes of a buffer are those of the renditions in it")
  func mixedBuffer() {
    Self.title(2000, 8000).withView { title in
      var statistics = PlaybackStatistics()
      statistics.buffered(quality: 0, count: 5, end: .seconds(4), segmentDuration: .seconds(4), ladder: title.ladder)
      statistics.buffered(quality: 1, count: 2, end: .seconds(24), segmentDuration: .seconds(4), ladder: title.ladder)
      func newest(_ bytes: Int64) -> SimDuration? {
        statistics.newestMedia(ofBytes: bytes, in: .zero..<(.seconds(28)), of: title)
      }
      // The last 8 s have 8 MB, and the 20 s before them 5 MB.
      #expect(newest(6_000_000) == .seconds(6) && newest(10_500_000) == .seconds(18) && newest(13_000_000) == nil)
    }
  }

  @Test("a stated buffer that is cut short is reported with the seconds that remain")
  func warning() throws {
    func warning(_ abr: String, kbps: Double) throws -> String? {
      try Self.title(1000, kbps).withView(settings(abr).warningOfShortenedBuffer)
    }
    #expect(try warning("hls.js:buffer=300s", kbps: 8000)?.contains("only 157 s of its 300 s at 8 Mbit/s") == true)
    #expect(try warning("media3:buffer=60s", kbps: 40_000)?.contains("only 28 s of its 60 s") == true)
    #expect(try warning("hls.js:buffer=150s", kbps: 8000) == nil && warning("media3", kbps: 40_000) == nil)
  }

  @Test(
    "dash.js starts only with whole segments below its target",
    // The first five were tried with the real player.
    arguments: [
      (18, 18, false), (10, 12, false), (6, 8, false), (30, 30, false), (8, 12, true), (16, 18, true), (17, 18, false),
    ])
  func startupBuffer(level: Int, buffer: Int, starts: Bool) throws {
    let abr = "dash.js:startup_buffer=\(level)s" + (buffer == 18 ? "" : ",buffer=\(buffer)s")
    if starts {
      #expect(try play(abr, Self.title(1000, 3000)).quality?.startup != nil)
    } else {
      let error = #expect(throws: InputError.self) { try play(abr, Self.title(1000, 3000)) }
      #expect("\(error.map { "\($0)" } ?? "")".contains("would not start"))
    }
  }

  @Test("a start-up buffer must fit into the browser, and dash.js needs a segment to spare on a live stream")
  func otherStarts() throws {
    func reason(_ player: PlayerSettings, kbps: Double = 3000) -> String? {
      Self.title(1000, kbps).withView(player.reasonNeverToStart)
    }
    let shaka = try settings("shaka:buffer=60s,startup_buffer=40s")
    #expect(reason(shaka) == nil && reason(shaka, kbps: 40_000)?.contains("at most 31 s") == true)
    let stream = LiveStream(begins: .seconds(-60), segmentDuration: .seconds(4))
    let dashJs = try settings("dash.js:startup_buffer=16s")
    #expect(reason(dashJs.following(stream, target: .seconds(20)))?.contains("at most 14 s") == true)
    #expect(reason(dashJs.following(stream, target: .seconds(12))) == nil)
  }

  @Test("with one buffer target, dash.js follows the throughput at any level below it")
  func oneTarget() throws {
    func choice(_ abr: String) throws -> Int {
      let player = try settings(abr)
      return Self.title(400, 900, 1750, 3000, 5800).withView { title in
        var (rule, quality) = (player.makeRule(for: title), 0)
        for (segment, kbps) in [12_000, 12_000, 12_000, 12_000, 3000.0].enumerated() {
          let context = DecisionContext(
            segment: segment, segmentCount: 200, levelMs: 55_000, throughputKbps: kbps, latencyMs: 20,
            ladder: title.ladder)
          quality = rule.choose(context).quality
          rule.downloaded(
            DownloadOutcome(
              segment: segment, quality: quality, sizeBits: 1e7, receivedBits: 1e7, totalMs: 1000, firstByteMs: 20,
              levelMs: 58_000, ladder: title.ladder))
        }
        return quality
      }
    }
    // 0.9 of 3000 kbit/s carry 1750 kbit/s, whereas BOLA keeps the top with 55 s in the buffer.
    #expect(try choice("dash.js:buffer=60s") == 2 && choice("dash.js") == 4)
    #expect(try settings("dash.js:buffer=60s").watchedLevel == .seconds(60))
  }
}
