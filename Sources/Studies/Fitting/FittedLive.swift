import FitMeasures
import Reporting
import Scenarios
import TextFormats

/// The live viewing of a record: an event for each crowd that does not recur, and a channel for the rest of each stream.
struct FittedLive {
  /// Receives one live session; its start counts from that of the record.
  typealias View = (_ title: Int, _ startS: Double, _ watchS: Double, _ kbps: Double?) -> Void

  private struct Channel {
    var name: String
    /// The mean viewers in successive minutes, from a minute of the record on.
    let firstMinute: Int
    let viewers: [Double]
    let isEvent: Bool
    let sessions: Double

    var peak: Double { viewers.max() ?? 0 }
  }

  private var channels: [Channel] = []
  /// The start of the record, in seconds since 1970 on the local clock, and its minutes.
  private let localStart: Double
  private let recorded: Int
  private let segmentS: Double
  /// Whether the record has nothing on demand.
  private let isAlone: Bool
  private(set) var meanKbps: Double?

  /// A scenario has up to 100 channels and events.
  private static let (mostStreams, mostChannels) = (84, 100)
  private static let day = 1_440
  static let tableNames = (1...mostChannels).map { "live-\($0)" }
  static let tables = tableNames.map { $0 + ".csv" }

  private var startMinute: Int { Int(localStart / 60) % Self.day }
  private var days: Int { (recorded + Self.day - 1) / Self.day }

  /// The streams of some titles, the largest first; the smallest of too many share one, and those without viewing have -1.
  static func streamNumbers(names: [String], sizes: [Double]) -> (names: [String], byTitle: [Int]) {
    let order = sizes.indices.filter { sizes[$0] > 0 }.sorted { (sizes[$1], names[$0]) < (sizes[$0], names[$1]) }
    var numbers = sizes.map { _ in -1 }
    for (rank, title) in order.enumerated() { numbers[title] = min(rank, mostStreams - 1) }
    var kept = order.prefix(mostStreams).map { names[$0] }
    if order.count > mostStreams { kept[mostStreams - 1] = "other live" }
    return (kept, numbers)
  }

  /// `nil` without views.
  ///
  /// - Parameter views: passes every session to its argument.
  init?(names: [String], localStart: Double, lengthS: Double, segmentS: Double, isAlone: Bool, views: (View) -> Void) {
    var (sizes, rated, lastS) = (names.map { _ in 0.0 }, SIMD2<Double>(), lengthS)
    views { title, startS, watchS, kbps in
      sizes[title] += watchS.rounded(.up)
      lastS = max(lastS, startS + watchS)
      if let kbps { rated += SIMD2(kbps, 1) * watchS.rounded(.up) }
    }
    let minutes = Int((max(60, min(lastS, lengthS + 86_400)) / 60).rounded(.up))
    let numbers = Self.streamNumbers(names: names, sizes: sizes)
    var viewers = numbers.names.map { _ in Concurrency(intervals: minutes, ofS: 60) }
    var arrivals = viewers.map { _ in [Double](repeating: 0, count: minutes) }
    views { title, startS, watchS, _ in
      viewers[numbers.byTitle[title]].add(from: startS, to: startS + watchS)
      arrivals[numbers.byTitle[title]][max(0, min(minutes - 1, Int(startS / 60)))] += 1
    }
    self.init(
      viewers.indices.map {
        RecordedStream(name: numbers.names[$0], viewers: viewers[$0].means, arrivals: arrivals[$0])
      },
      localStart: localStart, recorded: max(1, Int((lengthS / 60).rounded(.up))), segmentS: segmentS, isAlone: isAlone)
    meanKbps = rated.y > 0 ? rated.x / rated.y : nil
  }

  /// `nil` without viewers.
  init?(_ recordedStreams: [RecordedStream], localStart: Double, recorded: Int, segmentS: Double, isAlone: Bool) {
    (self.localStart, self.recorded, self.segmentS, self.isAlone) = (localStart, recorded, segmentS, isAlone)
    var (streams, events) = (recordedStreams, [Channel]())
    // Of a longer record, a bill has the last days beside titles on demand, and else the mean of all days.
    let billedFrom = days <= 31 ? 0 : isAlone ? .max : recorded - 30 * Self.day
    var room = Self.mostChannels - streams.count
    for crowd in LiveCrowds(streams, recorded: recorded, startMinute: startMinute).events
    where room > 0 && crowd.minutes.lowerBound >= billedFrom {
      var (viewers, sessions) = ([Double](), 0.0)
      for minute in crowd.minutes {
        let all = streams[crowd.stream].viewers[minute]
        let arrivals = all > crowd.usual ? streams[crowd.stream].arrivals[minute] * (1 - crowd.usual / all) : 0
        viewers.append(max(0, all - crowd.usual))
        sessions += arrivals
        streams[crowd.stream].viewers[minute] = min(all, crowd.usual)
        streams[crowd.stream].arrivals[minute] -= arrivals
      }
      events.append(
        Channel(
          name: streams[crowd.stream].name, firstMinute: crowd.minutes.lowerBound, viewers: viewers, isEvent: true,
          sessions: sessions))
      if streams[crowd.stream].viewers.contains(where: { $0 > 0 }) { room -= 1 }
    }
    let continuous = streams.map {
      Channel(
        name: $0.name, firstMinute: 0, viewers: Array($0.viewers.prefix(days * Self.day)), isEvent: false,
        sessions: $0.arrivals.reduce(0, +))
    }
    for var channel in continuous + events where channel.peak > 0 {
      channel.name = channel.name.isEmpty || channel.name == "all" ? "live" : channel.name.shortened(to: 60)
      while channels.contains(where: { $0.name == channel.name }) { channel.name += " \(channels.count + 1)" }
      channels.append(channel)
    }
    if channels.isEmpty { return nil }
  }

  /// The time from the start of the record to its end, or to that of the last curve.
  var lengthS: Double {
    60 * Double(min(365 * Self.day, channels.reduce(recorded) { max($0, $1.firstMinute + $1.viewers.count) }))
  }

  /// The most viewers of all channels together.
  var peakViewers: Double {
    var sums = [Double](repeating: 0, count: recorded + 2 * Self.day)
    for channel in channels {
      for (minute, viewers) in channel.viewers.enumerated() { sums[channel.firstMinute + minute] += viewers }
    }
    return sums.max() ?? 0
  }

  // MARK: - Files

  /// A time like `2026-03-02 20:00`.
  private func time(ofMinute minute: Int) -> String {
    let text = DateText.isoText(microseconds: (Int64(localStart / 60) + Int64(minute)) * 60_000_000)
    return "\(text.prefix(10)) \(text.dropFirst(11).prefix(5))"
  }

  func writeTables(to output: OutputDirectory) throws {
    var times = [String?](repeating: nil, count: recorded + 2 * Self.day)
    for (name, channel) in zip(Self.tables, channels) {
      let viewers = channel.viewers.map { ($0 * 1e4).rounded() / 1e4 }
      // The first row also shows a reader that the points are decimal marks.
      let first = channel.isEvent && channel.firstMinute > 0 ? 0 : viewers[0].rounded()
      var text = "at,viewers\n\(time(ofMinute: channel.firstMinute)):00,\(first)\n"
      for (index, value) in viewers.enumerated() {
        let isLevel =
          index > 0 && index + 1 < viewers.count && viewers[index - 1] == value && viewers[index + 1] == value
        // Hours without a row would be read as a time off air.
        guard !isLevel || value > 0 && index.isMultiple(of: 60) else { continue }
        let minute = channel.firstMinute + index
        if times[minute] == nil { times[minute] = time(ofMinute: minute) + ":30," }
        text += times[minute] ?? ""
        text += "\(max(value, channel.viewers[index] > 0 ? 0.000_1 : 0))\n"
      }
      try output.write(text, to: name)
    }
  }

  /// Adds the channels to a fitted scenario.
  ///
  /// - Parameter ladder: the rungs of the scenario, of which devices limit live viewers to their measured bit rate.
  func add(to scenario: inout JSONValue, ladder: [(kbps: Double, height: Int64)]) {
    let segmentMs = Int64(min(20, max(1, segmentS)) * 1_000)
    scenario["//live"] = "the curves are measured; the latency is assumed"
    scenario["live"] = .array(
      zip(Self.tables, channels).map { table, channel in
        var json: JSONValue = ["name": .text(channel.name)]
        if channel.isEvent {
          json["start"] = .text(String(time(ofMinute: channel.firstMinute).suffix(5)))
          if days > 1 || channel.firstMinute >= recorded {
            json["day"] = .integer(Int64(1 + (startMinute + channel.firstMinute) / Self.day))
          }
          json["length"] = .text("\(channel.viewers.count)min")
        }
        json["segment"] = .text("\(segmentMs)ms")
        json["latency"] = .text("\(3 * segmentMs + 1_000)ms")
        json["window"] = "2min"
        json["audience"] = ["table": .text(table)]
        let rises = zip([0] + channel.viewers, channel.viewers).reduce(0) { $0 + max(0, $1.1 - $1.0) }
        let turnover = channel.sessions - rises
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
    for key in ["warmup", "//warmup"] { scenario[key] = nil }
    scenario["viewers"]?["//record"] = "audience scales the curves, for a sample or for growth"
    scenario["viewers"]?["record"] = ["audience": 1]
    scenario["viewers"]?["memberships"] = 0
    scenario["catalog"]?["//titles"] = "nobody watches on demand"
    scenario["catalog"]?["titles"] = 1
    scenario["catalog"]?["lengths"] = [["share": 1, "mean": "10min"]]
    // With whole days of its channels, a cache run needs no other for its bill.
    let hasWholeDays = scenario["fidelity"] == "caches" && !channels[0].isEvent
    scenario["duration"] = FittedRecord.duration(
      min(365 * 86_400, hasWholeDays ? max(lengthS, Double(days) * 86_400) : lengthS + 60))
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
          "height": .integer(rung.height), "codecs": [.text(DeviceSettings.everyCodec)],
        ]
      })
  }

  // MARK: - In words

  var findings: [String] {
    let sessions = channels.reduce(0) { $0 + $1.sessions }.rounded()
    let hours = channels.reduce(0) { $0 + $1.viewers.reduce(0, +) } / 60
    let total =
      (sessions > 0 ? "\(DisplayNumber.count(sessions)) session\(sessions == 1 ? "" : "s"), " : "")
      + "\(hours < 100 ? DisplayNumber.significant(hours, digits: 3) : DisplayNumber.count(hours.rounded())) h"
      + (meanKbps.map { ", at \(Int($0)) kbit/s" } ?? "")
    let largest = channels.map { ($0, $0.peak) }.sorted { $0.1 > $1.1 }.prefix(3).map { channel, peak in
      let viewers = peak < 100 ? DisplayNumber.significant(peak, digits: 3) : DisplayNumber.count(peak.rounded())
      let start = time(ofMinute: channel.firstMinute).suffix(days > 1 ? 16 : 5)
      return
        "\(channel.name.shortened(to: 26)): \(channel.isEvent ? "an event" : "a channel") with up to \(viewers) "
        + (viewers == "1" ? "viewer" : "viewers") + (channel.isEvent ? ", from \(start)" : "")
    }
    return [total] + largest + (channels.count > 3 ? ["and \(channels.count - 3) more"] : [])
  }

  static let monthOnDemand = "the plays recur, and fill 30 days"

  /// How the record becomes a month.
  var month: String {
    let events = channels.count(where: \.isEvent)
    let others = channels.count - events
    let recurring = (others > 0 ? ["\(others) channel\(others == 1 ? "" : "s")"] : []) + (isAlone ? [] : ["the plays"])
    let parts = [
      events == 0
        ? nil : (events == 1 ? "1 event, billed once" : "\(events) events, each billed once") + " (live[].every)",
      recurring.isEmpty ? nil : "30 days of " + recurring.joined(separator: " and of "),
    ]
    return parts.compactMap(\.self).joined(separator: "; ")
  }
}
