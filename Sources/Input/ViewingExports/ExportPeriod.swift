import TextFormats
import ViewingData

/// The period that an export covers, in seconds since 1970 on the clock of its times.
package struct ExportPeriod {
  package private(set) var start = 0.0
  package private(set) var lengthS = 0.0
  /// What has to be added to a time to get the local time.
  package private(set) var zoneS = 0.0
  /// The time over which the plays of a row are spread: a day if there are only dates, 0 for exact times.
  package private(set) var stepS = 0.0
  /// The days without any row.
  package private(set) var emptyDays = 0

  private static let slotS = 300.0

  /// - Parameters:
  ///   - hours: the part to use, in hours from the start.
  ///   - zone: the offset of the local time at a Unix time.
  package init(_ reader: ExportReader, hours: ClosedRange<Double>?, zone: (Double) -> Double) throws {
    var occupied: Set<Int> = []
    var first: Double?
    var step = 7 * 86_400.0
    try reader.forEach { time, _ in
      occupied.insert(Int((time / Self.slotS).rounded(.down)))
      first = first ?? time
      // The greatest common divisor of the distances between rows, if that is a minute or more.
      var rest = abs(time - (first ?? time))
      while step >= 60, rest > 0 {
        swap(&step, &rest)
        rest.formTruncatingRemainder(dividingBy: step)
      }
    }
    let slots = occupied.sorted().map { Double($0) * Self.slotS }
    guard let earliest = slots.first, let latest = slots.last else {
      throw InputError(reader.source, "the table has no row with a play", suggestion: reader.skippedRows.first)
    }
    let hasOnlyDates = step >= 86_400 && earliest.truncatingRemainder(dividingBy: 86_400) == 0
    // Sessions whose times were rounded to minutes or hours would arrive in bursts.
    let isRounded = step <= 3_600 && reader.rowCount > 10 * slots.count
    if step >= 60, hasOnlyDates || reader.has(.plays) || isRounded {
      stepS = slots.count < 3 ? min(86_400, step) : step
    }
    zoneS = reader.isUTC && !hasOnlyDates ? zone(earliest) : 0
    let gap = zip(slots, slots.dropFirst()).map { $1 - $0 }.max() ?? 0
    let midnight = ((earliest + zoneS) / 86_400).rounded(.down) * 86_400 - zoneS
    start = stepS < 3_600 && earliest - midnight <= max(900, 1.5 * gap) ? midnight : earliest
    lengthS = stepS >= 3_600 ? latest + stepS - start : RecordTotals.length(lastS: latest - start, longestGapS: gap)
    if let hours {
      guard hours.lowerBound * 3_600 < lengthS else {
        throw InputError(
          InputPlace(source: "--hours"), "hour \(NumberText.shortest(hours.lowerBound)) is after the end of the table",
          suggestion: "it lasts \(Int((lengthS / 3_600).rounded(.up))) h")
      }
      start += (hours.lowerBound * 3_600).rounded()
      lengthS = max(1, (min(lengthS, hours.upperBound * 3_600) - hours.lowerBound * 3_600).rounded())
    }
    guard lengthS <= 732 * 86_400 else {
      throw InputError(
        reader.source, "the rows reach from \(Self.date(earliest)) to \(Self.date(latest))",
        suggestion: "a fit covers up to two years; remove rows with a wrong date, or choose a part with --hours")
    }
    let days = Set(slots.filter(contains).map { Int(($0 - start) / 86_400) })
    emptyDays = stepS > 86_400 ? 0 : (0..<Int(lengthS / 86_400)).count { !days.contains($0) }
  }

  /// Whether some of the plays of a row may lie in the period.
  func contains(_ time: Double) -> Bool { (time >= start || time + stepS > start) && time < start + lengthS }

  /// The first and the last day.
  package var dates: String { "\(Self.date(start + zoneS)) to \(Self.date(start + zoneS + lengthS - 1))" }

  private static func date(_ time: Double) -> Substring {
    DateText.isoText(microseconds: Int64(time * 1e6)).prefix { $0 != "T" }
  }
}
