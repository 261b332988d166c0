/// Compares the boxes that list something for every sample with the samples that there are.
///
/// A count beyond them is a lie that a reader would allocate memory for, so it is refused wherever it stands.
package struct AuxiliaryCounts {
  let source: MediaBytes
  let tree: BoxTree

  package init(source: MediaBytes, tree: BoxTree) {
    self.source = source
    self.tree = tree
  }

  /// Checks `senc` and `saiz` directly inside a track fragment or a sample table.
  ///
  /// - Parameter vectorSize: bytes of an initialisation vector where the track tells (ISO/IEC 23001-7 section 7.2).
  package func check(_ parent: Int, samples: Int, vectorSize: Int?) throws(MediaError) {
    for index in tree.children(of: parent) {
      switch tree.records[index].type {
      case "senc":
        let box = try tree.fields(SampleEncryptionBox.self, at: index, in: source)
        // A subsample count of 16 bits follows each vector where flag 2 is set.
        let least = (vectorSize ?? 0) + (box.flags & 2 != 0 ? 2 : 0)
        if Int(box.count) * least > box.entries.count {
          throw fault(index, "lists \(box.count) samples of at least \(least) bytes in \(box.entries.count)")
        }
        try check(index, Int(box.count), samples)
      case "saiz":
        try check(index, Int(try tree.fields(AuxiliarySizesBox.self, at: index, in: source).count), samples)
      default: break
      }
    }
  }

  private func check(_ index: Int, _ count: Int, _ samples: Int) throws(MediaError) {
    if count > samples { throw fault(index, "lists \(count) samples, but there are \(samples)") }
  }

  private func fault(_ index: Int, _ message: String) -> MediaError {
    MediaError(
      .count, at: tree.records[index].offset, path: tree.path(of: index),
      "\(tree.records[index].type.printable) \(message)")
  }
}
