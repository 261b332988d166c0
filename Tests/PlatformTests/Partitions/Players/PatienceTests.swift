@testable import AdaptivePlayers
@testable import PlayerModel
import SimEngine
import Testing

@testable import PlatformCore
@testable import PlatformRunners

@Suite("Patience of viewers")
struct PatienceTests {
  private static let patience = Patience(startupEnds: .seconds(8), departsAt: .seconds(100), stall: .seconds(5))
  private static let watched = SimDuration.seconds(10)

  /// A buffer that started at 1 s with so much media.
  private func buffer(_ seconds: Double) -> PlaybackBuffer {
    var buffer = PlaybackBuffer(at: .zero, startThreshold: .zero, resumeThreshold: .zero)
    buffer.segmentArrived(duration: .seconds(seconds), at: .seconds(1))
    return buffer
  }

  private func verdict(_ buffer: PlaybackBuffer, at second: Double) -> Patience.Verdict {
    var buffer = buffer
    buffer.advance(to: .seconds(second))
    return Self.patience.verdict(on: buffer, watchedLevel: Self.watched, at: .seconds(second))
  }

  @Test("before the first frame a viewer waits as long as they bear")
  func startup() {
    let empty = PlaybackBuffer(at: .zero, startThreshold: .zero, resumeThreshold: .zero)
    #expect(verdict(empty, at: 3) == .stays(until: .seconds(8)))
    #expect(verdict(empty, at: 8) == .leaves(.leftAtStartup))
  }

  @Test("while it plays the next look is when the buffer begins to be watched, then when a stall could have lasted")
  func playing() {
    #expect(verdict(buffer(30), at: 2) == .stays(until: .seconds(21)))
    #expect(verdict(buffer(30), at: 21) == .stays(until: .seconds(36)))
    #expect(verdict(buffer(300), at: 2) == .stays(until: .seconds(101)))
    #expect(verdict(buffer(300), at: 101) == .leaves(.watched))
  }

  @Test("a stall and the wait after a jump end when patience does, each by its name")
  func waiting() {
    #expect(verdict(buffer(30), at: 33) == .stays(until: .seconds(36)))
    #expect(verdict(buffer(30), at: 36) == .leaves(.leftInStall))
    var jumped = buffer(30)
    jumped.seek(to: .seconds(60), at: .seconds(4))
    #expect(verdict(jumped, at: 5) == .stays(until: .seconds(9)))
    #expect(verdict(jumped, at: 9) == .leaves(.leftAfterJump))
  }

  @Test("only a sooner look replaces the one that is planned")
  func looks() {
    var patience = Self.patience
    #expect(patience.setTimer(at: .seconds(9)) == 1)
    #expect(patience.setTimer(at: .seconds(10)) == nil)
    #expect(patience.setTimer(at: .seconds(4)) == 2)
    #expect(!patience.isDue(1) && patience.isDue(2))
    #expect(patience.setTimer(at: .seconds(10)) == 3)
  }

  @Test("who jumps ahead still sees as much, and who wanted to see the end does")
  func jumps() {
    var patience = Self.patience
    patience.didSeek(from: .seconds(10), to: .seconds(40), end: .seconds(1_000))
    #expect(patience.departsAt == .seconds(130))
    patience.didSeek(from: .seconds(40), to: .seconds(990), end: .seconds(1_000))
    #expect(patience.departsAt == .seconds(1_000))
    patience.didSeek(from: .seconds(990), to: .seconds(20), end: .seconds(1_000))
    #expect(patience.departsAt == .seconds(1_000))
  }
}
