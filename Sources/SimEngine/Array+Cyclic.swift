extension [Double] {
  /// The value at a position of a curve that repeats in both directions, such as the hours of a day.
  package subscript(cyclic position: Double) -> Double { self[(Int(position.rounded(.down)) % count + count) % count] }
}
