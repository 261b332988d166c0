// The formats of single tools and data sets.

extension TraceTable {
  /// Mahimahi: each line is a millisecond at which one packet may leave; the trace ends with its last line.
  package func packets() throws -> ThroughputTrace {
    try given.refuse(for: .mahimahi, source: table.source)
    var periods: [Period] = []
    func append(_ durationMs: Int64, packets: Int) {
      let kbps = Double(packets) * ThroughputTrace.mahimahiPacketBytes * 8
      if periods.last?.kbps == kbps {
        periods[periods.count - 1].durationMs += Double(durationMs)
      } else if durationMs > 0 {
        periods.append(Period(durationMs: Double(durationMs), kbps: kbps))
      }
    }
    // Packets of the millisecond that ends at `end`; those of time 0 leave in the first one.
    var (end, packets) = (Int64(0), 0)
    while let row = try next(width: 1, "one time in whole milliseconds") {
      guard let written = try? row.integer(0), (0...1_000_000_000).contains(written) else {
        throw InputError(
          row.place(0), "'\(row[0].shortened(to: 40))' is not a time of 0 to 1e9 whole milliseconds",
          suggestion: "one column is a Mahimahi trace; rates need a column of times before them")
      }
      let time = max(written, 1)
      guard time >= end else {
        throw InputError(
          InputPlace(source: row.source, line: row.line), "time goes back from \(end) ms to \(written) ms")
      }
      if time > end {
        if packets > 0 { append(1, packets: packets) }
        append(time - 1 - end, packets: 0)
        (end, packets) = (time, 0)
      }
      packets += 1
    }
    append(1, packets: packets)
    return try ThroughputTrace(periods, format: .mahimahi, units: TraceUnits(time: .milliseconds, rate: nil), at: place)
  }

  /// The Norwegian HSDPA and Belgian 4G logs: two clocks, latitude, longitude, and the bytes and milliseconds since the line
  /// before.
  package func byteLog() throws -> ThroughputTrace {
    try given.refuse(for: .byteLog, source: table.source)
    var periods: [Period] = []
    var bytes = 0.0
    while let row = try next(width: 6, "two clocks, a position, bytes and milliseconds") {
      // The position tells these logs from other tables of six columns.
      for column in 2...3 where abs((try? row.double(column)) ?? 0) > 180 {
        throw InputError(
          row.place(column),
          "'\(row[column])' is not a latitude or longitude, as six columns without a header would have",
          suggestion: "name the columns in a header, like time_s and bandwidth_mbps")
      }
      bytes += try number(row, 4, "a number of bytes")
      let ms = try number(row, 5, "a duration")
      // Bytes of a line that covers no time count for the next.
      guard ms >= ThroughputTrace.shortestMs else { continue }
      periods.append(try period(ms: ms, kbps: bytes * 8 / ms, line: row.line))
      bytes = 0
    }
    let units = TraceUnits(time: .milliseconds, rate: StatedUnit(kind: .byteSize, symbol: "bytes", size: 1))
    return try ThroughputTrace(periods, format: .byteLog, units: units, at: place)
  }

  /// The Irish 4G and 5G drive tests: about a row a second, with `DL_bitrate` in kbit/s.
  ///
  /// A rate holds until the next time stamp, the last one for a second. Rows with the same stamp share its time.
  package func driveTest(time: Int, rate: Int) throws -> ThroughputTrace {
    let unit = given.rate ?? .kilobits
    let state = table.header.column("State")
    var periods: [Period] = []
    var (stamp, rates) = (Double?.none, [Period]())
    var lines: [Int] = []
    var idleRows = 0
    func close(ms: Double) {
      periods += rates.map { Period(durationMs: ms / Double(rates.count), kbps: $0.kbps) }
      rates = []
    }
    while let row = try table.next() {
      // The logger writes a dash for a value that it did not measure.
      guard row[rate] != "-", !row[rate].isEmpty else { continue }
      let now = try date(row, time)
      if let stamp, now > stamp { close(ms: (now - stamp) * 1000) }
      guard now >= (stamp ?? now) - 60 else {
        throw InputError(row.place(time), "time goes back by more than a minute")
      }
      stamp = max(now, stamp ?? now)
      rates.append(
        try period(ms: 0, kbps: try number(row, rate, "a bandwidth", in: unit) * (1000 / unit.perBase), line: row.line))
      lines.append(row.line)
      if state.map({ row[$0] }) == "I" { idleRows += 1 }
    }
    close(ms: 1000)
    removePauses(from: &periods, lines: lines)
    if idleRows * 10 > periods.count {
      InputWarnings.post(
        place,
        "the phone was idle (State I) in \(idleRows) of \(periods.count) rows, whose rates are not the link's capacity",
        suggestion: "use the traces of file downloads")
    }
    return try ThroughputTrace(periods, format: .driveTest, units: TraceUnits(time: nil, rate: unit), at: place)
  }
}
