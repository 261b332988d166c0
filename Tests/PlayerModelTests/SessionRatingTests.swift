import SimEngine
import Testing

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("Opinion scores from running sums")
struct SessionRatingTests {
  /// A session of drawn length whose quality wanders over a ladder and which stalls now and then.
  private func session(_ stream: inout RandomStream) -> P1203Session {
    let ladder: [(kbps: Double, pixels: Double)] = [
      (400, 640 * 360), (900, 768 * 432), (1_750, 960 * 540), (3_000, 1_280 * 720), (5_800, 1_920 * 1_080),
    ]
    var quality = Int(stream.below(5))
    let steadiness = 0.95 + 0.05 * stream.uniform()
    let segments = 5 + Int(stream.below(600))
    var video: [P1203Session.VideoSegment] = []
    var stalls = [P1203Session.Stall(positionSeconds: 0, lengthSeconds: 0.2 + stream.exponential(mean: 0.5))]
    for number in 0..<segments {
      if stream.uniform() > steadiness { quality = min(max(quality + Int(stream.below(3)) - 1, 0), 4) }
      video.append(
        .init(
          durationSeconds: 4, kbps: ladder[quality].kbps, pixels: ladder[quality].pixels,
          framesPerSecond: PictureScore.framesPerSecond))
      if number > 0, stream.uniform() < 0.004 {
        stalls.append(.init(positionSeconds: Double(number) * 4, lengthSeconds: stream.exponential(mean: 5)))
      }
    }
    return P1203Session(
      audio: [.init(durationSeconds: Double(segments) * 4, codec: .aaclc, kbps: 128)], video: video, stalls: stalls,
      displayPixels: PictureScore.displayPixels, isHandheld: false)
  }

  /// The same session as a player tells of it: what was seen in slices, and stalls when they end.
  private func rated(_ session: P1203Session, slice: Int) -> Double? {
    var rating = SessionRating()
    var stalls = session.stalls.dropFirst()
    var (seconds, score, media) = (0.0, 0.0, 0.0)
    func flush() {
      rating.played(seconds: seconds, score: score)
      (seconds, score) = (0, 0)
    }
    for (number, segment) in session.video.enumerated() {
      while let stall = stalls.first, stall.positionSeconds <= media {
        flush()
        rating.stalled(seconds: stall.lengthSeconds, begun: 1)
        stalls = stalls.dropFirst()
      }
      seconds += segment.durationSeconds
      score += standardScore(segment) * segment.durationSeconds
      media += segment.durationSeconds
      if number % slice == slice - 1 { flush() }
    }
    flush()
    return rating.score(
      startup: session.stalls[0].lengthSeconds, audio: P1203Curves.audio(.aaclc, kbps: 128))
  }

  private func standardScore(_ segment: P1203Session.VideoSegment) -> Double {
    P1203Curves.video(
      kbps: segment.kbps, pixels: segment.pixels, displayPixels: PictureScore.displayPixels,
      framesPerSecond: segment.framesPerSecond)
  }

  @Test("running sums score a session as the whole of P.1203 does, segment by segment or minute by minute")
  func agreement() throws {
    for slice in [1, 15] {
      var (sum, square, worst) = (0.0, 0.0, 0.0)
      for seed in 0..<400 as Range<UInt64> {
        var stream = RandomStream(StreamKey(seed: seed, replication: 0, entity: "session", purpose: "rating"))
        let session = session(&stream)
        let exact = try #require(session.scored(fast: true)).scoreWithoutForest
        let difference = try #require(rated(session, slice: slice)) - exact
        sum += difference
        square += difference * difference
        worst = max(worst, abs(difference))
      }
      #expect(abs(sum / 400) < 0.02)
      #expect((square / 400).squareRoot() < 0.03)
      #expect(worst < 0.2)
    }
  }

  @Test("constant quality is scored exactly, however long it lasts")
  func constant() throws {
    for seconds in [1, 7, 60, 333, 7_200] {
      let session = P1203Session(
        audio: [], video: [.init(durationSeconds: Double(seconds), kbps: 3_000, pixels: 921_600, framesPerSecond: 25)],
        stalls: [.init(positionSeconds: 0, lengthSeconds: 1.5)], displayPixels: PictureScore.displayPixels,
        isHandheld: false)
      var rating = SessionRating()
      let score = standardScore(session.video[0])
      for _ in 0..<seconds { rating.played(seconds: 1, score: score) }
      let exact = try #require(session.scored()).scoreWithoutForest
      #expect(abs(try #require(rating.score(startup: 1.5, audio: 5)) - exact) < 5e-4)
    }
    #expect(SessionRating().score(startup: 1, audio: 5) == nil)
  }

  @Test("rounding of the time played does not change the score", arguments: [40.0, 64, 128])
  func rounding(seconds: Double) throws {
    let scores = try [-1e-5, 0, 1e-5].map { error in
      var rating = SessionRating()
      for (length, score) in [(4, 1.5), (4, 3), (seconds - 8 + error, 4.5)] {
        rating.played(seconds: length, score: length * score)
      }
      return try #require(rating.score(startup: 1, audio: 5))
    }
    #expect(abs(scores[0] - scores[1]) < 1e-4 && abs(scores[2] - scores[1]) < 1e-4, "\(scores)")
  }

  @Test("a picture's score rises with its bit rate and falls with the enlargement, and VMAF's scale is linear in it")
  func pictures() {
    let scores = [200.0, 400, 900, 1_750, 3_000, 5_800, 8_000].map { PictureScore.expected(kbps: $0) }
    #expect(scores == scores.sorted() && scores.allSatisfy { (1...5).contains($0) })
    #expect(PictureScore.expected(kbps: 3_000, pixels: 640 * 360) < PictureScore.expected(kbps: 3_000, pixels: 921_600))
    #expect(PictureScore.opinion(quality: 100) == 5 && PictureScore.opinion(quality: 70) == 3.5)
    #expect(PictureScore.opinion(quality: 5) == 1 && PictureScore.quality(opinion: 3.5) == 70)
  }
}
