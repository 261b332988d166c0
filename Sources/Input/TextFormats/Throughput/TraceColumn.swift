/// A column of a throughput table, found by the words of its name: `time_ms`, `Bandwidth (Mbit/s)`, `DL_bitrate`.
struct TraceColumn {
  static let timeWords = ["time", "timestamp", "t", "ts", "elapsed", "seconds", "sec", "ms"]
  static let durationWords = ["duration", "interval"]
  static let rateWords = ["bandwidth", "throughput", "bitrate", "rate", "capacity", "bw", "mbps", "kbps", "bps"]

  let index: Int
  /// The unit that the name ends in.
  var unit: TraceUnits.Unit?

  /// Whether a name, as `TableLayout.key` spells it, may be that of a column.
  static func isKnown(_ key: String) -> Bool {
    ["time", "duration", "bandwidth", "throughput", "dlbitrate", "rate"].contains { key.hasPrefix($0) }
  }

  /// The first column whose name has one of the words; columns of the uplink do not count.
  static func find(_ wanted: [String], in names: [String], units: [TraceUnits.Unit]) -> TraceColumn? {
    for word in wanted {
      for (index, name) in names.enumerated() {
        let own = words(name).map { $0.lowercased() }
        guard own.contains(word), !own.contains(where: ["ul", "up", "uplink", "upload", "latency", "rtt"].contains)
        else {
          continue
        }
        return TraceColumn(index: index, name: name, units: units)
      }
    }
    return nil
  }

  init(index: Int, name: String?, units: [TraceUnits.Unit]) {
    self.index = index
    let words = Self.words(name ?? "")
    // `bits_per_second` and `kbit_s` are several words.
    unit = [3, 2, 1].lazy.compactMap { TraceUnits.Unit.named(words.suffix($0).joined(), among: units) }.first
  }

  /// The words of a name, which are separated by punctuation or written in camel case.
  private static func words(_ name: String) -> [String] {
    var words = [""]
    for character in name.prefix(80) {
      let last = words[words.count - 1]
      let isPart = character.isLetter || character.isNumber || character == "/"
      if !isPart || character.isUppercase && last.count > 1 && last.last?.isLowercase == true { words.append("") }
      if isPart { words[words.count - 1].append(character) }
    }
    return words.filter { !$0.isEmpty }
  }
}
