/// One line of a log, names replaced by numbers.
@usableFromInline package struct LoggedRequest: Sendable, BitwiseCopyable {
  /// When the request began, in microseconds since 1970.
  package var begin: Int64
  /// How long the answer took, in microseconds; -1 where the log does not tell.
  package var duration: Int64
  /// Number of the client: an address with a user agent.
  package var client: Int32
  /// Number of the object in `AccessLogReader.objects`.
  package var object: Int32
  /// Bytes sent.
  package var bytes: Int64
  /// First byte asked for, -1 without a range.
  @usableFromInline package var rangeStart: Int64
  /// Last byte asked for, -1 where it is open.
  package var rangeEnd: Int64
  /// Number of the site named in the line, -1 without one.
  var site: Int32
  /// Status of the answer.
  @usableFromInline package var status: UInt16
  /// What the cache did.
  package var cache: LoggedAnswer
  /// Whether the user agent is a crawler, a monitor or another program that watches nothing.
  var isProgram: Bool
  /// What the player said about itself (CTA-5004).
  var player: PlayerReport
  /// Whether `cache` is unknown so far, and becomes a miss if the reader finds `hasCacheServer` later.
  package var missesIfCached = false
  /// Whether the cache had a copy that had expired.
  var wasExpired = false
  var variant = KeyVariant()

  /// Whether the transfer was broken off by the client (nginx notes 499).
  package var isAborted: Bool { status == 499 || status == 0 }
  /// Whether the response was meant to be the whole object.
  @inlinable package var isWhole: Bool { status == 200 && rangeStart < 0 }
}

/// The keys of Common Media Client Data that a fit uses (CTA-5004, 2020).
struct PlayerReport: Sendable, BitwiseCopyable {
  /// What kind of object was asked for (`ot`).
  enum ObjectType: UInt8, Sendable, BitwiseCopyable {
    /// Not said.
    case unknown
    /// Video, or sound and pictures together.
    case video
    /// Sound.
    case audio
    /// Initialisation segment, manifest, captions or another thing.
    case other
  }

  /// Number of the session (`sid`), -1 where it is not said.
  var session: Int32 = -1
  /// Length of the segment (`d`), in milliseconds; 0 where it is not said.
  var segmentMilliseconds: Int32 = 0
  /// Rate of the segment (`br`), in kbit/s; 0 where it is not said.
  var rateKbps: Int32 = 0
  /// Throughput that the player measured (`mtp`), in kbit/s; 0 where it is not said.
  var throughputKbps: Int32 = 0
  /// What was asked for.
  var object = ObjectType.unknown
}
