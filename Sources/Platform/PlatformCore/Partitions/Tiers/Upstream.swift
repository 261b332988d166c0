import Scenarios
import SimEngine

/// The way from a cache to the tier above, and past it while that is lost.
struct Upstream {
  private let parent: PartitionIndex
  /// One way to it.
  private let latency: SimDuration
  /// What stands above the parent, and one way to that; `nil` where nothing does that could be asked.
  private let beyond: (address: PartitionIndex, latency: SimDuration)?
  /// Where requests go instead while that has failed too.
  var lastResort: (address: PartitionIndex, during: [Range<SimTime>])?
  /// The errors of the tiers above.
  var partialErrors: [FaultCourse] = []
  private var parentIsLostUntil = SimTime.zero
  /// Requests for segments that went past the parent.
  private(set) var bypasses: Int64 = 0

  /// How long a cache does not ask a parent that was lost.
  static let bypassTime = SimDuration.seconds(5)

  init(
    _ parent: PartitionIndex, latency: SimDuration, beyond: (address: PartitionIndex, latency: SimDuration)? = nil
  ) {
    self.parent = parent
    self.latency = latency
    self.beyond = beyond
  }

  /// Asks the parent, or the tier above it while the parent is lost.
  mutating func ask(_ request: SegmentRequest, isSegment: Bool = true, at now: SimTime, _ outbox: inout Outbox) {
    guard let beyond, now < parentIsLostUntil else {
      outbox.send(.ask(request), to: parent, after: latency, at: now)
      return
    }
    if isSegment { bypasses += 1 }
    var request = request
    request.upstream = request.upstream.rest
    if let lastResort, lastResort.during.contains(where: { $0.contains(now) }) {
      request.upstream = request.upstream.rest
      return outbox.send(.ask(request), to: lastResort.address, after: beyond.latency, at: now)
    }
    outbox.send(.ask(request), to: beyond.address, after: beyond.latency, at: now)
  }

  /// Whether another fetch may succeed where one has just failed.
  ///
  /// Varnish then lets every waiting request fetch for itself (hit-for-miss). Where all fetches fail, sharing the error
  /// has the same outcome for viewers.
  func failsOnlySome(at now: SimTime) -> Bool {
    let served = partialErrors.reduce(1) { $0 * $1.factor(at: now) }
    return served > 0 && served < 1
  }

  /// The parent has said that it is lost, or was found to be.
  mutating func parentIsLost(at now: SimTime) { parentIsLostUntil = now + Self.bypassTime }
}
