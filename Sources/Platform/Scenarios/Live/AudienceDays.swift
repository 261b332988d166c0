package import SimEngine
import TextFormats

/// An audience curve of several days, which only a table can state.
package struct AudienceDays: Equatable, Sendable {
  /// The time of day and the weekday at which it begins; that of an event begins with the event.
  let start: SimDuration
  let weekday: Weekday
  /// The points of each 24 hours, with their time since the beginning of those.
  let points: [[AudiencePoint]]
  package let peak: Double
  /// The days by which a derived run starts later than its weekday says.
  var skipped = 0

  /// Keeps five-minute means where these follow the minutes within a percent of the peak.
  ///
  /// - Parameter minutes: the mean viewers in each; the rest of the last day is taken from a week or a day before.
  package init(minutes: [Double], times factor: Double, start: SimDuration, weekday: Weekday) {
    var all = minutes.map { $0 * factor }
    let back = all.count >= 7 * 1_440 ? 7 * 1_440 : all.count >= 1_440 ? 1_440 : 1
    while !all.count.isMultiple(of: 1_440) { all.append(all[all.count - back]) }
    let means = stride(from: 0, to: all.count, by: 5).map { all[$0..<$0 + 5].reduce(0, +) / 5 }
    let tolerance = 0.01 * (means.max() ?? 0)
    func bends(_ index: Int) -> Bool {
      index <= 0 || index >= means.count - 1
        || abs(means[index - 1] + means[index + 1] - 2 * means[index]) / 8 > tolerance
    }
    points = (0..<all.count / 1_440).map { day in
      let found = (0..<288).flatMap { slot -> [AudiencePoint] in
        let index = day * 288 + slot
        func point(_ minute: Int, _ viewers: Double) -> AudiencePoint {
          AudiencePoint(at: .seconds(Double(300 * slot + 60 * minute + 30)), viewers: viewers)
        }
        return (index - 1...index + 1).contains(where: bends)
          ? (0..<5).map { point($0, all[5 * index + $0]) } : [point(2, means[index])]
      }
      return found.indices.filter { index in
        index == 0 || index == found.count - 1
          || found[index - 1...index + 1].contains { $0.viewers != found[index].viewers }
      }.map { found[$0] }
    }
    peak = points.joined().reduce(0) { max($0, $1.viewers) }
    (self.start, self.weekday) = (start, weekday)
  }

  /// The number of its day that has the weekday of a scenario's day 1.
  func firstDay(on first: Weekday) -> Int { first.adding(days: -weekday.number).number + skipped }

  /// The points of any day, as the curve repeats: whole, or like a table of sessions only its last whole weeks.
  func points(ofDay day: Int, repeatsWeeks: Bool) -> [AudiencePoint] {
    let once = repeatsWeeks && points.count >= 7 && day >= points.count ? points.count % 7 : 0
    let cycle = points.count - once
    return points[once + ((day - once) % cycle + cycle) % cycle]
  }
}

extension Scenario {
  /// The days that a bill needs to see all of the continuous channels; at most a week of those of a table of sessions.
  package var liveCycleDays: Int {
    live.reduce(1) { most, channel in
      guard !channel.isEvent, channel.audience.viewers > 0, let days = channel.audience.days else { return most }
      return max(most, min(days.points.count, channel.audience.isFitted && viewers.recording != nil ? 7 : 364))
    }
  }

  /// Moves the live events on the skipped days of a record behind the others, to the same weekday.
  package mutating func postponeSkippedEvents() {
    let days = live.map { channel -> Int? in if case .number(let day)? = channel.day { day } else { nil } }
    guard let first = days.compactMap(\.self).min(), let last = days.compactMap(\.self).max() else { return }
    for case (let number, var day?) in days.enumerated() {
      while timeOnAir(of: live[number]).begins < .zero {
        day += ((last - first) / 7 + 1) * 7
        live[number].day = .number(day)
      }
    }
  }
}
