@testable import AccessLogs
@testable import LogRequests
import TextFormats
import Testing

private typealias Log = MadeUpLog

@Suite("Guesses are shown, checked and can be overridden")
struct ReportTests {
  private let unnamed = Log.text {
    "\(Log.seconds($0.end)) \($0.ip) \"\($0.line)\" 200 \(380 + $0.viewer) \($0.bytes) \($0.took)"
  }

  @Test("the report names each field with its unit, and marks guesses")
  func report() throws {
    let report = try Log.read(unnamed).report
    let lines = report.details.map { $0.text.split(separator: " ").joined(separator: " ") }
    #expect(lines.contains("bytes column 6 bytes of the body; guess"))
    #expect(lines.contains("duration column 7 milliseconds; guess"))
    #expect(lines.count { $0.contains("status 200") } == 3)
    #expect(report.summary[0].contains("bytes=6?, duration=7 (milliseconds)?"))
    #expect(try !Log.read(Log.text { Log.combined($0) }).report.summary[0].contains("?"))
  }

  @Test(
    "--columns overrides a guess, and an implausible result names its field",
    arguments: [
      ("bytes=5", "column 5 is probably not their size (name the right field with --columns bytes="),
      (
        "duration_us=7",
        "20 Gbit/s, so column 7 is probably not a duration in microseconds (say its unit with --columns"
      ),
      ("duration_s=7", "19 kbit/s, so column 7 is probably not a duration in seconds"),
      ("duration_s=2", "column 2 is not a duration in 1536 of 1536 lines"), ("cache=5", "column 5 has no cache status"),
      ("bytes=none", "no field holds the bytes"),
    ])
  func implausible(columns: String, warning: String) throws {
    let warnings = try Log.read(unnamed, Log.options(columns: columns)).warnings
    #expect(warnings.contains { $0.contains(warning) }, "\(warnings)")
  }

  @Test("--columns reads keys that nobody knows, and overrides a declared format")
  func columns() throws {
    let spelling = Spelling("", [.duration, .exactBegin]) {
      "{\"a\":\($0.end),\"b\":{\"c\":\"\($0.url)\"},\"d\":\($0.bytes),\"e\":\($0.took),\"f\":\"\($0.ip)\"}"
    }
    try spelling.check(Log.options(columns: "end=a,url=b.c,bytes=d,duration_ms=e,client=f"))
    let combined = Log.text { Log.combined($0) }
    #expect(try Log.read(combined, Log.options(columns: "status=none,bytes=6")).requests.allSatisfy { $0.bytes == 200 })
    #expect(throws: InputError.self) { try Log.read(combined, Log.options(columns: "bytes=40")) }
  }

  @Test("a large share of skipped lines is a warning, and a format that changes on the way is followed")
  func skipped() throws {
    let broken = Log.text { $0.segment % 4 == 0 ? String(Log.combined($0).prefix(60)) : Log.combined($0) }
    #expect(try Log.read(broken).warnings.contains { $0.contains("25 % of the lines are skipped: not readable") })
    let changed = try Log.read(Log.text { Log.combined($0) } + Log.addressed(\.url))
    #expect(changed.leftOut.isEmpty && changed.requests.count { $0.duration > 0 } == Log.requests.count)
    let columns = "#Fields: date time cs-uri-stem sc-bytes time-taken\n2026-12-12 19:00:00 /a 7 0.5\n"
    let swapped = "#Fields: date time cs-uri-stem time-taken sc-bytes\n2026-12-12 19:00:01 /b 0.25 9\n"
    #expect(try Log.read(columns + swapped + columns).requests.map(\.bytes) == [7, 9, 7])
  }

  @Test("a field that is empty in the first lines is recognised by later ones")
  func lateField() throws {
    let line = "1797015600.000 10.0.0.1 \"GET /a.ts HTTP/1.1\" "
    let text = String(repeating: line + "200 9000 \"-\"\n", count: 5000) + line + "206 10 \"bytes=5-14\"\n"
    #expect(try Log.read(text).requests.last?.rangeStart == 5)
  }

  @Test("the order of day and month comes from any line, or from the user")
  func dates() throws {
    let header = "timestamp,url,status,bytes\n"
    let rows = String(repeating: "01/02/2026 23:59:59,/vod/a/720p/seg-1.m4s,200,500000\n", count: 6000)
    let error = #expect(throws: InputError.self) { try Log.read(header + rows) }
    #expect(error?.description.hasPrefix("log:2: the date '01/02/2026 23:59:59' is ambiguous") == true)
    #expect(error?.description.contains("--columns time_dmy=1 or time_mdy=1") == true)
    func first(_ text: String, _ columns: String? = nil) throws -> String? {
      try Log.read(text, Log.options(columns: columns)).requests.first.map { DateText.isoText(microseconds: $0.begin) }
    }
    #expect(try first(header + rows + "13/02/2026 0:00:01,/b,200,5") == "2026-02-01T23:59:59.000Z")
    #expect(try first(header + rows, "time_mdy=1") == "2026-01-02T23:59:59.000Z")
    #expect(try first(header + "46339.8333449074,/a,200,5") == "2026-11-13T20:00:01.000Z")
  }
}
