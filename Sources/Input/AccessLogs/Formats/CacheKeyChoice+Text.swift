package import TextFormats

extension CacheKeyChoice {
  /// Reads a list of `path`, `host`, `query`, `?NAME` for one parameter, and `skip=N` for a directory to leave out.
  package init(_ text: String) throws(InputError) {
    self.init()
    for item in text.split(separator: ",", omittingEmptySubsequences: false) {
      switch item {
      case "path": break
      case "host": hasHost = true
      case "query": hasWholeQuery = true
      case _ where item.hasPrefix("?") && item.count > 1: parameters.append(String(item.dropFirst()))
      default:
        guard item.hasPrefix("skip="), let number = Int(item.dropFirst(5)), number >= 1 else {
          throw InputError(
            InputPlace(source: "--cache-key"), "'\(item)' is not a part of a URL",
            suggestion: "write path, host, query, ?NAME for a parameter, or skip=N to leave out the Nth directory")
        }
        directories.append(number)
      }
    }
  }
}
