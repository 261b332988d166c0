/// What a `DatedContent` has changed since a moment, so that it can be taken back: one serves many caches in turn.
@available(*, deprecated, message: "the platform samples its caches instead; use EdgeCache or a policy of the registry")
public final class ContentTrial {
  /// Rows of entries that changed, with what they were before, behind one address: every request may add one.
  struct Changes: BitwiseCopyable {
    var list: UnsafeMutablePointer<UInt64>
    var capacity: Int
    var count = 0

    @inline(__always)
    mutating func note(_ length: Int, from entry: Int, were date: UInt8) {
      if count == capacity { grow() }
      list[count] = UInt64(truncatingIfNeeded: entry << 16 | length << 8) | UInt64(date)
      count &+= 1
    }

    @inline(never)
    private mutating func grow() {
      let larger = UnsafeMutablePointer<UInt64>.allocate(capacity: capacity * 2)
      larger.moveInitialize(from: list, count: count)
      list.deallocate()
      list = larger
      capacity *= 2
    }
  }

  let changes: UnsafeMutablePointer<Changes>
  private var ledger: DatedContent.Ledger?
  private var front = SegmentDates.Front()
  private var counts = [Int32](repeating: 0, count: 256)

  /// Nothing noted.
  public init() {
    changes = .allocate(capacity: 1)
    changes.initialize(to: Changes(list: .allocate(capacity: 1_024), capacity: 1_024))
  }

  deinit {
    changes.pointee.list.deallocate()
    changes.deallocate()
  }

  func begin(_ ledger: DatedContent.Ledger, _ dates: SegmentDates, counts: UnsafeMutablePointer<Int32>) {
    changes.pointee.count = 0
    self.ledger = ledger
    front = dates.front.pointee
    for date in 0..<256 { self.counts[date] = counts[date] }
  }

  /// Puts everything back; answers the ledger of then.
  func takeBack(_ dates: SegmentDates, counts: UnsafeMutablePointer<Int32>) -> DatedContent.Ledger {
    guard let ledger else { preconditionFailure("a trial ends after it began") }
    for index in (0..<changes.pointee.count).reversed() {
      let change = changes.pointee.list[index]
      (dates.pages + Int(change >> 16))
        .initializeMemory(as: UInt8.self, repeating: UInt8(truncatingIfNeeded: change), count: Int(change >> 8 & 255))
    }
    dates.front.pointee = front
    for date in 0..<256 { counts[date] = self.counts[date] }
    return ledger
  }
}
