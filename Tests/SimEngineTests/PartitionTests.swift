import SimEngine
import Testing

@Suite struct PartitionTests {
  @Test("binary search finds every boundary in arrays of every length", arguments: 0...9)
  func everyBoundary(count: Int) {
    let values = Array(0..<count)
    for boundary in 0...count { #expect(values.partitioningIndex { $0 >= boundary } == boundary) }
  }
}
