import ViewingData

/// Any number of rows, in a temporary file.
package final class RowStore {
  private let stored = ScratchArray<ExportRow>(memoryLimit: 1 << 15)
  private var batch: [ExportRow] = []

  var count: Int { stored.count + batch.count }

  func append(_ row: ExportRow) throws {
    batch.append(row)
    guard batch.count == 4_096 else { return }
    try stored.append(contentsOf: batch)
    batch.removeAll(keepingCapacity: true)
  }

  @inline(__always)
  func forEach(_ body: (ExportRow) throws -> Void) rethrows {
    try stored.forEachBatch { for row in $0 { try body(row) } }
    for row in batch { try body(row) }
  }

  /// A copy with every row changed.
  func changed(_ change: (inout ExportRow) -> Void) throws -> RowStore {
    let copy = RowStore()
    try forEach { row in
      var row = row
      change(&row)
      try copy.append(row)
    }
    return copy
  }
}
