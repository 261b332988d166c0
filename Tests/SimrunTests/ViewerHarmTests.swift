import Testing

@testable import Advice

@Suite("What counts as worse for viewers")
struct ViewerHarmTests {
  @Test("plays that are lost to late publication count from 0.1 % of the sessions on")
  func lostPlays() {
    #expect(ViewerHarm.reason(lostPlays: ([5], [14]), of: 10_000) == nil)
    #expect(ViewerHarm.reason(lostPlays: ([5, 5], [5, 45]), of: 10_000) == "20 more plays lost to late publication")
  }

  @Test("video quality must be over 0.1 points lower, beyond its interval")
  func quality() {
    #expect(ViewerHarm.reason(quality: ([85], [84.95]), toleratedLoss: 0.1) == nil)
    #expect(
      ViewerHarm.reason(quality: ([85], [84.5]), toleratedLoss: 0.1)
        == "video quality 0.5 points lower")
    #expect(ViewerHarm.reason(quality: ([85, 85, 85], [80, 86, 85]), toleratedLoss: 0.1) == nil)
    #expect(ViewerHarm.reason(quality: ([85], [.nan]), toleratedLoss: 0.1) == nil)
  }

  @Test("rebuffering must be both 10 % and 0.01 points higher")
  func rebuffering() {
    #expect(ViewerHarm.reason(rebuffering: ([0.00001], [0.00009])) == nil)
    #expect(ViewerHarm.reason(rebuffering: ([0.01], [0.0105])) == nil)
    #expect(
      ViewerHarm.reason(rebuffering: ([0.001], [0.00125]))
        == "rebuffering 0.025 points higher")
  }
}
