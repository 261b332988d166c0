@testable import AccessLogs
@testable import LogRequests
import Foundation
import TextFormats
import Testing

@Suite("Formats of access logs")
struct FormatTests {
  static func read(_ text: String, _ format: LineFormat? = nil) throws -> (requests: [LoggedRequest], leftOut: [String])
  {
    try read(bytes: Array(text.utf8), format)
  }

  static func read(bytes: [UInt8], _ format: LineFormat? = nil) throws -> (requests: [LoggedRequest], leftOut: [String])
  {
    let path = FileManager.default.temporaryDirectory.path + "/log-\(UUID().uuidString)"
    try Data(bytes).write(to: URL(fileURLWithPath: path))
    defer { try? FileManager.default.removeItem(atPath: path) }
    var reader = AccessLogReader(format: format)
    var requests: [LoggedRequest] = []
    try reader.read(path) { requests.append(copy $0) }
    return (requests, reader.leftOut.texts)
  }

  @Test("a log_format is read as it stands in nginx.conf, over several lines")
  func logFormat() throws {
    let format = try LineFormat(
      notation: """
        log_format cdn '$time_iso8601|$remote_addr|$request_uri|'
                       '$status|$bytes_sent|$request_time|$upstream_cache_status';
        """)
    let read = try Self.read("2026-12-11T20:05:01+01:00|10.1.2.3|/a/b.ts?x=1|200|1000|0.500|STALE\n", format).requests
    let request = try #require(read.first)
    #expect(request.begin == 1_797_015_900_500_000)
    #expect(request.bytes == 1000 && request.cache == .miss && request.duration == 500_000)
  }

  @Test("JSON lines are described by the keys that nginx writes")
  func keyMap() throws {
    let format = try LineFormat(notation: #"{"when": "$msec", "what": "$request_uri", "n": $body_bytes_sent}"#)
    let read = try Self.read(
      #"{"n": 12, "other": {"a": [1, "}"]}, "when": "1797015901.5", "what": "/a"}"# + "\n", format)
    #expect(read.requests.first?.begin == 1_797_015_901_500_000)
    #expect(read.requests.first?.bytes == 12)
  }

  @Test(
    "a format that cannot work is refused with its reason",
    arguments: [
      ("$remote_addr $status", "no URL field"), ("$request", "no time"), ("no variables", "no variables"),
      ("$remote_addr$request $msec", "no separator between"),
    ])
  func refused(notation: String, reason: String) {
    do {
      _ = try LineFormat(notation: notation)
      Issue.record("accepted")
    } catch { #expect("\(error)".contains(reason), "\(error)") }
  }

  private static func line(_ second: Int, _ object: Int) -> String {
    "10.0.0.\(second % 200) - - [11/Dec/2026:20:05:\(second % 60 < 10 ? "0" : "")\(second % 60) +0100] "
      + "\"GET /v/\(object).ts HTTP/1.1\" 200 \(1000 + object) \"-\" \"Mozilla/5.0\""
  }

  @Test("garbage, other formats and binary data are left out and counted, the rest is used")
  func garbage() throws {
    var bytes: [UInt8] = []
    for index in 0..<1000 {
      bytes += Array(Self.line(index, index).utf8)
      bytes.append(0x0A)
      if index % 10 == 5 { bytes += [0, 255, 0x16, 3, 1, UInt8(index % 10), 0x22, 0x5C, 0x0A] }
      if index % 100 == 50 { bytes += Array("1797015901.137 10.0.0.3 \"GET /x HTTP/1.1\" 200 2\n".utf8) }
      if index % 100 == 60 { bytes += Array((Self.line(index, index).prefix(70) + "\n").utf8) }
    }
    let read = try Self.read(bytes: bytes)
    #expect(read.requests.count == 1000)
    #expect(read.leftOut.count == 1 && read.leftOut[0].hasPrefix("120 lines skipped, not readable: "))
  }

  @Test("what one format finds in a line is not looked for in lines of another")
  func changedFormat() throws {
    let combined = (0..<10).map { Self.line($0, $0) }
    // A common line ends where the agent of a combined one begins.
    let common = combined.map { $0.replacing(" \"-\" \"Mozilla/5.0\"", with: "") }
    let read = try Self.read((combined + common + common).joined(separator: "\n") + "\n")
    #expect(read.requests.count == 30 && read.leftOut.isEmpty)
    // Clients are told apart by address and agent.
    #expect(Set(read.requests.map(\.client)).count == 20)
    #expect(read.requests[10..<20].map(\.client) == read.requests[20...].map(\.client))
  }

  @Test(
    "whole numbers are seconds, milliseconds, microseconds or nanoseconds by their digits",
    arguments: ["1797015901", "1797015901000", "1797015901000000", "1797015901000000000"])
  func wholeTimes(time: String) throws {
    let read = try Self.read("\(time) 10.0.0.1 \"GET /a/b.ts HTTP/1.1\" 200 1000\n")
    #expect(read.requests.map(\.begin) == [1_797_015_901_000_000])
  }

  @Test(
    "a new cache is known by its misses, whatever server writes them", arguments: ["MISS", "cs=MISS", "TCP_MISS/200"])
  func misses(word: String) throws {
    let lines = (0..<20).map { "17970159\($0 + 10).100 10.0.0.1 \"GET /a/\($0).m4s HTTP/1.1\" 200 1000 \(word)" }
    let read = try Self.read(lines.joined(separator: "\n") + "\n").requests
    #expect(read.count == 20 && read.allSatisfy { $0.cache == .miss })
  }

  @Test("a log without a line of the format that was given is refused")
  func otherFormat() throws {
    let format = try LineFormat(notation: "$msec|$request_uri|$body_bytes_sent")
    let error = #expect(throws: InputError.self) { try Self.read(Self.line(1, 1) + "\n", format) }
    #expect(error?.description.contains("none of its 1 lines") == true)
  }

  @Test("a quote inside of a field does not end it, as Apache and nginx write it")
  func quotes() throws {
    let text = #"10.0.0.1 - - [11/Dec/2026:20:05:01 +0100] "GET /a\"b HTTP/1.1" 200 5 "-" "a \x22quoted\x22 \\""# + "\n"
    #expect(try Self.read(text).requests.first?.bytes == 5)
  }

  @Test("text that is no log is refused, and the message says how to give a format")
  func noLog() {
    do {
      _ = try Self.read("Dear reader,\nthis is a letter.\n")
      Issue.record("accepted")
    } catch { #expect("\(error)".contains("--log-format"), "\(error)") }
  }

  @Test("a pattern of addresses names title, rendition and segment")
  func patterns() throws {
    let pattern = try AddressPattern("/vod/{title}/{rendition}/seg-{segment}.m4s")
    #expect(pattern.text == "/vod/{title}/{rendition}/seg-{segment}.m4s")
    #expect(throws: InputError.self) { try AddressPattern("/vod/{film}/x") }
    #expect(throws: InputError.self) { try AddressPattern("/vod/{title}{segment}") }
    #expect(throws: InputError.self) { try AddressPattern("/vod/{rendition}/x") }
  }

  @Test("what a clock stamped that was wrong for a moment is left out and counted, other days of a log are not")
  func clock() throws {
    func line(_ day: Int, _ second: Int) -> String {
      "10.0.0.1 - - [\(day)/Dec/2026:20:05:\(second + 10) +0100] \"GET /vod/a/720p/seg-\(second).ts HTTP/1.1\" 200 99 \"-\" \"x\"\n"
    }
    let text = (0..<100).map { $0 == 50 ? line(28, 0) : line($0 < 50 ? 11 : 18, $0 % 50) }.joined()
    let path = FileManager.default.temporaryDirectory.path + "/log-\(UUID().uuidString)"
    try Data(text.utf8).write(to: URL(fileURLWithPath: path))
    defer { try? FileManager.default.removeItem(atPath: path) }
    var log = ViewingLog()
    try log.read(path, site: "a")
    let content = log.finish()
    #expect(content.requests.count == 99)
    #expect(content.leftOut.contains { $0.hasPrefix("1 lines skipped, far from the others in time") })
  }

  @Test(
    "titles are told from rungs where there are fewer of them",
    arguments: [
      ("/vod/{title}/{rendition}/seg-{segment}.m4s", ["premiere"], ["240p", "720p", "1080p", "audio"]),
      ("/hls/{title}/{rendition}/{segment}.ts", ["f89703fb8e", "64c531cb3e"], ["v0", "v1", "v2", "v3", "a1"]),
      ("/{rendition}/{title}/{segment}.ts", ["news", "sport"], ["400k", "1200k", "5800k"]),
    ])
  func fewTitles(pattern: String, titles: [String], rungs: [String]) throws {
    var text = ""
    for (client, title) in titles.enumerated() {
      for second in 0..<60 {
        // A player stays with a rung for a while.
        let address = pattern.replacing("{title}", with: title).replacing("{segment}", with: "\(second + 100)")
          .replacing("{rendition}", with: rungs[second * rungs.count / 60])
        text += "10.0.0.\(client) - - [11/Dec/2026:20:05:\(second < 10 ? "0" : "")\(second) +0100] "
        text += "\"GET \(address) HTTP/1.1\" 200 \(1000 + second) \"-\" \"Mozilla/5.0\"\n"
      }
    }
    let path = FileManager.default.temporaryDirectory.path + "/log-\(UUID().uuidString)"
    try Data(text.utf8).write(to: URL(fileURLWithPath: path))
    defer { try? FileManager.default.removeItem(atPath: path) }
    var reader = AccessLogReader()
    var learner = AddressLearner()
    try reader.read(path) { learner.note($0) }
    #expect(learner.addresses(of: reader.objects).patterns.map(\.text) == [pattern])
  }
}
