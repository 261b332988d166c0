extension Catalog {
  /// The bytes of all files of a title at the origin.
  package func originBytes(ofTitle title: Int) -> Int64 {
    (0..<representationCount).reduce(0) { sum, file in
      isEncoded(title: title, codec: file / renditionCount) ? sum + fileBytes(title: title, representation: file) : sum
    }
  }
}
