@testable import CDNCaches
@testable import CDNModel
import ReferenceData
import TextFormats
import Testing

@Suite("Real servers on video demand")
struct ServerTests {
  @Test(
    "replays are within 1 point of the real byte hits and 5 % of the writes",
    arguments: ["small", "large", "sessions", "national"].filter { Reference.has("real/servers/\($0).csv") })
  func measured(name: String) throws {
    var reader = TraceReader()
    reader.keepsTimes = true
    var trace = try reader.read(path: Reference.path("real/servers/\(name).csv"))
    for run in try Reference.table("real/servers/measured.csv") where run["trace"] == name && run["server"] != "varnish"
    {
      let pairs = (run["settings"] ?? "").split(separator: " ").map { $0.split(separator: "=").map(String.init) }
      let given = Dictionary(uniqueKeysWithValues: pairs.map { ($0[0], $0[1]) })
      guard given["parent_mib"] == nil else { continue }
      func number(_ key: String) throws -> Double { try #require((run[key] ?? given[key]).flatMap { Double($0) }) }
      let zone = given["keys_zone"]?.replacing("k", with: "KiB") ?? "32MiB"
      let nginx = "nginx:inactive=\(given["inactive"] ?? "30d"),min-uses=\(given["min_uses"] ?? "1"),keys-zone=\(zone)"
      var options = CacheStudyOptions(
        policies: try PolicyRegistry.standard.choices(run["server"] == "nginx" ? nginx : "trafficserver"),
        capacities: [.absolute(Int64(try number("mib")) << 20)])
      if let hits = given["hits"], let buckets = given["buckets"] {
        options.admission = try AdmissionRegistry.standard.choice("promote:hits=\(hits),buckets=\(buckets)")
      }
      trace.warmUp(nanoseconds: Int64(try number("warmup_days") * 86_400e9))
      let counts = CacheStudy.rows(trace: trace, options: options)[0].counts
      #expect(try abs(1 - counts.byteMissRatio - number("byte_hit_ratio")) < 0.01, "\(given)")
      #expect(try abs(Double(counts.writtenBytes) / number("written_bytes") - 1) < 0.05, "\(given)")
    }
  }

  @Test(
    "a sampled cache counts each name for as many as its sampling rate",
    arguments: [("nginx:min-uses=2,keys-zone=128KiB", "none"), ("trafficserver", "promote:hits=2,buckets=900")])
  func sampledNames(policy: String, admission: String) throws {
    func isStored(after others: Int, rate: Int) throws -> Bool {
      var cache = try EdgeCache(
        EdgePolicy(policy, admission: admission), capacityBytes: 1 << 40, prefixShare: 0,
        load: CacheLoad(sampleRate: rate), seed: 0)
      let keys = (Array(0...others / rate) + [0]).map { SegmentKey(title: $0, representation: 0, segment: 0) }
      for key in keys where !cache.lookup(key, bytes: 1_000).isHit { cache.admit(key, bytes: 1_000) }
      return cache.contains(keys[0])
    }
    for rate in [1, 11] { #expect(try isStored(after: 800, rate: rate) && !isStored(after: 1_000, rate: rate)) }
  }

  @Test("a prefill bypasses min-uses, and later requests do not")
  func prefill() throws {
    var cache = try EdgeCache(EdgePolicy("nginx:min-uses=2"), capacityBytes: 1 << 30)
    let keys = (0..<2).map { SegmentKey(title: $0, representation: 0, segment: 0) }
    cache.prefill(keys[0], bytes: 1_000)
    cache.admit(keys[1], bytes: 1_000)
    let stored = keys.map { cache.contains($0) }
    #expect(stored == [true, false])
  }
}
