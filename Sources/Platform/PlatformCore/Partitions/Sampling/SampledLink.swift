import SimEngine

/// Divides a link to viewers between the players of a sample and the visits, window by window.
///
/// While the link cannot fill, nobody shares it. Otherwise the players get their share of it, and show what it does to
/// viewers. The visits follow the players of the last window: they get as many bytes, and give up as often.
struct SampledLink {
  /// What a window asks of the link.
  struct Demand {
    let seconds: Double
    let visits: VisitAudience
    /// The link's lowest capacity in bit/s, and the bytes that it can carry.
    let leastCapacity: Double
    let possibleBytes: Double
    /// Whether the live visits follow their own players, so that only a full link says anything about the others.
    var followsLivePlayers = false
    /// Whether a brownout of the place holds its viewers back, whatever the link carries.
    var hasBrownout = false
  }

  /// The downloads that players have completed, and those that they have given up for a lower quality.
  struct Downloads {
    var completed = 0.0
    var abandoned = 0.0
    /// The full size of the abandoned segments; counted for live players only.
    var abandonedBytes = 0.0

    var abandonedShare: Double { abandoned / max(1, completed) }

    /// A share of these, and those between two running totals.
    fileprivate func keeping(_ share: Double, adding later: Downloads, since earlier: Downloads) -> Downloads {
      Downloads(
        completed: completed * share + (later.completed - earlier.completed),
        abandoned: abandoned * share + (later.abandoned - earlier.abandoned),
        abandonedBytes: abandonedBytes * share + (later.abandonedBytes - earlier.abandonedBytes))
    }
  }

  /// The running totals of the players that the visits follow.
  struct Players {
    var carriedBytes: Int64 = 0
    var deliveredBytes: Int64 = 0
    var onDemand = Downloads()
    var live = Downloads()
    /// Of the players on demand.
    var gaveUp: Int64 = 0
    var steeredAway: Int64 = 0
  }

  /// Sums over the last windows, in delivered bytes and for the visits' part of the link.
  private struct Recent {
    /// What the players got, what that took of the link, what the visits wanted, and what the link could carry.
    var played = 0.0
    var carried = 0.0
    var wanted = 0.0
    var possible = 0.0
    /// The players' own downloads.
    var onDemand = Downloads()
    var live = Downloads()
    /// The bytes of these downloads.
    var ownBytes = 0.0
  }

  /// The players' part of the link in this window; `nil` while it cannot fill.
  private(set) var playersPart: Double?
  /// The share of the visits on demand that gives up at the start of the next window.
  private(set) var leavingShare = 0.0
  /// The highest load of any window, relative to the capacity.
  private(set) var peakLoad = 0.0

  /// The viewers that a player stands for.
  var rate: Double
  private let wireFactor: Double
  private let lineRate: Double
  private(set) var demand: Demand?
  /// What everyone wants, in bit/s on the wire, and the players' share of it.
  private var wantedRate = 0.0
  private var share = 0.0
  private var recent = Recent()
  /// The players' traffic in the last window, relative to their share of the link and to the part that they had.
  private var use = (ofShare: 0.0, ofPart: 0.0)
  private var players = Players()
  /// The players who have failed over since the place was lost.
  private var displacedPlayers: Int64 = 0
  /// Visits that have given up by themselves beyond what the players did.
  private var excessDepartures = 0.0
  /// The time for which the link was nearly full, and the players on it, integrated over that time.
  private var nearlyFull = (seconds: 0.0, playerSeconds: 0.0)

  /// Players who use less of their part are seldom held back by it, and differ from the visits by chance.
  private static let limitingFrom = 0.85
  /// With this share of live viewers, their bursts hold players back at any mean utilisation.
  private static let burstyFrom = 0.1
  /// The time over which the players' traffic is averaged, and that over which the demand of a very short window is.
  ///
  /// Live players cannot pause for long between downloads, so a few segments show what they get.
  private static let memoryS = (players: 30.0, livePlayers: 4.0, demand: 1.0)

  /// - Parameter lineRate: the mean rate of an access line, in bit/s.
  init(playedOneIn rate: Int, wireFactor: Double, lineRate: Double) {
    self.rate = Double(rate)
    self.wireFactor = wireFactor
    self.lineRate = lineRate
  }

  /// The most that a load reaches which is the sum of independent flows at a rate (Campbell's theorem).
  static func peak(of mean: Double, inFlowsOf rate: Double) -> Double { mean + 3 * (mean * rate).squareRoot() }

  /// The mean number of players on the link while it was nearly full; `nil` if it never was.
  var playersWhenFull: Double? {
    nearlyFull.seconds > 0 ? nearlyFull.playerSeconds / nearlyFull.seconds : nil
  }

  /// The players' recent downloads; live players all ask at the same moment, and so give up far more of theirs.
  var downloads: (onDemand: Downloads, live: Downloads) { (recent.onDemand, recent.live) }

  /// The mean size of the players' recent segments; `nil` if they got none.
  var playersSegmentBytes: Double? {
    let segments = recent.onDemand.completed + recent.live.completed
    return segments > 0 ? recent.ownBytes / segments : nil
  }

  /// Whether the link would not fill at some capacity, even if the demand of the last window grew by a tenth.
  func hasHeadroom(at capacity: Double) -> Bool {
    demand != nil && playersPart == nil && Self.peak(of: 1.1 * wantedRate, inFlowsOf: lineRate) < capacity
  }

  /// Begins a window; returns the bytes that the visits get, or `nil` if they get all that they want.
  ///
  /// - Parameter playersWeight: the sum of their `PlayerProfile.weight`.
  mutating func begin(_ demand: Demand, playersWeight: () -> Double) -> Double? {
    self.demand = demand
    let wanted = Double(demand.visits.wantedBytes)
    let bits = wanted * wireFactor * 8 * rate / (rate - 1)
    wantedRate = (bits + wantedRate * Self.memoryS.demand) / (demand.seconds + Self.memoryS.demand)
    // Live viewers all ask at the moment at which a segment is ready.
    let burst = Double(demand.visits.live) * lineRate * rate / (rate - 1)
    let liveShare = demand.visits.liveShare
    let mayFill =
      Self.peak(of: wantedRate, inFlowsOf: lineRate) + burst > demand.leastCapacity
      || use.ofShare > ViewerSample.nearlyFullFrom
    guard mayFill || demand.hasBrownout, demand.possibleBytes > 0 else {
      (playersPart, recent) = (nil, Recent())
      return nil
    }
    // The sample's true share of the demand, or else its size would decide whether the link is full.
    let weight = playersWeight()
    share = weight > 0 ? weight / (weight + demand.visits.weight) : 0
    let load = wantedRate * demand.seconds / 8 / demand.possibleBytes
    // Random peaks shrink only with the square root of the share, and so does the headroom that absorbs them (Halfin
    // and Whitt, Operations Research 29, 1981). The bursts of live viewers shrink in proportion.
    let headroom = max(0, 1 - max(load, use.ofShare)) * (1 - liveShare)
    playersPart = share > 0 ? share + headroom * (share.squareRoot() - share) : 1 / rate
    peakLoad = max(peakLoad, load)
    if load >= ViewerSample.nearlyFullFrom {
      nearlyFull.seconds += demand.seconds
      nearlyFull.playerSeconds += demand.seconds * Double(demand.visits.active) / (rate - 1)
    }
    let possible = demand.possibleBytes * (1 - share) / wireFactor
    var allowed = possible * (recent.carried > 0 ? min(1, recent.played / recent.carried) : 1)
    // On a small link, players are also held back at a lower utilisation; that shows once it exceeds chance.
    let chance = (rate / Double(max(1, demand.visits.present))).squareRoot()
    let isLimiting =
      use.ofPart > Self.limitingFrom || demand.hasBrownout
      || !demand.followsLivePlayers && (liveShare > Self.burstyFrom || recent.played < (1 - chance) * recent.wanted)
    if isLimiting, recent.wanted > 0, recent.possible > 0 {
      // The first holds while the demand rises, and the second while it falls.
      allowed = min(allowed, recent.played * max(wanted / recent.wanted, possible / recent.possible))
    }
    return allowed < wanted ? allowed : nil
  }

  /// Ends the window, when the players have reached its end.
  ///
  /// - Parameter present: the players on demand who are still there.
  mutating func end(_ totals: Players, present: Int, isLost: Bool) {
    guard let demand else { return }
    defer { players = totals }
    use = (0, 0)
    if let playersPart, share > 0 {
      let carried = Double(totals.carriedBytes - players.carriedBytes)
      use = (carried / (share * demand.possibleBytes), carried / (playersPart * demand.possibleBytes))
      let memory = Self.memoryS.players + (Self.memoryS.livePlayers - Self.memoryS.players) * demand.visits.liveShare
      let (kept, toVisits) = (memory / (memory + demand.seconds), (1 - share) / share)
      recent = Recent(
        played: recent.played * kept + Double(totals.deliveredBytes - players.deliveredBytes) * toVisits,
        carried: recent.carried * kept + carried / wireFactor * toVisits,
        wanted: recent.wanted * kept + Double(demand.visits.wantedBytes),
        possible: recent.possible * kept + demand.possibleBytes * (1 - share) / wireFactor,
        onDemand: recent.onDemand.keeping(kept, adding: totals.onDemand, since: players.onDemand),
        live: recent.live.keeping(kept, adding: totals.live, since: players.live),
        ownBytes: recent.ownBytes * kept + Double(totals.deliveredBytes - players.deliveredBytes))
    }
    displacedPlayers = isLost ? displacedPlayers + totals.steeredAway - players.steeredAway : 0
    guard playersPart != nil || isLost else { return (leavingShare, excessDepartures) = (0, 0) }
    let gaveUp = Double(totals.gaveUp - players.gaveUp)
    let exposed = gaveUp + Double(Int64(present) + displacedPlayers)
    let hazard = exposed > 0 ? gaveUp / exposed : isLost ? 1 : 0
    let visits = demand.visits
    let due =
      hazard * Double(visits.activeOnDemand + visits.gaveUp + visits.displaced) - Double(visits.gaveUp)
      - excessDepartures
    leavingShare = max(0, due) / Double(max(1, visits.activeOnDemand + visits.displaced))
    excessDepartures = max(0, -due)
  }
}
