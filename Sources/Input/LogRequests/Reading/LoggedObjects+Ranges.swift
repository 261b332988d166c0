extension LoggedObjects {
  /// A hash of the address of an object, which all ranges of its file share.
  package func fileKey(of object: Int) -> UInt64 {
    NameTable.hash(of: names.name(object)) ^ Self.seed(host: hosts[object])
  }

  /// For each object, the first object of its file.
  package func files() -> [Int32] {
    guard rangesAreObjects else { return Array(0..<Int32(count)) }
    var firsts: [Int32] = []
    return NameTable.numbers(of: (0..<count).map(fileKey)).enumerated().map { object, file in
      if file == firsts.count { firsts.append(Int32(object)) }
      return firsts[file]
    }
  }

  /// The size that the file of an object has at least.
  package func leastFileBytes(of object: Int) -> Int64 {
    rangesAreObjects && fileBytes[object] > 0 ? fileBytes[object] : max(0, starts[object]) + bytes[object]
  }
}
