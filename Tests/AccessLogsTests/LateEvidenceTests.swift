import AccessLogs
import Testing

private typealias Log = MadeUpLog

@Suite("LTSV, late hits and episodes")
struct LateEvidenceTests {
  @Test("LTSV is read whatever the order of its labels")
  func ltsv() throws {
    try Spelling("LTSV", [.duration, .cache]) { request in
      let fields = [
        "time:[\(Log.local(request.end))]", "host:\(request.ip)", "forwardedfor:-", "req:\(request.line)", "status:200",
        "size:\(request.bytes)", "ua:\(Log.agent)", "reqtime:\(Log.seconds(request.took))", "cache:\(request.word())",
        "vhost:a.example",
      ]
      return (request.segment % 2 == 0 ? fields : fields.reversed()).joined(separator: "\t")
    }.check()
  }

  @Test("HAProxy's requests before a late hit are misses, also in an earlier file", arguments: [700, 1500, 9999])
  func haproxy(firstHit: Int) throws {
    let hits = Log.requests.indices.map { $0 >= firstHit && Log.requests[$0].isHit }
    let lines = zip(Log.requests, hits).map { request, isHit in
      "\(request.ip):4000 [12/Dec/2026:\(Log.iso(request.begin).dropFirst(11).dropLast())] v o/\(isHit ? "<CACHE>" : "s1") "
        + "0/0/0/1/\(request.took) 200 \(request.bytes) - - ---- 9/9/1/1/0 0/0 \"\(request.line)\"\n"
    }
    let answers = try Log.viewing(lines[..<1000].joined(), lines[1000...].joined()).requests.map(\.answer)
    let count = hits.count { $0 }
    #expect(answers.count { $0 == .hit } == count && (count > 0) == (firstHit < 9999))
    #expect(answers.count { $0 == .miss } == (count > 0 ? lines.count - count : 0))
  }

  @Test("an episode's number belongs to its show", arguments: [2, 4], ["10", "s01e0", "season-1/"])
  func episodes(shows: Int, prefix: String) throws {
    let names = ["harbour", "desert", "valley", "tower"]
    let log = try Log.viewing(
      Log.addressed {
        "/vod/\(names[$0.title % shows])/\(prefix)\($0.title / shows + 1)/\($0.track)/seg-\($0.segment).m4s"
      })
    #expect(log.addresses.titles.count == 8 && log.addresses.titles.contains("desert/\(prefix)1"))
    #expect(log.addresses.renditions.sorted() == ["360p", "480p", "720p", "audio"])
  }

  @Test("a numbered title is the same in each packaging")
  func packagings() throws {
    let log = try Log.viewing(
      Log.addressed { "/vod/\($0.viewer < 12 ? "hls" : "dash")/10\($0.title)/\($0.track)/seg-\($0.segment).m4s" })
    #expect(log.addresses.titles.count == 8)
  }
}
