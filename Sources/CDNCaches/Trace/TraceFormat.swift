/// How a trace file is written.
public enum TraceFormat: String, Sendable, CaseIterable {
  /// Found out from the first bytes.
  case auto
  /// Text with columns, with or without a header line.
  case csv
  /// libCacheSim's binary records of 24 bytes: u32 time, u64 object, u32 size, i64 next access; little endian.
  case oracleGeneral = "oraclegeneral"
  /// Space-separated `time id size [features]` lines of the LRB and webcachesim tools.
  case lrb
  /// An access log in any format that `LineFormat` knows.
  case log
}

/// Which columns of a text trace hold what, 1-based; without a size column every object has size 1, without a time
/// column the order of lines is the order of time.
package struct TraceColumns: Sendable, Equatable {
  /// Column of the request time in seconds, nil if there is none.
  package var time: Int?
  /// Column of the object's number.
  package var id: Int
  /// Column of the size in bytes, nil if there is none.
  package var size: Int?

  /// Units of the time column in a second; nil where the header or the size of the numbers tells.
  package var timeUnitsPerSecond: Double?

  /// Columns by position.
  package init(time: Int? = 1, id: Int = 2, size: Int? = 3) {
    self.time = time
    self.id = id
    self.size = size
  }

}
