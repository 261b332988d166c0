package import SimEngine

/// What one part of the back end did, as running totals since the start of the run.
///
/// Totals only grow, so any window is the difference of two snapshots.
package struct CallTotals: RunningTotals, Hashable {
  /// Where its counters lie.
  package static let counters = CounterLayout(CallTotals())

  /// Calls that ended, in the order of ``CallOutcome/allCases``.
  private(set) var ended = [Int64](repeating: 0, count: CallOutcome.allCases.count)
  /// Calls that came.
  package internal(set) var arrivals: Int64 = 0
  /// Time from coming to the answer, summed over the served calls [ns].
  var latencyNs: Int64 = 0
  /// Time that servers spent working, summed over the servers [s].
  var busySeconds = 0.0
  /// Time that jobs spent waiting for a server, summed [s].
  package internal(set) var waitingSeconds = 0.0
  /// Time that servers were there, summed over the servers [s].
  var serverSeconds = 0.0
  /// Further attempts, speculative requests and hedges.
  var extraAttempts: Int64 = 0

  /// All zero.
  package init() {}

  /// Calls that ended in one way.
  package subscript(outcome: CallOutcome) -> Int64 { ended[Int(outcome.rawValue)] }

  /// Calls that ended.
  package var finished: Int64 { ended.reduce(0, +) }
  /// Calls that ended without an answer.
  package var failed: Int64 { finished - self[.served] }
  /// Share of the servers' time spent working; NaN without servers.
  package var utilisation: Double { busySeconds / serverSeconds }
  /// Mean time to an answer [s]; NaN without any.
  package var meanLatencySeconds: Double { Double(latencyNs) / 1e9 / Double(self[.served]) }

  mutating func end(_ outcome: CallOutcome, after latency: SimDuration) {
    ended[Int(outcome.rawValue)] += 1
    if outcome == .served { latencyNs += latency.nanoseconds }
  }

  /// Counts calls that were served after the same time, some of them after a first attempt that was throttled.
  mutating func count(served: Int, after latency: SimDuration, throttled: Int) {
    arrivals += Int64(served + throttled)
    ended[Int(CallOutcome.served.rawValue)] += Int64(served)
    ended[Int(CallOutcome.rateLimited.rawValue)] += Int64(throttled)
    latencyNs += latency.nanoseconds * Int64(served)
  }

  /// Adds what a station did up to `now`.
  mutating func read(_ station: QueueingStation, at now: SimTime) {
    let waiting = station.observers.waiting.integral(through: now)
    busySeconds += station.observers.inSystem.integral(through: now) - waiting
    waitingSeconds += waiting
    serverSeconds += Double(station.configuration.servers) * now.seconds
  }
}

/// Counts calls of one part and keeps the distribution of their latencies.
struct CallRecord: Sendable {
  private(set) var totals = CallTotals()
  /// Latencies of served calls [s] since the last reset.
  private(set) var latencies = LogLinearHistogram()

  mutating func arrive() { totals.arrivals += 1 }
  mutating func attemptAgain() { totals.extraAttempts += 1 }

  mutating func end(_ outcome: CallOutcome, after latency: SimDuration) {
    totals.end(outcome, after: latency)
    if outcome == .served { latencies.add(latency) }
  }

  mutating func count(served: Int, after latency: SimDuration, throttled: Int) {
    totals.count(served: served, after: latency, throttled: throttled)
    latencies.add(latency.seconds, times: UInt64(served))
  }

  /// Forgets the distribution at the end of the warm-up; totals go on.
  mutating func resetLatencies() { latencies.reset() }
}
