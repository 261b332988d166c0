package import NetModel
package import Scenarios
import SimEngine

/// The Markov model of access lines, fitted to throughput traces.
///
/// Outages are taken out first, and the rest is averaged over blocks, whose states give the chain. Outage counts are
/// fitted by negative binomial regression, and their lengths by two moments.
package struct LineFit {
  /// Rates are averaged over blocks of so many seconds, and a block's state is its rate over the trace's mean.
  private static let blockS = 12.0
  private static let stateBounds = [0.15, 0.5, 1.2]
  private static let shortestOutageS = 4.0

  private let outageBelow: Double
  private var transitions = [[Double]](repeating: [0, 0, 0, 0], count: 4)
  private var blocks = [(count: Double, factors: Double)](repeating: (0, 0), count: 4)
  private var traces: [(mean: Double, hours: Double, outages: Int)] = []
  /// How much longer than the shortest each outage lasted, in seconds.
  private var excesses: [Double] = []

  /// An access class whose lines are like the traces; `nil` if no trace is long enough for two blocks.
  ///
  /// - Parameter outageBelow: the rate in bit/s below which a line counts as down.
  package static func accessClass(like traces: [CapacityTrace], outageBelow: Double) -> AccessSettings? {
    var fit = LineFit(outageBelow: outageBelow)
    for trace in traces { fit.add(trace) }
    guard fit.transitions.joined().contains(where: { $0 > 0 }) else { return nil }
    var (access, line) = (AccessSettings(), LineSettings())
    let means = fit.traces.map(\.mean)
    let mean = average(means)
    access.bitsPerSecond = Int64(rounded(mean, within: 1e3...1e12))
    access.rateCV = rounded(average(means.map { ($0 - mean) * ($0 - mean) }).squareRoot() / mean, within: 0...3)
    (line.states, line.outages) = (fit.states, fit.outages)
    access.line = line
    return access
  }

  private init(outageBelow: Double) { self.outageBelow = outageBelow }

  private mutating func add(_ trace: CapacityTrace) {
    let mean = trace.meanCapacity.bitsPerSecond
    var (filled, bits, previous, outages) = (0.0, 0.0, Int?.none, 0)
    func count(seconds: Double, rate: Double) {
      var rest = seconds
      while filled + rest >= Self.blockS {
        let factor = (bits + (Self.blockS - filled) * rate) / Self.blockS / mean
        let state = Self.stateBounds.count { $0 <= factor }
        blocks[state] = (blocks[state].count + 1, blocks[state].factors + factor)
        if let previous { transitions[previous][state] += 1 }
        (rest, filled, bits, previous) = (rest - (Self.blockS - filled), 0, 0, state)
      }
      (filled, bits) = (filled + rest, bits + rest * rate)
    }
    var (start, down) = (SimDuration.zero, (seconds: 0.0, bits: 0.0))
    func endDowntime() {
      if down.seconds > Self.shortestOutageS {
        excesses.append(down.seconds - Self.shortestOutageS)
        outages += 1
      } else if down.seconds > 0 {
        count(seconds: down.seconds, rate: down.bits / down.seconds)
      }
      down = (0, 0)
    }
    for period in trace.periods {
      let (seconds, rate) = ((period.end - start).seconds, period.capacity.bitsPerSecond)
      start = period.end
      if rate < outageBelow {
        down = (down.seconds + seconds, down.bits + seconds * rate)
      } else {
        endDowntime()
        count(seconds: seconds, rate: rate)
      }
    }
    endDowntime()
    traces.append((mean, trace.length.seconds / 3_600, outages))
  }

  /// The states that occurred.
  ///
  /// One that was never left follows itself.
  private var states: [LineStateSettings] {
    let (seen, total) = (blocks.indices.filter { blocks[$0].count > 0 }, blocks.reduce(0) { $0 + $1.count })
    return seen.map { state in
      let steps = transitions[state].reduce(0, +)
      let exits = steps - transitions[state][state]
      return LineStateSettings(
        factor: Self.rounded(blocks[state].factors / blocks[state].count, within: 0.001...100),
        share: Self.rounded(blocks[state].count / total, within: 0...1),
        dwellS: Self.rounded(Self.blockS * steps / max(1, exits), within: Self.blockS...86_400),
        next: seen.map { next in
          guard exits > 0 else { return next == state ? 1 : 0 }
          return next == state ? 0 : Self.rounded(transitions[state][next] / exits, within: 0...1)
        })
    }
  }

  /// The frequency by a negative binomial regression on the mean rate, the length by the first two moments.
  private var outages: LineOutageSettings? {
    guard !excesses.isEmpty else { return nil }
    let log = DeterministicMath.log
    var best = (likelihood: -Double.infinity, perHour: 0.0, exponent: 0.0, shape: 1.0)
    // Of equal fits the one nearest to no dependence wins.
    for exponent in (-15...5).sorted(by: { (abs($0), $0) < (abs($1), $1) }).map({ Double($0) / 10 }) {
      let exposures = traces.map {
        $0.hours * DeterministicMath.pow($0.mean / LineOutageSettings.referenceRate, exponent)
      }
      let perHour = Double(excesses.count) / exposures.reduce(0, +)
      for shape in [0.05, 0.1, 0.2, 0.3, 0.5, 0.7, 1, 1.5, 2, 3, 5, 20] {
        var likelihood = 0.0
        for (trace, exposure) in zip(traces, exposures) {
          let expected = perHour * exposure
          likelihood += shape * log(shape / (shape + expected))
          for earlier in 0..<trace.outages {
            likelihood += log((shape + Double(earlier)) * expected / (shape + expected))
          }
        }
        if likelihood > best.likelihood + 1e-6 { best = (likelihood, perHour, exponent, shape) }
      }
    }
    let mean = Self.average(excesses)
    let variance = max(0, log(Self.average(excesses.map { $0 * $0 }) / (mean * mean)))
    return LineOutageSettings(
      perHour: Self.rounded(best.perHour, within: 0...3_600), rateExponent: best.exponent, shape: best.shape,
      medianS: Self.rounded(mean / DeterministicMath.exp(variance / 2), within: 0.001...3_600),
      sigma: Self.rounded(variance.squareRoot(), within: 0...3))
  }

  private static func average(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }

  /// A value to three decimals, within the range of its key.
  private static func rounded(_ value: Double, within range: ClosedRange<Double>) -> Double {
    min(range.upperBound, max(range.lowerBound, (value * 1_000).rounded() / 1_000))
  }
}
