/// What caches write about a request.
enum CacheWords {
  /// How the statuses of Apache's mod_cache begin.
  static let sentences = ["cache hit", "cache miss", "conditional cache hit", "cache invalidated"]

  /// Hit or miss at the edge, from the word of the cache, else from where the answer came from.
  static func answer(_ word: String, route: String = "") -> LoggedAnswer {
    var text = word.lowercased()
    // With several caches on the way there is an entry for each, the edge's last (Fastly's X-Cache, RFC 9211).
    if !sentences.contains(where: text.hasPrefix) { text = String(text.split(separator: ",").last ?? "") }
    // What follows is a reason or the name of a server.
    if let from = text.withBytes({ $0.firstIndex(of: " from ") }) {
      text = String(decoding: text.utf8.prefix(from), as: UTF8.self)
    }
    if text.hasPrefix("cache miss") { return .miss }
    if ["1", "true", "yes"].contains(text) { return .hit }
    if ["0", "false", "no"].contains(text) { return .miss }
    if ["synth", "pass", "pipe"].contains(where: text.has) { return .unknown }
    // `hitmiss` of Varnish: the object is known as one that cannot be stored. A hit in a shield is a miss at the edge.
    if ["miss", "expired", "fwd=", "shieldhit", "_modified"].contains(where: text.has) { return .miss }
    if ["hit", "stale", "updating", "revalidated", "unmodified"].contains(where: text.has) { return .hit }
    switch route {
    case "NONE": return .hit
    // Google's `cacheLookup` is true where the cache was asked.
    case "DIRECT", "PARENT_HIT", "true", "TRUE": return .miss
    default: return .unknown
    }
  }

  /// Whether a field that is named as a cache status holds one.
  static func isKnown(_ word: String) -> Bool { answer(word) != .unknown || looksLikeOne(word) }

  /// Whether a field without a name holds a cache status: `MISS`, `TCP_HIT/200`, `MISS, HIT`, `BYPASS`.
  static func looksLikeOne(_ word: String) -> Bool {
    guard word.utf8.count <= 120, word.utf8.first != UInt8(ascii: "/"), !word.has("://") else { return false }
    return word.asciiWords.contains(where: words.contains)
  }

  private static let words: Set<String> = [
    "hit", "miss", "expired", "stale", "updating", "revalidated", "bypass", "pass", "pipe", "synth", "hitpass",
    "hitmiss", "refreshhit", "dynamic", "tcp",
  ]
}
