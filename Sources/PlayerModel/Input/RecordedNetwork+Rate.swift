package import TextFormats

extension RecordedNetwork {
  /// A link with a constant rate such as `5Mbit/s`; `nil` if the text does not look like a number with a unit.
  package init?(constantRate text: String) throws(QuantityError) {
    guard text.wholeMatch(of: #/-?[0-9.]*[0-9](e[0-9]+)? ?[A-Za-z]*(/s)?/#) != nil else { return nil }
    let kbps = Double(try Quantity.bitsPerSecond(text)) / 1000
    guard (1...1e12).contains(kbps) else { throw QuantityError("'\(text)' is not between 1 kbit/s and 1 Pbit/s") }
    let hour = NetworkTrace.Period(durationMs: 3_600_000, bandwidthKbps: kbps, latencyMs: Self.assumedLatencyMs)
    self = .periods(NetworkTrace(source: text, periods: [hour]))
  }
}
