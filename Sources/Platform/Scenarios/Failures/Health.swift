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

  /// The courses of the faults that have an effect.
  package func courses(of effect: Fault.Effect) -> [FaultCourse] {
    faults.filter { $0.effect == effect }.map(\.course)
  }

  /// The share of the requests that it answers without an error.
  package func servedShare(at time: SimTime) -> Double {
    faults.reduce(1) { $1.effect == .errors ? $0 * $1.course.factor(at: time) : $0 }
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

  private static func merged(_ periods: [Range<SimTime>]) -> [Range<SimTime>] {
    periods.sorted { $0.lowerBound < $1.lowerBound }.reduce(into: []) { merged, period in
      guard let last = merged.last, period.lowerBound <= last.upperBound else { return merged.append(period) }
      merged[merged.count - 1] = last.lowerBound..<max(last.upperBound, period.upperBound)
    }
  }
}
