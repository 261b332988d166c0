/// Tells crawlers, monitors and scripts from players by their user agent.
enum ProgramNames {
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
    var text = String(agent.prefix(600)).lowercased()
    for (escape, character) in [("%2520", " "), ("%20", " "), ("%28", "("), ("%29", ")"), ("%2f", "/"), ("%3b", ";")] {
      if text.utf8.contains(0x25) { text = text.replacing(escape, with: character) }
    }
    // A crawler may pose as a browser or a player, but gives its address.
    let hasAddress = text.contains("http:") || text.contains("https:") || text.contains("compatible;")
    if !hasAddress && players.contains(where: text.contains) { return false }
    // The first comment of a browser names the device, which may be a Cubot.
    if text.hasPrefix("mozilla/"), let close = text.firstIndex(of: ")"), text[..<close].contains("android") {
      text = String(text[close...])
    }
    return text.split { !$0.isLetter }.contains { word in
      word != "cubot" && (endings.contains(where: word.hasSuffix) || beginnings.contains(where: word.hasPrefix))
    }
  }

  /// Whether a field without a name holds a user agent.
  static func looksLikeAgent(_ value: String) -> Bool {
    guard let first = value.utf8.first, (first | 0x20) &- 0x61 < 26, !value.hasPrefix("http") else { return false }
    let text = value.prefix(200).lowercased()
    return text.hasPrefix("mozilla")
      || text.contains("/") && !text.contains(" http/") && players.contains(where: text.contains)
  }
}
