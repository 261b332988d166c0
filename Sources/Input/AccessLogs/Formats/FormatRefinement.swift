internal import TextFormats

// What a format leaves open and the first lines settle: units, the order of day and month, and a first guess at which
// address is the viewer's.

extension LineFormat {
  mutating func refine(lines: [[UInt8]]) {
    let lines = lines.filter { $0 != header }.prefix(400)
    let rows = rows(in: lines)
    let values = values(in: rows)
    refineClients(values)
    refineUnit(rows)
    if let time = index(of: [.time]), !values[time].isEmpty {
      hasSerialDates = values[time].allSatisfy { $0.withBytes { LogTime.serialDate($0) != nil } }
      if hasSerialDates { sources[time].isGuess = true }
      // The difference of two times in whole seconds says nothing about a transfer of less than one.
      var parser = LogTime()
      if has([.endTime]), values[time].allSatisfy({ $0.withBytes { parser.read($0) ?? 0 } % 1_000_000 == 0 }) {
        ignore([.endTime])
      }
    }
    // Without a cache every request goes to a server, and none is a miss.
    if let backend = index(of: [.backend]), !values[backend].contains("<CACHE>") {
      ignore([.backend])
      undecidedBackend = backend
    }
    if dateOrder == nil {
      dateOrder =
        dates(in: Array(lines)).lazy.filter(LogTime.dependsOnOrder).compactMap { $0.withBytes(DateOrder.init) }.first
    }
  }

  private mutating func refineClients(_ values: [[String]]) {
    guard let client = index(of: [.client, .clientWithPort]) else { return }
    let addresses = values[client]
    if !addresses.isEmpty && addresses.mostly(NetworkAddress.hasPort) {
      sources[client].role = .clientWithPort
    } else if addresses.contains(where: { $0.has(",") }) {
      ignore([.forwardedFor])
      sources[client].role = .forwardedFor
      return
    }
    guard let forwarded = index(of: [.forwardedFor]) else { return }
    sources[forwarded].isProxyHeader = true
    // Behind a load balancer few addresses stand for many viewers.
    let direct = Set(addresses.map { sources[client].role == .client ? $0 : String($0.reversed().drop { $0 != ":" }) })
    let isBehindProxy = values[forwarded].count * 2 > addresses.count && Set(values[forwarded]).count > direct.count
    sources[forwarded].role = isBehindProxy ? .forwardedFor : .ignored
    sources[forwarded].isGuess = true
  }

  /// Takes the unit in which the viewers' lines have a believable rate, where neither the name nor the vendor states one.
  mutating func refineUnit(_ rows: [[String]]) {
    guard let index = index(of: FieldRole.durations), sources[index].isUnitAssumed else { return }
    if sources[index].name.first != "%", let stated = FieldNames.duration(named: sources[index].name) {
      sources[index].role = stated
      return
    }
    let numbers = rows.compactMap { row in Double(row[index]).map { (value: $0, row: row) } }.filter { $0.value > 0 }
    // A value like `12ms` has its unit.
    if numbers.isEmpty { return }
    let isWhole = numbers.allSatisfy { $0.value == $0.value.rounded() }
    let assumed = sources[index].role
    let bytes = self.index(of: FieldRole.sizes)
    let sizeUnit = bytes.map { sources[$0].sizeUnit } ?? 1
    let rates = numbers.compactMap { value, row in
      bytes.flatMap { Double(row[$0]) }.map { $0 * sizeUnit }.flatMap { $0 > 100_000 ? $0 * 8 / value : nil }
    }.sorted()
    if rates.isEmpty {
      let isLong = numbers.count { $0.value >= 30 } * 2 > numbers.count
      if assumed == .seconds && isLong { sources[index].role = .milliseconds }
    } else {
      func rate(_ unit: FieldRole) -> Double { rates[rates.count / 2] * LogDuration.perSecond(unit) }
      let lowest = isWhole ? 500e3 : 100e3
      // An unnamed whole number has no unit that would be more likely than another.
      let highest = sources[index].isGuess && isWhole ? 1000 * lowest : 5e9
      if !(lowest...highest).contains(rate(assumed)) {
        sources[index].role =
          FieldRole.durations.first { rate($0) >= lowest && ($0 != .seconds || !isWhole || assumed == .seconds) }
          ?? assumed
      }
    }
    let isNginx = sources[index].role == .seconds && TableLayout.key(sources[index].name) == "requesttime"
    let isDeclared = sources[index].role == assumed && sources[index].name == "%D"
    if !isNginx && !isDeclared { sources[index].isGuess = true }
  }

  /// Numbers the fields of a pattern as `--columns` counts them in a line.
  mutating func numberColumns(lines: [[UInt8]]) {
    guard case .pattern = syntax, sources.allSatisfy({ $0.column == 0 }) else { return }
    if sources.dropLast().allSatisfy({ !$0.end.contains(0x20) }) {
      for index in sources.indices { sources[index].column = index + 1 }
      return
    }
    let cutter = LineCutter(self, slotsBySource: true)
    for line in lines.prefix(20) {
      let cells = LineCell.all(in: line)
      let isCut = line.withUnsafeBytes { bytes in
        guard cutter.cut(bytes), let base = bytes.baseAddress else { return false }
        for index in sources.indices where sources[index].role != .continuation {
          guard let start = cutter.slices.written(slot: index).baseAddress else { continue }
          sources[index].column = cells.count { $0.opening.startIndex <= start - base }
        }
        return true
      }
      if isCut { return }
    }
  }
}
