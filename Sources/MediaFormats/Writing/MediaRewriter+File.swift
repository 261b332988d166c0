extension MediaRewriter {
  /// Prepares to rewrite a file.
  package init(_ file: MediaFile) {
    let tree = file.tree
    let source = file.bytes
    self.init(file) { tree.fieldType(of: $0, in: source) }
  }
}
