import Testing

@testable import CDNCaches
@testable import CDNModel

@Suite("Hash chains of segment tables")
struct KeyedSlabTests {
  @Test("the renditions of a title do not share one bucket")
  func spread() {
    let slab = KeyedSlab<SeenSegments.Run>(minimumCapacity: 1 << 15)
    var buckets: Set<Int> = []
    for title in 0..<4_096 {
      for representation in 0..<8 {
        let run = SeenSegments.run(of: SegmentKey(title: title, representation: representation, segment: 0))
        buckets.insert(slab.bucket(of: run.rawValue))
      }
    }
    // Random keys would fill 63 % of the buckets, and one bucket a title at most 12.5 %.
    #expect(Double(buckets.count) > 0.5 * Double(1 << 15))
  }
}
