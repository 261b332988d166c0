extension TraceColumns {
  /// Keys of the time column that state its unit.
  static let timeUnits: [String: Double] = ["time_s": 1, "time_ms": 1e3, "time_us": 1e6, "time_ns": 1e9]

  /// Whether a text of `--columns` names only what a trace has, and no field of an access log.
  package static func describesTrace(_ text: String) -> Bool {
    text.split(separator: ",").map { String($0.prefix { $0 != "=" }) }.allSatisfy {
      ["time", "id", "size"].contains($0) || timeUnits[$0] != nil
    }
  }

  /// Reads `time=1,id=2,size=3`; `time` and `size` may be missing, and `time_s`, `time_ms`, `time_us` or `time_ns`
  /// state the unit of the time.
  ///
  /// - Throws: `PolicyFailure` that says what is wrong.
  package init(_ text: String) throws(PolicyFailure) {
    var found: [String: Int] = [:]
    var unit: Double?
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      var sides = part.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      if let stated = Self.timeUnits[sides[0]] { (unit, sides[0]) = (stated, "time") }
      guard sides.count == 2, ["time", "id", "size"].contains(sides[0]), let column = Int(sides[1]), column >= 1,
        column <= 1000, found[sides[0]] == nil
      else { throw PolicyFailure("columns '\(text)' should be written like time=1,id=2,size=3") }
      found[sides[0]] = column
    }
    guard let id = found["id"] else { throw PolicyFailure("columns '\(text)' do not say where the id is") }
    self.init(time: found["time"], id: id, size: found["size"])
    timeUnitsPerSecond = unit
  }
}
