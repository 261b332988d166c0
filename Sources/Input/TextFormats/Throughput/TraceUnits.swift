/// The units of the times and rates of a throughput trace; `nil` where nothing says which.
package struct TraceUnits: Sendable, Equatable {
  /// A unit of time or of rate.
  package struct Unit: Sendable, Equatable {
    package let name: String
    /// How many make a second, or a Mbit/s.
    let perBase: Double
    /// How column names end that have this unit, in lower case and without punctuation.
    let endings: [String]

    static let seconds = Unit(name: "s", perBase: 1, endings: ["s", "sec", "secs", "seconds"])
    static let milliseconds = Unit(name: "ms", perBase: 1000, endings: ["ms", "msec", "millis", "milliseconds"])
    static let megabits = Unit(name: "Mbit/s", perBase: 1, endings: ["mbps", "mbits", "mbit"])
    static let kilobits = Unit(name: "kbit/s", perBase: 1000, endings: ["kbps", "kbits", "kbit"])

    static let times = [
      seconds, milliseconds, Unit(name: "us", perBase: 1e6, endings: ["us", "usec", "microseconds"]),
      Unit(name: "ns", perBase: 1e9, endings: ["ns", "nanoseconds"]),
      Unit(name: "min", perBase: 1.0 / 60, endings: ["min", "minutes"]),
    ]
    static let rates = [
      Unit(name: "bit/s", perBase: 1e6, endings: ["bps", "bits", "bitspersecond"]), kilobits, megabits,
      Unit(name: "Gbit/s", perBase: 0.001, endings: ["gbps", "gbits", "gbit"]),
      Unit(name: "B/s", perBase: 125_000, endings: ["bytess", "bytespersecond"]),
      Unit(name: "kB/s", perBase: 125, endings: []), Unit(name: "MB/s", perBase: 0.125, endings: []),
    ]

    /// The unit that a text names: `kbit/s`, `kbps`, `MB/s`.
    static func named(_ text: some StringProtocol, among units: [Unit]) -> Unit? {
      let name = String(text).replacing("Bps", with: "B/s").replacing("KB", with: "kB").replacing("b/s", with: "bit/s")
      return units.first { $0.name == name } ?? units.first { $0.endings.contains(TableLayout.key(name)) }
    }
  }

  package internal(set) var time: Unit?
  package internal(set) var rate: Unit?
  /// Whether a unit is a default, which neither the file nor the user stated.
  var isTimeAssumed = false
  var isRateAssumed = false

  /// No units: the file decides.
  package init() {}

  init(time: Unit?, rate: Unit?) {
    self.time = time
    self.rate = rate
  }

  /// Reads `ms,kbit/s`; either part may be left out.
  ///
  /// - Throws: `QuantityError` for an unknown unit, or two of a kind.
  package init(_ text: String) throws(QuantityError) {
    for part in text.split(whereSeparator: { $0 == "," || $0 == " " }) {
      if time == nil, let unit = Unit.named(part, among: Unit.times) {
        time = unit
      } else if rate == nil, let unit = Unit.named(part, among: Unit.rates) {
        rate = unit
      } else {
        let lists = [Unit.times, Unit.rates].map { $0.map(\.name).joined(separator: ", ") }
        throw QuantityError(
          "'\(part)' is not a unit of a trace, or the second of its kind",
          suggestion: "one of \(lists[0]), and one of \(lists[1]), like ms,kbit/s")
      }
    }
  }

  /// Refuses units for a format that has its own.
  func refuse(for format: ThroughputTrace.Format, source: String) throws(InputError) {
    guard time != nil || rate != nil else { return }
    throw InputError(InputPlace(source: source), "units cannot be set for \(format.rawValue), whose units are fixed")
  }
}
