extension RequestTrace {
  /// Gives each object the file that `name` returns for its number; one without a name is a file by itself.
  mutating func numberFiles(by name: (Int) -> UInt64?) {
    var (numbers, count) = ([UInt64: Int32](), Int32(0))
    files = (0..<objectCount).map { object in
      let name = name(object)
      if let known = name.flatMap({ numbers[$0] }) { return known }
      if let name { numbers[name] = count }
      count += 1
      return count - 1
    }
    if numbers.isEmpty { files = [] }
  }

  /// Whether the object ids look like the `SegmentKey`s that `simrun export` and `simrun cache generate` write.
  ///
  /// They do if they fall into several files of several segments each, and no segment number is large.
  var hasSegmentKeys: Bool {
    guard keys.allSatisfy({ $0 >> 58 == 0 && $0 & 0xFF_FFFF < 100_000 }) else { return false }
    let files = Set(keys.lazy.map { $0 >> 24 }).count
    return files > 1 && 2 * files <= keys.count
  }
}
