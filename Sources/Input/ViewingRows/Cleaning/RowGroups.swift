import SimEngine
import ViewingData

/// Brings the rows of equal keys together, in little memory.
///
/// A table of bits finds the keys that may repeat. Only their rows are spread over buckets in a temporary file, and each
/// bucket is then sorted in memory.
struct RowGroups {
  private let rows: RowStore
  private let key: (ExportRow) -> UInt64?
  /// For each slot of the keys, whether it was taken, and then whether it was taken again; empty if every key counts.
  private var slots: [UInt64] = []
  private var shift: UInt64 = 0
  private let stored = ScratchArray<ExportRow>(memoryLimit: 1 << 15)
  /// By bucket: its full pages in `stored`, and the rows after them.
  private var buckets: [(pages: [Int], rest: [ExportRow])] = []

  private static let pageSize = 128

  /// - Parameters:
  ///   - includesSingles: whether a row whose key no other has is a group.
  ///   - key: a hash; `nil` for a row that belongs to no group.
  init(_ rows: RowStore, includesSingles: Bool = false, by key: @escaping (ExportRow) -> UInt64?) throws {
    self.rows = rows
    self.key = key
    if !includesSingles { findRepeats() }
    var buckets = [(pages: [Int], rest: [ExportRow])](repeating: ([], []), count: 1 + rows.count / 100_000)
    try rows.forEach { row in
      guard let key = repeatedKey(of: row) else { return }
      let bucket = Int(key % UInt64(buckets.count))
      buckets[bucket].rest.append(row)
      guard buckets[bucket].rest.count == Self.pageSize else { return }
      buckets[bucket].pages.append(stored.count)
      try stored.append(contentsOf: buckets[bucket].rest)
      buckets[bucket].rest.removeAll(keepingCapacity: true)
    }
    self.buckets = buckets
  }

  /// A hash of several values.
  static func key(_ first: UInt64, _ second: UInt64, _ third: UInt64 = 0) -> UInt64 {
    StreamKey.mixed(StreamKey.mixed(StreamKey.mixed(first) &+ second) &+ third)
  }

  private mutating func findRepeats() {
    let bits = min(30, max(10, Int.bitWidth - (8 * rows.count).leadingZeroBitCount))
    var slots = [UInt64](repeating: 0, count: 1 << (bits - 5))
    shift = UInt64(64 - bits)
    rows.forEach { row in
      guard let slot = key(row).map({ Int($0 >> shift) }) else { return }
      let taken: UInt64 = 1 << (2 * (slot & 31))
      slots[slot >> 5] |= taken | (slots[slot >> 5] & taken) << 1
    }
    self.slots = slots
  }

  /// The key of a row, unless no other row can have it.
  private func repeatedKey(of row: ExportRow) -> UInt64? {
    guard let key = key(row) else { return nil }
    let slot = Int(truncatingIfNeeded: key >> shift)
    return slots.isEmpty || slots[slot >> 5] >> (2 * (slot & 31)) & 2 != 0 ? key : nil
  }

  /// Calls `body` with each group in time order; some groups have only one row.
  func forEach(_ body: (inout [ExportRow]) throws -> Void) rethrows {
    var group: [ExportRow] = []
    for bucket in buckets {
      let (members, order) = sorted(bucket)
      for (place, member) in order.enumerated() {
        group.append(members[member.index])
        guard place + 1 == order.count || order[place + 1].key != member.key else { continue }
        if group.count > 1 { Self.sortByTime(&group) }
        try body(&group)
        group.removeAll(keepingCapacity: true)
      }
    }
  }

  /// The rows of a bucket, and their order by key.
  @inline(never)
  private func sorted(_ bucket: (pages: [Int], rest: [ExportRow])) -> ([ExportRow], [(key: UInt64, index: Int)]) {
    var members = bucket.rest
    for page in bucket.pages { members += stored[page..<page + Self.pageSize] }
    let order = members.indices.map { (key: key(members[$0]) ?? 0, index: $0) }.sorted { $0.key < $1.key }
    return (members, order)
  }

  @inline(never)
  private static func sortByTime(_ group: inout [ExportRow]) { group.sort(by: ExportRow.precedes) }

  /// All rows, after `change` has had each group.
  func rewritten(_ change: (inout [ExportRow]) -> Void) throws -> RowStore {
    let result = try singles()
    try forEach { group in
      change(&group)
      try Self.append(group, to: result)
    }
    return result
  }

  // These two are not inlined, because every caller of `rewritten` gets its own copy of that.

  /// The rows that belong to no group.
  @inline(never)
  private func singles() throws -> RowStore {
    let result = RowStore()
    try rows.forEach { if repeatedKey(of: $0) == nil { try result.append($0) } }
    return result
  }

  @inline(never)
  private static func append(_ group: [ExportRow], to store: RowStore) throws {
    for row in group { try store.append(row) }
  }
}
