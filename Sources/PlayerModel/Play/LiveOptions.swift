// What `simrun play --live` says of the stream and of the viewer.

internal import MediaFormats
internal import SimEngine
internal import TextFormats

/// Options of a live session; what is `nil` follows from the manifest, the target and the player.
package struct LiveOptions: Sendable, Equatable {
  /// `--target`: distance to the live edge, in seconds.
  package var targetSeconds: Double?
  /// `--segment`: playing time of a segment, in seconds.
  package var segmentSeconds: Double?
  /// `--chunk`: playing time of a chunk, in seconds.
  package var chunkSeconds: Double?
  /// `--delivery`: whether the segment under production can be had as well, chunk by chunk.
  package var isLowLatency: Bool?
  /// `--duration`: when the viewer leaves, in seconds after asking to play.
  package var durationSeconds: Double?
  /// `--on-air`: for how long the stream has been on when the viewer comes, in seconds.
  package var onAirSeconds: Double?
  /// `--join`: how far behind the live edge the viewer begins, in seconds; `infinity` for the beginning.
  package var joinsBehindSeconds: Double?

  /// The defaults.
  package init() {}

  /// How long a session lasts unless told otherwise, in seconds.
  static let standardDuration = 95.0
  /// For how long a stream has been on unless told otherwise, in seconds: the newest segment is a second old.
  static let standardOnAir = 61.0
  /// Playing time of a chunk unless told otherwise, in seconds.
  package static let standardChunk = 0.5

  /// Without a live manifest, the time-shift window has at least so many seconds, and so many segments beyond the delay.
  private static let standardWindow = 60.0
  private static let spareSegments = 3.0

  /// The stream that a title makes for a player.
  ///
  /// A player that reads or fetches whole segments needs three of them between itself and the live edge (RFC 8216bis asks for
  /// as much); a `--target` below that is one of low latency. The delay of a manifest never selects chunks.
  /// - Throws: `InputError` naming the option that cannot be followed.
  func stream(of title: PlayTitle, for abr: AbrName) throws(InputError) -> LiveStream {
    func check(_ holds: Bool, _ option: String, _ message: String) throws(InputError) {
      if !holds { throw InputError(InputPlace(source: option), message) }
    }
    let row = title.segmentMs / 1000
    // Rows below a second are chunks; segments are cut so that three fit into the target.
    let segment = segmentSeconds ?? (row >= 1 ? row : (targetSeconds ?? .infinity) < 12 ? 2 : 4)
    try check(segment >= 0.1 && segment <= 60, "--segment", "a segment lasts from 100 ms to a minute, not \(segment) s")
    if let targetSeconds {
      try check(
        targetSeconds >= 0.1 && targetSeconds <= 3600, "--target", "\(targetSeconds) s is not a valid target latency")
    }
    let hints = title.liveHints
    let isLowLatency = isLowLatency ?? (hints.hasChunks || targetSeconds.map { $0 < 3 * segment } ?? false)
    let ownChunk =
      hints.hasChunks ? Self.chunk(of: hints, segment: segment) : min(row < 1 ? row : Self.standardChunk, segment)
    let chunk = isLowLatency ? chunkSeconds ?? ownChunk : segment
    let (segmentTime, chunkTime) = (SimDuration.seconds(segment), SimDuration.seconds(chunk))
    try check(
      chunk >= 0.01 && chunk <= segment && segmentTime.nanoseconds % chunkTime.nanoseconds == 0, "--chunk",
      "a segment of \(segment) s is not a whole number of chunks of \(chunk) s")
    try check(
      duration.seconds > 0 && duration.seconds <= 86_400, "--duration",
      "the duration must be positive and at most a day")
    let own = ownDelay(of: abr, in: title, segment: segment, chunk: chunk)
    let delay = targetSeconds ?? own.seconds
    let reach = (targetSeconds ?? (own.seconds ?? 0) + own.beyondSeconds) + Self.spareSegments * segment
    // The stream of a manifest is old enough for the manifest's own delay.
    let isTooYoung = targetSeconds == nil && delay != nil && reach > Self.standardOnAir
    let onAir = onAirSeconds ?? Self.standardOnAir + (isTooYoung ? (reach / segment).rounded(.up) * segment : 0)
    try check(onAir >= 0 && onAir < 1e9, "--on-air", "\(onAir) s is not a valid stream age")
    // A player that has only its default delay begins with the stream.
    if let delay = targetSeconds ?? hints.statedDelaySeconds(isLowLatency: chunk < segment), delay > onAir {
      throw InputError(
        InputPlace(source: targetSeconds == nil ? title.source : "--target"),
        "a latency of \(delay) s is impossible on a stream that is \(onAir) s old",
        suggestion: "--on-air \(Int(delay.rounded(.up)) + 60)s")
    }
    let shifted = (joinsBehindSeconds ?? 0).isFinite ? (joinsBehindSeconds ?? 0) + 10 * segment : onAir + 60
    let wholeStream = onAir + duration.seconds + segment
    let window = statedWindow(of: title).map { min($0, wholeStream) } ?? max(Self.standardWindow, shifted, reach)
    return LiveStream(
      begins: .zero - .seconds(onAir), segmentDuration: segmentTime, chunkDuration: chunkTime, window: .seconds(window))
  }

  /// The time-shift window of a live manifest in seconds; `nil` on demand, and if the viewer is meant to be further back.
  private func statedWindow(of title: PlayTitle) -> Double? {
    let join = joinsBehindSeconds.flatMap { $0.isFinite ? $0 : nil }
    let delay = targetSeconds ?? title.liveHints.statedDelaySeconds(isLowLatency: false)
    let asked = max(delay ?? 0, join ?? 0)
    return title.liveHints.keptSeconds.flatMap { asked <= $0 ? $0 : nil }
  }

  /// The chunk duration nearest to the manifest's that divides a segment evenly.
  private static func chunk(of hints: LiveHints, segment: Double) -> Double {
    let stated = hints.partSeconds ?? hints.earlySeconds.map { segment - $0 }
    let wanted = stated.flatMap { $0 > 0 && $0 < segment ? $0 : nil } ?? standardChunk
    let whole = SimDuration.seconds(segment).nanoseconds
    let chunks = (2...Int64(segment * 100)).filter { whole % $0 == 0 }.map { Double(whole / $0) / 1e9 }
    return chunks.min { abs($0 - wanted) < abs($1 - wanted) } ?? segment
  }

  /// The protocol of a live manifest; `nil` for any other title, and for a player that lacks the protocol.
  private func format(of title: PlayTitle, for abr: AbrName) -> CMCD.Format? {
    title.liveFormat.flatMap { abr.plays($0) ? $0 : nil }
  }

  /// Where a player wants to be without `--target`.
  private func ownDelay(of abr: AbrName, in title: PlayTitle, segment: Double, chunk: Double) -> LiveDelay {
    var hints = title.liveHints
    // The target duration is that of the manifest's own segments.
    if segmentSeconds != nil, segment != title.segmentMs / 1000 { hints.targetDurationSeconds = nil }
    return LiveDelay(of: abr, hints, format: format(of: title, for: abr), segment: segment, chunk: chunk)
  }

  /// A player that follows the stream of a title, with the protocol and the delay of its manifest.
  func player(_ settings: PlayerSettings, on stream: LiveStream, of title: PlayTitle) -> PlayerSettings {
    let own = ownDelay(
      of: settings.abr, in: title, segment: stream.segmentDuration.seconds, chunk: stream.chunkDuration.seconds)
    let hints = title.liveHints
    var player = settings.following(
      stream, format: format(of: title, for: settings.abr), target: (targetSeconds ?? own.seconds).map { .seconds($0) },
      isTargetStated: hints.targetSeconds ?? hints.partTargetSeconds != nil
        || targetSeconds != nil && stream.isLowLatency)
    if targetSeconds == nil { player.live?.catchUpOffset = .seconds(own.beyondSeconds) }
    return player
  }

  /// Warns of what the session cannot take from the manifest.
  func warnOfManifest(of title: PlayTitle, player: AbrName) {
    for fault in title.liveHints.faults where targetSeconds == nil {
      InputWarnings.post(fault.place, "\(fault.message), so it is ignored", suggestion: "--target sets the delay")
    }
    let hints = title.liveHints
    if let kept = hints.keptSeconds, statedWindow(of: title) == nil {
      InputWarnings.post(
        InputPlace(source: title.source),
        "its live window of \(NumberText.shortest(kept)) s is shorter than the target latency or --join, so a longer one is assumed"
      )
    }
    if targetSeconds == nil, hints.startSeconds ?? hints.masterStartSeconds != nil,
      format(of: title, for: player) == nil || LiveDelay.startDelay(of: player, hints) == nil
    {
      InputWarnings.post(
        InputPlace(source: title.source), "this EXT-X-START does not set the delay of \(player.rawValue)",
        suggestion: "--target sets the delay")
    }
    guard let format = title.liveFormat, !player.plays(format) else { return }
    let (stated, own) = format == .hls ? ("HLS", "DASH") : ("DASH", "HLS")
    InputWarnings.post(
      InputPlace(source: title.source), "\(player.rawValue) cannot play \(stated), so the stream is played as \(own)")
  }

  /// The same options, and where they say nothing what a log tells.
  func filled(from stream: PlayerLog.Stream, of log: PlayerLog) -> LiveOptions {
    var options = self
    options.segmentSeconds = segmentSeconds ?? stream.segmentSeconds
    options.chunkSeconds = chunkSeconds ?? (stream.partSeconds < stream.segmentSeconds ? stream.partSeconds : nil)
    options.isLowLatency = isLowLatency ?? stream.isLowLatency
    options.onAirSeconds = onAirSeconds ?? stream.onAirSeconds
    options.durationSeconds = durationSeconds ?? log.requests.map(\.endSeconds).max()
    return options
  }

  /// When the viewer leaves.
  var duration: SimDuration { .seconds(durationSeconds ?? Self.standardDuration) }

  /// Where the viewer begins.
  var entry: LiveFollower.Entry {
    guard let joinsBehindSeconds else { return .edge }
    return joinsBehindSeconds.isFinite ? .back(.seconds(joinsBehindSeconds)) : .beginning
  }
}
