import MediaFormats
import SimEngine
import Testing
import TextFormats

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("The delay, the chunks and the protocol of a live manifest")
struct LiveManifestTests {
  private func mpd(_ attributes: String = "", inside: String = "", template: String = "") throws -> PlayTitle {
    let text = """
      <MPD type="dynamic" timeShiftBufferDepth="PT60S" \(attributes)>\(inside)<Period start="PT0S">
      <AdaptationSet contentType="video"><SegmentTemplate media="$Number$.m4s" duration="4" \(template)/>
      <Representation id="v" codecs="avc1.4d401f" bandwidth="3000000"/></AdaptationSet></Period></MPD>
      """
    return try PlayTitle(text: Array(text.utf8), path: "live.mpd")
  }

  private func playlist(_ control: String, hasParts: Bool = false) throws -> PlayTitle {
    let part = hasParts ? "#EXT-X-PART-INF:PART-TARGET=1.004\n#EXT-X-PART:DURATION=1,URI=\"p.ts\"\n" : ""
    let segments = (0..<9).map { "#EXT-X-BITRATE:3000\n#EXTINF:4,\n\($0).ts\n" }.joined()
    let text = "#EXTM3U\n#EXT-X-TARGETDURATION:4\n#EXT-X-SERVER-CONTROL:\(control)\n\(segments)\(part)"
    return try PlayTitle(text: Array(text.utf8), path: "live.m3u8")
  }

  private func follow(_ title: PlayTitle, _ abr: AbrName, _ change: (inout LiveOptions) -> Void = { _ in }) throws
    -> (stream: LiveStream, live: LiveSettings)
  {
    var options = LiveOptions()
    change(&options)
    let stream = try options.stream(of: title, for: abr)
    return (stream, options.player(.standard(for: abr), on: stream, of: title).liveSettings)
  }

  @Test("the service description comes before the suggested delay, and --target before both")
  func dashDelay() throws {
    let suggested = #"suggestedPresentationDelay="PT30S""#
    let both = try mpd(suggested, inside: #"<ServiceDescription><Latency target="20000"/></ServiceDescription>"#)
    #expect(try follow(mpd(), .dashJs).live.target == .seconds(16))
    #expect(try follow(mpd(suggested), .dashJs).live.target == .seconds(30))
    #expect(try follow(both, .dashJs).live.target == .seconds(20))
    #expect(try follow(both, .dashJs) { $0.targetSeconds = 14 }.live.target == .seconds(14))
  }

  @Test("the window is the manifest's, unless an option asks for a place beyond it")
  func window() throws {
    #expect(try follow(playlist("HOLD-BACK=12"), .hlsJs).stream.window == .seconds(36))
    #expect(try follow(playlist("HOLD-BACK=12\n#EXT-X-PLAYLIST-TYPE:EVENT"), .hlsJs).stream.window > .seconds(150))
    #expect(try follow(playlist("HOLD-BACK=12"), .hlsJs) { $0.joinsBehindSeconds = 50 }.stream.window > .seconds(50))
  }

  @Test("Media3 fails when it falls out of the window, and hls.js goes on", arguments: ["media3", "hls.js"])
  func behindWindow(player: String) throws {
    let line = "duration_s,bandwidth_mbps\n60,20\n50,0.01\n600,20\n"
    var options = PlayOptions(abr: try AbrSpecification(parsing: player))
    options.live = LiveOptions()
    options.live?.durationSeconds = 300
    let network = try RecordedNetwork(bytes: Array(line.utf8), source: "line")
    let report = try PlayReport(title: playlist("HOLD-BACK=12"), network: network, options: options)
    let quality = try #require(report.quality)
    guard player == "media3" else { return #expect(quality.outcome == .completed && report.failure == nil) }
    #expect(quality.outcome == .videoPlaybackFailure && report.failure?.hasSuffix("window of 36 s") == true)
    #expect((60...80).contains(quality.playTime.seconds) && quality.stallTime < .seconds(50))
  }

  @Test("a short delay selects no chunks, but incomplete segments do")
  func dashChunks() throws {
    let short = #"suggestedPresentationDelay="PT6S""#
    #expect(try follow(mpd(short), .dashJs).live.delivery == .segments)
    #expect(try follow(mpd(short, template: #"availabilityTimeOffset="3""#), .dashJs).live.delivery == .segments)
    let chunked = try mpd(short, template: #"availabilityTimeOffset="3" availabilityTimeComplete="false""#)
    let (stream, live) = try follow(chunked, .dashJs)
    #expect(live.delivery == .chunks && stream.chunkDuration == .seconds(1) && live.target == .seconds(6))
    #expect(try follow(chunked, .dashJs) { $0.isLowLatency = false }.live.delivery == .segments)
  }

  @Test(
    "every player reads the playlists of HLS, at their hold-back", arguments: [AbrName.hlsJs, .media3, .shaka, .bola])
  func holdBack(abr: AbrName) throws {
    let control = "HOLD-BACK=20,PART-HOLD-BACK=3"
    let whole = try follow(playlist(control), abr).live
    #expect(whole.target == .seconds(20) && whole.delivery == .segments && whole.discovery == .playlist)
    let (stream, parts) = try follow(playlist(control, hasParts: true), abr)
    #expect(parts.target == .seconds(3) && parts.delivery == .parts && stream.chunkDuration == .seconds(1))
    #expect(try follow(playlist(control, hasParts: true), abr) { $0.isLowLatency = false }.live.target == .seconds(20))
  }

  @Test("a delay beyond the default age and window of the stream is kept")
  func longDelay() throws {
    var options = PlayOptions(abr: AbrSpecification(.media3))
    options.live = LiveOptions()
    let report = try PlayReport(
      title: mpd(#"suggestedPresentationDelay="PT2M""#),
      network: #require(try RecordedNetwork(constantRate: "20Mbit/s")),
      options: options)
    let latency = try #require(report.columns.firstIndex(of: "latency_median_s").flatMap { Double(report.row[$0]) })
    #expect((120...122).contains(latency))
  }

  @Test("an unreadable delay is recorded, and does not refuse the manifest")
  func faults() throws {
    #expect(try mpd(#"suggestedPresentationDelay="soon""#).liveHints.faults.count == 1)
    #expect(try playlist("HOLD-BACK=-4").liveHints.faults.count == 1)
    #expect(try mpd(#"suggestedPresentationDelay="PT0S""#).liveHints.faults.isEmpty)
  }

  /// Thirty segments of 2 s.
  private func shortSegments(_ tags: String, targetDuration: Int = 2) throws -> PlayTitle {
    let segments = (0..<30).map { "#EXT-X-BITRATE:3000\n#EXTINF:2,\n\($0).ts\n" }.joined()
    let text = "#EXTM3U\n#EXT-X-TARGETDURATION:\(targetDuration)\n\(tags)\n\(segments)"
    return try PlayTitle(text: Array(text.utf8), path: "live.m3u8")
  }

  private func delay(_ title: PlayTitle, _ abr: AbrName) throws -> Double { try follow(title, abr).live.target.seconds }

  @Test("without a stated delay, each DASH player has its own")
  func dashDefaults() throws {
    var title = try mpd(#"minBufferTime="PT10S""#)
    // Four segments; a constant; 1.5 times minBufferTime behind the newest whole segment.
    #expect(try [AbrName.dashJs, .media3, .shaka].map { try delay(title, $0) } == [16, 30, 19])
    #expect(try delay(mpd(#"minBufferTime="PT40S""#), .media3) == 40)
    title.liveHints.windowSeconds = 24
    #expect(try delay(title, .media3) == 24 - 5)
    let stream = LiveStream(begins: .seconds(-60), segmentDuration: .seconds(2))
    #expect(PlayerSettings.standard(for: .media3).following(stream).liveSettings.target == .seconds(30))
  }

  @Test("hls.js and Media3 stay three target durations behind, and the others three segments")
  func targetDurations() throws {
    let title = try shortSegments("", targetDuration: 6)
    #expect(try [AbrName.hlsJs, .media3, .shaka].map { try delay(title, $0) } == [18, 18, 6])
    #expect(try follow(title, .hlsJs) { $0.segmentSeconds = 4 }.live.target == .seconds(12))
  }

  @Test(
    "EXT-X-START precedes the hold-back, within the playlist's 60 s",
    arguments: [("-20", 20.0), ("15.5,PRECISE=YES", 44.5), ("-90", 60), ("0", 60)])
  func start(offset: String, seconds: Double) throws {
    var title = try shortSegments("#EXT-X-SERVER-CONTROL:HOLD-BACK=8\n#EXT-X-START:TIME-OFFSET=\(offset)")
    #expect(try [AbrName.hlsJs, .media3, .bola].map { try delay(title, $0) } == [seconds, seconds, 8])
    #expect(try delay(title, .shaka) == seconds)
    title.liveHints.masterStartSeconds = -10
    #expect(try [AbrName.hlsJs, .media3].map { try delay(title, $0) } == [10, seconds])
    #expect(try shortSegments("#EXT-X-START:TIME-OFFSET=soon").liveHints.faults.count == 1)
  }

  @Test("Media3 and Shaka change their speed only where the manifest states a target")
  func catchUp() throws {
    let suggested = #"suggestedPresentationDelay="PT12S""#
    let described = try mpd(suggested, inside: #"<ServiceDescription><Latency target="8000"/></ServiceDescription>"#)
    let titles = try [mpd(suggested), described, shortSegments(""), playlist("HOLD-BACK=20")]
    #expect(try titles.map { try follow($0, .media3).live.catchUp } == [.none, .proportional, .none, .proportional])
    #expect(try titles.map { try follow($0, .shaka).live.catchUp } == [.none, .band, .none, .none])
    // Shaka joins at the suggested delay and a segment, and counts the target from there.
    let shaka = try follow(described, .shaka).live
    #expect(shaka.target == .seconds(16) && shaka.catchUpOffset == .seconds(8))
  }

  @Test(
    "their rates follow the distance to the target",
    arguments: [(0.01, 1.0, 1.0), (0.2, 1.02, 1), (-0.1, 0.99, 1), (0.6, 1.03, 1.1), (-5, 0.97, 0.95)])
  func rates(behind: Double, media3: Double, shaka: Double) {
    let situation = CatchUp.Situation(behind: behind, target: 8, level: 4, segment: 2)
    #expect(abs(CatchUp.proportional.rate(situation, current: 1) - media3) < 1e-9)
    #expect(CatchUp.band.rate(situation, current: 1) == shaka)
  }
}
