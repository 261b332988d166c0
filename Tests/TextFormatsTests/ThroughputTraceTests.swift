import Testing
import TextFormats

@Suite("Throughput traces")
struct ThroughputTraceTests {
  private func read(_ text: String, units: String = "") throws -> ThroughputTrace {
    try ThroughputTrace(bytes: Array(text.utf8), source: "t", units: TraceUnits(units))
  }

  /// Milliseconds and kbit/s of each period.
  private func periods(_ text: String, units: String = "") throws -> [[Double]] {
    try read(text, units: units).periods.map { [$0.durationMs.rounded(), $0.kbps.rounded()] }
  }

  @Test(
    "every format gives the same periods",
    arguments: [
      "0 9\n1 2\n3 0.5\n", "7200\t9\r\n7201\t2\r\n7201\t7\r\n7203\t0.5\r\n", "\u{FEFF}# Mbit/s\n0,9\n1,2\n3,0.5",
      "time_ms,bandwidth_kbps\n0,9\n1000,2000\n3000,500\n",
      "Throughput (MB/s);RTT;Time (s)\n9;1;0\n0,25;1;1\n0,0625;1;3\n",
      "time,bitsPerSecond\n2026-01-31 10:00:00,9\n2026-01-31 10:00:01,2e6\n2026-01-31 10:00:03,5e5\n",
      "duration_ms,bandwidth_kbps,latency_ms\n1000,2000,5\n2000,500,5\n",
      #"[{"duration_ms":1000,"bandwidth_kbps":2000},{"duration_ms":2000,"bandwidth_kbps":500,"latency_ms":9}]"#,
      "1300000001 501000 59.9 10.7 250000 1000\n1300000003 503000 59.9 10.7 125000 2000\n",
      "1453121790686 39287 51.03 3.73 50000 0000\n1453121791686 40287 51.03 3.73 200000 1000\n1453121793686 42287 51.03 3.73 125000 02000\n",
    ])
  func formats(_ text: String) throws {
    #expect(try periods(text) == [[1000, 2000], [2000, 500]])
    #expect(try read(text).summary.hasSuffix(": 3 s, mean 1 Mbit/s"))
    #expect(try warnings { _ = try read(text) }.isEmpty)
  }

  /// Two drives of 30 rows, a second apart; the second begins after a gap, with a rate of its own.
  private func drives(_ header: String, gapS: Int, firstRate: Int) -> String {
    let rows = (0..<60).map { row in
      let seconds = row < 30 ? row : row - 1 + gapS
      let time = [seconds / 3_600, seconds / 60 % 60, seconds % 60].map { $0 < 10 ? "0\($0)" : "\($0)" }
      return "2026-01-31 \(time.joined(separator: ":")),\(row == 30 ? firstRate : 4_000)\n"
    }
    return header + "\n" + rows.joined()
  }

  @Test(
    "a pause of a recording is left out with a warning",
    arguments: [
      ("time,rate_kbps", 300, 4_000, 59.0), ("time,rate_kbps", 80_000, 0, 59), ("Timestamp,DL_bitrate", 300, 0, 60),
    ])
  func pause(header: String, gapS: Int, firstRate: Int, lengthS: Double) throws {
    let text = drives(header, gapS: gapS, firstRate: firstRate)
    #expect(try read(text).durationMs == lengthS * 1_000)
    #expect(try warnings { _ = try read(text) }.contains { $0.contains("a pause of") })
  }

  @Test("a slow row that spans an outage, and the long step of a schedule, are no pauses")
  func noPause() throws {
    #expect(try read(drives("time,rate_kbps", gapS: 300, firstRate: 2)).durationMs == 358_000)
    #expect(try read("0 5\n1 5\n2 1\n3 5\n600 5\n").durationMs == 600_000)
  }

  @Test("Oboe's two rows a download are read in milliseconds and kbit/s")
  func oboe() throws {
    let text = "40.0 912.0\n3900.0 912.0\n4040.0 640.0\n7900.0 640.0\n"
    #expect(try periods(text) == [[3860, 912], [140, 640], [3860, 640]])
    #expect(try read(text).summary == "read as times and rates in ms and kbit/s: 7.86 s, mean 774 kbit/s")
    #expect(try periods(text, units: "s,kbps")[0] == [3_860_000, 912])
    // A link that someone described by hand keeps its seconds.
    #expect(try periods("0 100\n300 100\n301 200\n600 200\n")[0] == [300_000, 100_000])
  }

  @Test("a drive test holds each rate until the next time stamp, which rows may share")
  func driveTest() throws {
    let rows = [("00", "2400"), ("01", "900"), ("01", "1100"), ("02", "-"), ("03", "50")]
    let text =
      "Timestamp,RSSI,DL_bitrate,UL_bitrate,State\n" + rows.map { "2020.02.03_10.00.\($0),-,\($1),20,I\n" }.joined()
    #expect(try periods(text) == [[1000, 2400], [1000, 900], [1000, 1100], [1000, 50]])
    #expect(try warnings { _ = try read(text) }.first?.contains("idle") == true)
  }

  @Test("the packets of a Mahimahi trace can be averaged over windows")
  func mahimahi() throws {
    let trace = try read("0\n1\n1\n5\n10\n")
    #expect(trace.averaged(overMs: 4).map { [$0.durationMs, $0.kbps] } == [[4, 9000], [4, 3000], [2, 6000]])
  }

  @Test("implausible values get a warning until the units are set")
  func implausible() throws {
    let text = (0...20).map { "\($0 * 1000) \(700 + $0)\n" }.joined()
    let found = try warnings { _ = try read(text) }
    #expect(found.count == 1 && found[0].contains("711 Mbit/s and 20 rows in 5.56 h"), "\(found)")
    #expect(try warnings { _ = try read(text, units: "ms,kbit/s") }.isEmpty)
    #expect(try periods(text, units: "kbit/s, ms")[0] == [1000, 701])
    #expect(try periods("0 1\n1 1\n", units: "MB/s") == [[1000, 8000]])
  }

  @Test("what is no trace is refused with its place")
  func refusals() {
    #expect(failure { _ = try read("1 2 3\n4 5 6\n") }.hasPrefix("t:1: 3 columns"))
    #expect(failure { _ = try read("time_ms\n0\n1000\n") }.contains("1 column with a header"))
    #expect(failure { _ = try read("1.5\n2.5\n") }.contains("Mahimahi"))
    #expect(failure { _ = try read("1 2 3000 4 5 6\n") }.contains("not a latitude"))
    #expect(failure { _ = try read("0 1\n1 1e18\n") }.hasPrefix("t:2: the rate is above"))
    #expect(failure { _ = try read("0 1\n1e18 1\n") }.contains("31 years"))
    #expect(failure { _ = try read("1\n2\n", units: "s") }.contains("units are fixed"))
    #expect(failure { _ = try TraceUnits("ms,furlong") }.contains("furlong"))
  }
}
