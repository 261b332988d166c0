@testable import AccessLogs
@testable import LogRequests
import Foundation
import Synchronization
import Testing
import TextFormats

private typealias Log = MadeUpLog

@Suite("Guesses are tested against the log")
struct EvidenceTests {
  private static func tail(_ request: Log.Request) -> String { String(Log.combined(request).drop { $0 != "[" }) }

  private static func json(_ request: Log.Request, _ more: String) -> String {
    #"{"time":\#(request.begin),"client":"\#(request.ip)","uri":"\#(request.url)","bytes":\#(request.bytes),\#(more)}"#
  }

  static let spellings = [
    Spelling("behind more proxies than viewers", []) {
      "10.0.0.\($0.segment + $0.viewer) - - \(tail($0)) \"\($0.ip)\""
    },
    Spelling("a virtual host before the client", []) {
      "v.example \($0.ip) - - [\(Log.local($0.begin))] \"\($0.line)\" 200 \($0.bytes)"
    },
    Spelling("the cache status as the user", [.cache]) { "\($0.ip) - \($0.word()) \(tail($0))" },
    Spelling("ua is the upstream", [.cache]) {
      "\(Log.combined($0)) ua=\"\($0.word("-", "10.2.0.5:80"))\" cs=\($0.word())"
    },
    Spelling("the request's bytes come first", [.exactBegin]) {
      #"{"ts":\#($0.begin),"source":{"ip":"\#($0.ip)"},"url":"\#($0.url)","#
        + #""http":{"request":{"bytes":380},"response":{"body":{"bytes":\#($0.bytes)}}}}"#
    },
    Spelling("a counter is called size", [.exactBegin]) {
      #"{"ts":\#($0.begin),"who":"\#($0.ip)","url":"\#($0.url)","size":\#($0.begin % 9_000_000),"tx":\#($0.bytes)}"#
    },
    Spelling("an unnamed size with thousands separators", [.exactBegin], header: "ts,ip,url,status,rx,tx") {
      let digits = "\($0.bytes)"
      let size = [digits.dropLast(6), digits.dropLast(3).suffix(3), digits.suffix(3)].filter { !$0.isEmpty }
      return "\($0.begin),\($0.ip),\($0.url),200,380,\"\(size.joined(separator: ","))\""
    },
    Spelling("Akamai's W3C", [], header: "#Fields: date time cs-ip cs-uri sc-status sc-bytes") {
      "2026-12-12\t\(Log.clock($0.end))\t\($0.ip)\t\($0.url)\t200\t\($0.bytes)"
    },
    Spelling("a request without a protocol", [.cache]) {
      "[\(Log.local($0.end))] \($0.ip) \"GET http://v.example\($0.url)\" 200 380 \($0.bytes) \($0.word())"
    },
    Spelling("a time of digits only", [.cache]) {
      "20261212\(Log.clock($0.end).filter(\.isNumber)) \($0.ip) \($0.url) \($0.bytes) 200 \"\(Log.agent), b\" \($0.word())"
    },
    Spelling("fractional sizes", [.cache, .exactBegin]) {
      json($0, #""cache":"\#($0.word())""#).replacing(",\"cache", with: ".25,\"cache")
    },
    Spelling("a hit in a regional cache", [.cache, .exactBegin]) {
      json($0, #""cache":"\#($0.word("TCP_HIT", "TCP_REMOTE_HIT"))""#)
    },
    Spelling("Cache-Status with a key", [.cache, .exactBegin]) {
      json($0, #""cache_status":"Mission; \#($0.word("hit", "fwd=uri-miss")); key=GET-/miss,pass""#)
    },
    Spelling("the lines of a shield", [.cache, .exactBegin]) {
      ($0.isHit ? "" : json($0, #""cache":"MISS","fastly_is_edge":false"#) + "\n")
        + json($0, #""cache":"\#($0.word())","fastly_is_edge":true"#)
    },
  ]

  @Test("the consistent reading is taken", arguments: spellings)
  func reading(spelling: Spelling) throws { try spelling.check() }

  @Test("a token is left out of the key, however short", arguments: [4, 10])
  func token(digits: Int) throws {
    let read = try Log.read(Log.addressed { "/s/\($0.token.prefix(digits))\($0.url)" })
    #expect(read.objects.count == Log.objects && read.warnings == [])
  }

  @Test("a directory that does not change the bit rate is no rendition")
  func mirror() throws {
    let log = try Log.viewing(
      Log.addressed { "/vod/\($0.name)/\(["east", "west"][$0.viewer / 8 % 2])/\($0.track)/seg-\($0.segment).m4s" })
    let rungs = Set(log.addresses.entries.filter { $0.kind == .video }.map(\.rendition))
    #expect(rungs.count == 3, "\(log.addresses.renditions)")
  }

  @Test("a server that changes during a viewing is no site, and one that does not is")
  func sites() throws {
    func sites(_ server: @escaping (Log.Request) -> Int) throws -> Int {
      Set(try Log.read(Log.text { Self.json($0, #""server":"s\#(server($0))""#) }).requests.map(\.site)).count
    }
    #expect(try sites { $0.segment % 2 } == 1 && sites { $0.viewer % 2 } == 2)
  }

  @Test("the sample comes from the whole file")
  func wholeFile() throws {
    // More than the sample holds, and without a forwarded address, before the viewers come.
    let check =
      "10.0.0.1 - - [12/Dec/2026:18:00:00 +0000] \"GET /up HTTP/1.1\" 200 2 \"-\" \"\(String(repeating: "x", count: 900))\" \"-\"\n"
    let viewers = Log.text { "10.0.0.1 - - \(Self.tail($0)) \"\($0.ip)\"" }
    let path = FileManager.default.temporaryDirectory.appendingPathComponent("simrun-\(UUID().uuidString).log").path
    defer { try? FileManager.default.removeItem(atPath: path) }
    try (String(repeating: check, count: 26_000) + viewers).write(toFile: path, atomically: false, encoding: .utf8)
    var reader = AccessLogReader()
    var clients: Set<Int32> = []
    try reader.read(path) { clients.insert($0.client) }
    #expect(clients.count == 1 + 24)
  }

  /// The warnings of reading a log for its viewers.
  private func warnings(_ line: (Log.Request) -> String) throws -> String {
    let (text, found) = (Log.text(line), Log.Warnings())
    try InputWarnings.handling(with: { warning in found.texts.withLock { $0.append(warning.description) } }) {
      let log = try Log.viewing(text)
      SessionChecks(log, ViewingSessions(log)).warn(source: InputPlace(source: "log"))
    }
    return found.texts.withLock { $0.joined(separator: "\n") }
  }

  @Test("an inconsistent reading, or one of two, gets a warning that names the option")
  func doubts() throws {
    func changed(_ request: Log.Request, ip: String) -> String { Log.combined(request).replacing(request.ip, with: ip) }
    #expect(try warnings { Log.combined($0) } == "")
    #expect(try warnings { changed($0, ip: "198.51.\($0.viewer).0") }.contains("anonymised"))
    #expect(
      try warnings { changed($0, ip: "10.0.0.\($0.viewer % 8 + 1)") }.contains(
        "several viewers behind one client address"))
    #expect(
      try warnings { changed($0, ip: "10.0.\($0.segment / 10).\($0.viewer + 1)") }.contains("changes during a viewing"))
    #expect(try warnings { Log.combined($0) + ($0.isHit ? "" : "\n" + Log.combined($0)) }.contains("logged twice"))
    #expect(
      try warnings { Log.combined($0).replacing(" \($0.bytes) ", with: " \($0.begin % 9_000_000) ") }.contains(
        "--columns bytes="))
    #expect(
      try warnings { Self.json($0, #""cache":"\#($0.segment % 2 == 0 ? "HIT" : "MISS")""#) }.contains(
        "not this cache's status"))
    let two = try warnings { Self.json($0, #""a":"\#($0.word())","b":"\#($0.segment % 2 == 0 ? $0.word() : "MISS")""#) }
    #expect(two.contains("--columns cache=a or --columns cache=b"), "\(two)")
  }

  @Test(
    "the notations of Envoy and HAProxy are read with long names and sample fetches",
    arguments: [
      "%START_TIME% %DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT% %REQUEST_HEADER(X-ENVOY-ORIGINAL-PATH?:PATH)% %BYTES_SENT%",
      "%START_TIME% %REQ(X-FORWARDED-FOR)% %REQ_WITHOUT_QUERY(:PATH)% %BYTES_SENT%",
      "%Ts.%ms %[src] %[capture.req.uri] %B",
    ])
  func notation(format: String) throws {
    try Spelling("", [.exactBegin]) { "\(Log.seconds($0.begin)) \($0.ip) \($0.url) \($0.bytes)" }.check(
      Log.options(format: format))
  }

  @Test("a URL pattern matches paths that are logged without their first slash")
  func slash() throws {
    var log = ViewingLog()
    try log.read(
      TextInput(bytes: Array(Log.text { Self.json($0, "\"a\":1").replacing("/vod", with: "vod") }.utf8), source: "log"),
      site: "a")
    let content = log.finish(patterns: [try AddressPattern("/vod/{title}/{rendition}/seg-{segment}.m4s")])
    #expect(ViewingSessions(content).sessions.count == 24)
  }

  @Test("a refusal names the field that failed")
  func refusal() throws {
    func refusal(_ text: String, format: String? = nil) -> String {
      #expect(throws: InputError.self) { try Log.read(text, Log.options(format: format)) }?.description ?? ""
    }
    let format = "$msec $remote_addr $request_uri $body_bytes_sent"
    #expect(
      refusal("1797102000.000 10.0.0.1 /a.ts many\n", format: format).contains(
        "$body_bytes_sent) has 'many', which is no size"))
    #expect(refusal("1797102000.000 10.0.0.1\n", format: format).contains("$remote_addr"))
    #expect(refusal(Log.text { Log.combined($0).replacing("Dec", with: "Dez.") }).contains("$time_local has '12/Dez."))
  }
}
