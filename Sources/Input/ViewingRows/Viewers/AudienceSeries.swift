package import TextFormats

/// The concurrent viewers of one channel, in time order.
package struct AudienceSeries: Sendable {
  /// The name of its column, or the label of its rows.
  package private(set) var name: String
  /// In seconds, on the clock of its table.
  package private(set) var times: [Double] = []
  package private(set) var viewers: [Double] = []
  /// The rows whose cell is empty or a placeholder.
  private var emptyCells: [(time: Double, row: Int)] = []
  /// When the interval ends that begins at a time; empty for values of a moment.
  private var ends: [Double: Double] = [:]
  /// Whether its times off air have zeros.
  private var isComplete = false

  private static let dayS = 86_400.0
  /// The share of their times for which a series and its replacement may both have viewers.
  private static let longestHandoverShare = 0.25
  /// Series that follow each other for less than this are the events of an evening.
  private static let longestEventsS = 12 * 3_600.0

  /// `nil` if all of its cells are empty.
  package init?(_ name: String, rows: [Int], of column: AudienceColumn, in table: AudienceExport)
    throws(InputError)
  {
    if let error = column.error { throw error }
    if let doubt = column.doubt { InputWarnings.post(doubt.place, doubt.message, suggestion: doubt.suggestion) }
    self.name = name
    var points: [(time: Double, row: Int)] = []
    for row in rows {
      var time = table.times[row]
      // A time of day that is much earlier than the one before it is after midnight.
      if table.clock == .timesOfDay, let last = points.last?.time {
        time += ((last - time) / Self.dayS + 0.25).rounded() * Self.dayS
      }
      if column.values[row].isNaN { emptyCells.append((time, row)) } else { points.append((time, row)) }
    }
    points = points.sortedOutOfLine { $0.time < $1.time }
    guard let first = points.first?.time, let last = points.last else { return nil }
    guard last.time - first <= 366 * Self.dayS else {
      throw InputError(table.place(ofRow: last.row), "the table covers more than 366 days, which is the limit")
    }
    for (index, point) in points.enumerated() {
      let value = column.values[point.row]
      guard point.time == times.last else {
        if !table.lengthsS.isEmpty { ends[point.time] = point.time + table.lengthsS[point.row] }
        times.append(point.time)
        viewers.append(value)
        continue
      }
      // One hour of a night comes twice when daylight saving time ends.
      let isNight = (point.time + 3_600).truncatingRemainder(dividingBy: Self.dayS) < 5 * 3_600
      guard table.clock == .dates, isNight, point.time > first else {
        throw InputError(
          table.place(ofRow: point.row), "line \(table.lines[points[index - 1].row]) has the same time",
          suggestion: "one row for each time and channel")
      }
      viewers[viewers.count - 1] = max(value, viewers[viewers.count - 1])
    }
  }

  /// Its viewers at some times; NaN where it has no row.
  func values(at instants: [Double]) -> [Double] {
    let own = Dictionary(uniqueKeysWithValues: zip(times, viewers))
    return instants.map { own[$0] ?? .nan }
  }

  /// Adds another part of the same channel.
  package mutating func add(_ other: AudienceSeries) {
    let sums = viewersByTime.merging(other.viewersByTime, uniquingKeysWith: +).sortedOutOfLine { $0.key < $1.key }
    times = sums.map(\.key)
    viewers = sums.map(\.value)
    emptyCells = []
    ends.merge(other.ends, uniquingKeysWith: max)
  }

  /// The groups of series that replace each other, as those of server processes do in a deployment.
  package static func relays(in all: [AudienceSeries]) -> [[Int]] {
    let lives = all.indices.compactMap { index -> (index: Int, from: Double, to: Double, step: Double)? in
      let busy = zip(all[index].times, all[index].viewers).filter { $1 > 0 }.map(\.0)
      guard let from = busy.first, let to = busy.last, from < to else { return nil }
      return (index, from, to, all[index].usualStep)
    }
    var groups = Array(all.indices)
    for old in lives {
      for new in lives where groups[new.index] != groups[old.index] {
        let (overlap, slack) = (old.to - new.from, 2 * old.step)
        guard new.from > old.from, new.to > old.to, overlap >= -slack,
          overlap <= longestHandoverShare * min(old.to - old.from, new.to - new.from)
        else { continue }
        let (joined, kept) = (groups[new.index], groups[old.index])
        groups = groups.map { $0 == joined ? kept : $0 }
      }
    }
    return all.indices.compactMap { group -> [Int]? in
      let members = lives.filter { groups[$0.index] == group }
      let start: Double = members.map(\.from).min() ?? 0
      let end: Double = members.map(\.to).max() ?? 0
      return members.count > 1 && end - start > longestEventsS ? members.map(\.index) : nil
    }
  }

  /// The series, with one for each group that replace each other.
  package static func joiningRelays(_ all: [AudienceSeries]) -> [AudienceSeries] {
    let relays = relays(in: all)
    return all.indices.compactMap { index in
      guard let relay = relays.first(where: { $0.contains(index) }) else { return all[index] }
      guard index == relay[0] else { return nil }
      var sum = relay.dropFirst().reduce(into: all[index]) { $0.add(all[$1]) }
      sum.name += " + \(relay.count - 1)"
      return sum
    }
  }

  package var size: Double { viewers.reduce(0, +) }

  /// The curve that holds each mean over its interval, with ramps between them that keep the viewing hours.
  package var overIntervals: AudienceSeries {
    guard let last = ends[span.upperBound], last - span.upperBound < Self.dayS else { return self }
    let longestStep = longestStep
    var steps: [(from: Double, to: Double, viewers: Double)] = []
    for (index, (time, next)) in zip(times, times.dropFirst() + [last]).enumerated() {
      // An end such as 20:14 may include its minute, and an empty cell is no time off air.
      let end = ends[time] ?? next
      let isGap = next - end > 60 && (next - end > longestStep || !emptyCells.contains { time..<next ~= $0.time })
      steps += isGap ? [(time, end, viewers[index]), (end, next, 0)] : [(time, next, viewers[index])]
    }
    let rampS = (steps.map { $0.to - $0.from }.min() ?? 0) / 4
    var held = self
    held.times = steps.flatMap { [$0.from + rampS, $0.to - rampS] }
    (held.times[0], held.times[2 * steps.count - 1]) = (times[0], last)
    (held.viewers, held.isComplete) = (steps.flatMap { [$0.viewers, $0.viewers] }, true)
    return held
  }

  /// The viewers of each row, with the empty cells that can be interpolated.
  private var viewersByTime: [Double: Double] {
    var values = Dictionary(uniqueKeysWithValues: zip(times, viewers))
    let longestStep = longestStep
    var next = 0
    for time in emptyCells.map(\.time).sortedOutOfLine() where span.contains(time) && values[time] == nil {
      while times[next] < time { next += 1 }
      let step = times[next] - times[next - 1]
      guard step <= longestStep else { continue }
      let slope = (viewers[next] - viewers[next - 1]) / step
      values[time] = viewers[next - 1] + slope * (time - times[next - 1])
    }
    return values
  }

  /// The rows whose empty cells count as no viewers, although they look like missing data.
  ///
  /// Under 1 % of the rows hardly change the hours, and over a quarter are taken as times off air.
  package var rowsWithMissingData: [Int] {
    guard !emptyCells.isEmpty else { return [] }
    let known = viewersByTime
    let rows = emptyCells.filter { known[$0.time] == nil }.map(\.row)
    let share = Double(rows.count) / Double(times.count + emptyCells.count)
    return 0.01...0.25 ~= share ? rows : []
  }

  /// The longest time between two numbers that is interpolated.
  private var longestStep: Double { isComplete || times.count <= 10 ? .infinity : max(7_200, 10 * usualStep) }

  /// The median time between two of its rows, of which it must have two.
  private var usualStep: Double {
    zip(times, times.dropFirst()).map { $1 - $0 }.sortedOutOfLine()[(times.count - 1) / 2]
  }

  package var span: ClosedRange<Double> { times[0]...times[times.count - 1] }

  /// The mean viewers in successive minutes: linear between the rows, and zero outside them and in long gaps.
  package func minutes(from start: Double, count: Int) -> [Double] {
    let longestStep = longestStep
    var means = [Double](repeating: 0, count: count)
    for index in times.indices.dropLast() where times[index + 1] - times[index] <= longestStep {
      let (from, to) = (times[index] - start, times[index + 1] - start)
      let slope = (viewers[index + 1] - viewers[index]) / (to - from)
      var minute = Int(max(0, from) / 60)
      while minute < count, Double(minute) * 60 < to {
        let (low, high) = (max(from, Double(minute) * 60), min(to, Double(minute + 1) * 60))
        means[minute] += max(0, viewers[index] + slope * ((low + high) / 2 - from)) * (high - low) / 60
        minute += 1
      }
    }
    return means
  }
}

extension [AudienceSeries] {
  package func firstIndex(named name: String) -> Int? { firstIndex { $0.name == name } }
}
