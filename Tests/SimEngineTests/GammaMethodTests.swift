import SimEngine
import Testing

struct GammaMethodTests {
  @Test(arguments: [1, 1.4, 1.8, 25.0])
  func batchEqualsSingleDraws(shape: Double) {
    var batched = (0..<20_000).map {
      RandomStream(StreamKey(seed: 7, replication: 0, entity: "test", purpose: "gamma").child(UInt64($0)))
    }
    var single = batched
    let expected = single.indices.map { single[$0].gamma(shape: shape, scale: 1) }
    let variates = GammaMethod(shape: shape).draw(from: &batched)
    #expect(variates == expected)
    #expect(batched.map(\.draws) == single.map(\.draws))
  }
}
