package import SimEngine

/// What a viewer was waiting for when they gave up.
enum LossCause {
  /// A site, a vendor, the origin or an encoder that was down.
  case failover
  case backEnd
  /// Segments; for a live viewer, those behind a full link.
  case delivery
  /// The same for a live viewer on ample links, who is replaced at once.
  case ordinary
}

/// The people who gave up, as running totals.
///
/// A viewer who comes back is the same person, and so are all who replace a live viewer.
package struct PeopleCounters: RunningTotals {
  package static let counters = CounterLayout(PeopleCounters())

  /// Those who gave up at least once, and three causes of the first time.
  package var gaveUp: Int64 = 0
  package var inFailover: Int64 = 0
  package var atBackEnd: Int64 = 0
  package var inDelivery: Int64 = 0
  /// Those who do not try again, and of these, those who never saw a frame.
  package var lost: Int64 = 0
  package var neverPlayed: Int64 = 0
  /// Those on demand whom the back end turned away last, and the live viewers whom it turned away first.
  package var lostAtBackEnd: Int64 = 0

  package init() {}

  /// Counts an attempt that was given up.
  mutating func count(_ attempt: ViewerStreams, _ cause: LossCause, isLive: Bool, hasPlayed: Bool, comesBack: Bool) {
    if !attempt.isFurtherAttempt {
      gaveUp += 1
      switch cause {
      case .failover: inFailover += 1
      case .backEnd: atBackEnd += 1
      case .delivery: inDelivery += 1
      case .ordinary: break
      }
    }
    if cause == .backEnd, isLive ? !attempt.isReplacement : !comesBack { lostAtBackEnd += 1 }
    if !comesBack { lose(hasPlayed: hasPlayed) }
  }

  mutating func lose(hasPlayed: Bool) {
    lost += 1
    if !hasPlayed { neverPlayed += 1 }
  }
}

/// The moment at which a played live viewer goes missing, or is back.
package struct MissingChange: Sendable {
  package let at: SimTime
  /// The viewer's home site, whose sampling rate is its weight.
  package let home: UInt32
  package let isMissing: Bool
}
