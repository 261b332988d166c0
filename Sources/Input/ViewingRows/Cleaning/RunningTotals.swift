package import TextFormats

/// Finds out whether counts are readings of counters, and turns such readings into the plays between them.
package struct RunningTotals {
  /// The rows of each title, site and combination of dimensions.
  private let series: RowGroups
  private var rises = 0
  private var falls = 0
  private var steps = 0
  private var stepsUnderHalfADay = 0
  private var mostRisesInASeries = 0
  private var firstTime = Double.infinity

  package init(_ rows: RowStore) throws {
    series = try RowGroups(rows, includesSingles: true) {
      RowGroups.key(UInt64($0.title), UInt64($0.site), $0.identity)
    }
    series.forEach { group in
      // A counter reads 0 on a day on which it could not be fetched.
      let readings = Self.readings(group).enumerated().filter { $0 == 0 || $1.plays > 0 }.map(\.element)
      let before = rises
      firstTime = min(firstTime, group[0].time)
      for (earlier, later) in zip(readings, readings.dropFirst()) {
        steps += 1
        if later.time - earlier.time < 43_200 { stepsUnderHalfADay += 1 }
        if later.plays > earlier.plays { rises += 1 }
        if later.plays < earlier.plays { falls += 1 }
      }
      mostRisesInASeries = max(mostRisesInASeries, rises - before)
    }
  }

  /// Whether the counts rise and hardly ever fall; counters are corrected now and then.
  ///
  /// - Throws: `InputError` if a growing audience would look the same.
  package func areShown(source: InputPlace) throws(InputError) -> Bool {
    if rises >= 20, mostRisesInASeries >= 4, falls * 20 <= rises { return true }
    guard rises >= 8, falls * 8 <= rises, mostRisesInASeries >= 4 || rises * 2 >= steps else { return false }
    throw InputError(
      source,
      "the counts of the titles rise \(rises) times and fall \(falls) times, so they may be running totals, or the plays "
        + "of a growing audience", suggestion: "--rows totals or --rows counts")
  }

  /// The plays of each day, or of each hour if the counters were read that often.
  package func differences(ledger: inout RowLedger) throws -> RowStore {
    let stepS = stepsUnderHalfADay * 2 > steps ? 3_600.0 : 86_400
    func slot(_ time: Double) -> Int { Int((time / stepS).rounded(.down)) }
    return try series.rewritten { group in
      guard group.contains(where: { $0.omission != .noCount }) else { return }
      var readings = Self.withoutDips(Self.readings(group))
      // A counter that appears later, and is not far above its next increase, belongs to a new title.
      let increase = readings.count > 1 ? readings[1].plays - readings[0].plays : 0
      if slot(group[0].time) > slot(firstTime), readings[0].plays <= 5 * increase {
        var zero = readings[0]
        zero.time -= stepS
        zero.plays = 0
        readings.insert(zero, at: 0)
      } else {
        ledger.add(.firstTotal, readings[0])
      }
      group.removeAll { $0.omission != .noCount }
      for (earlier, later) in zip(readings, readings.dropFirst()) where later.plays > earlier.plays {
        let plays = later.plays - earlier.plays
        let watchedS = later.watchedS - earlier.watchedS
        let count = min(366, max(1, slot(later.time) - slot(earlier.time)))
        for part in 0..<count {
          var row = later
          row.time = Double(slot(later.time) - part) * stepS
          row.plays =
            (plays * Double(part + 1) / Double(count)).rounded() - (plays * Double(part) / Double(count)).rounded()
          if watchedS > 0 { row.watch = Float(watchedS / plays) }
          group.append(row)
        }
      }
    }
  }

  /// One row for each time.
  private static func readings(_ group: [ExportRow]) -> [ExportRow] {
    var readings: [ExportRow] = []
    for row in group where row.omission != .noCount {
      if readings.last?.time == row.time {
        readings[readings.count - 1].plays += row.plays
      } else {
        readings.append(row)
      }
    }
    return readings
  }

  /// Leaves out readings below an earlier one that the counter reaches again within seven readings.
  private static func withoutDips(_ readings: [ExportRow]) -> [ExportRow] {
    var kept = [readings[0]]
    for (index, reading) in readings.enumerated().dropFirst() {
      let level = kept[kept.count - 1].plays
      if reading.plays >= level || !readings[index...].prefix(8).contains(where: { $0.plays >= level }) {
        kept.append(reading)
      }
    }
    return kept
  }
}
