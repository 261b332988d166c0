package import TextFormats
import ViewingData

/// The period that is fitted, in seconds since 1970 on the clock of the export's times.
package struct ExportPeriod {
  package private(set) var start = 0.0
  package private(set) var lengthS = 0.0
  /// What has to be added to a time to get the local time.
  package private(set) var zoneS = 0.0
  /// The time over which the plays of a row are spread: a day if there are only dates, 0 for exact times.
  package private(set) var stepS = 0.0
  /// Whether each row covers a calendar month; `stepS` is then the longest.
  package private(set) var isMonthly = false
  /// Whether the times were in UTC, and `zoneS` converts them.
  package private(set) var isConverted = false
  /// The days without any row.
  package private(set) var emptyDays = 0
  /// The first day of a record that was too long.
  package private(set) var cutFrom: String?
  /// The times that are not far from all others.
  private(set) var plausible = -Double.infinity..<Double.infinity

  private static let slotS = 300.0
  private static let dayS = 86_400.0
  /// A scenario lasts up to 365 days.
  private static let longestS = 365 * dayS

  /// - Parameter zone: the offset of the local time at a Unix time.
  package init(_ rows: RowStore, hasCounts: Bool, isUTC: Bool, part: ExportOptions.Part, zone: (Double) -> Double)
    throws(InputError)
  {
    var counts: [Int: Int] = [:]
    var first: Double?
    var step = 7 * Self.dayS
    rows.forEach { row in
      // A count of 0 still shows how far apart the rows are.
      guard row.omission == nil || row.isLiveView && !hasCounts else { return }
      if row.plays > 0 { counts[Int((row.time / Self.slotS).rounded(.down)), default: 0] += 1 }
      first = first ?? row.time
      // The greatest common divisor of the distances between rows, if that is a minute or more.
      var rest = abs(row.time - (first ?? row.time))
      while step >= 60, rest > 0 {
        swap(&step, &rest)
        rest.formTruncatingRemainder(dividingBy: step)
      }
    }
    var slots = counts.sortedOutOfLine { $0.key < $1.key }.map { (time: Double($0.key) * Self.slotS, rows: $0.value) }
    precondition(!slots.isEmpty, "some row has a play")
    let hasOnlyDates = step >= Self.dayS && slots[0].time.truncatingRemainder(dividingBy: Self.dayS) == 0
    // Sessions whose times were rounded to minutes or hours would arrive in bursts.
    let isRounded = step <= 3_600 && slots.reduce(0) { $0 + $1.rows } > 10 * slots.count
    if step >= 60, hasOnlyDates || hasCounts || isRounded {
      stepS = slots.count < 3 ? min(Self.dayS, step) : step
    }
    // A change of the clocks, or a script that runs a little late, does not shorten the period of a count.
    if hasCounts, slots.count >= 3 {
      let usualGap = zip(slots, slots.dropFirst()).map { $1.time - $0.time }.sortedOutOfLine()[(slots.count - 1) / 2]
      stepS = max(stepS, [Self.dayS, 3_600].first { 0.9...1.1 ~= usualGap / $0 } ?? 0)
    }
    isMonthly = hasOnlyDates && slots.count >= 2 && slots.allSatisfy { Self.date($0.time).hasSuffix("-01") }
    if isMonthly { stepS = 31 * Self.dayS }
    let converts = isUTC && !hasOnlyDates
    func offset(_ time: Double) -> Double { converts ? zone(time) : 0 }
    isConverted = converts

    let from = part.from.map { $0 - offset($0) }
    let to = part.to.map { $0 - offset($0) }
    let whole = "\(Self.date(slots[0].time)) to \(Self.date(slots[slots.count - 1].time))"
    slots.removeAll { slot in
      slot.time + max(Self.slotS, span(at: slot.time)) <= from ?? -.infinity || slot.time >= to ?? .infinity
    }
    guard !slots.isEmpty else {
      throw InputError(
        InputPlace(source: from == nil ? "--to" : "--from"), "the table has no play in the chosen period",
        suggestion: "its rows reach from \(whole)")
    }
    plausible = withoutStrays(&slots)
    cover(slots.map(\.time), offset: offset)
    limit(to: (start..<start + lengthS).clamped(to: (from ?? -.infinity)..<max(from ?? -.infinity, to ?? .infinity)))
    if let hours = part.hours { try limit(toHours: hours) }
    if lengthS > Self.longestS {
      let earliest = start + lengthS - 364 * Self.dayS
      cutFrom = Self.date(start + zoneS)
      cover(
        slots.map(\.time).filter { contains($0) && $0 + max(Self.slotS, span(at: $0)) > earliest }, offset: offset,
        within: earliest..<start + lengthS)
    }
    let days = Set(slots.filter { contains($0.time) }.map { Int(($0.time - start) / Self.dayS) })
    emptyDays = stepS > Self.dayS ? 0 : (0..<Int(lengthS / Self.dayS)).count { !days.contains($0) }
  }

  /// Removes a few rows at either end that lie weeks away from the others, as those of a device with a wrong clock do.
  private func withoutStrays(_ slots: inout [(time: Double, rows: Int)]) -> Range<Double> {
    let few = slots.reduce(0) { $0 + $1.rows } / 100
    let gapS = max(14 * Self.dayS, 3 * stepS)
    func strays(_ slots: [(time: Double, rows: Int)]) -> Int {
      var rows = 0
      var count = 0
      for (index, slot) in slots.enumerated().dropLast() {
        rows += slot.rows
        guard rows <= few else { break }
        if abs(slots[index + 1].time - slot.time) > gapS { count = index + 1 }
      }
      return count
    }
    let early = strays(slots)
    let late = strays(slots.reversed())
    slots = Array(slots.dropFirst(early).dropLast(late))
    return (early > 0 ? slots[0].time : -.infinity)..<(late > 0 ? slots[slots.count - 1].time + gapS : .infinity)
  }

  /// Takes the period of some slots, extended to midnight if little is missing.
  private mutating func cover(_ slots: [Double], offset: (Double) -> Double, within limits: Range<Double>? = nil) {
    if let earliest = slots.first, let latest = slots.last {
      zoneS = offset(earliest)
      let gap = zip(slots, slots.dropFirst()).map { $1 - $0 }.max() ?? 0
      let midnight = ((earliest + zoneS) / Self.dayS).rounded(.down) * Self.dayS - zoneS
      start = stepS < 3_600 && earliest - midnight <= max(900, 1.5 * gap) ? midnight : earliest
      lengthS =
        stepS >= 3_600
        ? latest + span(at: latest) - start : RecordTotals.length(lastS: latest - start, longestGapS: gap)
    }
    if let limits { limit(to: (start..<start + lengthS).clamped(to: limits)) }
  }

  private mutating func limit(to times: Range<Double>) {
    start = times.lowerBound
    lengthS = max(1, times.upperBound - start)
  }

  private mutating func limit(toHours hours: ClosedRange<Double>) throws(InputError) {
    guard hours.lowerBound * 3_600 < lengthS else {
      throw InputError(
        InputPlace(source: "--hours"), "hour \(NumberText.shortest(hours.lowerBound)) is after the end of the table",
        suggestion: "it lasts \(Int((lengthS / 3_600).rounded(.up))) h")
    }
    limit(to: start + (hours.lowerBound * 3_600).rounded()..<start + min(lengthS, hours.upperBound * 3_600).rounded())
  }

  /// The time over which the plays of a row are spread.
  func span(at time: Double) -> Double {
    guard isMonthly else { return stepS }
    return [28.0, 29, 30].map { $0 * Self.dayS }.first { Self.date(time + $0).hasSuffix("-01") } ?? stepS
  }

  /// Whether some of the plays of a row may lie in the period.
  func contains(_ time: Double) -> Bool { (time >= start || time + span(at: time) > start) && time < start + lengthS }

  /// The first and the last day.
  package var dates: String { "\(Self.date(start + zoneS)) to \(Self.date(start + zoneS + lengthS - 1))" }

  /// The local time some seconds after the start, like `2026-01-31 20:00`.
  package func localTime(after seconds: Double) -> String {
    String(DateText.isoText(microseconds: Int64((start + zoneS + seconds) * 1e6)).prefix(16)).replacing("T", with: " ")
  }

  private static func date(_ time: Double) -> String {
    String(DateText.isoText(microseconds: Int64(time * 1e6)).prefix { $0 != "T" })
  }
}
