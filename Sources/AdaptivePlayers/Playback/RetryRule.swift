import SimEngine

/// What a player requests; an initialisation segment has the rules of a segment.
package enum RequestKind: BitwiseCopyable, Sendable {
  case manifest, playlist, segment
}

/// How a request fails.
package enum RequestFailure: BitwiseCopyable, Sendable {
  case timeout
  /// An HTTP error, such as 503.
  case error
  /// The server refuses the connection.
  case refusal
}

/// What a player does at the end of a wait.
package enum RetryAction: BitwiseCopyable, Sendable {
  case retry
  /// It repeats the request at another CDN.
  case changePathway
  case fail
  /// It retries as long as its buffer is not empty.
  case failIfStarved
  /// It goes on with the next segment of a live stream.
  case skipSegment
  /// It loads nothing until the segment has left the time-shift window of a live stream.
  case awaitWindow
  /// Its request has had no response within the timeout.
  case timeOut
  /// It gives up a request that has had no response yet, and asks for the lowest rendition.
  case abandon
  /// The time-shift window has passed it, so it cancels its request and counts its attempts anew.
  case restart
}

/// What a player does after one kind of failure of one kind of request.
///
/// It retries with a back-off, then excludes the rendition and tries another, and then takes its last resort.
package struct RetryRule {
  /// How the delay grows from one retry to the next.
  enum Backoff {
    case constant(SimDuration)
    /// No delay before the first retry, and a second more before each further one.
    case linear(limit: SimDuration)
    /// A second before the first retry, and twice as much before each further one.
    case exponential(limit: SimDuration)

    /// The delay after a number of consecutive failures, from 1.
    func delay(afterFailures failures: Int) -> SimDuration {
      switch self {
      case .constant(let delay): delay
      case .linear(let limit): min(limit, .seconds(Double(failures - 1)))
      case .exponential(let limit): min(limit, .seconds(Double(1 << min(failures - 1, 16))))
      }
    }
  }

  /// How a player avoids a rendition that has failed.
  struct Exclusion {
    /// `nil` for the rest of the session.
    var duration: SimDuration?
    /// Whether the first failure excludes the rendition, so that only the last one is retried.
    var isImmediate = false
  }

  /// When a player that knows another CDN goes there.
  enum PathwayChange {
    case never
    /// At the first failure; the other CDN has retries of its own.
    case atOnce
    /// With every retry, which still counts against the attempts of the request.
    case withRetry
    /// When neither a retry nor another rendition is left.
    case atLast
  }

  /// Retries of one request; `nil` for as many as the viewer has patience for.
  package var retries: Int?
  var backoff = Backoff.constant(.zero)
  /// The delay between the last failure of a request and the exclusion or `lastResort`.
  var reportDelay = SimDuration.zero
  var exclusion: Exclusion?
  var pathwayChange = PathwayChange.never
  /// What follows the last retry when no other rendition and no other CDN is left; `retry` begins a new round.
  var lastResort = RetryAction.fail
  /// The delay before such a round, after `reportDelay`.
  var roundDelay = SimDuration.zero
}

/// The failures that count against the retries of a player.
package struct RetryCounts: BitwiseCopyable, Sendable {
  var segment: UInt8 = 0
  /// The part of `segment` that belongs to excluded renditions, which hls.js never forgets.
  var excluded: UInt8 = 0
  /// Those of the manifest, or of the present playlist.
  var smallFile: UInt8 = 0
  /// The changes of pathway since a segment last arrived.
  var pathwayChanges: UInt8 = 0

  package init() {}

  /// Whether the present request has failed before.
  package var isRetry: Bool { segment > excluded || smallFile > 0 }

  /// A manifest or a playlist has arrived.
  package mutating func smallFileArrives() { smallFile = 0 }

  /// The response for a segment begins.
  @inline(always)
  package mutating func segmentArrives() {
    segment = excluded
    smallFile = 0
    pathwayChanges = 0
  }

  /// The player has moved to a place where it excludes nothing.
  package mutating func forgetExcluded() {
    segment -= min(segment, excluded)
    excluded = 0
  }

  subscript(request: RequestKind) -> Int {
    get { Int(request == .segment ? segment : smallFile) }
    set {
      if request == .segment { segment = UInt8(clamping: newValue) } else { smallFile = UInt8(clamping: newValue) }
    }
  }
}
