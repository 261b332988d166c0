import PlayerModel
package import SimEngine

/// The additional state of a viewer of a live channel: the position behind the live edge, and the progress of the segment
/// that is being downloaded.
///
/// It is stored apart from `Viewer`, so that a run without live channels needs no memory for it. It also holds everything
/// that moves with a steered viewer to another site.
struct LiveViewer: BitwiseCopyable {
  /// Where the edge has the segment from.
  enum Source: BitwiseCopyable {
    /// From its `LiveCache`: chunks are sent on as they come.
    case liveCache
    /// From an answer of the viewer's own, which is sent on a buffer at a time: a chunk when the next one has come.
    case own
    /// From the live cache, once the answer to somebody else is complete.
    case lock
  }

  var follower: LiveFollower
  var reloads = PlaylistReloads()
  var source = Source.liveCache
  /// Whether the times of the segment are predicted, and not told by messages.
  var isPredicted = false
  /// Chunks of the viewer's own answer that have come.
  var ownChunks: UInt8 = 0
  /// Chunks of the segment that have been sent to the player, and their bytes.
  var chunks: UInt8 = 0
  var sentBytes: Int64 = 0
  /// The segment that the player asked for last, and since when it has wanted that.
  private(set) var wanted: Int32 = -1
  private(set) var wantedSince = SimTime.zero
  /// Whether the next request is for a further part of that segment.
  var goesOn = false
  /// Whether the edge had to ask for it.
  var isMiss = false
  /// When the request reached the edge, and when the first byte of the segment and that of the present chunk left.
  var askedAt = SimTime.zero
  var firstByteAt = SimTime.zero
  var chunkBeganAt = SimTime.zero
  /// How much the player's clock is ahead of the origin's.
  let clockError: SimDuration
  /// Media time at which a viewer who has gone back returns to the live edge; `nil` for who does not.
  var returnsAt: SimDuration?
  /// What of the place has been counted.
  var counted = Counted()
  /// Manifests and playlists that have been counted, when the first was loaded, up to when they are counted, and bytes of them
  /// that go out with the next segment.
  var manifests = (count: 0, first: SimTime.zero, until: SimTime.zero, bytes: Int64(0))

  init(_ follower: LiveFollower, clockError: SimDuration) {
    self.follower = follower
    self.clockError = clockError
  }

  /// Where a viewer was when that was counted last.
  struct Counted: BitwiseCopyable {
    /// `nil` before the first picture.
    var at: SimTime?
    var latency = SimDuration.zero
    var played = SimDuration.zero
    var gained = SimDuration.zero
    var hurried = SimDuration.zero
    var jumps: UInt16 = 0
  }

  /// The player asks for a segment, perhaps not for the first time.
  mutating func wants(_ segment: Int, at time: SimTime) {
    guard wanted != Int32(segment) else { return }
    (wanted, wantedSince) = (Int32(segment), time)
  }

  /// A request has reached the edge.
  mutating func asks(_ source: Source, isMiss: Bool, at now: SimTime) {
    self.source = source
    self.isMiss = isMiss || goesOn && self.isMiss
    askedAt = now
    ownChunks = 0
    if !goesOn { (chunks, sentBytes) = (0, 0) }
    goesOn = false
  }
}

/// A viewer on the way to another site.
struct Traveller: BitwiseCopyable {
  var viewer: Viewer
  /// The place behind the live edge, for who watches a live channel.
  var liveViewer: LiveViewer?
}

/// What a site counts of its live viewers, as running totals since the start of the run.
package struct LiveCounters: RunningTotals {
  package static let counters = CounterLayout(LiveCounters())

  /// Time for which viewers had a picture to look at, in seconds.
  package var watchedS = 0.0
  /// The part of it for which they were further back than their players would be, because they wanted to; and their latency
  /// integrated over that, in seconds squared.
  package var shiftedS = 0.0
  package var shiftedLatencyS2 = 0.0
  /// Of the rest the part spent no more than a segment behind the target, in seconds, and the latency integrated over it, in
  /// seconds squared.
  package var inPlaceS = 0.0
  package var latencyS2 = 0.0
  /// Time played faster than normal, in seconds.
  package var hurriedS = 0.0
  /// Jumps that players made to get back to their place.
  package var jumps: Int64 = 0
  /// Requests for live segments, those of them for which the edge asked the tier above, and those that came too early and
  /// were refused.
  package var requests: Int64 = 0
  package var fetches: Int64 = 0
  package var refusals: Int64 = 0
  /// Downloads that players completed, and those that they gave up.
  var segments: Int64 = 0
  var abandoned: Int64 = 0
  /// The bytes of the completed ones.
  var segmentBytes: Int64 = 0
  /// Viewers who gave up, for any reason, and those who went to another place.
  var gaveUp: Int64 = 0
  var steeredAway: Int64 = 0
  /// The full size of the segments whose downloads were given up.
  var abandonedSegmentBytes: Int64 = 0
  /// Manifests and playlists that players loaded, and those of them for which the edge asked the tier above.
  package var manifests: Int64 = 0
  package var manifestFetches: Int64 = 0
  /// Those among them that no other viewer gets, as in an ad break, and their bytes.
  var personalManifests: Int64 = 0
  var personalManifestBytes: Int64 = 0
}
