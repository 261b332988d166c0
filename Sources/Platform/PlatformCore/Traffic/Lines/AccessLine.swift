import NetModel
import SimEngine

/// A viewer's access line, with one flow at a time on it that has all of the line's rate.
///
/// In a predicted window it is the viewer's whole network. In exact execution a constant line is only a cap on the edge
/// link. A varying one carries each transfer beside the edge link, and the transfer ends when both have carried it.
struct AccessLine: FlowCarrier, BitwiseCopyable {
  /// When the present flow is complete; `.distantFuture` while there is none.
  private(set) var completion = SimTime.distantFuture
  /// Stays at the start of the flow while there is one.
  var rate: LineRate
  private var begunAt = SimTime.zero
  private var bytes: Int64 = 0

  init(_ rate: LineRate) { self.rate = rate }

  @inline(__always) var isBusy: Bool { completion != .distantFuture }

  mutating func startFlow(bytes: Int64, route: Int, owner: UInt32, at time: SimTime) -> FlowID {
    precondition(!isBusy, "an access line carries one flow at a time")
    rate.advance(to: time)
    (begunAt, self.bytes, completion) = (time, bytes, rate.end(ofSending: bytes, from: time))
    return .none
  }

  mutating func extend(_ flow: FlowID, by more: Int64, at time: SimTime) -> Bool {
    guard isBusy else { return false }
    bytes += more
    completion = rate.end(ofSending: bytes, from: begunAt)
    return true
  }

  /// Queues bytes that the edge link was given too.
  mutating func carry(_ bytes: Int64, at time: SimTime) {
    if completion <= time { finish() }
    if !extend(.none, by: bytes, at: time) { _ = startFlow(bytes: bytes, route: 0, owner: 0, at: time) }
  }

  @discardableResult
  mutating func cancel(_ flow: FlowID, at time: SimTime) -> Int64? {
    defer { finish() }
    return delivered(flow, at: time)
  }

  func delivered(_ flow: FlowID, at time: SimTime) -> Int64? {
    guard isBusy else { return nil }
    var bits = 0.0
    rate.forEachPeriod(from: begunAt, to: time) { bits += ($2 - $1).seconds * $0 }
    return min(bytes, Int64(min(1e18, bits / 8)))
  }

  /// Bytes of the flow that are still to come; 0 if there is none.
  func undelivered(at time: SimTime) -> Int64 { delivered(.none, at: time).map { bytes - $0 } ?? 0 }

  func rate(of flow: FlowID) -> BitRate? { isBusy ? BitRate(bitsPerSecond: rate.bitsPerSecond) : nil }

  mutating func finish() { completion = .distantFuture }
}
