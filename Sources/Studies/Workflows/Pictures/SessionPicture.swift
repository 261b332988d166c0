package import Findings
package import PageLayout
import Reporting
import Runs
import SimEngine
import TextFormats

/// One session on one time axis: playback, throughput, the requests by rendition, and the buffer.
package struct SessionPicture {
  private let trace: SessionTrace
  private let focus: ClosedRange<Double>
  private let stalls: [SessionTrace.Item]
  private let requests: [SessionTrace.Item]

  private static let mostStallLabels = 5
  private static let axisTitle = "time since the viewer pressed play [min:s]"

  /// `nil` for a session without a length.
  package init?(_ trace: SessionTrace) {
    let focus = trace.focus
    guard focus.length > 0 else { return nil }
    (self.trace, self.focus, stalls) = (trace, focus, trace[.stall])
    requests = trace[.request].filter { $0.end > focus.lowerBound && $0.start < focus.upperBound }
  }

  /// The typical and the bad session of a run; none if its folder lacks them.
  static func section(of folder: ResultFolder, run: Int, timeline: ScenarioTimeline) throws -> (
    pictures: [Picture], remark: String
  )? {
    let sessions = try folder.records(TableSchema.sessionTrace.fileName, of: run).grouped(by: "role")
    let pictures = sessions.flatMap { rows -> [Picture] in
      let (first, role) = (rows[0], rows[0]["role"] == "bad" ? "bad" : "typical")
      let place = first["site"].isEmpty ? "" : " at \(first["site"])"
      let who =
        "Session \(first["session"]) (\(first["process"]))\(place) began at "
        + "\(timeline.text((first.number("arrived_s") ?? 0).rounded(.down))), with \(first["player"])."
        + device(of: first) + ending(of: rows)
      return SessionPicture(SessionTrace(rows))?.pictures(
        named: "session-\(role)", subject: "A \(role) session", note: who) ?? []
    }
    guard let count = sessions.first?[0]["traced_sessions"], !pictures.isEmpty else { return nil }
    return (
      pictures,
      "Of a random sample of \(count) sessions, the typical one has the median MOS. The bad one rebuffered longest, or has the lowest MOS if none did."
    )
  }

  /// The picture, after that of the whole playback if it shows only a part.
  package func pictures(named name: String, subject: String, note: String = "") -> [Picture] {
    let isPart = focus.length < trace.end
    let data = [TableSchema.sessionTrace.fileName]
    let title = "\(subject) \(finding)."
    let details = [longestStall, misses].compactMap(\.self)
    guard isPart else {
      return [
        Picture(
          name, title, caption: ([note] + details).filter { !$0.isEmpty }.joined(separator: " "), chart, data: data)
      ]
    }
    var overview = LaneChart(
      "", [playback(labelsStalls: false), .init("", [.init("shown below", focus, .paleGrey)])])
    overview.legend = playbackLegend
    let whole = TimelineChart(
      "The whole session", axis: ChartAxis(Self.axisTitle, scale: .stopwatch, range: 0...trace.end),
      strips: [.lanes(overview)])
    let part =
      "\(stalls.isEmpty ? "Its first" : "The") \(DisplayNumber.duration(focus.length))\(stalls.isEmpty ? "" : " around its longest stall")"
    return [
      Picture(name + "-whole", title, caption: note, whole, data: data),
      Picture(name, part, caption: details.joined(separator: " "), chart, data: data),
    ]
  }

  // MARK: - Words

  private static func rate(_ kbps: Double) -> String { DisplayNumber.amount(kbps, "kbit/s") }

  /// What limits the bit rate besides the line; empty for the results of earlier releases.
  private static func device(of row: TableRecord) -> String {
    guard let top = row.number("top_rendition_kbps") else { return "" }
    let device = ["", "any"].contains(row["device"]) ? "" : " for its device (\(row["device"]))"
    return " The title's top rendition\(device) is \(rate(top)) in \(row["codec"])."
  }

  /// After a fatal error, a session ends within so many seconds of running dry.
  private static let fatalStallS = 0.002

  private static func ending(of rows: [TableRecord]) -> String {
    guard rows[0]["ending"] == "left_in_stall" else { return "" }
    let lastStallS = SessionTrace(rows)[.stall].last?.length ?? .infinity
    return lastStallS < fatalStallS ? " It ended with a fatal error." : " The viewer gave up in the last stall."
  }

  private var finding: String {
    let playing = trace[.playing]
    let played = playing.reduce(0) { $0 + $1.length }
    guard played > 0 else { return "did not start within \(ClusterLog.text(seconds: trace.end))" }
    let mean = playing.reduce(0) { $0 + $1.length * ($1.value ?? 0) } / played
    let playback = "played \(DisplayNumber.duration(played)) at \(Self.rate(mean))"
    guard !stalls.isEmpty else { return playback + " without a stall" }
    let stalled = ClusterLog.text(seconds: stalls.reduce(0) { $0 + $1.length })
    return playback
      + (stalls.count == 1
        ? ", and stalled once, for \(stalled)" : ", and stalled \(stalls.count) times, for \(stalled) in all")
  }

  /// What the player was waiting for when the longest stall began.
  private var longestStall: String? {
    guard let stall = stalls.max(by: { $0.length < $1.length }) else { return nil }
    let when = "When the \(stalls.count > 1 ? "longest " : "")stall began"
    guard let request = requests.first(where: { $0.start <= stall.start && stall.start <= $0.end && $0.length > 0 })
    else {
      return trace[.failover].contains { stall.start...stall.end ~= $0.start }
        ? "The viewer moved to another site during the stall." : nil
    }
    let (during, bitRate) = (request.start...request.end, Self.rate(request.value ?? 0))
    let carried = trace[.line].reduce(0) { $0 + ($1.value ?? 0) * ($1.start...$1.end).clamped(to: during).length }
    var words =
      "\(when), the player was \(request.isReplacement ? "replacing a buffered segment at" : "fetching a segment of") \(bitRate)"
    if request.outcome == .miss, let first = request.firstByte {
      words += ", which missed the cache and waited \(ClusterLog.text(seconds: first - request.start))"
    }
    return words + ". The access link offered \(Self.rate(carried / during.length)) meanwhile."
  }

  private var misses: String? {
    let waits = requests.filter { $0.outcome == .miss }.map { ($0.firstByte ?? $0.end) - $0.start }.sorted()
    guard !waits.isEmpty else {
      return requests.contains { $0.outcome == .hit } ? "No request shown missed the cache." : nil
    }
    return "\(waits.count) of the \(requests.count) requests shown missed the cache, and waited "
      + "\(DisplayNumber.amount(Quantiles.median(ofSorted: waits).rounded(toDigits: 2), "s")) (median) for their first byte."
  }

  // MARK: - Strips

  private var chart: TimelineChart {
    let bands = stalls.map { LineChart.Span("stall", $0.start...$0.end, kind: .failure) }
    func plot(_ title: String, unit: String, _ series: [LineChart.Series], height: Double) -> TimelineChart.Strip {
      .lines(
        LineChart(title, x: ChartAxis(""), y: ChartAxis("", unit: unit), series: series, spans: bands, height: height))
    }
    func steps(_ name: String, _ items: [SessionTrace.Item]) -> LineChart.Series {
      // An interval that another one follows at once leaves no gap.
      let changes = items.indices.flatMap { index -> [ChartPoint] in
        let isFollowed = index + 1 < items.count && items[index + 1].start - items[index].end < 1e-6
        return [ChartPoint(items[index].start, (items[index].value ?? .nan) / 1e3)]
          + (isFollowed ? [] : [ChartPoint(items[index].end, .nan)])
      }
      return LineChart.Series(name, changes: changes, over: focus)
    }
    func points(_ kind: SessionTrace.Kind) -> LineChart.Series {
      LineChart.Series(kind.rawValue, trace[kind].map { ChartPoint($0.start, $0.value ?? .nan) }.sorted { $0.x < $1.x })
    }
    // Each value holds until the next request; an aborted one has none.
    let measured =
      requests.filter { $0.length > 0 }.map { request in
        ChartPoint(request.start, request.bytes.map { Double($0) * 8e-6 / request.length } ?? .nan)
      } + requests.suffix(1).map { ChartPoint($0.end, .nan) }
    let rates = [
      steps("access link capacity", trace[.line]).drawn(in: .paleGrey, as: .area),
      LineChart.Series("throughput of each request", changes: measured, over: focus).drawn(in: .grey, as: .thinLine),
      steps("rendition on the screen", trace[.playing]).drawn(in: .blue),
    ]
    var renditions = renditionLanes
    renditions.spans = bands
    var strips: [TimelineChart.Strip] = [
      .lanes(LaneChart("", [playback(labelsStalls: true)], legend: playbackLegend)),
      plot("Throughput and bit rate", unit: "Mbit/s", rates, height: 120), .lanes(renditions),
      plot("Buffer", unit: "s", [points(.buffer).drawn(in: .midBlue, as: .area)], height: 80),
    ]
    if case let latency = points(.latency), !latency.points.isEmpty {
      strips.append(plot("Live latency", unit: "s", [latency.drawn(in: .blue)], height: 64))
    }
    return TimelineChart(
      "One session", axis: ChartAxis(Self.axisTitle, scale: .stopwatch, range: focus), strips: strips)
  }

  private var playbackLegend: [LegendEntry] {
    let entries: [(SessionTrace.Kind, LegendEntry)] = [
      (.startup, .init("waiting", .grey)), (.playing, .init("playing", .paleBlue)),
      (.stall, .init("stalled", .red)), (.pause, .init("paused", .paleGrey)), (.seek, .init("seek", mark: .triangle)),
      (.failover, .init("moves to another site", mark: .diamond, .orange)),
    ]
    return entries.filter { !trace[$0.0].isEmpty }.map(\.1)
  }

  private func playback(labelsStalls: Bool) -> LaneChart.Lane {
    var lane = LaneChart.Lane("playback", [.init("playing", 0...trace.end, .paleBlue, label: .none)])
    let lengths = stalls.filter { focus.overlaps($0.start...$0.end) }.map(\.length).sorted(by: >)
    let shortestLabelled = lengths.prefix(Self.mostStallLabels).last ?? 0
    for item in trace.items where item.kind.isOfPlayback {
      let (range, length) = (item.start...item.end, ClusterLog.text(seconds: item.length))
      let label: LaneChart.Interval.Label =
        labelsStalls && (item.kind != .stall || item.length >= shortestLabelled) ? .always : .none
      switch item.kind {
      case .startup: lane.intervals.append(.init("start-up \(length)", range, .grey, label: label))
      case .stall: lane.intervals.append(.init("stall \(length)", range, .red, label: label))
      case .pause: lane.intervals.append(.init("paused", range, .paleGrey))
      case .seek where item.length > 0: lane.intervals.append(.init("waits \(length) after a seek", range, .grey))
      case .seek: lane.marks.append(.init("seek", at: item.start, .triangle))
      case .failover: lane.marks.append(.init("moves to another site", at: item.start, .diamond, .orange))
      default: break
      }
    }
    return lane
  }

  private var renditionLanes: LaneChart {
    var legend: [LegendEntry] = []
    let lanes = Set(requests.compactMap(\.value)).sorted(by: >).map { kbps in
      var lane = LaneChart.Lane(Self.rate(kbps), [])
      func add(_ name: String, _ from: Double, _ to: Double, _ tone: Tone) {
        lane.intervals.append(.init(name, from...max(from, to), tone, label: .none))
        if !legend.contains(.init(name, tone)) { legend.append(.init(name, tone)) }
      }
      for request in requests where request.value == kbps {
        switch request.outcome {
        case .hit: add("cache hit", request.start, request.end, .green)
        case .miss:
          add("miss: waiting", request.start, request.firstByte ?? request.start, .paleVermilion)
          add("miss: receiving", request.firstByte ?? request.start, request.end, .vermilion)
        case .aborted: add("aborted", request.start, request.end, .pink)
        case .completed, nil: add("download", request.start, request.end, .green)
        }
        if request.isReplacement { lane.underlines.append(.init("replacement", request.start...request.end, .ink)) }
      }
      return lane
    }
    if requests.contains(where: \.isReplacement) { legend.append(.init("replaces a buffered segment", line: .ink)) }
    return LaneChart("Requests by rendition", lanes, legend: legend)
  }
}

extension SessionTrace {
  /// Reads rows of session_trace.csv, and leaves out damaged ones.
  fileprivate init(_ rows: [TableRecord]) {
    self.init(
      rows.compactMap { row in
        guard let kind = Kind(rawValue: row["kind"]), let start = row.number("start_s"), let end = row.number("end_s"),
          start <= end
        else { return nil }
        var item = Item(kind, start, end, value: row.number("value"))
        (item.outcome, item.firstByte) = (Outcome(rawValue: row["outcome"]), row.number("first_byte_s"))
        (item.bytes, item.isReplacement) = (Int64(row["received_bytes"]), row["is_replacement"] == "1")
        return item
      })
  }
}
