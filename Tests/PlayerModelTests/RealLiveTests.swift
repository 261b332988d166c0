// Live players against logs of the real ones on a live stream over shaped links.

@testable import AdaptivePlayers
@testable import PlayerModel
import ReferenceData
import SimEngine
import Testing
import TextFormats

/// A run of a real player on a live stream.
struct LiveRun: CustomTestStringConvertible {
  let mode: String
  let trace: String
  let number: Int
  let log: PlayerLog
  /// Its row of the table of runs.
  let figures: [String: String]

  var testDescription: String { "\(mode) \(trace) \(number)" }

  /// The runs of some modes.
  static func all(_ modes: Set<String>) throws -> [LiveRun] {
    let title = try title()
    let lines = String(decoding: try Reference.bytes("real/live/segments.csv"), as: UTF8.self).split(separator: "\n")
    return try Reference.table("real/live/runs.csv").compactMap { row in
      guard let mode = row["mode"], let trace = row["trace"], let run = row["run"], modes.contains(mode) else {
        return nil
      }
      let own = lines.filter { $0.hasPrefix("\(mode),\(trace),\(run),") }
      let text = ([lines[0]] + own).joined(separator: "\n")
      return LiveRun(
        mode: mode, trace: trace, number: Int(run) ?? 0,
        log: try PlayerLog(csv: Array(text.utf8), source: "\(mode) \(trace)", title: title), figures: row)
    }
  }

  static func title() throws -> PlayTitle { try PlayTitle(path: Reference.path("real/live/title.json")) }

  var abr: AbrName {
    if mode.hasPrefix("hls") { return .hlsJs }
    return mode.hasPrefix("dash-lolp") ? .lolPlus : mode.hasPrefix("dash-l2a") ? .l2a : .dashJs
  }

  /// The distance to the live edge that the stream asked for, in seconds.
  var target: Double? {
    switch mode {
    case "dash-free": nil
    case "dash-low1.5", "hls-low": 1.5
    case "dash-live", "hls-live", "hls-rate", "hls-max": 12
    default: 3
    }
  }

  func figure(_ column: String) -> Double { Double(figures[column] ?? "") ?? .nan }

  /// The preset beside this run, as far as the session lasted or for so many seconds.
  func report(seconds: Double? = nil) throws -> [String: Double] {
    var options = PlayOptions(abr: AbrSpecification(abr))
    var live = LiveOptions()
    live.targetSeconds = target
    live.durationSeconds = seconds
    options.live = live
    let report = try AgainstReport(
      log, title: try Self.title(),
      network: try RecordedNetwork(path: Reference.path("real/traces/live-\(trace).json")),
      options: options)
    return Dictionary(uniqueKeysWithValues: zip(report.columns, report.row.map { Double($0) ?? .nan }))
  }
}

@Suite("Live players against real ones")
struct RealLiveTests {
  @Test(
    "given the real history the rules ask for what the real player asked for",
    arguments: [["dash-live", "dash-free"], ["hls-live", "hls-rate", "hls-max"]])
  func decisions(modes: [String]) throws {
    var (right, total) = (0.0, 0.0)
    for run in try LiveRun.all(Set(modes)) {
      let report = try run.report(seconds: 1)
      right += report["decisions_right"] ?? 0
      total += report["decisions"] ?? 0
    }
    #expect(total > 80)
    #expect(right >= 0.98 * total, "\(right) of \(total)")
  }

  /// Two real runs differ by as much as these bounds, in seconds.
  @Test(
    "the middle latency before the network changes is that of the real player",
    arguments: [
      ("dash-low3", 0.3), ("dash-low1.5", 0.3), ("dash-lolp3", 0.3), ("dash-l2a3", 0.3), ("hls-low", 1.5),
      ("dash-live", 4), ("dash-free", 4), ("hls-live", 4),
    ])
  func latency(mode: String, bound: Double) throws {
    let runs = try LiveRun.all([mode])
    #expect(!runs.isEmpty)
    for run in runs {
      let median = try run.report(seconds: 45)["latency_median_s"] ?? .nan
      #expect(abs(median - run.figure("latency_10_45_s")) <= bound, "\(run.testDescription): \(median)")
    }
  }

  @Test(
    "a low-latency player ends where the real one does, and jumps when it does",
    arguments: ["dash-low3", "dash-low1.5", "dash-lolp3", "dash-l2a3"])
  func recovery(mode: String) throws {
    for run in try LiveRun.all([mode]) {
      let report = try run.report()
      let end = report["latency_end_s"] ?? .nan
      // During the outage the real player's clock went wrong by 0.6 to 0.7 s, which is not modelled.
      let bound = run.trace == "outage" ? 0.8 : 0.1
      #expect(abs(end - run.figure("latency_last_20_s")) <= bound, "\(run.testDescription): \(end)")
      // Two real runs differ by up to 8 % in bit rate.
      #expect(abs((report["mean_kbps"] ?? .nan) / run.figure("played_kbps") - 1) <= 0.08, "\(run.testDescription)")
      #expect(report["jumps"] == run.figure("jumps"), "\(run.testDescription)")
      #expect(abs((report["rate_max"] ?? .nan) - run.figure("rate_max")) <= 0.1, "\(run.testDescription)")
    }
  }

  @Test(
    "playback rates lie on the curves",
    arguments: [
      ("dash-low3", CatchUp.curve(range: 0.5), 2.0), ("dash-lolp3", .curveWithBuffer(range: 0.5), 2),
      ("hls-rate", .steps(fastest: 1.5), 4), ("hls-lowrate", .steps(fastest: 1.5), 2),
    ])
  func rates(mode: String, catchUp: CatchUp, segment: Double) throws {
    let columns = ["mode", "trace", "run", "t_s", "buffer_s", "told_latency_s", "target_s", "rate", "latency_s"]
    let rows = try Reference.rows("real/live/rates.csv", columns).filter { $0[0] == mode }
    var (right, total) = (0, 0)
    for (before, row) in zip(rows, rows.dropFirst()) where before[2] == row[2] && before[1] == row[1] {
      // Around a stall the samples do not show what the player saw.
      let values = [before, row].map { $0[3...].map { Double($0) ?? .nan } }
      guard values[1][4] < 1 || values[1][1] > 0.6, abs(values[1][5] - values[0][5]) < 0.3, values[1][5] > 0 else {
        continue
      }
      let foretold = values.map {
        catchUp.rate(
          .init(behind: $0[2] - $0[3], target: $0[3], level: $0[1], segment: segment), current: $0[4])
      }
      total += 1
      // The rate was set at some moment between the samples.
      if foretold.min()! - 0.051 <= values[1][4], values[1][4] <= foretold.max()! + 0.051 { right += 1 }
    }
    #expect(total > 100)
    #expect(Double(right) >= 0.97 * Double(total), "\(right) of \(total)")
  }
}
