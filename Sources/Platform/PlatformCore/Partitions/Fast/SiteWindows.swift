import NetModel
import SimEngine

/// A viewer on the way from one site to another.
struct Passage {
  let viewer: Viewer
  /// The place behind the live edge, for a viewer of a live channel.
  let liveViewer: LiveViewer?
  let to: Int
  /// The arrival time.
  let at: SimTime
}

/// What a site in fast mode carries from one window to the next.
struct SiteWindows {
  /// The end of the last window.
  private(set) var boundary = SimTime.zero
  /// The lowest capacity of the edge link between the boundary and the time of the site's clock.
  private(set) var leastCapacity: BitRate
  /// The link's capacity from the boundary on, for a window that runs exactly.
  private(set) var capacitySchedule: CapacitySchedule
  let backing: QueueBacking
  /// Viewers who go to other sites, and those who come from there.
  var leaving: [Passage] = []
  var coming: [Passage] = []
  /// The next attempts of live viewers who gave up here, and start again at their own site.
  var goingHome: [NextEpisode] = []
  /// Events of exact fetches, which wait for the next exact window.
  var awaited: [(event: SiteEvent, at: SimTime)] = []
  /// Simulated time that ran exactly.
  private(set) var exactTime = SimDuration.zero
  /// Bits that the link could not carry by the end of the last predicted window.
  var backlog = 0.0
  /// Bytes in the link's queue at the end of the last exact window.
  private(set) var queuedBytes = 0.0
  /// Windows that run exactly without a prediction first, and their number after the last rollback.
  private var backOff = (left: 0, length: 0)
  /// Whether the link had little headroom on average in the last exact window.
  private var isBusy = false
  /// Bytes that the link could have carried before that window.
  var possibleBytesBefore = 0.0

  private static let longestBackOff = 16
  /// The utilisation from which a live crowd fills the link at some moment of every minute.
  private static let busyFrom = 0.75

  init(_ capacitySchedule: CapacitySchedule, backing: QueueBacking) {
    self.capacitySchedule = capacitySchedule
    self.backing = backing
    leastCapacity = self.capacitySchedule.capacity(at: .zero)
  }

  mutating func capacityChanged(to capacity: BitRate) { leastCapacity = min(leastCapacity, capacity) }

  /// A shared link leaves so much of the edge link from the boundary on, in bit/s.
  mutating func limit(to rate: Double) {
    capacitySchedule.limit = rate
    leastCapacity = capacitySchedule.capacity(at: boundary)
  }

  /// Whether to skip the prediction of the next window, because the last ones were rolled back.
  ///
  /// A live crowd fills a link with every segment for an hour, so each rollback in a row doubles the wait.
  mutating func backsOff() -> Bool {
    if isBusy { return true }
    guard backOff.left > 0 else { return false }
    backOff.left -= 1
    return true
  }

  mutating func predictionEnded(isValid: Bool) {
    let length = isValid ? 0 : min(Self.longestBackOff, max(1, backOff.length * 2))
    backOff = (length, length)
  }

  /// An exact window has ended, in which the link carried so many bytes.
  mutating func linkCarried(_ bytes: Int64, possible: Double, queued: Double) {
    queuedBytes = queued
    isBusy = Double(bytes) > Self.busyFrom * (possible - possibleBytesBefore)
  }

  mutating func reached(_ end: SimTime, wasExact: Bool) {
    if wasExact { (exactTime, backlog) = (exactTime + (end - boundary), 0) } else { queuedBytes = 0 }
    boundary = end
    leastCapacity = capacitySchedule.capacity(at: end)
  }
}
