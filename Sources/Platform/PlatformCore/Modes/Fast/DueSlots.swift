import SimEngine

/// A due time for each slot of a table, rounded down to seconds so that eight are compared at once.
struct DueSlots {
  private typealias Block = SIMD8<Int32>

  private var blocks: [Block] = []

  private static func second(of time: SimTime) -> Int32 { Int32(clamping: time.nanoseconds / 1_000_000_000) }

  /// - Parameter slot: at most one more than any before.
  @inline(__always)
  mutating func set(_ slot: Int, dueAt time: SimTime) {
    let (block, lane) = slot.quotientAndRemainder(dividingBy: Block.scalarCount)
    if block == blocks.count { blocks.append(Block(repeating: .max)) }
    blocks[block][lane] = Self.second(of: time)
  }

  /// In rising order; includes those that are due within the same second as `end`.
  func slots(dueBefore end: SimTime) -> [Int] {
    let last = Self.second(of: end - .nanoseconds(1))
    return Array(unsafeUninitializedCapacity: blocks.count * Block.scalarCount) { due, count in
      for (number, block) in blocks.enumerated() where any(block .<= last) {
        for lane in block.indices {
          due[count] = number * Block.scalarCount + lane
          count += block[lane] <= last ? 1 : 0
        }
      }
    }
  }
}
