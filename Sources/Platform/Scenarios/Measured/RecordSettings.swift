import SimEngine
package import TextFormats

/// How a table of sessions is laid onto a run (`viewers.record`).
package struct RecordSettings: SettingsGroup, Equatable {
  /// In nanoseconds; `nil` to infer it from the arrivals.
  package var length: Int64?
  /// The time of day of `arrived_s` 0, in nanoseconds; `nil` for the scenario's `start`.
  package var start: Int64?
  package var date = ""
  package var skipDays = 0
  package var audience = 1.0

  package init() {}

  /// `date` in microseconds since 1970.
  package var day: Int64? {
    guard date.count == 10, case .time(let time) = Array(date.utf8).withUnsafeBytes({ DateText.read($0) }) else {
      return nil
    }
    return time
  }

  package static var settings: SettingsTable<RecordSettings> {
    let day = SimDuration.day.nanoseconds
    return SettingsTable<RecordSettings>("How the table of 'sessions' or 'like' is used (docs/models/viewers.md).")
      .value(
        "length", \.length, .optional(.quantity(.duration, 1_000_000_000...(3_660 * day)), initial: day),
        "Period that the table covers; a longer run extends it. If omitted, it is inferred from the arrivals."
      )
      .value(
        "start", \.start, .optional(.quantity(.clockTime, 0...(day - 1)), initial: 0),
        "Time of day at which the table starts; if omitted, the scenario's 'start'."
      )
      .text("date", \.date, "Date on which the table starts, as 2026-01-31. It gives the night in placement.csv.")
      .integer(
        "skip_days", \.skipDays, 0...730,
        "Whole days of the table that lie before the run; cdn.history and viewers.earlier can use them."
      )
      .number(
        "audience", \.audience, 0.000_1...100_000,
        """
        Factor on the number of sessions: 10 for an export of every tenth session, 1.3 for growth of 30 %. It also \
        scales the live curves that fit wrote, unless they state audience.viewers. An added session takes the title of \
        another one within six hours; rare titles come from the whole record.
        """
      )
      .check { record, places in
        record.date.isEmpty || record.day != nil
          ? [] : [places.finding("date", "is not a date", suggestion: "\"2026-01-31\"")]
      }
  }
}
