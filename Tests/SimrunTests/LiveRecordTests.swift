import Foundation
import Testing

@Suite("live audiences from dashboards, exports and logs")
struct LiveRecordTests {
  /// 2 March 2026, 20:00 UTC.
  private static let evening = 1_772_481_600.0

  private static func scenario(audience: String) -> String {
    """
    {
      "name": "e", "start": "20:00", "duration": "11min", "output": { "session_sample": 1 },
      "live": [{ "name": "m", "start": "20:00", "length": "10min", "segment": "6s", "latency": "19s", "audience": \(audience) }],
      "catalog": {
        "titles": 1, "lengths": [{ "share": 1, "mean": "45min" }], "manifest": "none", "rungs": ["800kbit/s", "2Mbit/s", "5Mbit/s"]
      },
      "viewers": { "memberships": 0, "access": [{ "share": 1, "rate": "3Mbit/s" }, { "share": 2, "rate": "30Mbit/s" }] },
      "network": { "edge_link": "100Gbit/s" }, "cdn": { "edge": { "sites": 1 } }
    }
    """
  }

  private func value(_ metric: String, in folder: String, of scratch: Scratch) throws -> Double {
    let row = try scratch.rows("\(folder)/summary.csv").first { $0["metric"] == metric && $0["entity"] == "all" }
    return Double(row?["value"] ?? "") ?? .nan
  }

  private static func logLine(_ time: Double, client: Int, path: String, bytes: String, cache: String = "") -> String {
    let second = Int(time)
    let stamp = String(format: "%02d/Mar/2026:%02d:%02d:%02d", 2 + second / 86_400, 20, second / 60 % 60, second % 60)
    return #"10.0.\#(client / 250).\#(client % 250 + 1) - - [\#(stamp) +0000] "GET \#(path) HTTP/1.1" 200 \#(bytes) "#
      + #""-" "Mozilla/5.0"\#(cache)"#
  }

  @Test("a simulated event comes back from its sessions and from its log", arguments: ["sessions.csv", "edge.log"])
  func roundTrip(file: String) throws {
    let scratch = try Scratch()
    let curve = [("20:00", 0), ("20:04", 150), ("20:06", 150), ("20:07", 60), ("20:10", 100)]
      .map { #"{ "at": "\#($0)", "viewers": \#($1) }"# }.joined(separator: ", ")
    _ = try scratch.write(Self.scenario(audience: #"{ "curve": [\#(curve)] }"#), to: "e.json")
    #expect(try scratch.shell("simrun e.json -q --no-html -o e --set player.cmcd_sample=1").status == 0)
    func number(_ row: [String: String], _ column: String) -> Double { Double(row[column] ?? "") ?? 0 }
    let lines =
      file == "edge.log"
      ? try scratch.rows("e/cmcd.csv").map { (number($0, "t_s"), $0) }.sorted { $0.0 < $1.0 }.map { time, row in
        let rung = ["360p", "720p", "1080p"][Int(number(row, "representation"))]
        return Self.logLine(
          time, client: Int(number(row, "session").truncatingRemainder(dividingBy: 1e9)),
          path: "/hls/match/\(rung)/seg-\(row["segment"] ?? "").m4s", bytes: row["sent_bytes"] ?? "")
      }
      : try ["time,video_id,stream_type,watch_s,bitrate_kbps"]
        + scratch.rows("e/sessions.csv").map { row in
          "\(Self.evening + number(row, "arrived_s")),match,live,\(number(row, "played_s")),\(number(row, "mean_bitrate_kbps"))"
        }
    _ = try scratch.write(lines.joined(separator: "\n") + "\n", to: file)
    let result = try scratch.shell(
      "simrun fit \(file) -o f/s.json && simrun f/s.json -q --no-html -o r --set fidelity=fast "
        + "--set network.tcp.header_bytes=0 && simrun e.json -q --no-html -o p --set network.tcp.header_bytes=0")
    #expect(result.status == 0 && result.output.contains("an event with up to"), "\(result.output)\(result.errors)")
    for metric in ["concurrency_peak", "edge_bytes"] {
      let (fitted, played) = (try value(metric, in: "r", of: scratch), try value(metric, in: "p", of: scratch))
      #expect(abs(fitted / played - 1) < 0.1, "\(metric): \(fitted) against \(played)")
    }
  }

  @Test("a daily broadcast that numbers its segments from 0 is a channel, and each day's segments are new objects")
  func reusedAddresses() throws {
    let scratch = try Scratch()
    var lines: [String] = []
    for (day, segment) in (0..<3).flatMap({ day in (0..<100).map { (day, $0) } }) {
      for viewer in 0..<10 where segment >= viewer * 6 {
        lines.append(
          Self.logLine(
            Double(day * 86_400 + segment * 6 + viewer / 2), client: day * 10 + viewer,
            path: "/hls/show/720p/seg-\(segment).ts", bytes: "\(1_000_000 + 50_000 * ((segment + day) % 7))",
            cache: viewer == 0 ? " 0.400 MISS" : " 0.400 HIT"))
      }
    }
    _ = try scratch.write(lines.joined(separator: "\n") + "\n", to: "edge.log")
    let result = try scratch.shell(
      "simrun fit edge.log -o f/s.json && simrun cache edge.log --policy lru --size 10GB > cache.csv")
    #expect(result.output.contains("a channel with up to 10 viewers"), "\(result.output)\(result.errors)")
    let misses = try scratch.rows("cache.csv").first?["n_miss"]
    #expect(misses == "300", "\(result.errors)")
  }

  @Test(
    "a dashboard's table gives the curve, however its times are written",
    arguments: [
      "at,viewers\n20:00,0\n20:05,1200\n20:10,300\n", "20:00\t0\n20:05\t1200\n20:10\t300\n",
      "\u{FEFF}Time;Concurrent plays;Errors\r\n02.03.2026 20:10;300;1\r\n02.03.2026 20:07;;\r\n02.03.2026 20:05;1200;0\r\n02.03.2026 20:00;0;0\r\n",
      "timestamp,ccv\n2026-03-02T20:00:00+01:00,0\n2026-03-02T20:05:00+01:00,1200\n2026-03-02T20:10:00+01:00,300\n",
      "Live stream position (seconds),Live concurrent viewers,Live chat messages\n0,0,0\n300,1200,9\n600,300,2\n",
      "Id,m1\nMessages,\nLabel,ConcurrentViews\n2026/03/02 20:00:00,0\n2026/03/02 20:05:00,1.2 K\n2026/03/02 20:10:00,300\n",
      "Date,Time,Plays,Active sessions\n3/2/2026,8:00 PM BST,0,0\n3/2/2026,8:05 PM BST,7,\"1,200\"\n3/2/2026,8:10 PM BST,2,300\n",
      "time,viewers\n2026-03-02 20:00:00+01,0\n2026-03-02 20:05:00+01,1.200\n2026-03-02 20:07:00+01,NaN\n2026-03-02 20:10:00+01,300\n",
      "time,value\n1772481600000,0\n1772481900000,1200\n1772482200000,300\n",
    ])
  func table(text: String) throws {
    let scratch = try Scratch()
    _ = try scratch.write(Self.scenario(audience: #"{ "table": "ccv.csv" }"#), to: "e.json")
    _ = try scratch.write(text, to: "ccv.csv")
    let result = try scratch.shell(
      "simrun e.json -q -o e --set fidelity=fast --set viewers.sample_rate=200 --set output.interval=5min && cat e/report.html"
    )
    #expect(result.output.contains("stated live audience") && !result.output.contains("curve, 20:05"))
    let stated = try scratch.rows("e/timeseries.csv").filter { $0["metric"] == "stated_viewers" }.map { $0["value"] }
    #expect(stated.prefix(2) == ["600", "750"], "\(result.errors)")
  }

  @Test(
    "a table that is no curve is refused with its line",
    arguments: [
      ("time,viewers\n20:00,5\nsoon,7\n", "ccv.csv:3"), ("time,viewers\n20:00,5\n20:00,7\n", "same time"),
      ("time,viewers\n2026-03-02 20:00,5\n2028-03-04 20:05,7\n", "366 days"), ("time,a,b\n20:00,5,6\n", "which column"),
      ("time,viewers\n20:00,-5\n", "ccv.csv:2"),
      ("time,total_views\n20:00,5\n20:01,8\n20:02,9\n20:03,20\n", "running total"),
      ("time,channel,viewers\n20:00,a,5\n20:00,b,6\n", "audience.channel"),
    ])
  func wrongTable(text: String, message: String) throws {
    let scratch = try Scratch()
    _ = try scratch.write(Self.scenario(audience: #"{ "table": "ccv.csv" }"#), to: "e.json")
    _ = try scratch.write(text, to: "ccv.csv")
    let result = try scratch.shell("simrun e.json -o e")
    #expect(result.status != 0 && result.errors.contains(message), "\(result.errors)")
  }
}
