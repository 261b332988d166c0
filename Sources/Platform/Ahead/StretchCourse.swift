import CDNModel
import NetModel
import PlayerModel
import SimEngine

/// A stretch of segments that a viewer with a full buffer asks for one after the other, as far as it has come.
///
/// While it goes on nothing else is needed of the viewer: a fifth of the memory, and none of the player's sums. So it has a copy
/// of all that it needs, more properties than elsewhere.
struct StretchCourse: BitwiseCopyable {
  /// Whether anything had to be fetched before the last border: then probably more has to.
  var wasMissed = false
  let device: UInt8
  let codec: UInt8
  /// The most segments that may be asked for like this.
  let possible: Int32
  /// Whose position is written.
  let member: UInt32
  /// The first segment.
  let first: SegmentKey
  /// From one request to the next: a segment's playing time.
  let interval: SimDuration
  /// By how much a request may be later than that.
  let slack: SimDuration
  /// From player to edge.
  let halfRoundTrip: SimDuration
  /// What the connection carries, in bit/s.
  let rate: Int64
  let nanosecondsPerByte: Double
  /// When the viewer leaves or jumps: segments that come later are no part of the stretch.
  let limit: SimTime
  /// What the player expected of the first download.
  let forecast: DownloadForecast
  /// What is on the screen: its bit rate, and its opinion score.
  let kbps: Double
  let score: Double

  /// When the buffer has room for the next segment, and when the last one arrived.
  var roomAt: SimTime
  var arrival: SimTime
  /// When the viewer's position is to be written: it changes nothing else.
  var positionAt: SimTime
  /// What arrived.
  var segments = SegmentStretch()
  /// Up to when playback has been counted.
  var countedTo: SimTime

  /// The stretch that may begin with a viewer's present request.
  @inline(__always)  // Else the whole viewer is copied for it.
  init(_ viewer: Viewer, possible: Int, slack: SimDuration, title: TitleView, _ way: ClearWay) {
    let departure = viewer.player.buffer.time(ofPlayhead: viewer.patience.departsAt) ?? .zero
    self.possible = Int32(min(possible, SegmentStretch.longest))
    device = viewer.choice.device
    codec = viewer.choice.codec
    member = viewer.startUp.member
    first = viewer.key(way.catalog)
    interval = title.segmentDuration
    self.slack = slack
    halfRoundTrip = viewer.halfRoundTrip
    rate = viewer.agenda.link.wholeCapacity
    nanosecondsPerByte = 8e9 / viewer.agenda.link.capacity.bitsPerSecond
    limit = min(departure, viewer.agenda.jumpAt)
    forecast = viewer.download.forecast
    kbps = title.ladder.bitrateKbps(Int(viewer.download.quality))
    score = title.ladder.score(Int(viewer.download.quality))
    positionAt = viewer.agenda.positionAt
    roomAt = viewer.download.sentAt
    arrival = roomAt
    countedTo = viewer.counted.at
  }

  /// The segment that is asked for next, and when that request reaches the edge.
  var next: SegmentKey { first.advanced(by: segments.count) }
  var atEdge: SimTime { max(roomAt, arrival) + halfRoundTrip }

  /// The most segments that are asked for before a border.
  func due(before border: SimTime) -> Int {
    guard atEdge < border else { return 0 }
    let fitting = (border - roomAt - halfRoundTrip - .nanoseconds(1)).quotient(dividingBy: interval) + 1
    return min(Int(possible) - segments.count, fitting)
  }

  /// Whether the next request reaches the edge after a border, and the viewer is still there then.
  func goesOn(after border: SimTime) -> Bool {
    segments.count < possible && atEdge >= border && limit >= border
  }
}
