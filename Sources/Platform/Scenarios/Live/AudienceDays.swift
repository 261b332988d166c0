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
  /// The number of its last days that repeat.
  let cycle: Int
  /// The days by which a derived run starts later than its weekday says.
  var skipped = 0

  /// Keeps five-minute means where these follow the minutes within a percent of the peak.
  ///
  /// - Parameter minutes: the mean viewers in each; the rest of the last day is taken from a week or a day before.
  package init(minutes: [Double], times factor: Double, start: SimDuration, weekday: Weekday) {
    var all = minutes.map { $0 * factor }
    let back = all.count >= 7 * 1_440 ? 7 * 1_440 : all.count >= 1_440 ? 1_440 : 1
    while !all.count.isMultiple(of: 1_440) { all.append(all[all.count - back]) }
    let means = stride(from: 0, to: all.count, by: 5).map { (first: Int) -> Double in
      let sum: Double = all[first..<first + 5].reduce(0, +)
      return sum / 5
    }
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
    let peaks = points.map { day in day.reduce(0) { max($0, $1.viewers) } }
    peak = peaks.max() ?? 0
    cycle = Self.cycle(ofDailyPeaks: peaks)
    (self.start, self.weekday) = (start, weekday)
  }

  /// Whole weeks, unless the table is a month, or its other days have a crowd that whole weeks would lose.
  private static func cycle(ofDailyPeaks peaks: [Double]) -> Int {
    let inWeeks = peaks.count / 7 * 7
    let least = 0.5 * (peaks.max() ?? 0)
    let losesCrowd = zip(peaks, peaks[inWeeks...]).contains { max($0, $1) > max(least, 3 * min($0, $1)) }
    return inWeeks == 0 || 30...31 ~= peaks.count || losesCrowd ? peaks.count : inWeeks
  }

  /// The number of its day that has the weekday of a scenario's day 1.
  func firstDay(on first: Weekday) -> Int { first.adding(days: -weekday.number).number + skipped }

  /// The points of any day, as the curve repeats.
  ///
  /// - Parameter repeatsWeeks: whether it always repeats its last whole weeks, in step with a table of sessions.
  func points(ofDay day: Int, repeatsWeeks: Bool) -> [AudiencePoint] {
    if points.indices.contains(day) { return points[day] }
    let cycle = repeatsWeeks && points.count >= 7 ? points.count / 7 * 7 : cycle
    let once = points.count - cycle
    return points[once + ((day - once) % cycle + cycle) % cycle]
  }
}

extension Scenario {
  /// The days that a bill needs to see all of the continuous channels; at most a week of those of a table of sessions.
  package var liveCycleDays: Int {
    live.reduce(1) { most, channel in
      guard !channel.isEvent, channel.audience.viewers > 0, let days = channel.audience.days else { return most }
      return max(most, min(days.cycle, channel.audience.isFitted && viewers.recording != nil ? 7 : 364))
    }
  }

  /// Starts the run some weeks later in the tables of its continuous channels.
  package mutating func skipInAudienceTables(weeks: Int) {
    for number in live.indices { live[number].audience.days?.skipped += 7 * weeks }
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
