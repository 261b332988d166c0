package import SimEngine

/// The state of a part, or of all parts on a route, as a function of time.
///
/// It never changes during a run, so every partition can read it, also after a rollback.
package struct Health: Sendable {
  package let faults: [Fault]

  package init(_ faults: [Fault] = []) { self.faults = faults }

  /// When it does not respond, in time order and without overlaps.
  package var outages: [Range<SimTime>] { Self.merged(faults.compactMap(\.outage)) }

  /// When it serves nothing, because it does not respond or fails every request.
  package var downtimes: [Range<SimTime>] {
    Self.merged(faults.compactMap { $0.effect == .errors ? $0.course.totalLoss : $0.outage })
  }

  /// Whether it refuses connections at a time; of two outages at once, the silent one holds.
  package func refuses(at time: SimTime) -> Bool {
    let down = faults.lazy.filter { $0.outage?.contains(time) == true }
    return !down.isEmpty && down.allSatisfy(\.refuses)
  }

  /// The courses of the faults that have an effect.
  package func courses(of effect: Fault.Effect) -> [FaultCourse] {
    faults.filter { $0.effect == effect }.map(\.course)
  }

  /// The share of the requests that it answers without an error.
  package func servedShare(at time: SimTime) -> Double {
    faults.reduce(1) { $1.effect == .errors ? $0 * $1.course.factor(at: time) : $0 }
  }

  /// The time that it adds to the first byte of a request.
  package func delay(at time: SimTime) -> SimDuration {
    faults.reduce(.zero) { sum, fault in
      fault.effect.delay > .zero
        ? sum + .seconds(fault.effect.delay.seconds * (1 - fault.course.factor(at: time))) : sum
    }
  }

  /// The same part with only the faults that make it late, or fail some requests.
  package var brownouts: Health { Health(faults.filter(\.effect.isBrownout)) }

  /// Whether it is ever slow, fails some requests, or has a link that is nearly dead.
  package var isImpaired: Bool { faults.contains { $0.effect.isBrownout || $0.chokes } }

  /// Whether its link is nearly dead at some moment of a period.
  package func chokes(during period: ClosedRange<SimTime>) -> Bool {
    faults.contains { $0.chokes && $0.course.period.overlaps(period) }
  }

  /// The mean share of its capacity that is left in a period.
  package func capacity(in period: Range<SimTime>) -> Double {
    let courses = courses(of: .lessCapacity).filter { $0.period.overlaps(period) }
    guard !courses.isEmpty else { return 1 }
    var (time, sum) = (period.lowerBound, 0.0)
    while time < period.upperBound {
      let next = courses.compactMap { $0.nextChange(after: time) }.reduce(period.upperBound, min)
      (sum, time) = (sum + (next - time).seconds * courses.reduce(1) { $0 * $1.factor(at: time) }, next)
    }
    return sum / (period.upperBound - period.lowerBound).seconds
  }

  /// Whether a request may fail or wait because of a fault at some moment of a period.
  package func hinders(during period: ClosedRange<SimTime>) -> Bool { fault(during: period) != nil }

  /// The fault that does so; of several, the one that began last.
  package func fault(during period: ClosedRange<SimTime>) -> Fault? {
    faults.reduce(nil) { latest, fault in
      guard fault.hindrance?.overlaps(period) == true else { return latest }
      return latest.map { $0.course.start >= fault.course.start } == true ? latest : fault
    }
  }

  /// The same times in order, and without overlaps.
  package static func merged(_ periods: [Range<SimTime>]) -> [Range<SimTime>] {
    periods.sorted { $0.lowerBound < $1.lowerBound }.reduce(into: []) { merged, period in
      guard let last = merged.last, period.lowerBound <= last.upperBound else { return merged.append(period) }
      merged[merged.count - 1] = last.lowerBound..<max(last.upperBound, period.upperBound)
    }
  }
}
