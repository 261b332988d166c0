// A live player driven by hand over a link of one rate: what exists is asked for, and no time is lost.

import PlayerModel
import SimEngine
import Testing

@Suite("Players that follow a live stream")
struct LiveFollowerTests {
  private static let ladder = QualityLadder(bitratesKbps: [300, 1200, 2800], segmentDuration: .seconds(2))

  /// A viewer whose link has one rate until it fails for a while.
  private struct Viewer {
    var player: SegmentPlayer
    var live: LiveFollower
    let settings: PlayerSettings
    let title: LiveTitle
    let kbps: Double
    let outage: Range<Double>
    var now: SimTime
    var requests: [(segment: Int, sentAt: SimTime)] = []

    init(
      _ abr: AbrName, _ stream: LiveStream, target: SimDuration? = nil, from entry: LiveFollower.Entry = .edge,
      kbps: Double = 6000, outage: Range<Double> = 0..<0, format: CMCD.Format? = nil, isTargetStated: Bool? = nil
    ) {
      title = LiveTitle(stream, ladder: LiveFollowerTests.ladder.view(segmentDuration: stream.segmentDuration))
      settings = PlayerSettings.standard(for: abr).following(
        stream, format: format, target: target, isTargetStated: isTargetStated)
      (self.kbps, self.outage) = (kbps, outage)
      now = .seconds(0.5)
      player = SegmentPlayer(at: .zero, settings: settings, title: title.view)
      live = LiveFollower(joining: &player, from: entry, at: now, settings: settings, title: title)
    }

    /// When bits that could leave at `time` have come.
    private func arrival(_ bytes: Int64, from time: SimTime) -> SimTime {
      let begins = outage.contains(time.seconds) ? .seconds(outage.upperBound) : time
      let end = begins + .seconds(Double(bytes) * 8 / kbps / 1000)
      return begins.seconds < outage.lowerBound && end.seconds > outage.lowerBound
        ? end + .seconds(outage.upperBound - outage.lowerBound) : end
    }

    /// Watches until a time, and checks the balance at every step.
    mutating func watch(until end: SimTime) {
      while now < end {
        balance()
        switch live.nextRequest(of: &player, at: now, settings: settings, title: title) {
        case .nothing: now = end
        case .wait(let until):
          #expect(until > now)
          now = min(end, until)
        case .request(let segment, let quality, let sendAt):
          now = max(now, sendAt)
          requests.append((segment, now))
          download(segment, quality)
        }
      }
      // The last segment may have come later.
      now = max(now, end)
      balance()
    }

    private mutating func download(_ segment: Int, _ quality: Int) {
      let stream = title.stream
      var transfer = SegmentTransfer(
        segment: segment, quality: quality, requestedAt: now, firstByteAt: now + .milliseconds(20), receivedBytes: 0)
      let pieces = stream.chunksPerSegment
      let bytes = title.view.bytes(segment: segment, quality: quality) / Int64(pieces)
      now = transfer.firstByteAt
      for index in 0..<pieces {
        let end = stream.start(ofSegment: segment) + stream.chunkDuration * Int64(index + 1)
        let began = max(now, stream.ready(through: end) + .milliseconds(10))
        now = arrival(bytes, from: began)
        transfer.receivedBytes += bytes
        let arrival =
          index == pieces - 1
          ? live.completed(
            transfer, lastChunk: bytes, over: now - began, player: &player, at: now, settings: settings, title: title)
          : live.chunkArrived(
            of: transfer, through: end, bytes: bytes, over: now - began, player: &player, at: now, settings: settings,
            title: title)
        balance()
        if arrival.hasJumped { return }
      }
    }

    /// Latency, what was played and what was skipped are the time since the first picture, counted apart from each other.
    mutating func balance() {
      live.follow(&player, to: now, settings: settings, title: title)
      let played = player.buffer.playTime(at: now) + live.gained(player, at: now)
      let missing = live.missing(before: player, at: now, title: title)
      let sum = live.latency(of: player, at: now, title: title) + live.joined + played + live.skipped + missing
      #expect(abs((sum - (now - title.stream.begins)).nanoseconds) < 1000, "at \(now)")
    }

    var playhead: SimDuration { player.buffer.playhead(at: now) }

    /// Jumps to a media time, or to the live edge for `nil`.
    mutating func seek(to place: SimDuration?) {
      if let place {
        _ = live.seek(&player, to: place, at: now, settings: settings, title: title)
      } else {
        _ = live.returnToEdge(&player, at: now, settings: settings, title: title)
      }
      balance()
    }

    var latency: Double { live.latency(of: player, at: now, title: title).seconds }
    var isShifted: Bool { settings.live.map(live.isShifted) ?? false }
  }

  private static func stream(chunks: Bool, begins: Double = -60.3) -> LiveStream {
    chunks
      ? LiveStream(begins: .seconds(begins), segmentDuration: .seconds(2), chunkDuration: .milliseconds(500))
      : LiveStream(begins: .seconds(begins), segmentDuration: .seconds(4))
  }

  @Test(
    "nobody asks for a segment before it can be had", arguments: [AbrName.dashJs, .hlsJs, .lolPlus, .bola, .shaka],
    [true, false])
  func existence(abr: AbrName, chunks: Bool) {
    let stream = Self.stream(chunks: chunks)
    var viewer = Viewer(abr, stream, outage: 20..<26)
    viewer.watch(until: .seconds(90))
    #expect(viewer.requests.count > 15)
    for request in viewer.requests {
      let ready = chunks ? stream.firstChunkReady(ofSegment: request.segment) : stream.ready(segment: request.segment)
      #expect(request.sentAt >= ready)
    }
  }

  @Test("a low-latency player gets back to its target after an outage, an ordinary one stays late for good")
  func catchUp() {
    var low = Viewer(.dashJs, Self.stream(chunks: true), target: .seconds(3), outage: 20..<28)
    low.watch(until: .seconds(19))
    #expect(abs(low.latency - 3) < 0.05)
    low.watch(until: .seconds(30))
    #expect(low.latency > 7)
    #expect(low.player.buffer.playbackSpeed.rate > 1.4)
    low.watch(until: .seconds(60))
    #expect(abs(low.latency - 3) < 0.05)
    #expect(low.live.jumps == 0)
    let hurried = low.live.hurried(low.player, at: low.now).seconds
    #expect(hurried > 8 && hurried < 25)

    var ordinary = Viewer(.dashJs, Self.stream(chunks: false), target: .seconds(12), outage: 20..<40)
    ordinary.watch(until: .seconds(19))
    let before = ordinary.latency
    ordinary.watch(until: .seconds(60))
    let stalled = ordinary.player.buffer.stallTime(at: ordinary.now).seconds
    #expect(stalled > 5)
    #expect(abs(ordinary.latency - before - stalled) < 1e-6)
  }

  @Test(
    "while the encoder is down viewers see their buffer to its end, and go on with the first segment after the gap",
    arguments: [AbrName.dashJs, .hlsJs, .bola], [true, false])
  func encoderFails(abr: AbrName, chunks: Bool) throws {
    var stream = Self.stream(chunks: chunks)
    stream.fail(from: .seconds(30), to: .seconds(60))
    var viewer = Viewer(abr, stream)
    viewer.watch(until: .seconds(29))
    #expect(viewer.player.buffer.stallCount(at: viewer.now) == 0)
    viewer.watch(until: .seconds(58))
    // The download of the next segment ends when that is there.
    let gap = try #require(viewer.requests.last)
    #expect(stream.pause(before: gap.segment) >= .seconds(30))
    #expect(
      gap.sentAt >= (chunks ? stream.firstChunkReady(ofSegment: gap.segment) : stream.ready(segment: gap.segment)))
    #expect(viewer.player.buffer.stallTime(at: viewer.now) > .seconds(15))
    #expect(viewer.live.skipped == .zero && viewer.live.jumps == 0)
    // What was taken while the encoder was down is not missed out by anybody who is late.
    #expect(viewer.latency < 15, "\(viewer.latency)")
    viewer.watch(until: .seconds(120))
    let segments = Set(viewer.requests.map(\.segment))
    #expect(segments.count == (segments.max() ?? 0) - (segments.min() ?? 0) + 1, "\(segments.sorted())")

    var late = Viewer(abr, stream, from: .back(.seconds(50)))
    late.watch(until: .seconds(20))
    let stalls = late.player.buffer.stallCount(at: late.now)
    late.watch(until: .seconds(115))
    #expect(late.player.buffer.stallCount(at: late.now) == stalls)
    #expect(late.latency < 40, "whoever is further back than the gap is long passes it without a stop: \(late.latency)")
  }

  @Test(
    "Media3 makes up 0.03 s in a second, and Shaka 0.1 s",
    arguments: [(AbrName.media3, CMCD.Format.dash, 0.03, 0.03), (.media3, .hls, 0.03, 0.03), (.shaka, .dash, 0.1, 0.5)])
  func slowCatchUp(abr: AbrName, format: CMCD.Format, gain: Double, tolerance: Double) {
    let stream = Self.stream(chunks: false)
    var viewer = Viewer(abr, stream, target: .seconds(12), outage: 100..<120, format: format, isTargetStated: true)
    viewer.watch(until: .seconds(90))
    let before = viewer.latency
    // At 0.5 s, the newest segment of the playlist is 0.8 s old.
    // Shaka counts from the newest whole segment.
    #expect(abs(before - (format == .hls ? 12.8 : abr == .shaka ? 16 : 12)) <= tolerance, "\(before)")
    viewer.watch(until: .seconds(140))
    let (late, time) = (viewer.latency, viewer.now)
    viewer.watch(until: .seconds(160))
    #expect(abs(late - viewer.latency - gain * (viewer.now - time).seconds) < 0.001, "\(late), \(viewer.latency)")
    viewer.watch(until: .seconds(800))
    #expect(abs(viewer.latency - before) <= tolerance && viewer.live.jumps == 0, "\(viewer.latency)")
  }

  @Test(
    "Media3 fails once its playlist has not changed for 3.5 target durations and its buffer is empty",
    // The last segment before the gap is ready at 27.7 s, and played 0.8 s more than the target later.
    arguments: [(8.0, 70.0, 41.7), (30, 70, 58.5), (8, 35, nil), (30, 50, nil)] as [(Double, Double, Double?)])
  func stuckPlaylist(target: Double, returns: Double, failure: Double?) {
    var stream = Self.stream(chunks: false)
    stream.fail(from: .seconds(30), to: .seconds(returns))
    for format in [CMCD.Format.hls, .dash] {
      var viewer = Viewer(.media3, stream, target: .seconds(target), kbps: 1e6, format: format)
      viewer.watch(until: .seconds(33))
      let time = viewer.live.failureTime(
        of: viewer.player, at: viewer.now, settings: viewer.settings, title: viewer.title)
      #expect(time.map { ($0.seconds * 10).rounded() / 10 } == (format == .hls ? failure : nil))
    }
  }

  @Test("who is more than twelve seconds behind the target jumps to it")
  func jump() {
    var viewer = Viewer(.dashJs, Self.stream(chunks: true), target: .seconds(3), outage: 20..<42)
    viewer.watch(until: .seconds(60))
    #expect(viewer.live.jumps == 1)
    #expect(viewer.live.skipped.seconds > 12)
    #expect(abs(viewer.latency - 3) < 0.05)
  }

  @Test("viewers who begin further back stay there, and at the beginning if the window allows it")
  func timeShift() {
    let stream = Self.stream(chunks: true)
    var late = Viewer(.dashJs, stream, target: .seconds(3), from: .back(.seconds(30)))
    late.watch(until: .seconds(40))
    #expect(abs(late.latency - 30.5) < 1)
    #expect(late.live.jumps == 0)
    var first = Viewer(.hlsJs, Self.stream(chunks: false, begins: -31), from: .beginning)
    #expect(first.live.joined == .zero)
    first.watch(until: .seconds(40))
    #expect(first.requests.first?.segment == 0)
  }

  @Test(
    "who goes back stays as late until they return to the live edge", arguments: [AbrName.dashJs, .hlsJs],
    [true, false])
  func rewind(abr: AbrName, chunks: Bool) {
    var viewer = Viewer(abr, Self.stream(chunks: chunks))
    viewer.watch(until: .seconds(30))
    let before = viewer.latency
    #expect(!viewer.isShifted)
    viewer.seek(to: viewer.playhead - .seconds(20))
    viewer.watch(until: .seconds(50))
    #expect(viewer.isShifted)
    // To the beginning of the segment that holds the scene, and the time that this takes to come.
    #expect((19.9...25).contains(viewer.latency - before), "\(viewer.latency), \(before) before")
    viewer.seek(to: nil)
    viewer.watch(until: .seconds(70))
    #expect(!viewer.isShifted && viewer.live.jumps == 0)
    #expect(abs(viewer.latency - before) < (chunks ? 2.1 : 4.1), "\(viewer.latency), \(before) before")
  }

  @Test("what has left the time-shift window is not asked for")
  func window() {
    let stream = LiveStream(begins: .seconds(-50), segmentDuration: .seconds(4), window: .seconds(20))
    var viewer = Viewer(.dashJs, stream, target: .seconds(12), outage: 15..<60)
    viewer.watch(until: .seconds(90))
    for request in viewer.requests { #expect(request.segment >= stream.firstInWindow(at: request.sentAt)) }
    #expect(viewer.live.jumps >= 1)
  }

  @Test("a player that reads playlists asks for every segment equally late")
  func phase() {
    let stream = Self.stream(chunks: false)
    var viewer = Viewer(.hlsJs, stream)
    viewer.watch(until: .seconds(80))
    let lates = viewer.requests.suffix(10).map { ($0.sentAt - stream.ready(segment: $0.segment)).seconds }
    #expect(lates.allSatisfy { $0 >= 0 && $0 < 4 && abs($0 - lates[0]) < 0.05 }, "\(lates)")
  }

  @Test("the value beside the player stays small")
  func size() { #expect(MemoryLayout<LiveFollower>.stride <= 104) }
}
