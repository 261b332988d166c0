import TextFormats

/// The words that exports write in place of a value.
package enum CellWords {
  private static let placeholders: Set = [
    "", "null", "na", "n/a", "nan", "none", "nil", "-", "--", "\\n", "#n/a", "#name?", "#value!", "unknown",
    "undefined",
    "not set", "not available", "not provided", "no title", "unknown title", "anonymous",
  ]
  private static let bracketed: Set = ["other", "others", "blank", "empty", "leer", "deleted", "private", "missing"]
  private static let totals = ["total", "totals", "subtotal", "sum", "summe", "ergebnis", "gesamtergebnis"]

  /// Whether a cell stands for a missing value, like `NULL` and `(not set)`.
  static func isPlaceholder(_ text: String) -> Bool {
    guard text.utf8.count <= 24 || text.allSatisfy(\.isWhitespace) else { return false }
    let words = text.lowercased().split(whereSeparator: \.isWhitespace).joined(separator: " ")
    guard let first = words.first, let last = words.last, "([<".contains(first), ")]>".contains(last) else {
      return placeholders.contains(words)
    }
    let inner = String(words.dropFirst().dropLast())
    return placeholders.contains(inner) || bracketed.contains(inner)
  }

  /// Whether a cell labels a sum, like `Total` and `Grand total`.
  package static func isTotal(_ text: String) -> Bool {
    TableLayout.isTotalsLabel(text) || totals.contains(TableLayout.key(text))
  }

  /// The `DE` of `DE Total`, as pivot tables label a subtotal.
  static func subject(ofSubtotal text: String) -> String? {
    guard let blank = text.lastIndex(of: " "), totals.contains(TableLayout.key(String(text[blank...]))) else {
      return nil
    }
    return String(text[..<blank])
  }

  /// Whether a cell stands for all values of its column, like `All countries` and `Worldwide`.
  package static func isAll(_ text: String) -> Bool {
    ["all", "world", "worldwide", "global", "ww", "overall", "alle"].contains(TableLayout.key(text))
      || text.lowercased().hasPrefix("all ") || text == "*"
  }

  /// The value of `true`, `no`, `1` and the like; `nil` for other text.
  package static func truth(_ text: String) -> Bool? {
    let word = text.lowercased()
    if ["true", "t", "yes", "y", "1", "wahr"].contains(word) { return true }
    return ["false", "f", "no", "n", "0", "falsch"].contains(word) ? false : nil
  }

  /// Whether a stream type is live; a recording of a live stream is not.
  package static func isLive(_ text: String) -> Bool {
    let key = TableLayout.key(text)
    let isLive =
      key.hasPrefix("live") && !key.hasPrefix("liveaction")
      || ["linear", "lineartv", "dvr", "tvchannel", "channel", "simulcast"].contains(key)
    return isLive && !isOnDemand(text)
  }

  package static func isOnDemand(_ text: String) -> Bool {
    let key = TableLayout.key(text)
    return ["vod", "demand", "replay", "record", "catchup", "archive"].contains { key.contains($0) }
  }

  /// Whether a media type is one without video, like Plex's `track`, Jellyfin's `Audio` and `audio/mpeg`.
  static func isOtherMedia(_ text: String) -> Bool {
    let kinds = [
      "audio", "audioonly", "track", "musictrack", "song", "radio", "audiobook", "book", "ebook", "photo", "image",
      "picture",
    ]
    return kinds.contains(TableLayout.key(text)) || ["audio/", "image/"].contains(where: text.lowercased().hasPrefix)
  }

  /// Whether a word is a kind of audio in a list of media types, but a kind of video in a list of genres.
  static func isAudioOrGenre(_ text: String) -> Bool { ["music", "podcast"].contains(TableLayout.key(text)) }

  package static func isVideo(_ text: String) -> Bool {
    ["video", "movie", "film", "episode", "clip", "trailer", "musicvideo"].contains(TableLayout.key(text))
  }

  /// The event that begins a play; `play` also follows a pause, so it comes last.
  package static func startEvent(among events: [String]) -> String? {
    let starts = [
      "videostart", "viewstart", "playbackstart", "playstart", "mediastart", "start", "started", "videoplay", "play",
    ]
    return starts.lazy.compactMap { start in events.first { TableLayout.key($0) == start } }.first
  }

  /// Whether a cell is a long number that has lost its last digits, like `6.31235E+12`.
  static func isRounded(_ cell: UnsafeRawBufferPointer) -> Bool {
    let sign = cell.count - 3
    guard sign >= 2, cell[sign] == UInt8(ascii: "+"), cell[sign - 1] | 0x20 == UInt8(ascii: "e"),
      let exponent = Int(String(decoding: cell[(sign + 1)...], as: UTF8.self)),
      cell[..<(sign - 1)].allSatisfy({ "0123456789.,".utf8.contains($0) })
    else { return false }
    return sign - 2 <= exponent
  }
}
