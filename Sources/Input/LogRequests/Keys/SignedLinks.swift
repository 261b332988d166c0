import TextFormats

/// Finds the parts of a log's URLs that carry a signature, an expiry time or a token.
///
/// A log cannot show that there are none, because cookies and headers are not in it.
package enum SignedLinks {
  /// The entry of `cdn.edge.signed_links` for a signature in the path.
  package static let path = "path"
  private static let sampledRequests = 20_000
  private static let day: Int64 = 86_400

  /// `?NAME` for each query parameter, and `path`, in alphabetical order.
  static func parts(of requests: [ViewingLog.Request], objects: LoggedObjects, keys: CacheKeys) -> [String] {
    var parts: Set<String> = keys.hasPathTokens ? [path] : []
    if requests.contains(where: { $0.variant.token != 0 }) {
      parts.formUnion(
        keys.parameters.filter { !$0.isKept && !ViewerTokens.isPlayerParameter($0.name) }.map { "?" + $0.shownName })
    }
    // A link that viewers share stays in the object's name, unless its spelling is known.
    for index in stride(from: 0, to: requests.count, by: 1 + requests.count / sampledRequests) {
      let (url, now) = (objects.names.name(Int(requests[index].object)), requests[index].begin / 1_000_000)
      url.withUnsafeBytes { url in
        let pathEnd = url.firstIndex(of: UInt8(ascii: "?")) ?? url.count
        if isSigned(path: url[..<pathEnd], at: now) { parts.insert(path) }
        CacheKeys.forEachParameter(in: UnsafeRawBufferPointer(rebasing: url[pathEnd...])) { name, whole in
          let (value, name) = (
            whole.dropFirst(name.isEmpty ? 0 : name.count + 1), String(decoding: name, as: UTF8.self)
          )
          guard !ViewerTokens.isPlayerParameter(name) else { return }
          if ViewerTokens.isCredential(name) || isSignature(value) || hasExpiry(value, at: now) {
            parts.insert("?" + SecretParts.masked(name))
          }
        }
      }
    }
    return parts.sortedOutOfLine()
  }

  /// Whether a directory of a path has a signature or an expiry time.
  ///
  /// - Parameter now: when the path was requested, in seconds since 1970.
  package static func isSigned(path: Slice<UnsafeRawBufferPointer>, at now: Int64) -> Bool {
    !signedDirectories(path.split(separator: 0x2F).dropLast(), at: now).isEmpty
  }

  /// The indices of the directories that make up a link's signature and time.
  ///
  /// Titles have random names too, so a signature needs a time in or beside it, a parameter name or the start of a JWT.
  static func signedDirectories(_ directories: [Slice<UnsafeRawBufferPointer>], at now: Int64) -> [Int] {
    // Some links have the time of their signing instead: in decimal, in hexadecimal, or as YYYYMMDDhhmm.
    func isRecent(_ directory: Slice<UnsafeRawBufferPointer>) -> Bool {
      let hexadecimalDigits = 8
      guard directory.count >= hexadecimalDigits else { return false }
      let text = String(decoding: directory, as: UTF8.self)
      let hexadecimal = text.utf8.count == hexadecimalDigits ? Int64(text, radix: 16) : nil
      return hasExpiry(directory, at: now - 7 * day) || hexadecimal.map { isUpcoming($0, at: now - 7 * day) } == true
        || text.utf8.count == 12 && text.hasPrefix("20") && Int64(text) != nil
    }
    var signed: Set<Int> = []
    for (index, directory) in directories.enumerated() {
      let isToken = directory.starts(with: "eyJ".utf8) || directory.contains(UInt8(ascii: "=")) || isRecent(directory)
      let expires = hasExpiry(directory, at: now)
      if expires || isToken && isSignature(directory) { signed.insert(index) }
      guard directory.count < ViewerTokens.leastRandomLength, isRecent(directory) else { continue }
      for other in [index - 1, index + 1] where directories.indices.contains(other) {
        let text = directories[other]
        let isShortHash = text.count >= 8 && text.allSatisfy { $0 &- 0x30 <= 9 || $0 &- 0x61 < 6 }
        if isSignature(text) || expires && isShortHash { signed.formUnion([index, other]) }
      }
    }
    return signed.sortedOutOfLine()
  }

  /// Whether a text looks like encrypted data in Base64; the IDs of assets are mostly hexadecimal.
  static func isOpaque(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
    isSignature(text) && text.contains { $0 &- 0x41 < 26 } && text.contains { $0 &- 0x61 < 26 }
  }

  private static func isSignature(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
    ViewerTokens.looksLikeOne(text) && !ViewerTokens.isTime(text)
  }

  /// Whether a text contains a Unix time in the year after `now`, in seconds or milliseconds.
  private static func hasExpiry(_ text: Slice<UnsafeRawBufferPointer>, at now: Int64) -> Bool {
    text.split { $0 &- 0x30 > 9 }.contains { digits in
      ViewerTokens.isTime(digits) && isUpcoming(digits.prefix(10).reduce(0) { 10 * $0 + Int64($1 - 0x30) }, at: now)
    }
  }

  private static func isUpcoming(_ time: Int64, at now: Int64) -> Bool { time > now && time - now <= 366 * day }
}
