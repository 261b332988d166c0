import TextFormats

// Whether a column of numbers with an unknown name can be a count of plays or a watch time.

extension ColumnSample {
  private static let rankWords: Set = ["rank", "ranking", "place", "position", "platz", "rang", "puesto"]
  private static let meanWords: Set = [
    "avg", "average", "mean", "median", "per", "rate", "ratio", "pct", "percent", "percentage", "share", "ctr",
    "durchschnitt", "durchschnittliche", "moyenne", "promedio",
  ]
  /// Words for other things than viewing; `episode_views` is a count all the same.
  private static let otherWords: Set = [
    "index", "row", "nr", "code", "zip", "version", "year", "weeks", "age", "season", "episode", "user", "customer",
    "account", "member", "rating", "score", "likes", "dislikes", "comments", "subscribers", "revenue", "price", "bytes",
    "size", "width", "height", "fps", "status", "errors", "startup", "buffering", "rebuffering",
  ]
  private static let durationWords: Set = ["duration", "dauer", "sehdauer", "minuten", "sekunden", "stunden"]

  var isNamedAsCount: Bool { ColumnRole.countEndings.contains(where: key.hasSuffix) }
  var isNamedAsMean: Bool { name.contains("%") || words.contains(where: Self.meanWords.contains) }

  /// Whether the name mentions something other than viewing, or a unit.
  var isNamedAsOtherUnit: Bool {
    isNamedAsMean || isNamedAsDuration || meaning?.role == .bitrate || words.contains(where: Self.otherWords.contains)
      || ColumnRole.bitrate.units.contains { $0.words.contains(where: words.contains) }
  }

  /// The unit of time that the name mentions.
  var namedUnit: StatedUnit? {
    ColumnRole.watch.units.first { $0.words.contains { $0.count > 1 && words.contains($0) } }
  }

  var isNamedAsDuration: Bool {
    !isNamedAsCount && (content == .clock || namedUnit != nil || words.contains(where: Self.durationWords.contains))
  }

  func isRank(by time: ColumnSample?) -> Bool { words.contains(where: Self.rankWords.contains) || hasRanks(by: time) }

  /// Whether it may measure viewing, as far as its name and values show: it is no rank, id, mean or share.
  func mayBeAmount(time: ColumnSample?) -> Bool {
    guard meaning == nil, content == .number || content == .clock, !isNamedAsID, !hasTimes, !isNamedAsMean,
      !isRank(by: time)
    else { return false }
    if isNamedAsCount { return true }
    guard !words.contains(where: Self.otherWords.contains) else { return false }
    let isShare = !hasWholeNumbers && !numbers.contains { $0 > 1 }
    return isNamedAsDuration || !hasIDs && !isShare
  }

  var mayBeCount: Bool { hasWholeNumbers && !isNamedAsDuration }
}
