extension String {
  /// The same result as `replacing(_:with:)`, but much quicker for a text that lacks its first byte.
  package func replacingIfPresent(_ pattern: String, with replacement: String) -> String {
    pattern.utf8.first.map(utf8.contains) == false ? self : replacing(pattern, with: replacement)
  }
}
