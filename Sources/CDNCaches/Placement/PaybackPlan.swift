/// A file, and how often each of its bytes is expected to be served in a day.
@usableFromInline
package struct RankedFile: Sendable, BitwiseCopyable {
  @usableFromInline package let file: SegmentKey
  @usableFromInline package let worth: Float

  @inlinable
  package init(_ file: SegmentKey, worth: Double) { (self.file, self.worth) = (file, Float(max(0, worth))) }
}

extension [RankedFile] {
  /// Sorts the most valuable file first; equal ones keep their order.
  ///
  /// - Complexity: O(n), a radix sort: the bits of non-negative floating-point numbers have the order of their values.
  package mutating func rank() {
    for shift: UInt32 in [0, 11, 22] {
      func digit(_ entry: RankedFile) -> Int { Int(~entry.worth.bitPattern >> shift & 0x7FF) }
      var starts = [Int](repeating: 0, count: 0x801)
      for entry in self { starts[digit(entry) + 1] += 1 }
      for index in 1..<starts.count { starts[index] += starts[index - 1] }
      self = Array(unsafeUninitializedCapacity: count) { sorted, initialized in
        for entry in self {
          sorted[starts[digit(entry)]] = entry
          starts[digit(entry)] += 1
        }
        initialized = count
      }
    }
  }
}

/// The fills of one night at one server: only those that save more traffic than they take.
///
/// A fill costs the size of the file. It saves that size times the difference between the worth of the file and the worth
/// of the files that make room for it, on each day of the payback period.
package struct PaybackPlan {
  /// The most valuable file first.
  package private(set) var steps: [FillStep] = []
  /// Bytes of the files that were worth filling, but did not fit into the window.
  package private(set) var missedBytes: Int64 = 0

  /// After so many files in a row that find no room, the disk counts as full.
  private static let mostMisfits = 200

  /// - Parameters:
  ///   - ranking: the files that may be placed, the most valuable first.
  ///   - held: the files of `placed`, each with its worth.
  ///   - window: `nil` if fills are free and take no time.
  ///   - payback: the factor that turns a worth into the uses within the payback period.
  package init(
    ranking: [RankedFile], placed: PlacedTitles, held: [RankedFile], capacityBytes: Int64, window: FillWindow?,
    payback: Double, bytes: (SegmentKey) -> Int64
  ) {
    // A night replaces few files, so the more valuable ones are ranked only if the others do not make enough room.
    let sample = stride(from: 0, to: held.count, by: 61).map { held[$0].worth }.sorted()
    var cutoff = sample.isEmpty ? .infinity : sample[sample.count / 8]
    var victims = held.filter { $0.worth <= cutoff }
    victims.rank()
    func paysOff(_ gain: Float) -> Bool { window == nil ? gain > 0 : Double(gain) * payback > 1 }
    var (room, sent, misfits) = (capacityBytes - placed.storedBytes, Int64(0), 0)
    for entry in ranking where !placed.contains(entry.file) {
      guard paysOff(entry.worth), misfits < Self.mostMisfits else { break }
      let size = bytes(entry.file)
      var (kept, free) = (victims.count, room)
      while free < size {
        if kept == 0, cutoff < .infinity {
          var rest = held.filter { $0.worth > cutoff }
          rest.rank()
          (victims, kept, cutoff) = (rest + victims, rest.count, .infinity)
        }
        guard kept > 0, paysOff(entry.worth - victims[kept - 1].worth) else { break }
        kept -= 1
        free += bytes(victims[kept].file)
      }
      guard free >= size else {
        if size <= capacityBytes { misfits += 1 }
        continue
      }
      let withdrawals = victims[kept...].map(\.file)
      victims.removeLast(withdrawals.count)
      (room, sent, misfits) = (free - size, sent + size, 0)
      if let window, sent > window.bytes {
        missedBytes += size
        continue
      }
      let arrival = window.map { Int64(Double(sent) * 8e9 / Double($0.bitsPerSecond)) } ?? 0
      steps.append(FillStep(file: entry.file, bytes: size, withdrawals: withdrawals, arrivalNanoseconds: arrival))
    }
  }
}
