package import SimEngine

/// The people who gave up, as running totals.
///
/// A viewer who comes back is the same person, and so are all who replace a live viewer.
package struct PeopleTally: RunningTotals {
  package static let counters = CounterLayout(PeopleTally())

  /// Those who gave up at least once, and those of them who do not try again.
  package var gaveUp: Int64 = 0
  package var lost: Int64 = 0
  /// How often their video has played again, and how often they gave up once more after that.
  fileprivate var returns: Int64 = 0
  fileprivate var relapses: Int64 = 0

  package init() {}

  /// Those whose video plays again; a period may see the return of people who gave up before it.
  package var returned: Int64 { max(0, min(returns - relapses, gaveUp - lost)) }

  /// Those who mean to try again, or are trying.
  package var away: Int64 { gaveUp - lost - returned }
}

/// The same for all people, and by cause.
package struct PeopleCounters: RunningTotals {
  package static let counters = CounterLayout(PeopleCounters())

  package var all = PeopleTally()
  /// A person counts under their first cause, and again if they have returned and a new failure drives them away.
  ///
  /// Live viewers who give up for no fault of the platform are replaced at once, and have no cause.
  private var byCause: [PeopleTally] = []
  /// The lost who never saw a frame.
  package var neverPlayed: Int64 = 0
  /// Those on demand whom the back end turned away last, and the live viewers whom it turned away first.
  package var lostAtBackEnd: Int64 = 0

  package init() {}

  package subscript(cause: LossCause) -> PeopleTally {
    get { cause.index < byCause.count ? byCause[cause.index] : PeopleTally() }
    set {
      guard cause != .none else { return }
      while byCause.count <= cause.index { byCause.append(PeopleTally()) }
      byCause[cause.index] = newValue
    }
  }

  /// Those whose requests any failure has hindered.
  package var inFailures: PeopleTally { byCause.dropFirst(LossCause.firstFailure).reduce(PeopleTally(), +) }

  /// Counts a session that was given up.
  ///
  /// - Parameters:
  ///   - counted: the cause under which its viewer counts from now on.
  ///   - isNewCause: whether they did not count under it before.
  mutating func giveUp(_ attempt: ViewerStreams, hadStarted: Bool, counted: LossCause, isNewCause: Bool) {
    if !attempt.isFurtherAttempt { all.gaveUp += 1 } else if hadStarted { all.relapses += 1 }
    if isNewCause { self[counted].gaveUp += 1 } else if hadStarted { self[counted].relapses += 1 }
  }

  /// The video of a further attempt plays.
  mutating func comeBack(counted: LossCause) {
    all.returns += 1
    self[counted].returns += 1
  }

  mutating func lose(counted: LossCause, hasPlayed: Bool) {
    all.lost += 1
    self[counted].lost += 1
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
