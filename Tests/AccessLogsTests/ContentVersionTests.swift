import Testing

@testable import AccessLogs
@testable import LogRequests

@Suite("Addresses that get new content")
struct ContentVersionTests {
  private func size(_ segment: Int, broadcast: Int) -> Int64 {
    Int64(2_000_000 + (segment * 7 + broadcast * 3) % 11 * 40_000)
  }

  /// The changes that are found in visits an hour apart, among the 5,000 addresses of a log.
  private func changes(visits: Int, segments: Int, viewers: Int, bytes: (_ visit: Int, _ segment: Int) -> Int64) -> Int
  {
    var responses: [ContentVersions.Response] = []
    for visit in 0..<visits {
      for segment in 0..<segments {
        for viewer in 0..<viewers {
          let second = Int64(3_600 * visit + 6 * segment + viewer)
          responses.append((segment, second * 1_000_000, bytes(visit, segment), .unknown))
        }
      }
    }
    return ContentVersions(objects: 5_000, requests: responses.count) { responses[$0] }.changes
  }

  @Test("every segment of a short broadcast is new", arguments: [(8, 3), (1, 2), (3, 1), (5, 1)])
  func shortBroadcasts(segments: Int, viewers: Int) {
    #expect(changes(visits: 4, segments: segments, viewers: viewers) { size($1, broadcast: $0) } == 3 * segments)
  }

  @Test("aborted responses between whole ones are no new content", arguments: [[3], [3, 4], [2, 5, 9, 14, 18]])
  func aborts(aborted: [Int]) {
    for visit in 0..<3 {
      let found = changes(visits: 3, segments: 20, viewers: 1) {
        size($1, broadcast: 0) / ($0 == visit && aborted.contains($1) ? 3 : 1)
      }
      #expect(found == 0)
    }
  }
}
