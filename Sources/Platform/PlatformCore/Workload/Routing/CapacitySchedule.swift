import NetModel
import Scenarios
import SimEngine

/// The capacity of a link over a run: what it is built for, varied by a trace or by cross traffic, less its failures.
struct CapacitySchedule: Sendable {
  private var player: CapacityPlayer
  private let faults: [FaultCourse]
  /// What a link that others share leaves of it, in bit/s.
  var limit = Double.infinity
  /// The part of that which the players of a sample have.
  var playersPart = 1.0

  init(_ player: CapacityPlayer, faults: [FaultCourse]) {
    self.player = player
    self.faults = faults
  }

  /// The capacity from `time` on; times must not go back.
  mutating func capacity(at time: SimTime) -> BitRate {
    BitRate(bitsPerSecond: min(ownCapacity(at: time).bitsPerSecond, limit) * playersPart)
  }

  /// The same but for what others leave of it.
  mutating func ownCapacity(at time: SimTime) -> BitRate {
    while player.nextChange <= time { player.step() }
    return BitRate(bitsPerSecond: faults.reduce(player.capacity.bitsPerSecond) { $0 * $1.factor(at: time) })
  }

  /// The lowest capacity in a period, in bit/s; periods must not go back.
  mutating func leastCapacity(in period: Range<SimTime>) -> Double {
    var (least, time) = (Double.infinity, period.lowerBound)
    while time < period.upperBound {
      least = min(least, capacity(at: time).bitsPerSecond)
      time = nextChange(after: time) ?? .distantFuture
    }
    return least
  }

  /// The bytes that the link can carry in a period; periods must not go back.
  mutating func possibleBytes(in period: Range<SimTime>) -> Double {
    var (bytes, time) = (0.0, period.lowerBound)
    while time < period.upperBound {
      let rate = capacity(at: time).bitsPerSecond
      let next = min(period.upperBound, nextChange(after: time) ?? .distantFuture)
      (bytes, time) = (bytes + rate / 8 * (next - time).seconds, next)
    }
    return bytes
  }

  /// The next moment after `time` at which the capacity may change; `nil` if it never does.
  func nextChange(after time: SimTime) -> SimTime? {
    let next = faults.reduce(player.nextChange) { min($0, $1.nextChange(after: time) ?? .distantFuture) }
    return next == .distantFuture ? nil : next
  }
}

extension CapacitySchedule {
  /// The edge link of a site.
  ///
  /// A trace starts at a moment of the site's own, so that sites do not breathe in step.
  package init(scenario: Scenario, site: Int, trace: CapacityTrace?, run: RunIdentity) {
    let network = scenario.network
    let nominal = BitRate(bitsPerSecond: Double(scenario.edgeBitsPerSecond(ofSite: site)) * scenario.scale.viewers)
    var stream = RandomStream(run.key(entity: "edge-\(site)", purpose: "link"))
    var player = CapacityPlayer.constant(nominal)
    if let trace, trace.meanCapacity > .zero {
      let scaled = trace.scaled(by: nominal.bitsPerSecond / trace.meanCapacity.bitsPerSecond)
      let offset = SimDuration(nanoseconds: Int64(stream.below(UInt64(trace.length.nanoseconds))))
      player = .trace(TracePlayer(scaled, offset: offset))
    } else if let cross = network.crossTraffic,
      let chain = MarkovCapacity.onOff(
        on: nominal, meanOn: cross.meanOff, off: BitRate(bitsPerSecond: nominal.bitsPerSecond * (1 - cross.share)),
        meanOff: cross.meanOn)
    {
      player = .markov(MarkovPlayer(chain, stream: stream))
    }
    self.init(player, faults: scenario.health(of: .site, site).courses(of: .lessCapacity))
  }

  /// The same link without its trace and its cross traffic.
  init(withoutCrossTraffic scenario: Scenario, site: Int) {
    let nominal = Double(scenario.edgeBitsPerSecond(ofSite: site)) * scenario.scale.viewers
    self.init(
      .constant(BitRate(bitsPerSecond: nominal)), faults: scenario.health(of: .site, site).courses(of: .lessCapacity))
  }

  /// The same link if its trace or its cross traffic were always at their worst, as in any replication they may be.
  init(worstCaseOf scenario: Scenario, site: Int, trace: CapacityTrace?) {
    var share = 1 - (scenario.network.crossTraffic?.share ?? 0)
    if let trace, trace.meanCapacity > .zero {
      share = (trace.periods.map(\.capacity.bitsPerSecond).min() ?? 0) / trace.meanCapacity.bitsPerSecond
    }
    let nominal = Double(scenario.edgeBitsPerSecond(ofSite: site)) * scenario.scale.viewers
    self.init(
      .constant(BitRate(bitsPerSecond: nominal * share)),
      faults: scenario.health(of: .site, site).courses(of: .lessCapacity))
  }
}
