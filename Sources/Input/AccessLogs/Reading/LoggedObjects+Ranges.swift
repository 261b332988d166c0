internal import TextFormats

extension LoggedObjects {
  /// For each object of a file that clients read at offsets of their own, the first object of that file; -1 for all others.
  ///
  /// Segments that are fixed ranges of a file lie side by side. The ranges of a progressive download are open, or overlap.
  package func filesOfFreeRanges() -> [Int32] {
    var owners = [Int32](repeating: -1, count: count)
    guard rangesAreObjects else { return owners }
    let files = Dictionary(grouping: 0..<count) { NameTable.hash(of: names.name($0)) ^ Self.seed(host: hosts[$0]) }
    // determinism: files have no objects in common, so their order does not matter.
    let free = files.values.filter { objects in
      let ranges = objects.filter { starts[$0] >= 0 }.sortedOutOfLine { starts[$0] < starts[$1] }
      var (reached, overlapping, straddling) = (Int64(-1), 0, 0)
      for range in ranges {
        let isWholeFile = starts[range] == 0 && ends[range] + 1 == fileBytes[range]
        if ends[range] < 0 || isWholeFile || starts[range] <= reached { overlapping += 1 }
        if starts[range] < reached, ends[range] > reached { straddling += 1 }
        reached = max(reached, ends[range])
      }
      return overlapping * 2 > ranges.count || straddling * 10 > ranges.count
    }
    // A file with few viewers shows no overlap, and is read like most others.
    // determinism: each object is set once.
    for objects in free.joined().count * 2 > count ? Array(files.values) : free {
      for object in objects { owners[object] = Int32(objects[0]) }
    }
    return owners
  }

  /// The size that the file of such an object has at least.
  package func leastFileBytes(of object: Int) -> Int64 {
    fileBytes[object] > 0 ? fileBytes[object] : max(0, starts[object]) + bytes[object]
  }
}
