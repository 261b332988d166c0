/// A recorded throughput over time, from a file in any of the public formats.
///
/// ```swift
/// let trace = try ThroughputTrace(path: "report.2010-09-13_1003CEST.log")
/// for period in trace.periods { print(period.durationMs, period.kbps) }
/// ```
package struct ThroughputTrace: Sendable {
  /// A time in which the rate is constant.
  package struct Period: Sendable, Equatable {
    /// Length in milliseconds, at least a microsecond.
    package var durationMs: Double
    /// Rate in kbit/s; may be 0.
    package var kbps: Double
    /// Time to the first byte in milliseconds, where the trace records it.
    package var latencyMs: Double?
  }

  /// The layouts, each with the words that describe it to a user.
  package enum Format: String, Sendable {
    case sabre = "Sabre JSON"
    case mahimahi = "Mahimahi packet times"
    /// Pensieve, Oboe, and tables with a time and a rate in each row.
    case samples = "times and rates"
    /// Tables with a duration and a rate in each row.
    case durations = "durations and rates"
    case byteLog = "an HSDPA or Belgian 4G log"
    case driveTest = "an Irish 4G or 5G drive test"
  }

  /// Bytes that one line of a Mahimahi trace lets pass.
  package static let mahimahiPacketBytes = 1500.0
  /// Shortest period in milliseconds; shorter ones cover no time and are dropped.
  static let shortestMs = 0.001
  /// Longest trace in milliseconds: 31 years.
  static let longestMs = 1e12
  static let highestKbps = 1e12
  static let longestLatencyMs = 600_000.0

  /// Name of the file in messages.
  package let source: String
  package let format: Format
  /// The units in which the numbers were read.
  package let units: TraceUnits
  /// The periods in order, at least one; the trace begins with its first row, whatever time that has.
  package let periods: [Period]
  /// For `Format.samples`, the rows in seconds and Mbit/s, which Pensieve's arithmetic needs to the last bit.
  ///
  /// The rate of a row holds since the row before. It is empty if pauses of the recording were left out.
  package internal(set) var samples: [(seconds: Double, megabits: Double)] = []

  /// A trace of the periods that take time.
  init(_ periods: [Period], format: Format, units: TraceUnits, at place: InputPlace) throws(InputError) {
    source = place.source
    self.format = format
    self.units = units
    self.periods = periods.filter { $0.durationMs >= Self.shortestMs }
    guard !self.periods.isEmpty else {
      throw InputError(place, periods.isEmpty ? "the trace is empty" : "the trace has zero duration")
    }
    guard durationMs <= Self.longestMs else { throw InputError(place, "the trace lasts longer than 31 years") }
    warnOfImplausibleValues()
  }

  /// Length in milliseconds.
  package var durationMs: Double { periods.reduce(0) { $0 + $1.durationMs } }

  /// Mean rate in kbit/s.
  package var meanKbps: Double { periods.reduce(0) { $0 + $1.durationMs * $1.kbps } / durationMs }

  /// The mean rates over consecutive windows; the last one may be shorter.
  ///
  /// A Mahimahi trace changes with every packet, which a fluid model need not follow.
  package func averaged(overMs window: Double) -> [Period] {
    var result: [Period] = []
    var (filled, bits) = (0.0, 0.0)
    for period in periods {
      var rest = period.durationMs
      while rest >= window - filled {
        result.append(Period(durationMs: window, kbps: (bits + (window - filled) * period.kbps) / window))
        rest -= window - filled
        (filled, bits) = (0, 0)
      }
      filled += rest
      bits += rest * period.kbps
    }
    return filled < Self.shortestMs ? result : result + [Period(durationMs: filled, kbps: bits / filled)]
  }

  /// Whether the start of a file is JSON.
  package static func isJSON(_ head: [UInt8]) -> Bool {
    // Also behind a title, so that the JSON parser says what is wrong.
    let lines = head.split { $0 == 0x0A || $0 == 0x0D }.prefix(3).compactMap { $0.first { $0 > 0x20 } }
    return JSONText.begins(head, with: "[{") || lines.contains(where: "[{".utf8.contains)
  }

  // MARK: Plausibility

  package var lengthText: String { Self.lengthText(ms: durationMs) }

  static func lengthText(ms: Double) -> String {
    ms >= 7_200_000 ? "\(short(ms / 3_600_000)) h" : "\(short(ms / 1000)) s"
  }

  package var rateText: String {
    meanKbps >= 1000 ? "\(Self.short(meanKbps / 1000)) Mbit/s" : "\(Self.short(meanKbps)) kbit/s"
  }

  private static func short(_ number: Double) -> String {
    let scale: Double = number >= 100 ? 1 : number >= 1 ? 100 : 10_000
    return NumberText.shortest((number * scale).rounded() / scale)
  }

  /// Units that nothing states are doubted sooner than others.
  private func warnOfImplausibleValues() {
    let (mean, step) = (meanKbps, durationMs / Double(periods.count))
    var doubts: [String] = []
    let rates = units.isRateAssumed ? 50...300_000.0 : 5...1e9
    if mean > 0, !rates.contains(mean) { doubts.append("a mean rate of \(rateText)") }
    let steps = units.isTimeAssumed ? 2...100_000.0 : 0...86_400_000
    if periods.count >= 3, !steps.contains(step) { doubts.append("\(periods.count) rows in \(lengthText)") }
    guard !doubts.isEmpty else { return }
    InputWarnings.post(
      InputPlace(source: source), "implausible for a throughput trace: \(doubts.joined(separator: " and "))",
      suggestion:
        "check its units; --network-units, network.edge_trace_units or a header like time_ms,rate_kbps set them")
  }
}

extension ThroughputTrace {
  /// Reads Sabre's `[{"duration_ms": .., "bandwidth_kbps": .., "latency_ms": ..}, ...]`; the latency may be left out.
  ///
  /// - Throws: `InputError` with every finding.
  package init(sabre text: JSONText) throws(InputError) {
    guard case .array(let items) = text.root.content else {
      throw InputError(text.root.place, "a trace is an array of periods, not \(text.root.kindPhrase)")
    }
    var findings: [InputDiagnostic] = []
    func number(_ key: String, of item: JSONNode, upTo limit: Double, isNeeded: Bool = true) -> Double? {
      guard let node = item[key] else {
        if isNeeded { findings.append(InputDiagnostic(place: item.place, message: "'\(key)' is missing")) }
        return nil
      }
      guard case .number(let number) = node.content, (0...limit).contains(number.double) else {
        let message = "'\(key)' is a number from 0 to \(NumberText.shortest(limit)), not \(node.kindPhrase)"
        findings.append(InputDiagnostic(place: node.place, message: message))
        return nil
      }
      return number.double
    }
    var periods: [Period] = []
    for item in items where findings.count < 20 {
      let duration = number("duration_ms", of: item, upTo: Self.longestMs)
      let kbps = number("bandwidth_kbps", of: item, upTo: Self.highestKbps)
      let latency = number("latency_ms", of: item, upTo: Self.longestLatencyMs, isNeeded: false)
      if let duration, let kbps { periods.append(Period(durationMs: duration, kbps: kbps, latencyMs: latency)) }
    }
    guard findings.isEmpty else { throw InputError(findings) }
    try self.init(periods, format: .sabre, units: TraceUnits(time: .milliseconds, rate: .kilobits), at: text.root.place)
  }
}
