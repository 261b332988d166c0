// Network traces as the player takes them; `ThroughputTrace` reads the files.

package import TextFormats

/// A network as a file recorded it.
package enum RecordedNetwork: Sendable, Equatable {
  /// Periods of bandwidth and latency.
  case periods(NetworkTrace)
  /// Samples of bandwidth (Pensieve, Oboe).
  case samples(BandwidthSamples)

  /// Latency that traces without one get when they are played as periods: Pensieve's 80 ms for its round trip.
  package static let assumedLatencyMs = 80.0

  /// Reads a trace in any format of docs/reference/media.md, telling the format by its content.
  /// - Throws: `InputError` with the place.
  package init(bytes: [UInt8], source: String) throws(InputError) {
    try self.init(ThroughputTrace(bytes: bytes, source: source))
  }

  /// Reads a trace from a file; see `init(bytes:source:)`.
  /// - Throws: `FileError` and `InputError`.
  init(path: String) throws { try self.init(ThroughputTrace(path: path)) }

  /// The network of a trace that has been read.
  /// - Throws: `InputError` for one that carries next to nothing, over which no session would end.
  package init(_ trace: ThroughputTrace) throws(InputError) {
    guard trace.meanKbps >= 1 else {
      throw InputError(InputPlace(source: trace.source), "the trace carries less than 1 kbit/s on average")
    }
    guard trace.samples.isEmpty else {
      self = .samples(BandwidthSamples(source: trace.source, rows: trace.samples))
      return
    }
    let periods = trace.periods.map {
      NetworkTrace.Period(
        durationMs: $0.durationMs, bandwidthKbps: $0.kbps, latencyMs: $0.latencyMs ?? Self.assumedLatencyMs)
    }
    self = .periods(NetworkTrace(source: trace.source, periods: periods))
  }

  /// The network as periods.
  package var trace: NetworkTrace {
    switch self {
    case .periods(let trace): trace
    case .samples(let samples): samples.trace
    }
  }

  /// The network as samples.
  package var samples: BandwidthSamples {
    switch self {
    case .periods(let trace): BandwidthSamples(trace)
    case .samples(let samples): samples
    }
  }
}

/// Pensieve's trace: between `seconds[i - 1]` and `seconds[i]` the bandwidth is `megabits[i]`.
package struct BandwidthSamples: Sendable, Equatable {
  /// Where it came from, for messages.
  var source: String
  /// Times in seconds, ascending, at least two.
  var seconds: [Double]
  /// Bandwidths in Mbit/s.
  var megabits: [Double]

  /// The periods between the samples, with the assumed latency.
  var trace: NetworkTrace {
    let periods = seconds.indices.dropFirst().map { index in
      NetworkTrace.Period(
        durationMs: (seconds[index] - seconds[index - 1]) * 1000, bandwidthKbps: megabits[index] * 1000,
        latencyMs: RecordedNetwork.assumedLatencyMs)
    }
    return NetworkTrace(source: source, periods: periods)
  }

  init(_ trace: NetworkTrace) {
    source = trace.source
    seconds = [0]
    megabits = [trace.periods[0].bandwidthKbps / 1000]
    var clockMs = 0.0
    for period in trace.periods {
      clockMs += period.durationMs
      seconds.append(clockMs / 1000)
      megabits.append(period.bandwidthKbps / 1000)
    }
  }

  init(source: String, rows: [(seconds: Double, megabits: Double)]) {
    self.source = source
    seconds = rows.map(\.seconds)
    megabits = rows.map(\.megabits)
  }

  /// The samples with every bandwidth multiplied.
  package func scaled(by factor: Double) -> BandwidthSamples {
    guard factor != 1 else { return self }
    var copy = self
    for index in copy.megabits.indices { copy.megabits[index] *= factor }
    return copy
  }
}
