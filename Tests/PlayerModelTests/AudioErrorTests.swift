import SimEngine
import Testing

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("HTTP errors of a separate audio track")
struct AudioErrorTests {
  /// The seconds from the first error until the player stops retrying, and whether it excluded a rendition.
  private func giveUp(_ product: RequestRetries.Product, videoFails: Bool) -> (seconds: Double, excludes: Bool) {
    var excluded = ExcludedRenditions(renditions: 5)
    var counts = RetryCounts()
    var attempt = RequestRetries.Attempt(.error, of: .segment, rendition: 4)
    attempt.hasVideo = !videoFails
    var now = SimTime.zero
    for errors in 1...20 {
      attempt.audioErrors = errors
      let reaction = RequestRetries(product).react(to: attempt, counts: &counts, excluded: &excluded, at: now)
      guard reaction.action == .retry else { break }
      now = now + reaction.delay
    }
    return (now.seconds, excluded.isActive(at: now))
  }

  @Test("audio has its preset's retries, and no rendition to turn to")
  func audioAlone() {
    let products: [RequestRetries.Product] = [.shaka, .dashJs, .hlsJs, .media3]
    let outcomes = products.map { giveUp($0, videoFails: false) }
    #expect(outcomes.map(\.seconds) == [1, 3, 31, 3] && !outcomes.contains { $0.excludes })
  }

  @Test("only hls.js adds up the errors of both tracks")
  func bothTracks() {
    let products: [RequestRetries.Product] = [.shaka, .dashJs, .hlsJs]
    #expect(products.map { giveUp($0, videoFails: true).seconds } == [1, 3, 18])
  }
}
