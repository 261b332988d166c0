import Reporting
import Scenarios
import TextFormats

/// The live viewing of a record, as channels with their curves.
///
/// A stream that is watched on most days becomes a channel with its mean day. Of the others, the broadcast with the highest
/// peak becomes an event. Everything else shares one channel, so that no viewing time is lost.
struct FittedLive {
  /// One live session; its start counts from that of the record.
  struct View {
    let title: Int
    let startS: Double
    let watchS: Double
    /// `nil` if the record does not say.
    let kbps: Double?
  }

  private struct Channel {
    let name: String
    /// The mean viewers in successive minutes, from a minute of the record on.
    let firstMinute: Int
    let viewers: [Double]
    let isEvent: Bool
    /// The sessions of one broadcast or one day.
    let sessions: Double
  }

  private var channels: [Channel] = []
  private let startOfDayS: Int64
  private let segmentS: Double
  private let sessions: Int
  private let hours: Double
  private let meanKbps: Double?

  private static let mostChannels = 6
  private static let minutesPerDay = 1_440
  /// A longer time without viewers ends a broadcast, in minutes.
  private static let longestBreak = 30
  static let tables = (1...mostChannels + 2).map { "live-\($0).csv" }

  /// `nil` without views.
  ///
  /// - Parameter startOfDayS: the local time of day at which the record starts.
  init?(_ all: [View], names: [String], startOfDayS: Int64, lengthS: Double, segmentS: Double) {
    let views = all.filter { $0.watchS > 0 && $0.startS < lengthS && $0.startS + $0.watchS > 0 }
    guard !views.isEmpty else { return nil }
    (self.startOfDayS, self.segmentS, sessions) = (startOfDayS, segmentS, views.count)
    hours = views.reduce(0) { $0 + $1.watchS } / 3_600
    let rated = views.filter { $0.kbps != nil }
    meanKbps =
      rated.isEmpty ? nil : rated.reduce(0) { $0 + $1.watchS * ($1.kbps ?? 0) } / rated.reduce(0) { $0 + $1.watchS }
    // The last sessions of a record of less than a day may outlast it.
    let last = views.reduce(lengthS) { max($0, $1.startS + $1.watchS) }
    let minutes = Int(((lengthS < 80_000 ? min(last, 82_800) : lengthS) / 60).rounded(.up))
    let byTitle = Dictionary(grouping: views, by: \.title).map { (views: $1, watchS: $1.reduce(0) { $0 + $1.watchS }) }
      .sorted { ($1.watchS, names[$0.views[0].title]) < ($0.watchS, names[$1.views[0].title]) }.map(\.views)
    var event: (title: Int, minutes: Range<Int>, peak: Double)?
    var daily: Set<Int> = []
    // determinism: sorted by watch time and name.
    for own in byTitle.prefix(200) {
      let viewers = Self.viewers(of: own, minutes: minutes)
      let broadcast = Self.largestBroadcast(in: viewers)
      let days = Set(viewers.indices.lazy.filter { viewers[$0] > 0 }.map { $0 / Self.minutesPerDay }).count
      let isOnMostDays =
        days >= 2 && 2 * days * Self.minutesPerDay >= minutes
        && viewers[broadcast].reduce(0, +) < 0.8 * viewers.reduce(0, +)
      if isOnMostDays || broadcast.count >= Self.minutesPerDay - 60 {
        guard daily.count < Self.mostChannels else { continue }
        daily.insert(own[0].title)
        addDaily(names[own[0].title], own, minutes: minutes)
      } else if let peak = viewers.max(), peak > event?.peak ?? 0 {
        event = (own[0].title, broadcast, peak)
      }
    }
    var (others, broadcast) = ([View](), [View]())
    for view in views where !daily.contains(view.title) {
      let isInEvent = view.title == event?.title && event?.minutes.contains(Int(max(0, view.startS) / 60)) == true
      if isInEvent { broadcast.append(view) } else { others.append(view) }
    }
    if let event {
      channels.append(
        Channel(
          name: unique(names[event.title]), firstMinute: event.minutes.lowerBound,
          viewers: Array(Self.viewers(of: broadcast, minutes: minutes)[event.minutes]), isEvent: true,
          sessions: Double(broadcast.count)))
    }
    if !others.isEmpty { addDaily("other live", others, minutes: minutes) }
  }

  private func unique(_ name: String) -> String {
    let plain = name.isEmpty || name == "all" ? "live" : String(name.prefix(60))
    return channels.contains { $0.name == plain } ? "\(plain) \(channels.count + 1)" : plain
  }

  private mutating func addDaily(_ name: String, _ views: [View], minutes: Int) {
    var day = [Double](repeating: 0, count: Self.minutesPerDay)
    for (minute, viewers) in Self.viewers(of: views, minutes: minutes).enumerated() {
      let slot = minute % Self.minutesPerDay
      day[slot] += viewers / Double((minutes - slot + Self.minutesPerDay - 1) / Self.minutesPerDay)
    }
    let days = max(1, Double(minutes) / Double(Self.minutesPerDay))
    channels.append(
      Channel(name: unique(name), firstMinute: 0, viewers: day, isEvent: false, sessions: Double(views.count) / days))
  }

  /// The mean viewers in each minute of the record.
  private static func viewers(of views: [View], minutes: Int) -> [Double] {
    // Whole milliseconds, so that the order of the views is irrelevant.
    var (partial, steps) = ([Int64](repeating: 0, count: minutes + 1), [Int64](repeating: 0, count: minutes + 2))
    for view in views {
      for (timeS, sign) in [(view.startS, Int64(1)), (view.startS + view.watchS, -1)] {
        let time = Int64(min(Double(minutes) * 60, max(0, timeS)) * 1_000)
        partial[Int(time / 60_000)] += sign * (60_000 - time % 60_000)
        steps[Int(time / 60_000) + 1] += sign
      }
    }
    var present: Int64 = 0
    return (0..<minutes).map { minute in
      present += steps[minute]
      return Double(present * 60_000 + partial[minute]) / 60_000
    }
  }

  /// The minutes of the broadcast with the highest peak.
  private static func largestBroadcast(in viewers: [Double]) -> Range<Int> {
    let peak = viewers.firstIndex(of: viewers.max() ?? 0) ?? 0
    var (first, last) = (peak, peak)
    while let earlier = viewers[max(0, first - longestBreak)..<first].firstIndex(where: { $0 > 0 }) { first = earlier }
    while let later = viewers[(last + 1)...].prefix(longestBreak).lastIndex(where: { $0 > 0 }) { last = later }
    return first..<last + 1
  }

  /// The sum of the channels' peaks.
  var peakViewers: Double { channels.reduce(0) { $0 + ($1.viewers.max() ?? 0) } }

  // MARK: - Files

  private func clock(minute: Int, second: Int64 = 0) -> String {
    Quantity.text(baseUnits: (startOfDayS + Int64(minute) * 60 + second) % 86_400 * 1_000_000_000, .clockTime)
  }

  func writeTables(to output: OutputDirectory) throws {
    for (name, channel) in zip(Self.tables, channels) {
      var table = Table(["at", "viewers"], text: ["at"])
      let viewers = channel.viewers.map { ($0 * 1e4).rounded(.up) / 1e4 }
      if channel.isEvent { table.append([.text(clock(minute: channel.firstMinute)), 0]) }
      for (index, value) in viewers.enumerated() {
        let isLevel =
          index > 0 && index + 1 < viewers.count && viewers[index - 1] == value && viewers[index + 1] == value
        if !isLevel { table.append([.text(clock(minute: channel.firstMinute + index, second: 30)), .number(value)]) }
      }
      try output.write(table, to: name)
    }
  }

  /// Adds the channels to a fitted scenario.
  ///
  /// - Parameters:
  ///   - ladder: the rungs of the scenario, of which devices limit live viewers to their measured bit rate.
  ///   - isAlone: whether the record has nothing on demand.
  func add(to scenario: inout JSONValue, ladder: [(kbps: Double, height: Int64)], isAlone: Bool) {
    let segmentMs = Int64(min(20, max(1, segmentS)) * 1_000)
    scenario["//live"] = "the curves are measured; the latency is assumed"
    scenario["live"] = .array(
      zip(Self.tables, channels).map { table, channel in
        var json: JSONValue = ["name": .text(channel.name)]
        if channel.isEvent {
          json["start"] = .text(clock(minute: channel.firstMinute))
          json["length"] = .text("\(channel.viewers.count)min")
        }
        json["segment"] = .text("\(segmentMs)ms")
        json["latency"] = .text("\(3 * segmentMs + 1_000)ms")
        json["window"] = "2min"
        json["audience"] = ["table": .text(table)]
        let rises = zip([0] + channel.viewers, channel.viewers).reduce(0) { $0 + max(0, $1.1 - $1.0) }
        let turnover =
          channel.sessions - rises + (channel.isEvent ? 0 : min(channel.viewers[0], channel.viewers.last ?? 0))
        if turnover > 0.05 * channel.sessions {
          let stayS = min(30 * 86_400, max(10, 60 * channel.viewers.reduce(0, +) / turnover))
          json["audience"]?["stay"] = FittedRecord.duration(stayS)
        }
        return json
      })
    if let meanKbps, let devices = Self.devices(for: meanKbps, ladder: ladder) {
      scenario["viewers"]?["//devices"] = "they give live viewers their measured mean bit rate"
      scenario["viewers"]?["devices"] = devices
    }
    guard isAlone else { return }
    for key in ["sessions", "like", "record", "diurnal", "weekly", "sessions_per_day", "memberships"] {
      scenario["viewers"]?[key] = nil
      scenario["viewers"]?["//" + key] = nil
    }
    for key in ["content", "prefill", "policy", "forecaster"] {
      scenario["cdn"]?["edge"]?[key] = nil
      scenario["cdn"]?["edge"]?["//" + key] = nil
    }
    for key in ["warmup", "//warmup", "weekday"] { scenario[key] = nil }
    scenario["viewers"]?["memberships"] = 0
    scenario["catalog"]?["//titles"] = "nobody watches on demand"
    scenario["catalog"]?["titles"] = 1
    scenario["catalog"]?["lengths"] = [["share": 1, "mean": "10min"]]
    if let event = channels.first(where: \.isEvent), channels.count == 1, event.firstMinute < Self.minutesPerDay {
      scenario["duration"] = .text("\(event.firstMinute + event.viewers.count + 1)min")
    }
  }

  /// Two classes of devices whose top rungs have a mean bit rate; `nil` if the top of the ladder does not exceed it.
  private static func devices(for kbps: Double, ladder: [(kbps: Double, height: Int64)]) -> JSONValue? {
    let tops = ladder.filter { rung in !ladder.contains { $0.height == rung.height && $0.kbps > rung.kbps } }
    guard let high = tops.first(where: { $0.kbps > kbps }) else { return nil }
    let low = tops.last { $0.kbps <= kbps }
    let share = low.map { ((kbps - $0.kbps) / (high.kbps - $0.kbps) * 1_000).rounded() / 1_000 } ?? 1
    return .array(
      ([(high, share)] + (low.map { [($0, 1 - share)] } ?? [])).map { rung, share in
        [
          "name": .text("up to \(rung.height)p"), "share": .number((share * 1_000).rounded() / 1_000),
          "height": .integer(rung.height),
        ]
      })
  }

  // MARK: - In words

  var findings: [String] {
    let total =
      "\(DisplayNumber.count(Double(sessions))) session\(sessions == 1 ? "" : "s"), \(DisplayNumber.significant(hours, digits: 3)) h"
      + (meanKbps.map { ", at \(Int($0)) kbit/s" } ?? "")
    return [total]
      + channels.map { channel in
        let peak = DisplayNumber.significant(channel.viewers.max() ?? 0, digits: 3)
        let name = channel.name.shortened(to: 30)
        return channel.isEvent
          ? "\(name): an event with up to \(peak) viewers, billed once a month (live[].every)"
          : "\(name): a channel with up to \(peak) viewers on a mean day"
      }
  }
}
