/// The sizes of the values in the columns of a table, from which their units are inferred.
package struct ValueHistograms {
  /// A histogram of positive values in eighths of an octave.
  package struct Histogram {
    private var weights = [Double](repeating: 0, count: 1 << 11)

    package init() {}

    mutating func add(_ value: Float, weight: Double) {
      if value > 0, value.isFinite { weights[Int(value.bitPattern >> 20)] += weight }
    }

    /// The upper quartile, which neither brief views nor a few wild values move; `nil` without values.
    package var typical: Double? {
      var left = weights.reduce(0, +) * 0.75
      guard left > 0 else { return nil }
      let index = weights.firstIndex { weight in
        left -= weight
        return left <= 0
      }
      return index.map { Double(Float(bitPattern: UInt32($0) << 20)) }
    }
  }

  package private(set) var watch = Histogram()
  package private(set) var length = Histogram()
  package private(set) var position = Histogram()
  package private(set) var endPosition = Histogram()
  package private(set) var bitrate = Histogram()

  package init() {}

  mutating func add(_ row: ExportRow) {
    watch.add(row.watch, weight: row.plays)
    length.add(row.length, weight: row.plays)
    position.add(row.position, weight: row.plays)
    endPosition.add(row.endPosition, weight: row.plays)
    bitrate.add(row.bitrate, weight: row.plays)
  }
}
