// The loops over the sampled requests that `FieldTest` needs. A column has a value for each request.
extension SampledSegments {
  package var keys: [UInt64] { requests.map(\.key) }

  /// Hashes of the files; `nil` if no request is for a range.
  package var files: [UInt64]? { requests.contains { $0.file != $0.key } ? requests.map(\.file) : nil }

  package var answers: [LoggedAnswer] { requests.map(\.cache) }

  /// For each request the previous one of its track; -1 for the first.
  package var previousOfTrack: [Int] { Self.previous(requests.map(\.track)) }

  /// The paths alone, without one directory, and without the first ones.
  package var keysWithoutTokens: [[UInt64]] {
    let varying = (0..<8).filter { index in
      Set(requests.thinned(to: 400, runs: 400).map { $0.directories[index] }).count > 3
    }
    let subsets = [[]] + varying.map { [$0] } + varying.indices.dropFirst().map { Array(varying[...$0]) }
    return subsets.map { subset in
      requests.map { request in subset.reduce(request.path) { $0 &- request.directories[$1] } }
    }
  }

  /// The words of a field, read as a cache status.
  package func answers(inField field: Int) -> [LoggedAnswer] { column(field, converting: { CacheWords.answer($0) }) }

  /// The texts of a field, read as bytes.
  package func sizes(inField field: Int, of format: LineFormat, missing: Int64) -> [Int64] {
    column(field, format.sizeReader(field: field)).map { $0 ?? missing }
  }

  /// Hashes of the texts of a field; 0 where it is empty.
  package func hashes(ofField field: Int) -> [UInt64] { column(field) { $0.isEmpty ? 0 : NameTable.hash($0) } }

  /// Hashes of what the texts of a field are converted to.
  package func hashes(ofField field: Int, converting convert: (String) -> String) -> [UInt64] {
    column(field, converting: { convert($0).withBytes { NameTable.hash($0) } })
  }

  package func hasEmptyText(inField field: Int) -> Bool { hashes(ofField: field).contains(0) }

  /// Hashes of the first address in a field, without its port; 0 where it is empty.
  package func addresses(inField field: Int, hasPort: Bool) -> [UInt64] {
    column(field) { text in
      let end = (hasPort ? text.lastIndex(of: 0x3A) : text.firstIndex(of: 0x2C)) ?? text.count
      return end == 0 ? 0 : NameTable.hash(UnsafeRawBufferPointer(rebasing: text[..<end]))
    }
  }

  /// How often an object got new content.
  package func contentChanges(objects: [UInt64], sizes: [Int64]) -> Int {
    let numbers = NameTable.numbers(of: objects)
    let versions = ContentVersions(objects: numbers.count, requests: numbers.count) {
      (numbers[$0], requests[$0].begin, sizes[$0], requests[$0].cache)
    }
    return versions.changes
  }

  /// Hashes of pairs.
  package static func joined(_ one: [UInt64], _ other: [UInt64]) -> [UInt64] {
    zip(one, other).map { NameTable.mix(Int64(bitPattern: $0), 0) &+ $1 }
  }

  /// Some hashes, with others in place of each 0.
  package static func filling(_ hashes: [UInt64], from others: [UInt64]) -> [UInt64] {
    zip(hashes, others).map { $0 == 0 ? $1 : $0 }
  }

  /// The number of different hashes, at least 1.
  package static func groups(in hashes: [UInt64]) -> Int { (NameTable.numbers(of: hashes).max() ?? 0) + 1 }

  /// The requests for which two readings give different answers.
  package static func differences(_ one: [LoggedAnswer], _ other: [LoggedAnswer]) -> Int {
    zip(one, other).count { $0 != $1 }
  }

  /// The requests whose size is near the chosen one.
  package static func similarSizes(_ sizes: [Int64], _ chosen: [Int64]) -> Int {
    zip(sizes, chosen).count { abs($0 - $1) <= max(2000, $1 / 50) }
  }
}
