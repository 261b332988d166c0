// A recorded network behind a new connection, which does not send at full rate from the first segment on.

/// A network whose connection is in slow start until the network is the limit.
///
/// The server sends ten segments in the first round trip (RFC 6928) and twice as much in each that follows. Once the link
/// is full the connection stays as it is, over pauses too, as it does with BBR.
package struct SlowStartNetwork: NetworkSource {
  private var network: TraceNetwork
  /// Bits that are sent in a round trip; `nil` once the network is the limit.
  private var windowBits: Double? = 10 * 1448 * 8
  private var roundTripMs = 0.0

  /// A network before the connection's first response.
  package init(_ network: TraceNetwork) { self.network = network }

  var clockMs: Double { network.clockMs }

  mutating func firstByte() -> Double {
    roundTripMs = network.firstByte()
    return roundTripMs
  }

  mutating func receive(bits: Double, leastBits: Double, leastMs: Double) -> (bits: Double, ms: Double) {
    guard let window = windowBits else { return network.receive(bits: bits, leastBits: leastBits, leastMs: leastMs) }
    var ms = network.transfer(bits: min(bits, window))
    if ms >= roundTripMs {
      windowBits = nil
    } else {
      windowBits = 2 * window
      if bits > window {
        // The next window opens when this one is acknowledged.
        network.wait(ms: roundTripMs - ms)
        ms = roundTripMs
      }
    }
    return (min(bits, window), ms)
  }

  mutating func wait(ms: Double) { network.wait(ms: ms) }
}
