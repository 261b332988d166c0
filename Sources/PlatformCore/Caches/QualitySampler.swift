import NetModel
import PlayerModel
import SimEngine

/// The qualities that players ask for, for visits that are too many to be played.
///
/// A cache counts how often a segment is wanted, not by whom. So a visit may keep to one quality, if that is the quality of
/// any one of its segments: those of starts and swings are then asked for as often as players do. One visit is played for all
/// that have its player and device, and as much room on their line for the best quality, to a sixteenth of an octave.
struct QualitySampler {
  private let profile: PlayerProfile
  /// The qualities of the visits that were played, segment by segment; only ever asked for single ones.
  private var played: [Kind: [Int8]] = [:]

  private struct Kind: Hashable {
    let player: Int
    let device: Int
    let qualities: Int
    let room: UInt32
    /// For varying lines: the access class, and which of several played lines stands for the visit.
    let line: Int

    func hash(into hasher: inout Hasher) {
      hasher.combine(
        UInt64(room) ^ UInt64(truncatingIfNeeded: line << 32 ^ player << 24 ^ device << 16 ^ qualities << 48))
    }
  }

  /// Segments that are played; the second half of them stands for all that follow.
  private static let longest = 200
  /// On a line that carries the best quality so many times, more changes nothing.
  private static let mostRoom = 16.0
  /// Visits that are played for each kind with varying lines.
  private static let linesPlayed: UInt64 = 8

  init(_ profile: PlayerProfile) { self.profile = profile }

  /// The quality of one of the first `segments` of a visit; visits with successive numbers spread evenly over them.
  mutating func quality(of visit: EarlierViewers.Visit, segments: Int) -> Int {
    let plan = visit.plan
    let device = profile.devices[plan.device]
    let codec = device.codec(title: plan.title, catalog: profile.catalog)
    let ladder = profile.catalog.view(title: plan.title, codec: codec, qualities: device.qualities).ladder
    let line = profile.lines.rate(ofClass: plan.accessClass, plan.visit, from: .zero)
    let room = line.mean / 1_000 / ladder.bitrateKbps(ladder.count - 1)
    // Exponent and four bits of the significand; two where the line's own changes blur the rest.
    let kind = Kind(
      player: plan.player, device: plan.device, qualities: ladder.count,
      room: line.varies ? Float(room).bitPattern >> 21 : Float(min(room, Self.mostRoom)).bitPattern >> 19,
      line: line.varies ? plan.accessClass << 8 | Int(StreamKey.mixed(visit.number) % Self.linesPlayed) : -1)
    var qualities = played[kind] ?? []
    if qualities.count < min(segments, Self.longest) {
      qualities = play(plan)
      played[kind] = qualities
    }
    // Fibonacci hashing (Knuth, The Art of Computer Programming, volume 3, 6.4).
    let segment = Int((visit.number &* 0x9E37_79B9_7F4A_7C15).multipliedFullWidth(by: UInt64(segments)).high)
    let half = qualities.count / 2
    return Int(qualities[segment < qualities.count ? segment : half + segment % (qualities.count - half)])
  }

  /// The qualities of a visit like this one from the beginning of its title, at least one.
  private func play(_ plan: SessionPlan) -> [Int8] {
    var whole = plan
    whole.firstSegment = 0
    var viewer = Viewer(
      whole, named: RequestRecord.Session(home: 0, process: 0, replication: 0, number: 0), at: .zero, profile: profile)
    var qualities: [Int8] = []
    viewer.playAlone(profile) { quality, _ in
      qualities.append(Int8(quality))
      return qualities.count < Self.longest
    }
    return qualities
  }
}
