import PlayerModel
import SimEngine
import Testing

@Suite("The estimate of video quality")
struct PictureScoreTests {
  @Test(
    "it is within 2.5 points of the median VMAF of AVT-VQDB-UHD-1",
    arguments: [(360, 1_000, 62), (720, 3_000, 85), (1_080, 3_000, 89), (1_080, 6_000, 94)]
      as [(Double, Double, Double)])
  func level(height: Double, kbps: Double, measured: Double) {
    let estimate = PictureScore.quality(kbps: kbps, pixels: height * height * 16 / 9)
    #expect(abs(estimate - measured) < 2.5)
  }

  @Test("quality never falls as the rate rises, and 1 % of rate moves it by under half a point")
  func smoothness() {
    var random = RandomStream(StreamKey(seed: 1, replication: 0, entity: "rung", purpose: "quality"))
    func draw(_ low: Double, _ high: Double) -> Double {
      low * DeterministicMath.exp(random.uniformOpen() * DeterministicMath.log(high / low))
    }
    for index in 0..<10_000 {
      let kbps = draw(10, 100_000)
      let pixels: Double? = index % 2 == 0 ? nil : draw(10_000, 40_000_000)
      let stated: Double? = index % 3 == 0 ? (100 * random.uniformOpen()).rounded() : nil
      let factor: Double = index % 5 == 0 ? 1 : draw(0.05, 10)
      func quality(_ kbps: Double, _ factor: Double) -> Double {
        PictureScore.quality(kbps: kbps, pixels: pixels, stated: stated, rateFactor: factor)
      }
      let base = quality(kbps, factor)
      var steps: [Double] = [quality(kbps, 1.01 * factor) - base, base - quality(kbps, 0.99 * factor)]
      if stated == nil { steps.append(quality(1.01 * kbps, factor) - base) }
      #expect((0...100).contains(base) && steps.allSatisfy { (0..<0.5).contains($0) }, "draw \(index): \(steps)")
    }
  }

  @Test(
    "a stated quality holds at its rate, and falls at half of it",
    arguments: [(94, 88.68), (100, 99.02), (0, 0)] as [(Double, Double)])
  func stated(quality: Double, atHalf: Double) {
    #expect(PictureScore.quality(kbps: 6_000, pixels: nil, stated: quality) == quality)
    #expect(abs(PictureScore.quality(kbps: 6_000, pixels: nil, stated: quality, rateFactor: 0.5) - atHalf) < 0.01)
  }
}
