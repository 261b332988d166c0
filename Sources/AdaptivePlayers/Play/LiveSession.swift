// A live session over a recorded network: the same session as over a title on demand, with a clock that says what exists.

internal import SimEngine
internal import TextFormats

/// A request of a live session, and where the viewer was when it left.
struct LiveRequest {
  var request: TraceRequest
  /// How far the picture on the screen was behind the live edge.
  var latency: SimDuration
  /// Playback rate.
  var rate: Double
}

/// Drives a `SegmentPlayer` with its `LiveFollower` over a `NetworkSource`.
struct LiveSession<Network: NetworkSource> {
  private var session: TraceSession<Network>
  private var follower: LiveFollower
  private let settings: PlayerSettings
  private let title: LiveTitle
  private let chunkSizes: SegmentSizes
  private let end: SimTime

  private(set) var requests: [LiveRequest] = []
  private(set) var latencies = LatencySamples()

  /// A session that begins with page and manifest.
  ///
  /// - Parameters:
  ///   - chunkSizes: the sizes of the stream's chunks.
  ///   - entry: where in the stream the viewer begins.
  ///   - end: when the viewer leaves.
  init(
    network: Network, settings: PlayerSettings, title: LiveTitle, chunkSizes: SegmentSizes, entry: LiveFollower.Entry,
    abandons: Bool, end: SimTime
  ) {
    session = TraceSession(network: network, settings: settings, title: title.view, abandons: abandons, seek: nil)
    session.setUp()
    follower = LiveFollower(joining: &session.player, from: entry, at: session.now, settings: settings, title: title)
    self.settings = settings
    self.title = title
    self.chunkSizes = chunkSizes
    self.end = end
  }

  private var now: SimTime { session.now }
  var levels: [PlayedTimeline.Level] { session.levels }

  /// Plays until the viewer leaves, or the player fails.
  mutating func run() -> (player: SegmentPlayer, follower: LiveFollower, log: [SessionRecord]) {
    var hasFailed = false
    while now < end, !hasFailed {
      let playhead = session.player.buffer.playhead(at: now)
      let action = follower.nextRequest(of: &session.player, at: now, settings: settings, title: title)
      if session.player.buffer.playhead(at: now) != playhead { jumped() }
      switch action {
      case .nothing:
        // The player reports a fatal error once it has played what is buffered.
        let failure = follower.failureTime(of: session.player, at: now, settings: settings, title: title)
        let stop = failure.map { max($0, session.player.buffer.dryTime ?? $0) } ?? end
        hasFailed = stop < end
        pass(until: min(stop, end))
      case .wait(let until): pass(until: min(until, end))
      case .request(let segment, let quality, let sendAt):
        pass(until: min(sendAt, end))
        var target: Int? = quality
        while let quality = target, now < end { target = request(segment, quality) }
      }
    }
    settle()
    session.player.leave(at: now, title: title.view)
    if hasFailed, session.log.last == SessionRecord(.stallBegan, at: now) { session.log.removeLast() }
    return (session.player, follower, session.log + [SessionRecord(hasFailed ? .failed : .ended, at: now)])
  }

  /// Lets time pass, of which the viewer notices every look of the player.
  private mutating func pass(until time: SimTime) {
    guard time > now else { return }
    session.pass(until: time)
    settle()
  }

  /// Brings player and log up to now.
  private mutating func settle() {
    while latencies.next <= now {
      let time = latencies.next
      follower.follow(&session.player, to: time, settings: settings, title: title)
      latencies.add(
        follower.latency(of: session.player, at: time, title: title), rate: session.player.buffer.playbackSpeed.rate,
        isOnScreen: session.player.buffer.hasStarted)
    }
    follower.follow(&session.player, to: now, settings: settings, title: title)
    session.settle()
    session.markPlayhead()
  }

  /// Requests a segment; answers the quality to request instead if it was given up.
  private mutating func request(_ segment: Int, _ quality: Int) -> Int? {
    settle()
    let sentAt = now
    var keys = session.player.cmcd(
      segment: segment, quality: quality, at: now, hasStarved: session.hasStarved, title: title.view)
    session.hasStarved = false
    let latency = follower.latency(of: session.player, at: now, title: title)
    let rate = session.player.buffer.playbackSpeed.rate
    keys.follows(latency: latency, rate: rate)
    let level = session.player.buffer.level(at: now)
    var download = LiveDownload(segment: segment, quality: quality, sentAt: now)
    let outcome = receive(&download)
    let transfer = download.transfer
    requests.append(
      LiveRequest(
        request: TraceRequest(
          segment: segment, quality: quality, sentAt: sentAt, firstByteAt: transfer.firstByteAt, endedAt: now,
          level: level, sizeBytes: title.view.bytes(segment: segment, quality: quality),
          receivedBytes: transfer.receivedBytes, abandonTo: outcome.abandonTo, cmcd: keys),
        latency: latency, rate: rate))
    if !outcome.isWhole, outcome.abandonTo == nil { session.player.discarded(bytes: transfer.receivedBytes) }
    guard let target = outcome.abandonTo else { return nil }
    let next = follower.abandoned(
      transfer, target: target, player: &session.player, at: now, settings: settings, title: title)
    pass(until: next)
    return target
  }

  /// How a request ended: whole, given up for another quality, or useless since the player jumped or the viewer left.
  private struct Outcome {
    var isWhole = false
    var abandonTo: Int?
  }

  /// Receives a segment chunk by chunk, each no sooner than it is made.
  private mutating func receive(_ download: inout LiveDownload) -> Outcome {
    let stream = title.stream
    let delivery = settings.liveSettings.delivery
    // Whole segments are one piece.
    let pieces = delivery == .segments || delivery == .parts && !follower.takesParts ? 1 : stream.chunksPerSegment
    let chunks = stream.chunksPerSegment / pieces
    for index in 0..<pieces {
      let first = download.segment * stream.chunksPerSegment + index * chunks
      let quality = download.quality
      let bits = (first..<first + chunks).reduce(0) { $0 + chunkSizes.bits(segment: $1, quality: quality) }
      let mediaEnd = stream.chunkDuration * Int64(first + chunks)
      let ready = stream.ready(through: mediaEnd)
      if index == 0 || delivery == .parts {
        // The playlist that lists a part comes half a round trip after it is made.
        if delivery == .parts { pass(until: min(end, ready + download.oneWay)) }
        download.asks(at: now)
        let roundTripMs = session.network.firstByte()
        session.synchronise(atLeast: now)
        download.isAnswered(at: now, after: roundTripMs)
      }
      pass(until: min(end, ready + download.oneWay))
      let began = now
      if let target = receive(bits, of: &download) { return Outcome(abandonTo: target) }
      guard now < end else { return Outcome() }
      settle()
      if index == 0 { session.buffered(download.segment, kbps: title.view.ladder.bitrateKbps(quality)) }
      let isLast = index == pieces - 1
      let (bytes, time) = (Int64((bits / 8).rounded()), now - began)
      let arrival =
        isLast
        ? follower.completed(
          download.transfer, lastChunk: bytes, over: time, player: &session.player, at: now, settings: settings,
          title: title)
        : follower.chunkArrived(
          of: download.transfer, through: mediaEnd, bytes: bytes, over: time, player: &session.player, at: now,
          settings: settings, title: title)
      session.note(arrival.transition)
      if arrival.hasJumped {
        jumped()
        return Outcome(isWhole: isLast)
      }
    }
    return Outcome(isWhole: true)
  }

  /// Receives the bits of a piece; answers the quality to ask for instead if it is given up.
  private mutating func receive(_ bits: Double, of download: inout LiveDownload) -> Int? {
    var received = 0.0
    while received < bits, now < end {
      let slice = session.network.receive(
        bits: bits - received, leastBits: TraceSession<Network>.leastSliceBits,
        leastMs: TraceSession<Network>.leastSliceMs)
      received += slice.bits
      // A remainder below a bit is rounding.
      if bits - received < 1 { received = bits }
      session.synchronise(atLeast: now)
      guard session.abandons, received < bits else { continue }
      settle()
      let target = follower.considerAbandon(
        download.object(receivedBits: received), of: Int64(bits / 8), player: session.player, at: now,
        settings: settings, title: title)
      if let target {
        download.receivedBits += received
        return target
      }
    }
    download.receivedBits += received
    return nil
  }

  /// The player has left its place.
  private mutating func jumped() {
    if session.player.buffer.hasStarted { session.log.append(SessionRecord(.seekBegan, at: now)) }
    session.moved()
  }
}

/// A segment on its way: one request, or one for each of its parts.
private struct LiveDownload {
  let segment: Int
  let quality: Int
  /// Bits of the segment that have arrived.
  var receivedBits = 0.0
  /// Time from the server to the player, as far as it is known.
  private(set) var oneWay = SimDuration.zero
  private var first: (sentAt: SimTime, firstByteAt: SimTime)?
  private var latest: (sentAt: SimTime, firstByteAt: SimTime)

  init(segment: Int, quality: Int, sentAt: SimTime) {
    self.segment = segment
    self.quality = quality
    latest = (sentAt, sentAt)
  }

  mutating func asks(at time: SimTime) { latest = (time, time) }

  mutating func isAnswered(at time: SimTime, after roundTripMs: Double) {
    oneWay = .seconds(roundTripMs / 2000)
    latest.firstByteAt = time
    if first == nil { first = latest }
  }

  /// The segment so far.
  var transfer: SegmentTransfer { transfer(first ?? latest, receivedBits) }

  /// The latest request by itself.
  func object(receivedBits: Double) -> SegmentTransfer { transfer(latest, receivedBits) }

  private func transfer(_ times: (sentAt: SimTime, firstByteAt: SimTime), _ bits: Double) -> SegmentTransfer {
    SegmentTransfer(
      segment: segment, quality: quality, requestedAt: times.sentAt, firstByteAt: times.firstByteAt,
      receivedBytes: Int64((bits / 8).rounded()))
  }
}

/// How far a viewer was behind the live edge, four times a second from the first picture on.
struct LatencySamples {
  static let interval = SimDuration.milliseconds(250)
  /// When the next sample is due.
  private(set) var next = SimTime.zero
  private(set) var seconds: [Double] = []
  private(set) var fastest = 1.0

  mutating func add(_ latency: SimDuration, rate: Double, isOnScreen: Bool) {
    next += Self.interval
    guard isOnScreen else { return }
    seconds.append(latency.seconds)
    fastest = max(fastest, rate)
  }

  /// The median of the last so many seconds, or of all; `nil` without a picture.
  func median(last span: SimDuration? = nil) -> Double? {
    let count = span.map { Int($0 / Self.interval) } ?? seconds.count
    let sorted = seconds.suffix(count).sortedOutOfLine()
    return sorted.isEmpty ? nil : Quantiles.median(ofSorted: sorted)
  }
}
