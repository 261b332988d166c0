/// The units of the times and rates of a throughput trace; `nil` where nothing says which.
package struct TraceUnits: Sendable, Equatable {
  package var time: StatedUnit?
  package var rate: StatedUnit?
  /// Whether a unit is a default, which neither the file nor the user stated.
  var isTimeAssumed = false
  var isRateAssumed = false

  /// No units: the file decides.
  package init() {}

  init(time: StatedUnit?, rate: StatedUnit?) {
    self.time = time
    self.rate = rate
  }

  /// Refuses units for a format that has its own.
  package func refuse(for format: ThroughputTrace.Format, source: String) throws(InputError) {
    guard time != nil || rate != nil else { return }
    throw InputError(InputPlace(source: source), "units cannot be set for \(format.rawValue), whose units are fixed")
  }
}

extension StatedUnit {
  /// How many make a second, or a Mbit/s.
  var perBase: Double { (kind == .duration ? Self.seconds : .megabits).size / size }
}
