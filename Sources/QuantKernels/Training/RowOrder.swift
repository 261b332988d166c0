// Random orders and samples of rows.

package import SimEngine
internal import TextFormats

extension RandomStream {
  /// The numbers below `count` in random order.
  package mutating func order(ofRows count: Int) -> [Int] {
    var order = Array(0..<count)
    shuffle(&order)
    return order
  }
}

extension DataRows {
  /// One training row in so many is kept for validation.
  private static let rowsPerValidationRow = 5

  /// Splits off the rows that choose the best epoch.
  ///
  /// They are drawn at random, because labels often repeat in a cycle. If the rows are too few to spare one, both parts
  /// have them all.
  package func splittingOffValidation(seed: UInt64) -> (training: DataRows, validation: DataRows) {
    let spared = count / Self.rowsPerValidationRow
    guard spared > 0 else { return (self, self) }
    var random = RandomStream(StreamKey(seed: seed, replication: 0, entity: "training", purpose: "validation rows"))
    var order = Array(0..<count)
    random.shuffle(&order)
    return (rows(order.dropFirst(spared).sortedOutOfLine()), rows(order.prefix(spared).sortedOutOfLine()))
  }
}
