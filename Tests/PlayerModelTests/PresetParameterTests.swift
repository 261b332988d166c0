import SimEngine
import Testing
import TextFormats

@testable import AdaptivePlayers
@testable import PlayerModel

/// The title has the rungs of seven-rungs.json, each at a constant rate, in 150 segments of 4 s.
@Suite("Parameters of presets")
struct PresetParameterTests {
  private static let rungs: [Double] = [300, 700, 1200, 2000, 3500, 5000, 8000]
  private static let title = PlayTitle(
    source: "title", segmentMs: 4000, bitratesKbps: rungs, sizesBits: (0..<150).flatMap { _ in rungs.map { $0 * 4000 } }
  )
  private static let presets = ["dash.js", "hls.js", "shaka", "media3"]

  private func play(_ abr: String, at rate: String = "50Mbit/s", title: PlayTitle = title, buffer: Double? = nil) throws
    -> PlayReport
  {
    var options = PlayOptions(abr: try AbrSpecification(parsing: abr))
    (options.networkRate, options.bufferSeconds) = (.payload, buffer)
    return try PlayReport(title: title, network: #require(try RecordedNetwork(constantRate: rate)), options: options)
  }

  private func column(_ name: String, of report: PlayReport) throws -> [Double] {
    let index = try #require(report.segmentColumns.firstIndex(of: name))
    return report.segments.compactMap { Double($0[index]) }
  }

  private func refusal(_ abr: String) -> String {
    do { _ = try play(abr) } catch { return "\(error)" }
    return ""
  }

  @Test(
    "the first estimate chooses the first rung",
    // By default they use 1000, 500, 0.95 * 1600 and 0.7 * 2400 kbit/s; of 4000, they use 4000, 4000, 3800 and 2800.
    arguments: [("dash.js", 1.0, 4.0), ("hls.js", 0, 4), ("shaka", 2, 4), ("media3", 2, 3)])
  func firstEstimate(preset: String, usual: Double, tuned: Double) throws {
    let players = [preset, "\(preset):first_estimate=4Mbit/s", "\(preset):first_estimate=100Mbit/s"]
    #expect(try players.map { try column("quality", of: play($0))[0] } == [usual, tuned, 6])
  }

  @Test("a stated default keeps hls.js from taking the first variant's rate")
  func statedDefault() throws {
    var title = Self.title
    title.firstVariantKbps = 3500
    #expect(try column("quality", of: play("hls.js", title: title))[0] == 4)
    #expect(try column("quality", of: play("hls.js:first_estimate=500kbit/s", title: title))[0] == 0)
  }

  @Test("hls.js begins with a stated rung whatever its estimate, and then adapts")
  func firstRendition() throws {
    var title = Self.title
    title.firstVariantKbps = 3500
    for (abr, first) in [("first_rendition=0", 0.0), ("first_rendition=5,first_estimate=300kbit/s", 5)] {
      let qualities = try column("quality", of: play("hls.js:\(abr)", title: title))
      #expect(qualities.first == first && qualities.last == 6)
    }
    #expect(try column("quality", of: play("hls.js:first_rendition=6,max_rate=2Mbit/s")).max() == 3)
  }

  @Test("the safety factor limits the rung to a share of the throughput", arguments: presets)
  func safetyFactor(preset: String) throws {
    // 0.3 and 0.45 of 10 Mbit/s allow 2 and 3.5 Mbit/s.
    for (factor, rung) in [("0.3", 3.0), ("45%", 4)] {
      let qualities = try column("quality", of: play("\(preset):safety_factor=\(factor)", at: "10Mbit/s"))
      #expect(qualities.max() == rung && qualities.last == rung)
    }
  }

  @Test("the buffer fills to its target, as with --buffer, which the parameter overrides", arguments: presets)
  func buffer(preset: String) throws {
    let report = try play("\(preset):buffer=24s")
    // dash.js asks when the segment fits, and the others as soon as there is any room.
    let target = preset == "dash.js" ? 20.0 : 24
    #expect(try column("buffer_s", of: report).suffix(50).allSatisfy { $0 <= target && $0 > target - 0.6 })
    #expect(try report.segments == play(preset, buffer: 24).segments)
    #expect(try report.segments == play("\(preset):buffer=24s", buffer: 90).segments)
  }

  @Test("Media3 loads in bursts between its two levels")
  func refill() throws {
    let levels = try column("buffer_s", of: play("media3:buffer=30s,refill_below=15s")).dropFirst(20)
    #expect(abs((levels.min() ?? 0) - 15) < 0.001)
    // Each segment adds 4 s and takes 0.64 s, so five of them pass 30 s.
    #expect(levels.allSatisfy { $0 <= 30 } && levels.contains { $0 > 28 })
    #expect(levels.count { $0 < 15.001 } == levels.count / 5)
  }

  @Test("a draining buffer keeps waiting when it is asked again")
  func refillHolds() throws {
    var settings = PlayerSettings.standard(for: .media3)
    settings.apply(try AbrSpecification(parsing: "media3:buffer=30s,refill_below=15s").parameters)
    Self.title.withView { title in
      var player = SegmentPlayer(at: .zero, settings: settings, title: title)
      while case .request(let segment, let quality, _) = player.nextRequest(at: .zero, settings: settings, title: title)
      {
        let transfer = SegmentTransfer(
          segment: segment, quality: quality, requestedAt: .zero, firstByteAt: .zero, receivedBytes: 1000)
        player.completed(transfer, at: .zero, settings: settings, title: title)
      }
      // Eight segments are 32 s.
      #expect(player.nextRequest(at: .seconds(10), settings: settings, title: title) == .wait(until: .seconds(17)))
    }
  }

  @Test("playback starts with the segment that fills the start-up buffer", arguments: ["dash.js", "shaka", "media3"])
  func startupBuffer(preset: String) throws {
    for (level, segments) in [("0s", 1), ("8s", 2), ("10s", 3)] {
      let report = try play("\(preset):startup_buffer=\(level),max_rate=300kbit/s", at: "1Mbit/s")
      let startup = try #require(report.quality?.startup).seconds
      #expect(try abs(startup - column("end_s", of: report)[segments - 1]) < 0.001)
    }
  }

  @Test("Shaka also waits for its start-up buffer after a stall, and Media3 for at most half its live target")
  func startupElsewhere() throws {
    func player(_ abr: String) throws -> PlayerSettings {
      PlayOptions(abr: try AbrSpecification(parsing: abr)).playerSettings(for: Self.title)
    }
    #expect(try player("shaka:startup_buffer=8s").resumeThreshold == .seconds(8))
    #expect(try player("media3:startup_buffer=8s").resumeThreshold == .seconds(2))
    let stream = LiveStream(begins: .seconds(-60), segmentDuration: .seconds(2), chunkDuration: .seconds(2))
    #expect(try player("media3").following(stream, target: .seconds(3)).resumeThreshold == .seconds(1.5))
    #expect(try player("media3:startup_buffer=8s").following(stream, target: .seconds(6)).startThreshold == .seconds(3))
  }

  @Test("no rung above max_rate is requested", arguments: presets)
  func maxRate(preset: String) throws {
    func highest(_ rate: String, audioKbps: Double = 0) throws -> Double? {
      var title = Self.title
      title.audioKbps = audioKbps
      return try column("quality", of: play("\(preset):max_rate=\(rate)", title: title)).max()
    }
    #expect(try highest("3.5Mbit/s") == 4 && highest("3.4Mbit/s") == 3)
    #expect(try highest("3.5Mbit/s", audioKbps: 128) == (["hls.js", "shaka"].contains(preset) ? 3 : 4))
    #expect(try highest("100kbit/s") == (preset == "dash.js" ? 6 : 0))
  }

  @Test(
    "a default that replaces nothing else changes nothing",
    arguments: [
      "dash.js:first_estimate=1Mbit/s,safety_factor=0.9", "hls.js:safety_factor=0.95",
      "shaka:safety_factor=0.95,buffer=10s",
      "media3:first_estimate=2.4Mbit/s,safety_factor=0.7,buffer=50s,refill_below=50s,startup_buffer=1s",
    ])
  func defaults(abr: String) throws {
    #expect(try play(abr, at: "4Mbit/s").segments == play(String(abr.prefix { $0 != ":" }), at: "4Mbit/s").segments)
  }

  @Test(
    "a wrong parameter is refused",
    arguments: [
      ("hls.js:startup_buffer=4s", "lacks"), ("shaka:refill_below=5s", "lacks"), ("dash.js:refill_below=5s", "lacks"),
      ("hls.js:refill_below=5s", "lacks"), ("stagefright:buffer=20s", "takes no parameters"),
      ("bola:buffer=20s", "takes no parameters"), ("shaka:bufer=20s", "did you mean 'buffer'"),
      ("shaka:", "NAME=VALUE"),
      ("shaka:buffer=20s,buffer=30s", "twice"), ("shaka:buffer=20", "buffer:"), ("shaka:safety_factor=0", "not from"),
      ("media3:refill_below=1min", "exceeds the buffer"), ("shaka:startup_buffer=11s", "exceeds the buffer"),
      ("media3:refill_below=5s,startup_buffer=6s", "exceeds refill_below"), ("shaka:first_rendition=1", "lacks"),
      ("hls.js:first_rendition=7", "0 to 6"), ("hls.js:first_rendition=-1", "number of a rung"),
    ])
  func refused(abr: String, words: String) { #expect(refusal(abr).contains(words), "\(refusal(abr))") }

  @Test(
    "the real settings have the player's units, and include those that they need",
    arguments: [
      ("shaka:first_estimate=5Mbit/s", "abr.defaultBandwidthEstimate=5000000 abr.useNetworkInformation=false"),
      ("shaka:safety_factor=0.6", "abr.bandwidthDowngradeTarget=0.6 abr.bandwidthUpgradeTarget=0.6"),
      ("hls.js:first_estimate=2Mbit/s,safety_factor=0.8", "abrEwmaDefaultEstimate=2000000 abrBandWidthFactor=0.8"),
      ("hls.js:buffer=20s", "maxBufferLength=20 maxMaxBufferLength=20"),
      ("hls.js:first_rendition=2", "startLevel=2"),
      (
        "hls.js:max_rate=1Mbit/s",
        "and on MANIFEST_PARSED the property hls.autoLevelCapping=the index of the last level up to 1000000 bit/s"
      ),
      (
        "media3:buffer=90s",
        "minBufferMs=90000 maxBufferMs=90000 bufferForPlaybackMs=1000 bufferForPlaybackAfterRebufferMs=2000"
      ),
      ("dash.js:max_rate=3Mbit/s", "streaming.abr.maxBitrate.video=3000"),
      (
        "media3:refill_below=15s",
        "minBufferMs=15000 maxBufferMs=50000 bufferForPlaybackMs=1000 bufferForPlaybackAfterRebufferMs=2000"
      ),
    ])
  func realSettings(abr: String, settings: String) throws {
    let player = try AbrSpecification(parsing: abr)
    #expect(RealSettings(player.parameters).list(for: player.name).joined(separator: " ") == settings)
  }

  @Test("the real settings include the keys of a scenario that a player has a setting for")
  func realKeys() {
    var real = RealSettings(PlayerParameters())
    (real.resumeBuffer, real.requestTimeout, real.requestRetries) = (.seconds(12), .seconds(4), 2)
    #expect(
      real.list(for: .media3) == [
        "minBufferMs=50000", "maxBufferMs=50000", "bufferForPlaybackMs=1000", "bufferForPlaybackAfterRebufferMs=12000",
        "connectTimeoutMs=4000", "readTimeoutMs=4000",
        "minimumLoadableRetryCount=2",
      ])
    #expect(real.list(for: .shaka).last == "streaming.retryParameters.maxAttempts=3")
    #expect([AbrName.dashJs, .hlsJs, .shaka, .media3].filter(real.coversResumeBuffer) == [.media3])
  }

  @Test("hls.js gets its whole fragLoadPolicy, because a configuration replaces the default one")
  func wholeLoadPolicy() {
    func policy(timeout: Int, timeoutRetries: Int, errorRetries: Int) -> [String] {
      let onTimeout = "timeoutRetry: {maxNumRetry: \(timeoutRetries), retryDelayMs: 0, maxRetryDelayMs: 0}"
      let onError = "errorRetry: {maxNumRetry: \(errorRetries), retryDelayMs: 1000, maxRetryDelayMs: 8000}"
      return [
        "fragLoadPolicy={default: {maxTimeToFirstByteMs: \(timeout), maxLoadTimeMs: 120000, \(onTimeout), \(onError)}}"
      ]
    }
    var real = RealSettings(PlayerParameters())
    #expect(real.list(for: .hlsJs).isEmpty)
    real.requestTimeout = .seconds(3)
    #expect(real.list(for: .hlsJs) == policy(timeout: 3_000, timeoutRetries: 4, errorRetries: 6))
    real.requestTimeout = nil
    real.requestRetries = 2
    #expect(real.list(for: .hlsJs) == policy(timeout: 10_000, timeoutRetries: 2, errorRetries: 2))
  }
}
