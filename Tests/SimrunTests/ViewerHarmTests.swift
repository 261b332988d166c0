import Testing

@testable import Studies

@Suite("What counts as worse for viewers")
struct ViewerHarmTests {
  private let same: ViewerHarm.Pair = ([1], [1])

  @Test("the bit rate must be over 1 % lower, beyond its interval")
  func bitrate() {
    #expect(ViewerHarm.reason(bitrate: ([4_000], [3_970]), rebuffering: same) == nil)
    #expect(ViewerHarm.reason(bitrate: ([4_000], [3_900]), rebuffering: same) == "bit rate 2.5 % lower")
    #expect(ViewerHarm.reason(bitrate: ([4_000, 4_000, 4_000], [3_500, 4_100, 4_000]), rebuffering: same) == nil)
    #expect(ViewerHarm.reason(bitrate: ([4_000], [.nan]), rebuffering: ([0.001], [.nan])) == nil)
  }

  @Test("rebuffering must be both 10 % and 0.01 points higher")
  func rebuffering() {
    #expect(ViewerHarm.reason(bitrate: same, rebuffering: ([0.00001], [0.00009])) == nil)
    #expect(ViewerHarm.reason(bitrate: same, rebuffering: ([0.01], [0.0105])) == nil)
    #expect(ViewerHarm.reason(bitrate: same, rebuffering: ([0.001], [0.00125])) == "rebuffering 0.025 points higher")
  }
}
