// Finds out which format a trace has, and which of its columns hold times and rates.

extension ThroughputTrace {
  /// Reads a trace and posts warnings about implausible values to `InputWarnings`.
  ///
  /// - Parameter units: replaces the units that the file states or suggests.
  /// - Throws: `FileError`, or `InputError` with the place.
  package init(path: String, units: TraceUnits = TraceUnits()) throws {
    try self.init(TextInput(path: path), units: units)
  }

  /// The same for a file that is in memory.
  package init(bytes: [UInt8], source: String, units: TraceUnits = TraceUnits()) throws(InputError) {
    do {
      try self.init(TextInput(bytes: bytes, source: source), units: units)
    } catch {
      throw error as? InputError ?? InputError(InputPlace(source: source), "\(error)")
    }
  }

  private init(_ input: TextInput, units: TraceUnits) throws {
    if Self.isJSON(try input.sample(bytes: 1 << 16).text) {
      try units.refuse(for: .sabre, source: input.source)
      try self.init(sabre: JSONText(lenient: input.remainingText(), source: input.source))
    } else {
      self = try TraceTable(input, units: units).read()
    }
  }

  /// How the file was read, as one line: format, units, duration and mean rate.
  package var summary: String {
    let stated = [units.time?.symbol, units.rate?.symbol].compactMap(\.self).joined(separator: " and ")
    return "read as \(format.rawValue)\(stated.isEmpty ? "" : " in " + stated): \(lengthText), mean \(rateText)"
  }
}

extension TraceTable {
  init(_ input: TextInput, units: TraceUnits) throws {
    var hints = TableLayout.Hints(allowsBareData: true, isKnown: TraceColumn.isKnown)
    hints.units = [("latency_ms", .milliseconds)]
    self.init(table: try TableReader(input, hints), given: units)
  }

  func read() throws -> ThroughputTrace {
    let names = table.header.names
    guard let first = table.layout.rows.first else { throw InputError(place, "the trace is empty") }
    let width = names.isEmpty ? Self.filled(first) : names.count
    if let time = table.header.column("Timestamp"), let rate = table.header.column("DL_bitrate") {
      return try driveTest(time: time, rate: rate)
    }
    let layout = table.layout
    if let rate = TraceColumn.find(TraceColumn.rateWords, in: layout, of: .bitRate) {
      if let time = TraceColumn.find(
        TraceColumn.timeWords.filter { $0.count > 3 && $0 != "seconds" }, in: layout, of: .duration)
      {
        return try samples(time: time, rate: rate)
      }
      if let duration = TraceColumn.find(TraceColumn.durationWords, in: layout, of: .duration) {
        return try durations(duration, rate: rate)
      }
      if let time = TraceColumn.find(TraceColumn.timeWords, in: layout, of: .duration) {
        return try samples(time: time, rate: rate)
      }
      throw InputError(table.header.place, "the trace has a column of rates, but none of times", suggestion: "time_s")
    }
    switch width {
    case 1 where names.isEmpty: return try packets()
    case 2:
      return try samples(
        time: TraceColumn(index: 0, in: layout, of: .duration),
        rate: TraceColumn(index: 1, in: layout, of: .bitRate))
    case 6: return try byteLog()
    default:
      throw InputError(
        InputPlace(source: table.source, line: table.layout.firstLine),
        "\(width) column\(width == 1 ? " with a header is" : "s are") not a known throughput trace format",
        suggestion: "two columns of times and rates, or a header that names them, like time_s and bandwidth_mbps")
    }
  }
}

extension TraceColumn {
  static let timeWords = ["time", "timestamp", "t", "ts", "elapsed", "seconds", "sec", "ms"]
  static let durationWords = ["duration", "interval"]
  static let rateWords = ["bandwidth", "throughput", "bitrate", "rate", "capacity", "bw", "mbps", "kbps", "bps"]

  /// Whether a name, as `TableLayout.key` spells it, may be that of a column.
  static func isKnown(_ key: String) -> Bool {
    ["time", "duration", "bandwidth", "throughput", "dlbitrate", "rate"].contains { key.hasPrefix($0) }
  }

  /// The first column whose name has one of the words; columns of the uplink do not count.
  static func find(_ wanted: [String], in layout: TableLayout, of kind: QuantityKind) -> TraceColumn? {
    for word in wanted {
      for (index, name) in layout.names.enumerated() {
        let own = StatedUnit.words(of: name).map { $0.lowercased() }
        guard own.contains(word), !own.contains(where: ["ul", "up", "uplink", "upload", "latency", "rtt"].contains)
        else {
          continue
        }
        return TraceColumn(index: index, in: layout, of: kind)
      }
    }
    return nil
  }

  init(index: Int, in layout: TableLayout, of kind: QuantityKind) {
    let unit =
      layout.names.dropFirst(index).first.flatMap { StatedUnit.heading($0, of: kind)?.unit }
      ?? layout.unit(ofValuesIn: index, of: kind)
    self.init(index: index, unit: unit)
  }
}

extension TraceUnits {
  /// Reads `ms,kbit/s`; either part may be left out.
  ///
  /// - Throws: `QuantityError` for an unknown unit, or two of a kind.
  package init(_ text: String) throws(QuantityError) {
    self.init()
    for part in text.split(whereSeparator: { $0 == "," || $0 == " " }) {
      if time == nil, let unit = StatedUnit(String(part), of: .duration) {
        time = unit
      } else if rate == nil, let unit = StatedUnit(String(part), of: .bitRate) {
        rate = unit
      } else {
        throw QuantityError(
          "'\(part)' is not a unit of a trace, or the second of its kind",
          suggestion: "one of s, ms, us, ns, min, and one of bit/s, kbit/s, Mbit/s, Gbit/s, B/s, kB/s, MB/s, "
            + "like ms,kbit/s")
      }
    }
  }
}
