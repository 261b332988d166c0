/// What caches write about a request.
package enum CacheWords {
  /// How the statuses of Apache's mod_cache begin.
  static let sentences = ["cache hit", "cache miss", "conditional cache hit", "cache invalidated"]

  private static let upstreamTiers = ["shield", "remote", "parent", "regional", "upstream"]

  /// Hit or miss at the edge, from the word of the cache, else from where the answer came from.
  static func answer(_ word: String, route: String = "") -> LoggedAnswer {
    let text = word.lowercased()
    if ["1", "true", "yes"].contains(text) { return .hit }
    if ["0", "false", "no"].contains(text) { return .miss }
    if let sentence = sentences.first(where: text.hasPrefix) {
      return sentence.has("hit") ? .hit : sentence.has("miss") ? .miss : .unknown
    }
    let status = status(in: text)
    if ["synth", "pass", "pipe"].contains(where: status.has) { return .unknown }
    // `hitmiss` of Varnish: the object is known as one that cannot be stored.
    if ["miss", "expired", "fwd=", "_modified"].contains(where: status.has) || startsUpdate(word) { return .miss }
    // A hit in a shield or a regional cache is a miss at the edge.
    if upstreamTiers.contains(where: status.has) && status.has("hit") { return .miss }
    if ["hit", "stale", "updating", "revalidated", "unmodified"].contains(where: status.has) { return .hit }
    switch route {
    case "NONE": return .hit
    // Google's `cacheLookup` is true where the cache was asked.
    case "DIRECT", "PARENT_HIT", "true", "TRUE": return .miss
    default: return .unknown
    }
  }

  /// Whether the cache had an expired copy, which it then revalidated or fetched again.
  static func showsExpiry(_ word: String) -> Bool {
    let text = word.lowercased()
    let status = status(in: text)
    return text.hasPrefix("conditional cache hit") || startsUpdate(word)
      || !status.has("client") && ["expired", "revalidated", "refresh", "fwd=stale"].contains(where: status.has)
  }

  /// nginx's `STALE` hides a fetch in the background, unlike Cloudflare's `stale`, which means that the origin is down.
  private static func startsUpdate(_ word: String) -> Bool {
    word.has("STALE") && status(in: word.lowercased()).split(separator: "=").last == "stale"
  }

  /// The part of a text that says what happened, without the names of servers, keys and reasons around it.
  private static func status(in text: String) -> String {
    // With several caches on the way there is an entry for each, the edge's last (Fastly's X-Cache, RFC 9211).
    let unquoted = text.split(separator: "\"", omittingEmptySubsequences: false).enumerated().filter {
      $0.offset % 2 == 0
    }
    let entries = unquoted.map(\.element).joined().split(separator: ",")
    let parameters = entries.flatMap { $0.split(separator: ";").dropFirst() }.map { String($0.drop { $0 == " " }) }
    if let said = parameters.last(where: { $0 == "hit" || $0 == "hit=?1" || $0.hasPrefix("fwd=") }) { return said }
    let parts = (entries.last ?? "").split { " ;:(/".contains($0) }.map(String.init).prefix { $0 != "from" }
    guard let index = parts.firstIndex(where: looksLikeOne) else { return parts.joined(separator: " ") }
    // `Remote Hit`.
    return index > 0 && upstreamTiers.contains(parts[index - 1]) ? parts[index - 1] + parts[index] : parts[index]
  }

  /// Whether a field that is named as a cache status holds one.
  static func isKnown(_ word: String) -> Bool { answer(word) != .unknown || looksLikeOne(word) }

  /// Whether a field without a name holds a cache status: `MISS`, `TCP_HIT/200`, `MISS, HIT`, `BYPASS`.
  package static func looksLikeOne(_ word: String) -> Bool {
    if word.has("; fwd=") || word.has("; hit") { return true }
    guard word.utf8.count <= 120, word.utf8.first != UInt8(ascii: "/"), !word.has("://") else { return false }
    return word.asciiWords.contains(where: words.contains)
  }

  private static let words: Set<String> = [
    "hit", "miss", "expired", "stale", "updating", "revalidated", "bypass", "pass", "pipe", "synth", "hitpass",
    "hitmiss", "refreshhit", "dynamic", "tcp",
  ]
}
