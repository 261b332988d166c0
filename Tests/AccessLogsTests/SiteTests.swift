import AccessLogs
import Foundation
import Testing

@Suite("Whose log it is")
struct SiteTests {
  /// The sites of logs with a few requests each.
  private func sites(_ paths: [String], _ line: (Int, Int) -> String) throws -> (names: [String], byLog: [String]) {
    let folder = FileManager.default.temporaryDirectory.path + "/logs-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    var log = ViewingLog()
    for (number, path) in paths.enumerated() {
      let path = "\(folder)/\(path)"
      try FileManager.default.createDirectory(
        atPath: (path as NSString).deletingLastPathComponent, withIntermediateDirectories: true)
      try (0..<60).map { line(number, $0) + "\n" }.joined().write(toFile: path, atomically: true, encoding: .utf8)
      try log.read(path, site: nil)
    }
    let content = log.finish()
    // The size of a request tells its log.
    let byLog = paths.indices.map { number in
      Set(content.requests.filter { $0.bytes == Int64(1000 + number) }.map { content.sites[Int($0.site)] })
        .sorted().joined(separator: " and ")
    }
    return (content.sites, byLog)
  }

  private static let cases: [([String], [String])] = [
    (["muc1.log", "ber2.log"], ["muc1", "ber2"]),
    (["access.log"], ["access"]),
    (["10.0.0.1.log", "10.0.0.2.log"], ["10.0.0.1", "10.0.0.2"]),
    (["muc1/access.log", "ham1/access.log"], ["muc1", "ham1"]),
    (["muc1/nginx/access.log", "muc1/nginx/access.log.1", "ham1/nginx/access.log"], ["muc1", "muc1", "ham1"]),
    (["access.muc1.log", "access.ham1.log"], ["muc1", "ham1"]),
    (
      ["muc1.access.log-2026112017", "muc1.access.log-2026112018", "ham1.access.log-2026112017"],
      ["muc1", "muc1", "ham1"]
    ),
    (["access-2026-11-20-17.log", "access-2026-11-20-18.log"], ["access", "access"]),
    (["2026-11-20/muc1.log", "2026-11-21/muc1.log", "2026-11-21/ber2.log"], ["muc1", "muc1", "ber2"]),
    (["muc/edge1.log", "muc/edge2.log", "ham/edge1.log"], ["muc-edge1", "muc-edge2", "ham-edge1"]),
  ]

  @Test("a site is named by what tells its logs from those of others; parts of one log are one site", arguments: cases)
  func paths(paths: [String], names: [String]) throws {
    let found = try sites(paths) { log, second in
      "10.0.\(log).1 - - [11/Dec/2026:20:\(log + 10):\(second / 10)\(second % 10) +0100] "
        + "\"GET /vod/a/720p/seg-\(second).ts HTTP/1.1\" 200 \(1000 + log) \"-\" \"x\""
    }
    #expect(found.byLog == names)
    #expect(Set(found.names) == Set(names) && found.names.count == Set(names).count)
  }

  @Test("Fastly's servers of a data centre are one site")
  func servers() throws {
    let found = try sites(["fastly.json", "more.json"]) { log, second in
      let server = log == 0 ? "cache-fra-eddf823000\(second % 7)-FRA" : "cache-hel1410025-HEL"
      return
        "{\"timestamp\": \"2026-11-20T17:1\(log):\(second / 10)\(second % 10)+0000\", \"client_ip\": \"10.1.36.\(log)\", "
        + "\"url\": \"/v/t/720p/\(second).ts\", \"request_method\": \"GET\", \"response_state\": \"HIT\", "
        + "\"response_status\": 200, \"response_body_size\": \(1000 + log), \"fastly_server\": \"\(server)\"}"
    }
    #expect(found.names == ["FRA", "HEL"])
    #expect(found.byLog == ["FRA", "HEL"])
  }
}
