/// A column of a throughput table, found by the words of its name: `time_ms`, `Bandwidth (Mbit/s)`, `DL_bitrate`.
package struct TraceColumn {
  let index: Int
  /// The unit that the name ends in, or else that of the first value.
  var unit: StatedUnit?

  package init(index: Int, unit: StatedUnit?) {
    self.index = index
    self.unit = unit
  }
}
