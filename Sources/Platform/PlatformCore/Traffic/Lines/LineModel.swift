import NetModel
import Scenarios
package import SimEngine

/// What the lines of one access class have in common.
final class LineModel: Sendable {
  /// The mean of the lines' mean rates in bit/s, and their coefficient of variation.
  let meanRate: Double
  let rateCV: Double
  /// What packet loss leaves of any rate, in bit/s.
  let ceiling: Double
  let states: [LineStateSettings]
  let outages: LineOutageSettings?
  /// Running sums of the weights of the first state, and of the next one from each state.
  let shares: [Double]
  let transitions: [[Double]]
  /// Recorded lines, which replace the Markov model, with their mean rates.
  let traces: [CapacityTrace]
  let traceMeans: [Double]
  let startsTracesAtZero: Bool

  /// `nil` for a class whose lines all have one constant rate.
  init?(_ access: AccessSettings, pathRoundTrip: SimDuration) {
    guard access.line != nil || access.rateCV > 0 || !access.recorded.isEmpty else { return nil }
    (meanRate, rateCV) = (Double(access.bitsPerSecond), access.rateCV)
    let unlimited = AccessClass(name: "", share: 1, cap: .unlimited, roundTrip: access.roundTrip, lossRate: access.loss)
    ceiling = min(1e15, unlimited.connectionCap(pathRoundTrip: pathRoundTrip).bitsPerSecond)
    func sums(_ weights: [Double]) -> [Double] { weights.reduce(into: []) { $0.append(($0.last ?? 0) + $1) } }
    let line = (access.line ?? LineSettings()).resolved
    (states, outages) = line
    (shares, transitions) = (sums(line.states.map(\.share)), line.states.map { sums($0.next) })
    (traces, traceMeans) = (access.recorded, access.recorded.map(\.meanCapacity.bitsPerSecond))
    startsTracesAtZero = access.traceStart == .beginning
  }
}

/// The access lines of a platform.
struct AccessLines: Sendable {
  /// The rate caps of the flows on an edge link: first one for each access class, then `grid` where lines vary.
  let linkCaps: [BitRate]
  private let models: [LineModel?]

  /// Caps in steps of √2.
  ///
  /// A flow of a varying line takes the next one above the line's peak rate.
  private static let grid =
    sequence(first: 500e3) { $0 * 2.0.squareRoot() }.prefix(25).map { BitRate(bitsPerSecond: $0) } + [.unlimited]

  /// - Parameter extraRoundTrip: what a provider adds to the path, which lowers the limit that packet loss sets.
  init(_ scenario: Scenario, extraRoundTrip: SimDuration = .zero) {
    let path = scenario.viewers.roundTrip.mean + extraRoundTrip
    models = scenario.viewers.accessClasses.map { LineModel($0, pathRoundTrip: path) }
    linkCaps = scenario.accessCaps(pathRoundTrip: path) + (models.contains { $0 != nil } ? Self.grid : [])
  }

  /// The rate of a viewer's line from a time on.
  ///
  /// It borrows this value's models.
  func rate(ofClass access: Int, _ visit: ViewerStreams, from start: SimTime) -> LineRate {
    models[access].map { LineRate($0, visit, from: start) } ?? LineRate(constant: linkCaps[access])
  }

  /// Gives a line that was drawn for another path the limit of this one.
  func adopt(_ rate: inout LineRate, ofClass access: Int) {
    if let model = models[access] { rate.switchModel(to: model) } else { rate = LineRate(constant: linkCaps[access]) }
  }

  /// Whether the lines of an access class differ from each other, or over time.
  func varies(_ access: Int) -> Bool { models[access] != nil }
  var anyVaries: Bool { models.contains { $0 != nil } }

  /// The index into `linkCaps` for a flow that its line lets reach so many bit/s.
  func linkClass(peak: Double) -> UInt8 {
    UInt8(models.count + Self.grid.partitioningIndex { $0.bitsPerSecond >= peak })
  }
}

extension AccessSettings {
  /// The periods of one line of the class, as a viewer of a platform would meet them.
  package func drawLine(length: SimDuration, key: StreamKey) -> [(length: SimDuration, bitsPerSecond: Double)] {
    guard let model = LineModel(self, pathRoundTrip: .zero) else { return [(length, Double(bitsPerSecond))] }
    var periods: [(length: SimDuration, bitsPerSecond: Double)] = []
    withExtendedLifetime(model) {
      LineRate(model, ViewerStreams(key: key), from: .zero).forEachPeriod(from: .zero, to: .zero + length) {
        periods.append(($2 - $1, $0))
      }
    }
    return periods
  }
}
