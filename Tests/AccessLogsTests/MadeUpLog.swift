import AccessLogs
import Synchronization
import TextFormats

/// A made-up log whose truth is known: 24 viewings of 8 titles in 3 rungs, on lines of 20 Mbit/s.
enum MadeUpLog {
  struct Request {
    var viewer: Int
    var title: Int
    /// -1 for audio.
    var rung: Int
    var segment: Int
    /// Milliseconds since 1970.
    var begin: Int
    var isHit = false

    var bytes: Int { size(of: segment) }
    /// Where the segment stands in a file of the whole rendition.
    var offset: Int { (1..<segment).reduce(2000) { $0 + size(of: $1) } }
    var took: Int { 1 + bytes * 8 / 20_000 }
    var end: Int { begin + took }
    var ip: String { "198.51.100.\(viewer + 1)" }
    var name: String { "film-" + String(repeating: Character(Unicode.Scalar(UInt8(97 + title))), count: 3) }
    var kbps: Int { rung < 0 ? 128 : [700, 1400, 2800][rung] }
    var track: String { rung < 0 ? "audio" : ["360p", "480p", "720p"][rung] }
    var url: String { "/vod/\(name)/\(track)/seg-\(segment).m4s" }
    var line: String { "GET \(url) HTTP/1.1" }
    /// 32 hexadecimal digits that belong to the viewer.
    var token: String { String(repeating: "a\(viewer % 10)f\(viewer / 10)", count: 8) }

    func word(_ hit: String = "HIT", _ miss: String = "MISS") -> String { isHit ? hit : miss }

    private func size(of segment: Int) -> Int {
      let variation = (title * 7919 + segment * 104_729) % 100
      return rung < 0 ? 64_000 + variation : kbps * (450 + variation)
    }
  }

  static let agent = "Mozilla/5.0 (X11; Linux x86_64) Firefox/145.0"

  /// In the order of their end, as a server writes them.
  static let requests: [Request] = {
    var all: [Request] = []
    for viewer in 0..<24 {
      for segment in 1...32 {
        let begin = 1_797_102_000_000 + viewer * 7013 + segment * 4000
        let rung = (viewer / 3 + (segment <= 16 ? 0 : 1)) % 3
        all.append(Request(viewer: viewer, title: viewer % 8, rung: -1, segment: segment, begin: begin))
        all.append(Request(viewer: viewer, title: viewer % 8, rung: rung, segment: segment, begin: begin + 40))
      }
    }
    all.sort { $0.begin < $1.begin }
    var seen: Set<String> = []
    for index in all.indices { all[index].isHit = !seen.insert(all[index].url).inserted }
    return all.sorted { $0.end < $1.end }
  }()

  static let objects = Set(requests.map(\.url)).count

  static func text(header: String? = nil, _ line: (Request) -> String) -> String {
    ((header.map { [$0] } ?? []) + requests.map(line)).joined(separator: "\n") + "\n"
  }

  /// A log in nginx's notation with other addresses.
  static func addressed(_ address: (Request) -> String) -> String {
    text(header: nil) {
      "\(seconds($0.end)) \($0.ip) \"GET \(address($0)) HTTP/1.1\" 200 \($0.bytes) \(seconds($0.took)) \($0.word())"
    }
  }

  static func seconds(_ milliseconds: Int) -> String {
    "\(milliseconds / 1000).\("00\(milliseconds % 1000)".suffix(3))"
  }
  static func iso(_ milliseconds: Int) -> String { DateText.isoText(microseconds: Int64(milliseconds) * 1000) }
  static func clock(_ milliseconds: Int) -> String { String(iso(milliseconds).dropFirst(11).prefix(8)) }
  static func local(_ milliseconds: Int) -> String { "12/Dec/2026:\(clock(milliseconds)) +0000" }

  static func combined(_ request: Request, at time: Int? = nil) -> String {
    "\(request.ip) - - [\(local(time ?? request.end))] \"\(request.line)\" 200 \(request.bytes) \"-\" \"\(agent)\""
  }

  // MARK: Reading

  struct Reading {
    var requests: [LoggedRequest] = []
    var objects: LoggedObjects
    var leftOut: [String]
    var report: LogReport
    var warnings: [String]
  }

  static func options(format: String? = nil, columns: String? = nil, key: String? = nil) throws -> LogOptions {
    var options = LogOptions(format: try format.map { try LineFormat(notation: $0) })
    options.columns = try columns.map { try LogColumns($0) }
    options.key = try key.map { try CacheKeyChoice($0) }
    return options
  }

  static func read(_ text: String, _ options: LogOptions = LogOptions()) throws -> Reading {
    var reader = AccessLogReader(options)
    var requests: [LoggedRequest] = []
    let warnings = Warnings()
    try InputWarnings.handling(with: { warning in warnings.texts.withLock { $0.append(warning.description) } }) {
      try reader.read(TextInput(bytes: Array(text.utf8), source: "log")) { requests.append(copy $0) }
      reader.leftOut.warnOfLargeShares(source: "log")
    }
    return Reading(
      requests: requests, objects: reader.objects, leftOut: reader.leftOut.texts, report: reader.report,
      warnings: warnings.texts.withLock { $0 })
  }

  static func viewing(_ texts: String...) throws -> ViewingLog.Content {
    var log = ViewingLog()
    for text in texts { try log.read(TextInput(bytes: Array(text.utf8), source: "log"), site: "a") }
    return log.finish()
  }

  final class Warnings: Sendable {
    let texts = Mutex<[String]>([])
  }
}
