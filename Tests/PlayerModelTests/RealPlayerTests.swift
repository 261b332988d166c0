// The presets of products against logs of the real ones.

@testable import AdaptivePlayers
@testable import PlayerModel
import Testing
import TextFormats

@Suite("Presets against real players")
struct RealPlayerTests {
  private func replay(_ run: RealRun, _ name: AbrName) throws -> DecisionReplay {
    let title = try RealRun.title()
    return title.withView { DecisionReplay(run.log, settings: .standard(for: name), title: $0) }
  }

  @Test(
    "given the real history the rules ask for what the real player asked for",
    arguments: [("dash.js", AbrName.dashJs, 0.99, 587), ("hls.js", .hlsJs, 0.98, 490)])
  func decisions(player: String, name: AbrName, share: Double, count: Int) throws {
    var (right, total) = (0, 0)
    for run in try RealRun.all(of: player) {
      let replay = try replay(run, name)
      right += replay.rightCount
      total += replay.decisions.count
      #expect(Double(replay.rightCount) >= 0.97 * Double(replay.decisions.count), "\(run.testDescription)")
    }
    #expect(total == count)
    #expect(Double(right) >= share * Double(total), "\(right) of \(total)")
  }

  @Test("another player's rules, and a plain one, do not")
  func otherRules() throws {
    for name in [AbrName.hlsJs, .throughput, .bolaE] {
      var (right, total) = (0, 0)
      for run in try RealRun.all(of: "dash.js") {
        let replay = try replay(run, name)
        right += replay.rightCount
        total += replay.decisions.count
      }
      #expect(Double(right) < 0.9 * Double(total), "\(name): \(right) of \(total)")
    }
  }
}

@Suite("Whole sessions against real players")
struct RealSessionTests {
  /// What a simulated and a real session come to, as ratios, and the share of the segments in the same quality.
  private struct Comparison {
    var sameRung = 0.0
    var startup = 0.0
    var bitrate = 0.0
    var bytes = 0.0
  }

  private func compare(_ run: RealRun, _ name: AbrName) throws -> Comparison {
    let report = try AgainstReport(
      run.log, title: try RealRun.title(),
      network: try run.network(),
      options: PlayOptions(abr: AbrSpecification(name)))
    let row = Dictionary(uniqueKeysWithValues: zip(AgainstReport.columns, report.row.map { Double($0) ?? .nan }))
    func ratio(_ column: String) -> Double { (row[column] ?? .nan) / (row["real_" + column] ?? .nan) }
    return Comparison(
      sameRung: (row["same_rung"] ?? .nan) / (row["segments"] ?? .nan), startup: ratio("startup_s"),
      bitrate: ratio("mean_kbps"), bytes: ratio("received_bytes"))
  }

  /// Two runs of the same real player agree in 77 % of the qualities (dash.js) and 94 % (hls.js).
  @Test(
    "a simulated session is as like a real one as two real ones are, or nearly",
    arguments: [("dash.js", AbrName.dashJs, 0.77), ("hls.js", .hlsJs, 0.94)])
  func sessions(player: String, name: AbrName, floor: Double) throws {
    let runs = try RealRun.all(of: player)
    let comparisons = try runs.map { try compare($0, name) }
    func mean(_ value: (Comparison) -> Double) -> Double {
      comparisons.reduce(0) { $0 + value($1) } / Double(comparisons.count)
    }
    #expect(comparisons.count >= 9)
    #expect(mean(\.sameRung) >= floor - 0.08)
    #expect(mean { abs($0.startup - 1) } <= 0.15)
    #expect(mean { abs($0.bitrate - 1) } <= 0.05)
    #expect(mean { abs($0.bytes - 1) } <= 0.08)
  }
}
