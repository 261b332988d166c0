import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("Sizing of edge caches")
struct CacheLoadTests {
  @Test("W-TinyLFU at an edge has a sketch for its disk: it keeps 20,000 popular objects through a scan")
  func sketch() throws {
    var cache = try EdgeCache(EdgePolicy("wtinylfu"), capacityBytes: 25_000 * 1_000_000)
    func request(_ number: Int) -> Bool {
      let key = SegmentKey(title: number, representation: 0, segment: 0)
      if cache.lookup(key, bytes: 1_000_000).isHit { return true }
      cache.admit(key, bytes: 1_000_000)
      return false
    }
    for _ in 0..<4 { for number in 0..<20_000 { _ = request(number) } }
    for number in 100_000..<160_000 { _ = request(number) }
    #expect((0..<20_000).count(where: request) > 19_500)
    #expect(CacheLoad().objects(in: 8_000_000_000_000) == 8_000_000)
    #expect(CacheLoad(sampleRate: 61, objectCount: 610_000).objects(in: 8_000_000_000_000) == 10_000)
  }
}
