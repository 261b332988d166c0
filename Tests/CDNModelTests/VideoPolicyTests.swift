import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("The video-aware policy")
struct VideoPolicyTests {
  /// Sessions of 300 titles in three renditions, each from the start of its title for a random length.
  static func trace() -> RequestTrace {
    var (random, numbers, ids, videos) = (TestRandom(seed: 8), [Int: Int32](), [Int32](), [VideoSegment]())
    for _ in 0..<4_000 {
      let (title, rendition) = (random.skewed(300), random.skewed(3))
      for segment in 0...random.below(30) {
        let name = (title * 3 + rendition) * 30 + segment
        if numbers[name] == nil {
          numbers[name] = Int32(videos.count)
          videos.append(VideoSegment(title: Int32(title), rendition: Int32(rendition), segment: Int32(segment)))
        }
        ids.append(numbers[name] ?? 0)
      }
    }
    var trace = RequestTrace(name: "video", ids: ids, bytes: ids.map { _ in 1 })
    trace.setVideos { videos[$0] }
    return trace
  }

  @Test("with titles it misses and writes less than S3-FIFO, and less than it does without them")
  func gain() throws {
    let options = CacheStudyOptions(
      policies: try PolicyRegistry.standard.choices("video-aware,s3fifo"), capacities: [.absolute(1_500)])
    var trace = Self.trace()
    let (aware, s3fifo) = { ($0[0].counts, $0[1].counts) }(CacheStudy.rows(trace: trace, options: options))
    #expect(aware.missBytes < s3fifo.missBytes)
    #expect(2 * aware.admittedBytes < s3fifo.admittedBytes)
    trace.videos = []
    #expect(aware.missBytes < CacheStudy.rows(trace: trace, options: options)[0].counts.missBytes)
  }

  @Test("a title is as long as its last segment, and tiers and samples keep the titles")
  func videos() {
    let trace = Self.trace()
    #expect(
      trace.videos[0].segments == trace.videos.filter { $0.title == trace.videos[0].title }.map { $0.segment + 1 }.max()
    )
    for part in [trace.sampled(rate: 0.3), trace.selecting([900, 5, 40])] {
      #expect(part.videos == part.keys.map { trace.videos[Int($0)] })
    }
  }

  @Test("sessions decide which title stays, although none of their requests were seen", arguments: [0, 1])
  func sessions(popular: Int) throws {
    var servers = try CacheServers(CacheEquipment(), seed: 0) { _ throws(PolicyFailure) in
      try EdgeCache(EdgePolicy("video-aware"), capacityBytes: 100)
    }
    let keys = [0, 1].map { SegmentKey(title: $0, representation: 0, segment: 0) }
    for _ in 0..<5 { servers.sessionStarts(with: keys[popular], now: 0) }
    for key in keys { servers.admit(key, bytes: 100, now: 0) }
    let stored = keys.map { servers.contains($0) }
    #expect(stored == [popular == 0, popular == 1])
  }

  @Test("time does not go back when a history follows the initial content")
  func clock() {
    var clock = ElapsedClock()
    #expect(
      [0, -900, -800, -801, -700].map { clock.advance(to: $0 * 1_000_000) / 1_000_000 } == [0, 0, 100, 100, 200])
  }
}
