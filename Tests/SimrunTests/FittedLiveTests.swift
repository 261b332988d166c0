import Foundation
import Testing

@Suite("what was read is what is simulated")
struct FittedLiveTests {
  /// Monday, 23 March 2026, 00:00 UTC; the clocks of Berlin change six days later.
  private static let monday = 1_774_224_000

  private static func scenario(_ channel: String) -> String {
    """
    {
      "name": "e", "fidelity": "caches", "start": "04:00", "duration": "1d", "live": [{ "name": "m", \(channel) }],
      "catalog": { "titles": 1, "lengths": [{ "share": 1, "mean": "45min" }], "manifest": "none", "rungs": ["4Mbit/s"] },
      "viewers": { "memberships": 0, "access": [{ "share": 1, "rate": "30Mbit/s" }] }, "cdn": { "edge": { "sites": 1 } }
    }
    """
  }

  /// Runs a scenario, and checks the viewing hours and the peak of its month.
  @discardableResult
  private func expectMonth(of arguments: String, hours: Double, peak: Double, in scratch: Scratch) throws -> String {
    let result = try scratch.shell("simrun run \(arguments) -q -j 1 --no-html -o r --set output.interval=1d")
    try #require(result.status == 0, "\(result.errors)")
    for (metric, wanted) in [("month_viewing_hours", hours), ("month_peak_viewers", peak)] {
      let found = try scratch.rows("r/summary.csv").first { $0["metric"] == metric }.flatMap {
        Double($0["value"] ?? "")
      }
      #expect(abs((found ?? 0) / wanted - 1) < 0.1, "\(metric) of \(arguments): \(found ?? 0), not \(wanted)")
    }
    return result.errors.split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }

  @Test("a curve meets its event, or the run warns")
  func curveMeetsEvent() throws {
    let scratch = try Scratch()
    let rows = [(15, 0.25), (16, 1.25), (17, 0.25)].map { "\(Self.monday + $0 * 3_600),\($1)\n" }
    _ = try scratch.write("time,viewers\n" + rows.joined(), to: "ccv.csv")
    _ = try scratch.write(
      Self.scenario(#""length": "2h", "audience": { "table": "ccv.csv", "viewers": 5000 }"#), to: "e.json")
    let late = "e.json --set live.0.start=20:00"
    for arguments in [
      "e.json", late + " --set live.0.audience.kick_off=15:00", late + " --set live.0.audience.time_zone=+05:00",
    ] {
      let said = try expectMonth(of: arguments, hours: 6_000, peak: 5_000, in: scratch)
      #expect(
        said.contains("the column 'viewers'") && said.contains("peak of 1.25") && !said.contains("warning"), "\(said)")
    }
    #expect(try expectMonth(of: late, hours: 2_000, peak: 1_000, in: scratch).contains("audience.kick_off"))
    #expect(try scratch.shell("simrun validate e.json --set live.0.length=null").errors.contains("daily"))
  }

  @Test("a table of a week keeps its weekend, as a channel and when fitted")
  func weekOfViewers() throws {
    let scratch = try Scratch()
    let rows = (0..<7 * 96).map { "\(Self.monday + $0 * 900),\($0 < 5 * 96 ? 1_500 : 3_250),\(499 + $0 % 3)\n" }
    _ = try scratch.write("time,sport,news\n" + rows.joined(), to: "ccv.csv")
    _ = try scratch.write(Self.scenario(#""audience": { "table": "ccv.csv", "column": "sport" }"#), to: "e.json")
    try expectMonth(of: "e.json", hours: 2_000 * 720, peak: 3_250, in: scratch)
    let fit = try scratch.shell("simrun fit ccv.csv -o f/s.json")
    #expect(fit.output.contains("30 days of 2 channels") && fit.errors.isEmpty, "\(fit.output)\(fit.errors)")
    try expectMonth(of: "f/s.json --set viewers.record.audience=0.5", hours: 1_250 * 720, peak: 1_875, in: scratch)
  }

  @Test("matches keep their days, their local times and their peaks, on any stream")
  func matches() throws {
    let scratch = try Scratch()
    var rows = (0..<7 * 24).flatMap { hour in
      ["film,60,vod", "tv,3600,live"].map { "\(Self.monday + hour * 3_600 + hour % 7),\($0)\n" }
    }
    for (hour, stream) in [(24 + 19, "tv"), (7 * 24 + 18, "cup")] {
      rows += (0..<1_500).map { "\(Self.monday + hour * 3_600 + $0 / 3),\(stream),\(3_599 + $0 % 3),live\n" }
    }
    _ = try scratch.write("start_time,video_id,watch_s,stream_type\n" + rows.joined(), to: "views.csv")
    let fit = try scratch.shell("simrun fit views.csv -o f/s.json --time-zone Europe/Berlin")
    for text in ["2 events, each billed once", "2026-03-24 20:00", "2026-03-30 20:00"] {
      #expect(fit.output.contains(text) && fit.errors.isEmpty, "\(fit.output)\(fit.errors)")
    }
    let tripled = "f/s.json --set viewers.record.audience=3 --set live.0.audience.viewers=0"
    try expectMonth(of: tripled, hours: 9_000, peak: 4_500, in: scratch)
    try expectMonth(of: tripled + " --set viewers.record.skip_days=4", hours: 9_000, peak: 4_500, in: scratch)
  }

  /// Ten minutes of one stream; R is the rendition, N the segment, P its part, and T and C its time.
  private static func log(_ layout: String) -> String {
    var lines: [(second: Int, text: String)] = []
    func clock(_ second: Int) -> String { String(format: "20:%02d:%02d", second / 60, second % 60) }
    let parts = layout.contains("P") ? 4 : 1
    for viewer in 0..<15 {
      let (rung, first) = (viewer % 3, viewer * 7)
      func add(_ second: Int, _ path: String, bytes: Int) {
        lines.append(
          (
            second,
            "10.0.0.\(viewer + 1) - - [02/Mar/2026:\(clock(second)) +0000] \"GET \(path) HTTP/1.1\" 200 \(bytes) \"-\" \"Mozilla/5.0\"\n"
          ))
      }
      add(4 * first, "/live/tv/out\(rung).m3u8", bytes: 300)
      for index in first * parts..<(first + 60) * parts {
        let (number, part) = index.quotientAndRemainder(dividingBy: parts)
        let fields: [Character: String] = [
          "R": "\(rung)", "N": "\(number)", "P": "\(part)", "T": "\(1_772_481_600_000 + 4_000 * number + number % 7)",
          "C": "20260302T" + clock(4 * number).filter(\.isNumber), "L": "\(1_714_957_237 + number)",
        ]
        add(
          4 * number + part, layout.map { fields[$0] ?? "\($0)" }.joined(),
          bytes: ((500_000 << rung) + number % 5 * 40) / parts)
      }
    }
    return lines.sorted { $0.second < $1.second }.map(\.text).joined()
  }

  @Test(
    "a lone live stream has its sessions and its bit rate, however it is addressed",
    arguments: [
      "/live/tv/chunk-streamR-N.m4s", "/chunk-streamR-N.m4s", "/live/tv/outRN.ts", "/live/tv/R/N.ts",
      "/live/tv_R/seg-N.ts",
      "/live/tv/vR/fileN.P.mp4", "/live/tv/part_R_N_P.m4s", "/live/tv/vR/seg-N-T.ts", "/live/tv/index_R_C_N.ts",
      "/live/tv/seg-L-sR-v.m4s", "/live/tv.isml/tv-video=R00000-T.dash", "/live/tv/vR/C.ts",
    ])
  func addresses(layout: String) throws {
    let scratch = try Scratch()
    _ = try scratch.write(Self.log(layout), to: "edge.log")
    let fit = try scratch.shell("simrun fit edge.log -o f/s.json --no-html")
    #expect(
      fit.output.contains("15 sessions, 1 h, at 2333 kbit/s") && fit.output.contains("1 event, billed once")
        && !fit.errors.contains("warning"), "\(fit.output)\(fit.errors)")
  }

  @Test("a fit that loses bytes warns, and so do its runs until the demand is edited")
  func lostBytes() throws {
    let scratch = try Scratch()
    _ = try scratch.write(Self.log("/live/tv/vR/fileN.P.mp4"), to: "edge.log")
    let fit = try scratch.shell(
      "simrun fit edge.log -o f/s.json --url '/live/{title}/{rendition}/file{segment}.0.mp4' && cat f/fit.html")
    #expect(
      fit.status == 0 && fit.errors.contains("traffic -7") && fit.output.contains("match no address pattern"),
      "\(fit.errors)")
    func warns(_ options: String) throws -> Bool {
      try scratch.shell("simrun f/s.json -q --no-html -o r \(options) && cat r/run.json").output.contains("fit-differs")
    }
    #expect(try warns("--set cdn.edge.disk=1TB") && !warns("--set viewers.record.audience=4"))
  }

  @Test("whole MP4 files and YAML are refused with their cause")
  func refusals() throws {
    let scratch = try Scratch()
    let lines = (10..<60).map {
      "10.0.0.\($0) - - [02/Mar/2026:20:\($0):00 +0000] \"GET /films/f\($0 % 7).mp4 HTTP/1.1\" 200 9\($0 % 7)000000 \"-\" \"Mozilla/5.0\"\n"
    }
    _ = try scratch.write(lines.joined(), to: "edge.log")
    _ = try scratch.write("# A service\nname: e\nviewers:\n  memberships: 5\n", to: "e.yaml")
    for (command, cause) in [("fit edge.log -o f/s.json", "whole MP4 files"), ("run e.yaml", "YAML")] {
      let result = try scratch.shell("simrun \(command)")
      #expect(result.status == 65 && result.errors.contains(cause), "\(result.errors)")
    }
  }
}
