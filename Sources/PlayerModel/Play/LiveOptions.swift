// What `simrun play --live` says of the stream and of the viewer.

internal import SimEngine
internal import TextFormats

/// Options of a live session; what is `nil` follows from title, target and player.
public struct LiveOptions: Sendable, Equatable {
  /// `--target`: distance to the live edge, in seconds.
  public var targetSeconds: Double?
  /// `--segment`: playing time of a segment, in seconds.
  public var segmentSeconds: Double?
  /// `--chunk`: playing time of a chunk, in seconds.
  public var chunkSeconds: Double?
  /// `--delivery`: whether the segment under production can be had as well, chunk by chunk.
  public var isLowLatency: Bool?
  /// `--duration`: when the viewer leaves, in seconds after asking to play.
  public var durationSeconds: Double?
  /// `--on-air`: for how long the stream has been on when the viewer comes, in seconds.
  public var onAirSeconds: Double?
  /// `--join`: how far behind the live edge the viewer begins, in seconds; `infinity` for the beginning.
  public var joinsBehindSeconds: Double?

  /// The defaults.
  public init() {}

  /// How long a session lasts unless told otherwise, in seconds.
  public static let standardDuration = 95.0
  /// For how long a stream has been on unless told otherwise, in seconds: the newest segment is a second old.
  static let standardOnAir = 61.0
  /// Playing time of a chunk unless told otherwise, in seconds.
  public static let standardChunk = 0.5

  /// The stream that a title makes for a player.
  ///
  /// A player that reads or fetches whole segments needs three of them between itself and the live edge (RFC 8216bis asks for
  /// as much); a target below that is one of low latency.
  /// - Throws: `InputError` naming the option that cannot be followed.
  func stream(of title: PlayTitle) throws(InputError) -> LiveStream {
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
    let isLowLatency = isLowLatency ?? (targetSeconds.map { $0 < 3 * segment } ?? false)
    let chunk = isLowLatency ? chunkSeconds ?? min(row < 1 ? row : Self.standardChunk, segment) : segment
    let (segmentTime, chunkTime) = (SimDuration.seconds(segment), SimDuration.seconds(chunk))
    try check(
      chunk >= 0.01 && chunk <= segment && segmentTime.nanoseconds % chunkTime.nanoseconds == 0, "--chunk",
      "a segment of \(segment) s is not a whole number of chunks of \(chunk) s")
    try check(
      duration.seconds > 0 && duration.seconds <= 86_400, "--duration",
      "the duration must be positive and at most a day")
    let onAir = onAirSeconds ?? Self.standardOnAir
    try check(onAir >= 0 && onAir < 1e9, "--on-air", "\(onAir) s is not a valid stream age")
    if let targetSeconds, targetSeconds > onAir {
      throw InputError(
        InputPlace(source: "--target"),
        "a latency of \(targetSeconds) s is impossible on a stream that is \(onAir) s old",
        suggestion: "--on-air \(Int(targetSeconds.rounded(.up)) + 60)s")
    }
    let window = max(60, (joinsBehindSeconds ?? 0).isFinite ? (joinsBehindSeconds ?? 0) + 10 * segment : onAir + 60)
    return LiveStream(
      begins: .zero - .seconds(onAir), segmentDuration: segmentTime, chunkDuration: chunkTime, window: .seconds(window))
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

  var target: SimDuration? { targetSeconds.map { .seconds($0) } }
}
