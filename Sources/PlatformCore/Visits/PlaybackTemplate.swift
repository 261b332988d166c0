import NetModel
import PlayerModel
import SimEngine

/// How one viewer's player fared, alone on its line: what the visits of similar viewers are modelled on.
struct PlaybackTemplate: BitwiseCopyable {
  /// Segments that are played; the second half of them stands for all that follow.
  static var longest: Int { 256 }

  /// From the answer of the services to the first request, and to the first frame.
  private(set) var firstRequest = SimDuration.zero
  private(set) var firstFrame = SimDuration.zero
  /// The time between two requests while the buffer fills.
  private(set) var fillStep = SimDuration.zero
  /// The media time that is buffered ahead of the playhead when a request is sent.
  private(set) var lead = SimDuration.zero
  /// The wait after a seek out of the buffer.
  private(set) var seekWait = SimDuration.zero
  /// The media time that was played, and the longest stall with the media time at which it came.
  private(set) var length = SimDuration.zero
  private(set) var longestStall = (length: SimDuration.zero, at: SimDuration.zero)
  private var count = 0
  private var qualities = InlineArray<256, Int8>(repeating: 0)

  /// Plays a session from the beginning of its title.
  init(playing plan: SessionPlan, profile: PlayerProfile) {
    var viewer = Viewer(
      plan, named: RequestRecord.Session(home: 0, process: 0, replication: 0, number: 0), at: .zero, profile: profile)
    firstRequest = withUnsafePointer(to: viewer) { StartupSteps(of: $0, profile).total }
    var requests: [(at: SimTime, level: SimDuration, took: SimDuration)] = []
    requests.reserveCapacity(Self.longest)
    var startupSegments = 0
    viewer.playAlone(profile) { request in
      let buffer = request.buffer
      qualities[requests.count] = Int8(request.quality)
      requests.append((request.sentAt, buffer.level(at: request.sentAt), request.arrival - request.sentAt))
      if !buffer.hasStarted {
        (startupSegments, firstFrame) = (requests.count, firstRequest + request.arrival.sinceStart)
      } else if let dry = buffer.waitingSince ?? buffer.dryTime, request.arrival - dry > longestStall.length {
        longestStall = (request.arrival - dry, buffer.downloaded)
      }
      return requests.count < Self.longest
    }
    count = requests.count
    let segment = profile.catalog.segmentDuration(ofTitle: plan.title)
    length = segment * Int64(count)
    let steady = requests[(count / 2)...]
    lead = steady.reduce(.zero) { $0 + $1.level } / Int64(steady.count)
    seekWait = steady.reduce(.zero) { $0 + $1.took } / Int64(steady.count) * Int64(startupSegments)
    let filled = requests.firstIndex { $0.level >= lead } ?? 0
    let step = filled == 0 ? requests[0].took : (requests[filled].at - requests[0].at) / Int64(filled)
    fillStep = max(.milliseconds(1), min(segment, step))
  }

  /// The quality of a segment, counted from the start of the session.
  @inline(__always)
  func quality(ofSegment segment: Int) -> Int {
    let half = count / 2
    return Int(qualities[segment < count ? segment : half + segment % (count - half)])
  }
}
