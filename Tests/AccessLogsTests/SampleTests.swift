@testable import AccessLogs
@testable import LogRequests
import TestTiers
import Testing

@Suite("The same requests in seventeen ways of writing")
struct SampleTests {
  static let samples = [
    "ats-extended2.path.log", "ats-squid.dash-time.log", "cloudfront.hls-token.tsv", "cloudfront.one-file-ranges.tsv",
    "combined.hls-token-cmcd.log", "combined.hls-token.log", "combined.path.log", "datastream2.hls-token.jsonl",
    "datastream2.one-file-ranges.jsonl", "fastly.dash-number.jsonl", "nginx-custom.dash-number.log",
    "nginx-custom.dash-time.log", "nginx-custom.hls-token.log", "nginx-custom.one-file-ranges.log",
    "nginx-custom.path-cmcd.log", "nginx-custom.path.log", "varnishncsa.dash-number.log",
  ]

  @Test("lines, sizes, hits, titles, renditions and segments are those that were written", .long, arguments: samples)
  func slowTierSample(name: String) throws {
    var reader = AccessLogReader()
    var learner = AddressLearner()
    var read: [LoggedRequest] = []
    try reader.read(ReferenceLogs.folder + "samples/" + name + ".gz") { request in
      read.append(copy request)
      learner.note(request)
    }
    let addresses = learner.addresses(of: reader.objects)
    let truth = ReferenceLogs.requests.filter { $0.status != 400 && !$0.kind.isEmpty }
    #expect(read.count == truth.count, "\(reader.leftOut.texts)")
    guard read.count == truth.count else { return }
    var titles = Pairing()
    var renditions = Pairing()
    var clients = Pairing()
    var offsets: [Int: Int] = [:]
    var wrong: [String: Int] = [:]
    let tellsHits = !name.hasPrefix("combined")
    let header: Int64 = name.hasPrefix("cloudfront") ? 420 : name.hasPrefix("ats-squid") ? 320 : 0
    for (request, row) in zip(read, truth) {
      func check(_ what: String, _ isRight: Bool) { if !isRight { wrong[what, default: 0] += 1 } }
      check("bytes", request.bytes == row.sentBytes + header)
      check("begin", abs(Double(request.begin) / 1e6 - row.begin) <= (name.contains("nginx-custom") ? 0.0015 : 16))
      if tellsHits && row.kind != "other" && row.status != 404 {
        check("cache", (request.cache == .hit) == (row.cache == "HIT"))
      }
      clients.add("\(request.client)", row.client, isLoose: true)
      let entry = addresses.entries[Int(request.object)]
      let kinds: [String: MediaKind] = [
        "video": .video, "audio": .audio, "init": .initialisation, "manifest": .manifest,
      ]
      if !(row.kind == "init" && name.contains("hls-token")) { check("kind", entry.kind == kinds[row.kind] ?? .other) }
      guard row.kind == "video" || row.kind == "audio", entry.title >= 0 else { continue }
      titles.add("\(entry.title)", row.title)
      if row.kind == "video" { renditions.add("\(entry.rendition)", row.rung) }
      if let segment = row.segment { offsets[Int(entry.segment) - segment, default: 0] += 1 }
    }
    #expect(wrong.isEmpty, "\(wrong) \(addresses.patterns.map(\.text))")
    #expect(titles.wrong == 0 && renditions.wrong == 0, "\(addresses.patterns.map(\.text))")
    #expect(clients.wrong == 0)
    // One platform counts segments from 0, another from 1; from the place in a file a position can only be estimated.
    if name.contains("ranges") { return }
    let segments = offsets.values.reduce(0, +)
    #expect((offsets.values.max() ?? 0) * 100 >= segments * 99, "\(offsets)")
  }

  /// Whether two ways of naming the same things agree.
  struct Pairing {
    private var forward: [String: String] = [:]
    private var backward: [String: String] = [:]
    private(set) var wrong = 0

    /// `isLoose`: several names of the first kind may stand for one of the second.
    mutating func add(_ one: String, _ two: String, isLoose: Bool = false) {
      if forward[one, default: two] != two || !isLoose && backward[two, default: one] != one { wrong += 1 }
      forward[one] = two
      backward[two] = one
    }
  }
}
