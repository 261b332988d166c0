import NetModel
import SimEngine

/// A viewer on the way from one place to another.
struct Passage {
  let viewer: Viewer
  /// The place behind the live edge, for who watches a live channel.
  let seat: LiveSeat?
  let to: Int
  /// When they arrive.
  let at: SimTime
}

/// How far the viewers of a site have run ahead, and what their link could carry meanwhile.
struct AheadCourse {
  /// Where everybody who watches has come to.
  private(set) var border = SimTime.zero
  /// The least that the edge link carries between the border and the moment that the site's clock has reached.
  private(set) var leastCapacity: BitRate
  /// The link's capacity from the border on, for a stretch that has to be repeated.
  private(set) var linkCourse: LinkCourse
  let backing: QueueBacking
  /// Whether the link was never full, so that a transfer may be taken whole which ends after the border.
  private(set) var isAtEase = false
  /// Viewers who go elsewhere, and those who come from there.
  var leaving: [Passage] = []
  var coming: [Passage] = []
  /// What happens to fetches that were asked for: it waits until viewers take turns, who may still join them.
  var awaited: [(event: SiteEvent, at: SimTime)] = []
  /// How much of the time up to the border was taken event by event.
  private(set) var repeatedTime = SimDuration.zero
  /// Stretches that are taken event by event without trying anything else first, and as many as there were after the last
  /// trial that failed.
  private var turnsLeft = 0
  private var turns = 0
  /// Whether the link had little room left on average when a stretch was taken event by event last.
  private var isBusy = false
  /// What the link could have carried before that stretch, in bytes.
  private var possibleBefore = 0.0
  /// What stands in the link's queue at the border.
  private(set) var queuedBytes = 0.0

  /// The longest that a site goes without a trial, in stretches.
  private static let mostTurns = 16
  /// Use of a link from which on a live crowd fills it at some moment of every minute.
  private static let busyFrom = 0.75

  init(_ linkCourse: LinkCourse, backing: QueueBacking) {
    self.linkCourse = linkCourse
    self.backing = backing
    leastCapacity = self.linkCourse.capacity(at: .zero)
  }

  /// The site's clock has seen the link change.
  mutating func capacityChanged(to capacity: BitRate) { leastCapacity = min(leastCapacity, capacity) }

  /// A link that others share leaves so much of the edge link from the border on, in bit/s.
  mutating func limit(to rate: Double) {
    linkCourse.limit = rate
    leastCapacity = linkCourse.capacity(at: border)
  }

  /// Whether to take the next stretch event by event at once: the link was full when that was tried last.
  ///
  /// A live crowd fills a link with every segment, for an hour; each trial that fails in a row is followed by a longer wait.
  mutating func takesTurns() -> Bool {
    if isBusy { return true }
    guard turnsLeft > 0 else { return false }
    turnsLeft -= 1
    return true
  }

  /// A stretch is taken event by event; `possible` is what the link could have carried before it, in bytes.
  mutating func linkBegins(possible: Double) { possibleBefore = possible }

  /// In that stretch the link has carried so much; `possible` is what it could have by its end, `queued` what is left in its queue.
  mutating func linkCarried(_ bytes: Int64, possible: Double, queued: Double) {
    queuedBytes = queued
    isBusy = Double(bytes) > Self.busyFrom * (possible - possibleBefore)
  }

  /// A trial has ended.
  mutating func tried(isProved: Bool) {
    turns = isProved ? 0 : min(Self.mostTurns, max(1, turns * 2))
    turnsLeft = turns
  }

  /// Everybody has reached the next border.
  mutating func reached(_ border: SimTime, isAtEase: Bool, isRepeated: Bool) {
    self.isAtEase = isAtEase
    if isRepeated { repeatedTime += border - self.border } else { queuedBytes = 0 }
    self.border = border
    leastCapacity = linkCourse.capacity(at: border)
  }
}
