import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("The objects that a cache has seen")
struct SeenSegmentsTests {
  @Test("the bitmap returns what the hash table returns, also for keys outside the catalog")
  func bitmapEqualsTable() throws {
    let numbers = try #require(SampleNumbers(segments: [1, 30, 7, 8], filesPerTitle: 3, sampleRate: 7))
    #expect(numbers.count == 3 * (2 + 6 + 2 + 3))
    var bitmap = SeenSegments(numbers: numbers)
    var table = SeenSegments()
    let keys = (0..<160).map { SegmentKey(title: $0 / 32, representation: $0 / 8 % 4, segment: $0 % 8) }
    #expect(keys.compactMap(numbers.number) == Array(0..<numbers.count))
    var differences = 0
    for step in 0..<400 {
      bitmap.note(keys[step * 37 % 160], refused: step % 3 == 0)
      table.note(keys[step * 37 % 160], refused: step % 3 == 0)
      for key in keys where bitmap.state(of: key) != table.state(of: key) { differences += 1 }
    }
    #expect(differences == 0)
  }

  @Test("a huge catalog is not numbered")
  func hugeCatalog() {
    #expect(SampleNumbers(segments: Array(repeating: 1 << 20, count: 1_000), filesPerTitle: 20, sampleRate: 2) == nil)
  }
}
