// Single behaviours of the Media3 and dash.js presets, with values from the players' sources and logs.

@testable import AdaptivePlayers
@testable import PlayerModel
import SimEngine
import Testing

@Suite("Preset details")
struct PresetTests {
  /// The ladder of the live reference stream.
  private static let ladder = QualityLadder(
    bitratesKbps: [147.623, 280.622, 545.088, 1135.217, 2320.858], segmentDuration: .seconds(2))

  private static var title: TitleView {
    TitleView(ladder: ladder.view(), segmentDuration: .seconds(2), segmentCount: 100)
  }

  @Test(
    "Media3 trusts its estimate after 2 s of transfer or 512 KiB, whichever comes first",
    arguments: [
      (bytes: 50_000, milliseconds: 999, kbps: 2400.0), (50_000, 1000, 400), (262_143, 128, 2400),
      (262_144, 128, 16_384),
    ] as [(bytes: Int64, milliseconds: Int64, kbps: Double)])
  func media3Estimate(bytes: Int64, milliseconds: Int64, kbps: Double) {
    let settings = PlayerSettings.standard(for: .media3)
    var now = SimTime.zero
    var player = SegmentPlayer(at: now, settings: settings, title: Self.title)
    for segment in 0..<2 {
      #expect(player.decisionContext(at: now, settings: settings, title: Self.title).throughputKbps == 2400)
      // The wait for the first byte is not transfer time.
      let transfer = SegmentTransfer(
        segment: segment, quality: 0, requestedAt: now, firstByteAt: now + .seconds(1), receivedBytes: bytes)
      now = transfer.firstByteAt + .milliseconds(milliseconds)
      player.completed(transfer, at: now, settings: settings, title: Self.title)
    }
    #expect(player.decisionContext(at: now, settings: settings, title: Self.title).throughputKbps == kbps)
  }

  @Test("dash.js abandons a request only after six packets", arguments: [(5, nil), (6, 0)] as [(Int64, Int?)])
  func abandonment(packets: Int64, target: Int?) {
    let player = SegmentPlayer(at: .zero, settings: .standard(for: .dashJs), title: Self.title)
    let transfer = SegmentTransfer(
      segment: 0, quality: 3, requestedAt: .zero, firstByteAt: .zero, receivedBytes: packets * 1448)
    #expect(player.considerAbandon(transfer, at: .seconds(2), title: Self.title) == target)
  }

  @Test("dash.js sends a request 8 ms after the previous segment, or 20 ms at a switch")
  func processingTime() throws {
    let settings = PlayerSettings.standard(for: .dashJs)
    var now = SimTime.zero
    var player = SegmentPlayer(at: now, settings: settings, title: Self.title)
    var delays: [SimDuration] = []
    for _ in 0..<3 {
      let planned = player.plannedRequest(at: now, settings: settings, title: Self.title)
      let request = try #require(planned)
      delays.append(request.sendAt - now)
      now = request.sendAt + .milliseconds(10)
      player.completed(
        SegmentTransfer(
          segment: player.segment, quality: request.quality, requestedAt: request.sendAt, firstByteAt: request.sendAt,
          receivedBytes: 500_000), at: now, settings: settings, title: Self.title)
    }
    #expect(delays == [.zero, .milliseconds(20), .milliseconds(8)])
  }

  /// Buffer levels and choices are those of the run `dash-low1.5 dip 1` from 86.7 s on.
  @Test("after an empty buffer BOLA restarts low-latency dash.js at the lowest quality, whatever the throughput")
  func bolaAfterStall() {
    let stream = LiveStream(begins: .zero, segmentDuration: .seconds(2), chunkDuration: .milliseconds(500))
    let settings = PlayerSettings.standard(for: .dashJs).following(stream, target: .milliseconds(1500))
    let ladder = Self.ladder.view()
    var rule = SessionRule(.dashJs, bufferMs: 4000, ladder: ladder, options: settings.options)
    func fetch(at levelMs: Double, leaving afterMs: Double) -> Int {
      let quality = rule.choose(
        DecisionContext(
          segment: 0, segmentCount: 100, levelMs: levelMs, throughputKbps: 2945, latencyMs: 20, ladder: ladder,
          sizes: nil)
      ).quality
      rule.downloaded(
        DownloadOutcome(
          segment: 0, quality: quality, sizeBits: 1e6, receivedBits: 1e6, totalMs: 300, firstByteMs: 20,
          levelMs: afterMs, ladder: ladder))
      return quality
    }
    let before = [(0.0, 2500.0), (2500, 2500), (2500, 200), (200, 1000), (1000, 1994)].map {
      fetch(at: $0, leaving: $1)
    }
    #expect(before == [4, 4, 4, 4, 4])
    let after = [(1994.0, 3781.0), (3781, 5438), (5438, 6347), (6347, 6000)].map { fetch(at: $0, leaving: $1) }
    #expect(after == [0, 1, 3, 4])
  }
}
