import Reporting
import Scenarios
import TextFormats
import ViewingData

/// The keys and the findings that describe the period of a record, for logs and exports alike.
struct FittedRecord {
  let curves: ArrivalCurves
  /// The period that the table of sessions covers.
  let lengthS: Double
  var audience = 1.0
  /// Whether the rows had no times of day.
  var assumesDailyCurve = false

  var start: JSONValue { .text(Quantity.text(baseUnits: curves.secondOfDay * 1_000_000_000, .clockTime)) }
  var weekday: JSONValue { .text(Weekday.allCases[curves.weekday].rawValue) }

  static func duration(_ seconds: Double) -> JSONValue {
    .text(Quantity.text(baseUnits: Int64(seconds.rounded()) * 1_000_000_000, .duration))
  }

  func addKeys(to viewers: inout JSONValue) {
    viewers["//record"] = "a longer run extends the recording; audience scales it, for a sample or for growth"
    let date = String(DateText.isoText(microseconds: Int64(curves.localStart * 1e6)).prefix(10))
    viewers["record"] = [
      "date": .text(date), "start": start, "length": Self.duration(lengthS), "audience": .number(audience),
    ]
    viewers["//diurnal"] = .text(dailyText)
    viewers["diurnal"] = .array((assumesDailyCurve ? ArrivalCurves.typicalDay : curves.daily).map { .number($0) })
    if let weekly = curves.weekly { viewers["weekly"] = .array(weekly.map { .number($0) }) }
  }

  private var dailyText: String {
    if assumesDailyCurve { return "assumed, with a peak at 21:00" }
    if curves.lengthS < 86_400 {
      return "measured in the recorded hours; the others assume a peak at 21:00 (see --time-zone)"
    }
    let daily = curves.daily
    return "measured, with a peak at \(daily.firstIndex(of: daily.max() ?? 0) ?? 0):00"
  }

  var days: String {
    curves.lengthS < 86_400
      ? DisplayNumber.amount(curves.lengthS, "s")
      : "\(DisplayNumber.significant(curves.lengthS / 86_400, digits: 3)) days"
  }

  var findings: [String] {
    let weekly = curves.weekly.map {
      "measured, Monday to Sunday: " + $0.map { NumberText.shortest($0) }.joined(separator: ", ")
    }
    var lines = [
      "daily curve \(dailyText)", "weekdays    \(weekly ?? "assumed equal, because the recording is under a week")",
    ]
    if lengthS < 3 * 86_400 {
      lines.append("assumed     changes of popularity in longer runs, because the recording is under three days")
    }
    return lines
  }
}
