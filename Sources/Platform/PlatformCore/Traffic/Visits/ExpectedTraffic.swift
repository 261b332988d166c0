import Scenarios
import SimEngine

/// A rough forecast of each site's demand over the history and the run, which decides what sites are replayed together.
///
/// Sessions arrive at their expected rate. They have the mean size of some pilot visits, and an exponential length.
struct ExpectedTraffic {
  /// The demand of one of equal sites in a region, or that of one site of a table of sessions.
  private struct Source {
    let before: PiecewiseLinearRate
    let during: [PiecewiseLinearRate]
    var sessionBits = 0.0
    var sessionS = 1.0
    var rate: Double?
  }

  private static let pilotSessions = 1_000.0

  private var sources: [Source] = []
  private var sites: [(source: Int, share: Double)] = []
  private let history: SimDuration

  @_optimize(none)
  init(_ world: WorldPlan) {
    let scenario = world.scenario
    history = max(scenario.cdn.history, .seconds(1))
    var numbers: [Int: Int] = [:]
    for site in world.topology.sites {
      let name = world.recorded == nil ? scenario.regionNumber(ofSite: site) : site
      let number = numbers[name] ?? sources.count
      numbers[name] = number
      sites.append((number, world.share(ofSite: site)))
      guard number == sources.count else { continue }
      let demand = ArrivalRates(scenario: scenario, ofSite: site, share: 1)
      var source = Source(
        before: ArrivalRates(scenario: scenario.before(history), ofSite: site, share: 1).regular,
        during: [demand.regular, demand.premiere, demand.ownPremiere].compactMap(\.self))
      let expected = source.during.reduce(1e-3) { $0 + $1.expectedArrivals(until: scenario.duration.seconds) }
      var pilot = (sessions: 0.0, seconds: 0.0, bytes: 0.0)
      var sink = PilotSink { count, run in pilot.bytes += Double(run.segmentBytes) * Double(count) }
      sink.onSession = { arrival, outcome in
        pilot.sessions += 1
        pilot.seconds += (outcome.leavesAt - arrival.at).seconds
      }
      VisitStream(world.demand.sessions(ofSite: site, share: Self.pilotSessions / expected), model: world.visits)
        .advance(to: .zero + scenario.duration + .day, &sink)
      source.sessionBits = pilot.bytes * 8 * world.topology.wireFactor / max(1, pilot.sessions)
      source.sessionS = max(1, pilot.seconds / max(1, pilot.sessions))
      sources.append(source)
    }
  }

  /// The highest demand of each site in the next period, in bit/s.
  mutating func rates(in period: Range<SimTime>) -> [Double] {
    let seconds = (period.upperBound - period.lowerBound).seconds
    let isHistory = period.lowerBound < .zero
    let from = period.lowerBound.seconds + (isHistory ? history.seconds : 0)
    var highest: [Double] = []
    for (number, source) in sources.enumerated() {
      let arrivals = (isHistory ? [source.before] : source.during).reduce(0) {
        $0 + $1.expectedArrivals(until: from + seconds) - $1.expectedArrivals(until: from)
      }
      let steady = arrivals / seconds * source.sessionBits
      let rate = steady + ((source.rate ?? steady) - steady) * DeterministicMath.exp(-seconds / source.sessionS)
      highest.append(max(rate, source.rate ?? 0))
      sources[number].rate = rate
    }
    return sites.map { highest[$0.source] * $0.share }
  }
}
