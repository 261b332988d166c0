import TextFormats

// What the heading of a column says.
extension AudienceColumn {
  private static let trafficWords = ["request", "bytes", "bandwidth", "bitrate", "bps", "egress"]
  private static let concurrency = ["concurren", "simultan", "gleichzeitig"]

  /// `nil` for a column of texts, ids or times.
  init?(_ sample: ColumnSample) {
    let (heading, scale) = Self.split(heading: sample.name)
    let words = ColumnSample.words(of: heading)
    func has(_ names: String...) -> Bool { names.contains(where: words.contains) }
    let rank: Rank =
      if Self.concurrency.contains(where: { sample.key.contains($0) }) || has("ccv", "ccu") {
        .concurrent
      } else if has("unique", "new", "cumulative", "started") {
        .plays
      } else if has("watching")
        || has("active", "current", "online") && (sample.isNamedAsCount || has("viewers", "users"))
      {
        .active
      } else if sample.key.contains("viewers") || sample.key.contains("viewercount") || has("audience", "zuschauer") {
        .viewers
      } else if has("sessions", "users", "value") {
        .sessions
      } else {
        has("plays", "views") ? .plays : .unknown
      }
    let first = sample.filled.prefix(50)
    guard first.count(where: { DecimalMarks.isNumber(Self.split($0).number) }) * 2 >= first.count,
      !has("id") || sample.isNamedAsQuery,
      !["channel", "stream", ""].contains(sample.key) || sample.key.isEmpty && sample.index > 0,
      !sample.hasTimes && !sample.isIndex || rank < .unknown
    else { return nil }
    let subject =
      words.filter { !Self.measureWords.contains($0) && !Self.concurrency.contains(where: $0.hasPrefix) }
      + heading.split { !$0.isNumber }.map(String.init)
    self.init(index: sample.index, name: sample.name, words: words, rank: rank, subject: subject, scale: scale)
    isNamedAsOtherUnit = rank > .viewers && !subject.isEmpty && sample.isNamedAsOtherUnit
    isBitRate = ([sample.key] + words).contains { ColumnRole.meanings[$0]?.role == .bitrate }
    isTraffic = rank > .viewers && Self.namesTraffic(name)
  }

  static func namesTraffic(_ name: String) -> Bool {
    let text = name.lowercased()
    return trafficWords.contains { text.contains($0) } && !(concurrency + nouns).contains { text.contains($0) }
  }

  /// Splits `Viewers (000s)`, `viewers_k` or `Millions of viewers` into a name and its factor.
  private static func split(heading: String) -> (name: String, factor: Double) {
    let parts = heading.split { !$0.isLetter && !$0.isNumber }
    for (place, part) in parts.enumerated() {
      let word = part.lowercased().trimmingPrefix("x")
      guard let factor = factors[String(word.dropLast(word.count > 3 && word.last == "s" ? 1 : 0))] else { continue }
      let (before, after) = (parts[..<place].map { $0.lowercased() }, parts[(place + 1)...])
      if after.first?.lowercased() == "of", place == 0 { return (after.dropFirst().joined(separator: " "), factor) }
      // `Channel M` and `Top 1000` are names.
      let name = before.reversed().drop(while: ["in", "x", "1"].contains).reversed()
      let isUnit =
        heading[..<part.startIndex].contains { "([".contains($0) } || name.last.map(measureWords.contains) == true
      guard isUnit || before.last == "in", !before.contains("per"), after.isEmpty || word.count > 1 else { continue }
      return ((parts.prefix(name.count) + after).joined(separator: " "), factor)
    }
    return (heading, 1)
  }
}
