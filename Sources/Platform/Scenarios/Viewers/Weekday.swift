package import SimEngine

/// The key `weekday`.
package enum Weekday: String, CaseIterable, Sendable {
  case monday, tuesday, wednesday, thursday, friday, saturday, sunday

  /// Monday is 0.
  package var number: Int { Self.allCases.firstIndex(of: self) ?? 0 }

  package func adding(days: Int) -> Weekday { Self.allCases[((number + days) % 7 + 7) % 7] }
}

extension Scenario {
  /// `viewers.weekly` relative to its mean, beginning with `weekday`.
  package var weeklyFactors: [Double] {
    let mean = viewers.weekly.reduce(0, +) / 7
    return (0..<7).map { viewers.weekly[weekday.adding(days: $0).number] / mean }
  }

  /// The same scenario with its start moved back.
  package func starting(earlierBy length: SimDuration) -> Scenario {
    let day = SimDuration.day.nanoseconds
    func days(_ time: SimDuration) -> Int { Int((time.nanoseconds - (time.nanoseconds % day + day) % day) / day) }
    var earlier = self
    earlier.start = start - length - .day * Int64(days(start - length))
    if viewers.recording == nil {
      earlier.weekday = weekday.adding(days: days(start - length))
      for case (let number, let curve?) in live.map(\.audience.days).enumerated() {
        let moved = curve.firstDay(on: earlier.weekday) - curve.firstDay(on: weekday)
        earlier.live[number].audience.days?.skipped += days(start - length) - moved
      }
    } else {
      earlier.viewers.record.start = recordStart.nanoseconds
      earlier.viewers.record.skipDays = days(recordOffset - length)
    }
    return earlier
  }
}
