@testable import AccessLogs
@testable import LogRequests
import Testing

private typealias Log = MadeUpLog

@Suite("Objects as a cache sees them")
struct ObjectTests {
  struct Addresses: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let address: @Sendable (MadeUpLog.Request) -> String

    init(_ name: String, address: @escaping @Sendable (MadeUpLog.Request) -> String) {
      (testDescription, self.address) = (name, address)
    }
  }

  private func check(_ log: ViewingLog.Content) {
    let told = Comment(
      rawValue: "\(log.addresses.patterns.map(\.text)) \(log.addresses.renditions) \(log.report.summary)")
    let sessions = ViewingSessions(log).sessions
    let video = log.addresses.entries.filter { $0.kind == .video }
    #expect(log.objects.count == Log.objects, told)
    #expect(log.addresses.titles.count == 8 && Set(video.map(\.rendition)).count == 3, told)
    #expect(video.count == Set(Log.requests.filter { $0.rung >= 0 }.map(\.url)).count, told)
    #expect(sessions.count == 24 && sessions.allSatisfy { $0.fetchedSegments == 32 && $0.jumps.isEmpty }, told)
  }

  @Test(
    "objects, titles, rungs and segments are those that were watched",
    arguments: [
      Addresses("plain") { $0.url },
      Addresses("a host a title") { "https://\($0.name).example.com/vod/main/\($0.track)/seg-\($0.segment).m4s" },
      Addresses("one host in several spellings") {
        ($0.viewer % 3 == 0 ? "http://A.example:80" : "http://a.example") + $0.url
      },
      Addresses("the segment in the query") {
        "/vod/\($0.name)/segment.m4s?track=\($0.track)&n=\($0.segment)&zq=\($0.token)"
      },
      Addresses("everything in the query") { "/get?film=\($0.name)&track=\($0.track)&n=\($0.segment)" },
      Addresses("a known token in the query") {
        $0.url + "?Expires=\(1_797_200_000 + $0.viewer)&Signature=\($0.token)&v=2"
      },
      Addresses("an unknown token in the query") { $0.url + "?st=\($0.token)&e=\(1_797_200_000 + $0.viewer / 6)" },
      Addresses("Akamai's token") {
        "/vod/\($0.name)/hdntl=exp=1~acl=/*~hmac=\($0.token)/\($0.track)/seg-\($0.segment).m4s"
      },
      Addresses("an unknown token in the path") { "/s/\($0.token)/\(1_797_200_000 + $0.viewer)" + $0.url },
      Addresses("titles that look like tokens") {
        "/vod/\(String(repeating: "b\($0.title)", count: 12))/\($0.track)/\($0.segment).ts"
      },
      Addresses("Wowza") {
        "/vod/smil:\($0.name).smil/media_w\(1_000_000 + $0.viewer)_b\($0.kbps)000_\($0.segment).ts"
      },
      Addresses("Smooth Streaming") {
        "/\($0.name).ism/QualityLevels(\($0.kbps * 1000 - $0.title))/Fragments(\($0.rung < 0 ? "audio" : "video")=\($0.segment * 40_000_000))"
      },
      Addresses("CMAF") {
        "/cmaf/\($0.name)/\($0.name)_" + ($0.rung < 0 ? "aac_\($0.segment).cmfa" : "\($0.kbps)_\($0.segment).cmfv")
      },
      Addresses("measured bit rates") {
        "/\($0.name).ism/\($0.name)-\($0.rung < 0 ? "audio" : "video")=\($0.kbps * 1000 - 1000 * $0.title)-\($0.segment * 2400).dash"
      },
      Addresses("per-title bit rates as directories") {
        "/vod/\($0.name)/\($0.rung < 0 ? "audio" : "\($0.kbps * (700 + 97 * $0.title))")/seg-\($0.segment).m4s"
      },
      Addresses("a file a rung") { "/hls/\($0.name)_\($0.track).mp4/seg-\($0.segment)-v1.ts" },
    ])
  func addresses(_ spelling: Addresses) throws { check(try Log.viewing(Log.addressed(spelling.address))) }

  private func ranges(logged: Bool) -> String {
    Log.text(header: "#Fields: date time c-ip cs-uri-stem sc-status sc-bytes sc-range-start sc-range-end") {
      "2026-12-12 \(Log.clock($0.begin)) \($0.ip) /vod/\($0.name)/\($0.track).mp4 206 \($0.bytes + 420) "
        + (logged ? "\($0.offset) \($0.offset + $0.bytes - 1)" : "- -")
    }
  }

  @Test("ranges of one file are segments, without the bytes of the headers")
  func byteRanges() throws {
    let log = try Log.viewing(ranges(logged: true))
    check(log)
    #expect(Set(log.objects.bytes) == Set(Log.requests.map { Int64($0.bytes) }))
  }

  @Test("parts without their ranges are noticed")
  func missingRanges() throws {
    let read = try Log.read(ranges(logged: false))
    #expect(read.report.lacksRanges && read.warnings.contains { $0.contains("$http_range") })
  }

  @Test("a range counts only as far as it was served")
  func servedRanges() throws {
    let options = try Log.options(format: "$msec $uri $status $body_bytes_sent $http_range")
    #expect(try Log.read("1797015600.000 /a 200 3000000 bytes=2000000-", options).objects.bytes == [3_000_000])
    #expect(try Log.read("1797015600.000 /a 206 500000 bytes=2000000-2999999", options).objects.bytes == [500_000])
    #expect(try Log.read("1797015600.000 /a 206 500 bytes=2000000-2001233", options).objects.bytes == [1234])
  }

  @Test("--cache-key overrides what belongs to the key")
  func givenKey() throws {
    let text = Log.addressed({ "http://h\($0.viewer / 8).example/u\($0.viewer)\($0.url)?token=\($0.viewer)&v=1" })
    #expect(try Log.read(text, Log.options(key: "path,?v,skip=1")).objects.count == Log.objects)
    #expect(try Log.read(text, Log.options(key: "query,skip=1")).objects.count == Log.requests.count)
    #expect(try Log.read(text, Log.options(key: "host,skip=1")).objects.count == Log.requests.count)
  }

  @Test("lines may come in any order, and empty files among the others")
  func order() throws {
    let lines = Log.text { Log.combined($0) }.split(separator: "\n")
    check(try Log.viewing("", lines.reversed().joined(separator: "\n"), "#Version: 1.0\n"))
    let exact = Log.addressed(\.url).split(separator: "\n")
    check(try Log.viewing(exact.indices.map { exact[$0 * 769 % exact.count] }.joined(separator: "\n")))
  }

  @Test(
    "players are no programs, whatever their devices are called",
    arguments: [
      ("Dalvik/2.1.0 (Linux; U; Android 13; CUBOT KingKong 9)", false), ("HealthTV/2.1", false),
      ("Mozilla/5.0 (Linux; Android 10; CUBOT_X30) Chrome/120.0 Mobile", false), ("Scandinavia Play/3", false),
      ("Mozilla/5.0 (SMART-TV; Linux; Tizen 6.0) Smart Monitor", false), ("kube-probe/1.29", true),
      ("Mozilla/5.0 (Linux; Android 6.0.1; Nexus 5X) Chrome/99 (compatible; Googlebot/2.1)", true),
      ("ELB-HealthChecker/2.0", true), ("curl/8.5.0", true), ("python-requests/2.31", true),
    ])
  func programs(agent: String, isProgram: Bool) throws {
    let line = Log.combined(Log.requests[0]).replacing(Log.agent, with: agent)
    #expect(try Log.read(line).requests.map(\.isProgram) == [isProgram])
  }
}
