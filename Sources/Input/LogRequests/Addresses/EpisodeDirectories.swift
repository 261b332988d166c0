/// Finds the directories that name a title together, as a show and an episode do in `/vod/SHOW/101/720p/`.
struct EpisodeDirectories {
  /// The addresses of the tracks, in parts between slashes.
  let tracks: [[[UInt8]]]
  /// For each part, whether its values are names of renditions.
  let isRung: [Bool]

  /// The parts that belong to the title, given the one with the most values.
  func span(around title: Int) -> ClosedRange<Int> {
    var first = title
    var last = title
    while last + 2 < isRung.count, !isRung[last + 1], isNumbered(last + 1) { last += 1 }
    // A number that never changes within a title, such as a version, adds nothing.
    while last > title, !isFollowedByRenditions(last) || count(title...last) == count(title...last - 1) { last -= 1 }
    guard isNumbered(title) else { return first...last }
    for part in (0..<title).reversed() where count(part...last) > count(first...last) {
      if isRung[part] || values(part).allSatisfy(Self.namesCopy) { break }
      first = part
    }
    return first...last
  }

  private func values(_ part: Int) -> Set<String> {
    Set(tracks.map { String(decoding: $0[part], as: UTF8.self).lowercased() })
  }

  /// The number of different values that some parts have together.
  private func count(_ parts: ClosedRange<Int>) -> Int { Set(tracks.map { $0[parts] }).count }

  /// Whether most values are like `101`, `ep-4` or `s01e02`.
  private func isNumbered(_ part: Int) -> Bool {
    let names = values(part)
    let words: Set<Substring> = ["s", "e", "x", "ep", "season", "series", "episode", "part", "staffel", "folge"]
    let numbered = names.count {
      $0.contains(where: \.isNumber) && $0.split { !$0.isLetter }.allSatisfy(words.contains)
    }
    return numbered * 2 > names.count
  }

  /// Whether later parts name the rendition, so that a number is not a bit rate or a height.
  private func isFollowedByRenditions(_ part: Int) -> Bool {
    let end = isRung.count - 1
    let isIndependent = 2 * count(part...end) >= 3 * count(part + 1...end)
    return isIndependent && (isRung[(part + 1)...].contains(true) || part + 1 < end && count(part + 1...end - 1) > 1)
  }

  /// Whether a directory names a packaging, a codec or a server, under which the same titles are repeated.
  private static func namesCopy(_ name: String) -> Bool {
    let words: Set<Substring> = [
      "hls", "dash", "cmaf", "mss", "smooth", "h", "avc", "hevc", "av", "vp", "sdr", "hdr", "drm", "clear", "cenc",
      "cbcs",
      "cdn", "edge", "origin", "mirror", "v",
    ]
    return name.split { !$0.isLetter }.first.map(words.contains) ?? false
  }
}
