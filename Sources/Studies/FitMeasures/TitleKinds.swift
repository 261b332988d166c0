/// Kinds of titles: films, series, clips.
///
/// Many platforms say them in the names of their titles (`film-night-train`), where a few first words serve for all. Else
/// length is as good a guide.
enum TitleKinds {
  /// The kind of each title.
  static func kinds(names: [String], lengthsS: [Double]) -> [String] {
    let words = names.map(firstWord)
    var counts: [String: Int] = [:]
    for word in words where !word.isEmpty { counts[word, default: 0] += 1 }
    // A word that fewer than a fiftieth of the titles begin with is part of a name.
    // determinism: only looked up and summed.
    let frequent = counts.filter { $0.value >= max(2, names.count / 50) }
    let covered = frequent.values.reduce(0, +)
    guard (2...12).contains(frequent.count), covered * 10 >= names.count * 9 else { return lengthsS.map(byLength) }
    return words.map { frequent[$0] == nil ? "other" : $0 }
  }

  /// The letters before the first sign that is none, in small ones.
  private static func firstWord(_ name: String) -> String {
    let letters = name.prefix(while: \.isLetter)
    return letters.count > 1 && letters.count < name.count ? letters.lowercased() : ""
  }

  private static func byLength(_ seconds: Double) -> String {
    seconds < 600 ? "clip" : seconds < 3600 ? "episode" : "film"
  }
}
