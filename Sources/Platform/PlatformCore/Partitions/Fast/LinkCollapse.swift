import SimEngine

/// Detects a congestion collapse: an upstream link stays so full that viewers keep giving up.
///
/// Viewers then move to renditions that are not cached, which adds misses. That feedback multiplies the small errors of a
/// sample, so sampled viewers can fare several times better than exact ones.
struct LinkCollapse {
  /// The windows with a full link: their length, and the time and the departures of their players.
  private var fullTime = SimDuration.zero
  private var playerMinutes = 0.0
  private var departures: Int64 = 0
  private var earlierDepartures: Int64 = 0

  /// The errors need this long to add up.
  private static let leastTime = SimDuration.seconds(600)
  /// The share of the viewers that gives up in a minute; without a full link, it is 0.1 to 0.4 %.
  private static let leastDeparturesPerMinute = 0.01

  /// Adds a window.
  ///
  /// - Parameters:
  ///   - length: that of the window.
  ///   - hasFullLink: whether an upstream link was full in it.
  ///   - players: those at its end.
  ///   - gaveUp: the players who have given up since the start of the run.
  mutating func add(_ length: SimDuration, hasFullLink: Bool, players: Int, gaveUp: Int64) {
    defer { earlierDepartures = gaveUp }
    guard hasFullLink else { return }
    fullTime += length
    playerMinutes += Double(players) * length.seconds / 60
    departures += gaveUp - earlierDepartures
  }

  var hasOccurred: Bool {
    fullTime >= Self.leastTime && Double(departures) > Self.leastDeparturesPerMinute * playerMinutes
  }
}
