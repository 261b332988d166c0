internal import TextFormats

/// Tells crawlers, monitors and scripts from players by their user agent.
package enum ProgramNames {
  /// What only players and their devices say.
  private static let players = [
    "exoplayer", "media3", "applecoremedia", "dalvik", "stagefright", "roku", "tizen", "web0s", "webos", "smarttv",
    "smart-tv", "hbbtv", "crkey", "vlc", "lavf", "gstreamer", "kodi", "playstation", "xbox", "cfnetwork",
  ]
  /// Endings of the names of programs: `Googlebot`, `kube-probe`, `ELB-HealthChecker`.
  private static let endings = [
    "bot", "crawl", "crawler", "spider", "probe", "prober", "monitor", "monitoring", "exporter", "check", "checks",
    "checker", "scan", "scanner", "slurp", "googlehc",
  ]
  private static let beginnings = ["curl", "wget", "python", "pingdom", "uptime"]

  static func isProgram(_ agent: String) -> Bool {
    // CloudFront encodes some characters twice.
    var text = PercentEncoding.decoded(PercentEncoding.decoded(String(decoding: agent.utf8.prefix(600), as: UTF8.self)))
      .lowercased()
    // A crawler may pose as a browser or a player, but gives its address.
    let hasAddress = text.has("http:") || text.has("https:") || text.has("compatible;")
    if !hasAddress && players.contains(where: text.has) { return false }
    // The first comment of a browser names the device, which may be a Cubot.
    if text.hasPrefix("mozilla/"), let close = text.firstIndex(of: ")"), String(text[..<close]).has("android") {
      text = String(text[close...])
    }
    return text.asciiWords.contains { word in
      word != "cubot" && (endings.contains(where: word.hasSuffix) || beginnings.contains(where: word.hasPrefix))
    }
  }

  /// Whether a value is that of a known player, or begins with a product and its version: `ExampleTV/2.1`.
  static func looksLikeProduct(_ value: String) -> Bool {
    let parts = value.utf8.split(separator: 0x2F, maxSplits: 1)
    guard parts.count == 2, let first = parts[0].first, let version = parts[1].first else { return false }
    let isVersioned = (first | 0x20) &- 0x61 < 26 && version &- 0x30 <= 9 && parts[1].prefix(6).contains(0x2E)
    return isVersioned && !["HTTP", "GET", "TLS"].contains(where: value.hasPrefix) || looksLikeAgent(value)
  }

  /// Whether a field without a name holds a user agent.
  package static func looksLikeAgent(_ value: String) -> Bool {
    guard let first = value.utf8.first, (first | 0x20) &- 0x61 < 26, !value.hasPrefix("http") else { return false }
    let text = value.lowercased()
    return text.hasPrefix("mozilla")
      || text.has("/") && !text.has(" http/") && players.contains(where: text.has)
  }
}
