import Dispatch
import Synchronization
import Testing

@testable import SimEngine

@Suite("Sharing work among threads")
struct ReplicationPoolTests {
  @Test("nested pieces run once each, and come back in order", arguments: [1, 2, 7])
  func nested(jobs: Int) {
    let calls = Atomic(0)
    let rows = Array(0..<40).map(jobs: jobs) { row in
      Array(0..<row).map(jobs: jobs) { column in
        calls.add(1, ordering: .relaxed)
        return "\(row),\(column)"
      }
    }
    #expect(rows == (0..<40).map { row in (0..<row).map { "\(row),\($0)" } })
    #expect(calls.load(ordering: .relaxed) == 780)
  }

  @Test("a helper takes the second piece while the caller is in the first")
  func overlap() {
    let secondHasBegun = DispatchSemaphore(value: 0)
    // Other tests share the helpers, so this one allows more than they can occupy.
    let outcomes = [0, 1].map(jobs: 64) { piece in
      if piece == 1 { secondHasBegun.signal() }
      return piece == 1 || secondHasBegun.wait(timeout: .now() + 600) == .success
    }
    #expect(outcomes == [true, true])
  }
}
