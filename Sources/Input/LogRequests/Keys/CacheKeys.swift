internal import TextFormats

/// What `--cache-key` says: the parts of an address besides the path that tell objects apart.
package struct CacheKeyChoice: Sendable {
  package var hasHost = false
  package var hasWholeQuery = false
  package var parameters: [String] = []
  /// Directories of the path that are left out, counted from 1.
  package var directories: [Int] = []

  package init() {}
}

/// Makes the key under which a cache stores what an address asks for.
///
/// Host and query belong to it (RFC 9111, section 2), except for tokens that belong to one viewer.
package struct CacheKeys: Sendable {
  /// A query parameter that was met.
  package struct Parameter: Sendable {
    package var name: String
    package var isKept: Bool
    package var isGuess = false

    /// A token can stand in place of the name.
    package var shownName: String { SecretParts.masked(name) }
  }

  package let choice: CacheKeyChoice?
  package private(set) var parameters: [Parameter] = []
  private var parameterNumbers = NameTable(keepsNames: false)
  /// Hosts in lower case and without default ports.
  package private(set) var hosts = NameTable(keepsNames: true)
  /// Hosts as they are written, and their numbers in `hosts`.
  private var writtenHosts = NameTable(keepsNames: false)
  private var hostNumbers: [Int32] = []
  /// Directories, counted from 1, that are left out where they look like a token or have the length of one.
  package var tokenDirectories: [Int] = []
  var tokenLengths: Set<Int> = []
  /// Whether file names have the session numbers of Wowza or of servlet containers.
  var hasSessionSuffixes = false
  /// Whether a token was taken out of a path.
  package private(set) var hasPathTokens = false
  /// What `write` has left out of the last key.
  private(set) var variant = KeyVariant()

  init(choice: CacheKeyChoice?) {
    self.choice = choice
    tokenDirectories = choice?.directories ?? []
  }

  /// The number of a host; 0 for the first one, and where the log has none.
  @inline(__always)
  mutating func number(ofHost host: UnsafeRawBufferPointer) -> Int32 {
    if host.isEmpty || choice?.hasHost == false { return 0 }
    let written = Int(writtenHosts.number(hash: NameTable.hash(host), name: host))
    if written == hostNumbers.count { addHost(String(decoding: host, as: UTF8.self).lowercased()) }
    return hostNumbers[written]
  }

  private mutating func addHost(_ host: String) {
    let name = String(host.dropLast([":80", ":443"].first(where: host.hasSuffix)?.count ?? 0))
    hostNumbers.append(name.withBytes { hosts.number(hash: NameTable.hash($0), name: $0) })
  }

  /// Writes the path and the query without tokens, and returns their length, at most one more than theirs.
  @inline(__always)
  mutating func write(_ address: RequestAddress, into key: UnsafeMutableRawBufferPointer) -> Int {
    var count = address.path.count
    if hasSessionSuffixes || !tokenDirectories.isEmpty || LineCutter.index(of: 0x3D, in: address.path, from: 0) != nil {
      count = writeWithoutTokens(address.path, into: key)
    } else {
      key.copyMemory(from: address.path)
    }
    variant = KeyVariant()
    if count < address.path.count { variant.add(address.path) }
    var separator = UInt8(ascii: "?")
    Self.forEachParameter(in: address.query) { name, whole in
      guard isKept(name) else { return variant.add(whole) }
      key[count] = separator
      UnsafeMutableRawBufferPointer(rebasing: key[(count + 1)...]).copyMemory(from: whole)
      count += 1 + whole.count
      separator = UInt8(ascii: "&")
    }
    return count
  }

  /// Gives the name and the whole `name=value` of each parameter; one without a value has an empty name.
  @inline(__always)
  static func forEachParameter(
    in query: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Void
  ) {
    var start = query.first == UInt8(ascii: "?") ? 1 : 0
    while start < query.count {
      let end = LineCutter.index(of: UInt8(ascii: "&"), in: query, from: start) ?? query.count
      let whole = UnsafeRawBufferPointer(rebasing: query[start..<end])
      let name = UnsafeRawBufferPointer(rebasing: whole[..<(whole.firstIndex(of: UInt8(ascii: "=")) ?? 0)])
      if !whole.isEmpty { body(name, whole) }
      start = end + 1
    }
  }

  @inline(__always)
  private mutating func isKept(_ name: UnsafeRawBufferPointer) -> Bool {
    let number = Int(parameterNumbers.number(hash: NameTable.hash(name), name: name))
    if number == parameters.count { addParameter(String(decoding: name, as: UTF8.self)) }
    return parameters[number].isKept
  }

  private mutating func addParameter(_ name: String) {
    let isKept = choice.map { $0.hasWholeQuery || $0.parameters.contains(name) } ?? !ViewerTokens.isParameter(name)
    parameters.append(Parameter(name: name, isKept: isKept))
  }

  /// Whether a parameter has been neither met nor is known as a token.
  func isUndecided(_ name: String) -> Bool {
    choice == nil && !ViewerTokens.isParameter(name)
      && name.withBytes { parameterNumbers.find(hash: NameTable.hash($0)) } == nil
  }

  /// Leaves out an undecided parameter that the log shows to be a token.
  mutating func drop(parameter name: String) {
    _ = name.withBytes { isKept($0) }
    parameters[parameters.count - 1] = Parameter(name: name, isKept: false, isGuess: true)
  }

  private mutating func writeWithoutTokens(_ path: UnsafeRawBufferPointer, into key: UnsafeMutableRawBufferPointer)
    -> Int
  {
    var (count, start, directory) = (0, 0, path.first == 0x2F ? 0 : 1)
    func append(_ range: Range<Int>) {
      UnsafeMutableRawBufferPointer(rebasing: key[count...]).copyMemory(
        from: UnsafeRawBufferPointer(rebasing: path[range]))
      count += range.count
    }
    while let slash = LineCutter.index(of: 0x2F, in: path, from: start) {
      let name = path[start..<slash]
      let end = ViewerTokens.endOfDirectory(at: start, in: path)
      let isLearned =
        tokenDirectories.contains(directory)
        && (choice != nil || tokenLengths.contains(name.count) || ViewerTokens.looksLikeOne(name))
      if end == nil && !isLearned { append(start..<slash + 1) }
      start = (end ?? slash) + 1
      directory += 1
    }
    let suffix = (hasSessionSuffixes ? ViewerTokens.sessionSuffix(in: path[start...]) : nil) ?? path.count..<path.count
    append(start..<suffix.lowerBound)
    append(suffix.upperBound..<path.count)
    if count < path.count { hasPathTokens = true }
    return count
  }
}
