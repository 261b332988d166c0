import SimEngine

/// Estimates a number of distinct values from their smallest hashes, to about 2 %; it is exact up to 4096.
struct DistinctCount {
  private static let kept = 4_096
  private var smallest: [UInt64] = []

  mutating func add(hash: UInt64) {
    if smallest.count == Self.kept, hash >= smallest[Self.kept - 1] { return }
    let place = smallest.partitioningIndex { $0 >= hash }
    guard place == smallest.count || smallest[place] != hash else { return }
    smallest.insert(hash, at: place)
    if smallest.count > Self.kept { smallest.removeLast() }
  }

  var estimate: Int {
    smallest.count < Self.kept
      ? smallest.count : Int(min(2e9, Double(Self.kept - 1) * 0x1p64 / Double(smallest[Self.kept - 1])))
  }
}
