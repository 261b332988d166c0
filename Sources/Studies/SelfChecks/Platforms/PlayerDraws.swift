import PlayerModel
import SimEngine

/// Draws the parameters of a preset, from a stream of their own.
struct PlayerDraws {
  private var stream: RandomStream

  init(seed: Int) {
    stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "player"))
  }

  /// Any combination of these is valid.
  private static func values(of name: PlayerParameters.Name) -> [String] {
    switch name {
    case .firstEstimate: ["300kbit/s", "5Mbit/s"]
    case .firstRendition: ["0", "1"]
    case .safetyFactor: ["0.6", "0.9"]
    case .buffer: ["20s", "45s"]
    case .refillBelow: ["12s", "18s"]
    case .startupBuffer: ["2s", "6s"]
    case .maxRate: ["1.5Mbit/s", "3.5Mbit/s"]
    }
  }

  /// The name of a player with some of the parameters that it takes.
  mutating func withParameters(_ player: String) -> String {
    var pairs: [String] = []
    for name in AbrName(named: player)?.parameterNames ?? [] where stream.chance(0.3) {
      let values = Self.values(of: name)
      pairs.append("\(name.rawValue)=\(values[stream.below(values.count)])")
    }
    return pairs.isEmpty ? player : "\(player):\(pairs.joined(separator: ","))"
  }

  mutating func sharesMix() -> Bool { stream.chance(0.3) }
}
