import SimEngine
import Testing

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("Timeouts and retries of the presets")
struct RequestRetriesTests {
  /// The reactions to failures in a row of a title with one rendition, up to the first that ends the request.
  private static func reactions(
    _ retries: RequestRetries, to failure: RequestFailure, of request: RequestKind = .segment, limit: Int = 40
  ) -> [(action: RetryAction, seconds: Double)] {
    var excluded = ExcludedRenditions(renditions: 1)
    var counts = RetryCounts()
    var all: [(action: RetryAction, seconds: Double)] = []
    while all.count < limit, all.last?.action ?? .retry == .retry {
      let attempt = RequestRetries.Attempt(failure, of: request, rendition: 0)
      let reaction = retries.react(to: attempt, counts: &counts, excluded: &excluded, at: .zero)
      all.append((reaction.action, reaction.delay.seconds))
    }
    return all
  }

  private static func retries(_ product: RequestRetries.Product, on stream: RequestRetries.Stream) -> RequestRetries {
    var retries = RequestRetries(product)
    retries.stream = stream
    return retries
  }

  @Test(
    "stating a default changes no reaction and no timeout",
    arguments: [RequestRetries.Stream.onDemand, .live, .lowLatency])
  func statedDefaults(stream: RequestRetries.Stream) {
    let defaults: [(RequestRetries.Product, retries: Int?, timeoutS: Double)] = [
      (.dashJs, 3, 20), (.shaka, 1, 10), (.media3, 3, 8), (.hlsJs, nil, 10),
    ]
    for (product, count, timeoutS) in defaults {
      let plain = Self.retries(product, on: stream)
      var stated = plain
      stated.statedRetries = count
      stated.statedTimeout = .seconds(timeoutS)
      #expect(stated.wholeTimeout == plain.wholeTimeout && stated.stallTimeout == plain.stallTimeout)
      for request in [RequestKind.manifest, .playlist, .segment] {
        #expect(stated.timeout(of: request) == plain.timeout(of: request))
        for failure in [RequestFailure.timeout, .error, .refusal] {
          let both = [stated, plain].map { Self.reactions($0, to: failure, of: request) }
          #expect(both[0].elementsEqual(both[1], by: ==), "\(product), \(request), \(failure)")
        }
      }
    }
  }

  @Test("the stated values of the web players leave manifests and playlists alone")
  func statedValues() {
    var retries = RequestRetries(.hlsJs)
    retries.statedRetries = 1
    retries.statedTimeout = .seconds(3)
    #expect([RequestKind.manifest, .playlist, .segment].map { retries.timeout(of: $0).seconds } == [20, 10, 3])
    #expect(Self.reactions(retries, to: .error).count == 2)
    #expect(Self.reactions(retries, to: .error, of: .playlist).map(\.seconds) == [1, 2, 0])
  }

  @Test("Shaka's timeout of the whole request is printed when it has to rise")
  func shakaWholeTimeout() {
    var real = RealSettings(PlayerParameters())
    real.requestTimeout = .seconds(60)
    let prefix = "streaming.retryParameters."
    #expect(real.list(for: .shaka) == [prefix + "connectionTimeout=60000", prefix + "timeout=60000"])
    real.requestTimeout = .seconds(5)
    #expect(real.list(for: .shaka) == [prefix + "connectionTimeout=5000"])
  }

  @Test("Shaka starts over on a live stream, and ten times as fast at low latency")
  func shakaLive() {
    let delays = [RequestRetries.Stream.live, .lowLatency].map {
      Self.reactions(Self.retries(.shaka, on: $0), to: .timeout, limit: 4).map(\.seconds)
    }
    #expect(delays == [[1, 1.1, 1, 1.1], [0.1, 0.2, 0.1, 0.2]])
  }

  @Test("at low latency, dash.js has no timeout of its own, and its retries do not run out")
  func dashJsAtLowLatency() {
    var retries = Self.retries(.dashJs, on: .lowLatency)
    retries.statedTimeout = .seconds(3)
    #expect(retries.timeout(of: .segment) > .seconds(60))
    #expect(Self.reactions(retries, to: .error, limit: 300).allSatisfy { $0 == (.retry, 0.1) })
  }

  @Test("hls.js keeps the errors of a rendition that it has excluded")
  func hlsJsRemembers() {
    let retries = RequestRetries(.hlsJs)
    var excluded = ExcludedRenditions(renditions: 3)
    var counts = RetryCounts()
    for _ in 1...7 {
      _ = retries.react(to: .init(.error, of: .segment, rendition: 2), counts: &counts, excluded: &excluded, at: .zero)
    }
    counts.segmentArrives()
    #expect(excluded.allowed(for: 2, at: .seconds(3_600)) == 1 && !counts.isRetry)
    _ = retries.react(to: .init(.error, of: .segment, rendition: 1), counts: &counts, excluded: &excluded, at: .zero)
    #expect(excluded.allowed(for: 2, at: .seconds(3_600)) == 0)
  }
}
