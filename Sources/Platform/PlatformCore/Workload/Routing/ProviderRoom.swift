import Scenarios

/// The load of each provider, and the room that it has for more; all places of a provider share its capacity.
package struct ProviderRoom: Sendable {
  /// By provider; empty if all are unlimited.
  private var loads: [SiteLoad] = []
  /// The provider of each place that has a capacity.
  private var providers: [Int: Int] = [:]
  /// The utilisation up to which steering fills a provider.
  private var threshold = 1.0

  static let unlimited = ProviderRoom()
  /// The measured utilisation of a full link stays a little below 1.
  private static let full = 0.95

  private init() {}

  /// Idle providers, with their capacities for the simulated viewers in bit/s.
  ///
  /// - Parameter sites: how many of them are simulated; providers come behind them.
  init(_ scenario: Scenario, sites: Int) {
    guard scenario.limitsProviders else { return }
    let kept = PlatformScale(scenario: scenario).keptShare
    loads = scenario.cdn.providers.map { SiteLoad(rate: 0, capacity: Double($0.capacityBitsPerSecond ?? 0) * kept) }
    for (index, point) in scenario.providerPoints.enumerated() where point.provider.capacityBitsPerSecond != nil {
      providers[sites + index] = point.number
    }
    threshold = scenario.cdn.steering?.above ?? 1
  }

  var isUnlimited: Bool { loads.isEmpty }
  /// Whether any provider is loaded beyond the threshold.
  var isExceeded: Bool { loads.contains { $0.use > threshold } }

  /// The same providers with their capacities in another unit.
  func scaled(by factor: Double) -> ProviderRoom {
    var room = self
    for provider in loads.indices { room.loads[provider].capacity *= factor }
    return room
  }

  mutating func add(_ rate: Double, at place: Int) {
    if let provider = providers[place] { loads[provider].rate += rate }
  }

  /// Adds as much of a rate as there is room for, and returns that.
  mutating func take(_ rate: Double, at place: Int) -> Double {
    guard let load = load(at: place) else { return rate }
    let part = min(rate, max(0, threshold * load.capacity - load.rate))
    add(part, at: place)
    return part
  }

  func hasRoom(at place: Int) -> Bool { load(at: place).map { $0.use < threshold * (1 - 1e-9) } ?? true }

  /// Whether a measured load leaves no room.
  func isFull(at place: Int) -> Bool { load(at: place).map { $0.use >= min(threshold, Self.full) } ?? false }

  /// The share of a provider's load that lies beyond the threshold.
  func excessShare(at place: Int) -> Double {
    load(at: place).map { $0.use > threshold ? 1 - threshold / $0.use : 0 } ?? 0
  }

  private func load(at place: Int) -> SiteLoad? { providers[place].map { loads[$0] } }
}
