import MediaFormats
import SimEngine
import Testing
import TextFormats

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
    let stream = try options.stream(of: title)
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
}
