internal import TextFormats

/// Names for the sites of logs whose lines name none, from where these logs lie and what they are called.
///
/// A site is named by what tells its logs from the others: the beginning of the file name (`muc1.access.log`), another part
/// of it (`access.muc1.log`), or the folder (`muc1/access.log`). Times, numbers and endings tell the parts of one site's log,
/// and no site.
enum SiteNames {
  /// What may name a site.
  private struct Words {
    /// Parts of the file name, in order.
    var file: [String]
    /// Folders, the innermost first.
    var folders: [String]

    init(file: [String], folders: [String]) {
      self.file = file
      self.folders = folders
    }

    init(_ path: String) {
      let names = path.split(separator: "/").map(String.init)
      let parts = (names.last ?? path).split(separator: ".").map { SiteNames.withoutTime(String($0)) }
      var words = parts.filter { !$0.isEmpty && !SiteNames.endings.contains($0.lowercased()) }
      // An address of the internet.
      if words.allSatisfy(SiteNames.isNumber) && words.count > 1 { words = [words.joined(separator: ".")] }
      while words.count > 1, let last = words.last, SiteNames.isNumber(last) { words.removeLast() }
      file = words.isEmpty ? parts.prefix(1).filter { !$0.isEmpty } : words
      folders = names.dropLast().reversed().map(SiteNames.withoutTime).filter {
        !["", ".", ".."].contains($0) && !$0.allSatisfy(\.isNumber)
      }
    }

    func without(_ shared: Set<String>) -> Words {
      Words(file: file.filter { !shared.contains($0) }, folders: folders.filter { !shared.contains($0) })
    }
  }

  private static let endings: Set<String> = [
    "log", "gz", "zst", "json", "jsonl", "ndjson", "txt", "csv", "tsv",
  ]

  /// A rotated log's number, or the long one by which a server tells files of the same hour apart.
  private static func isNumber(_ word: String) -> Bool {
    word.allSatisfy(\.isNumber) || word.count >= 8 && word.allSatisfy(\.isHexDigit) && word.contains(where: \.isNumber)
  }

  /// `access-2026112017` and `access_2026-11-20-17` are parts of one log.
  private static func withoutTime(_ name: String) -> String {
    let time = #/[-_]?(?:(?:19|20)\d\d[-_]?[01]\d[-_]?[0-3]\d(?:[-_T]?\d\d)*Z?|\d{8,})/#
    let rest = name.replacing(time, with: "")
    return String(rest.drop { "-_".contains($0) })
  }

  /// The place of a server that is named with it: Fastly's `cache-fra-eddf8230000-FRA` is one of many in FRA.
  static func place(ofServer name: String) -> String {
    let parts = name.split(separator: "-")
    // Older servers are called like `cache-fra19120`.
    if let match = name.wholeMatch(of: /cache-([a-z]{3})\d{4,}/) { return match.1.uppercased() }
    guard parts.count >= 3, parts[0] == "cache", let place = parts.last, place.allSatisfy(\.isUppercase) else {
      return name
    }
    return String(place)
  }

  /// A name that a scenario accepts: control characters are spelled out, and `all` is taken.
  static func usable(_ name: String) -> String { name == "all" ? "site-all" : name.shortened(to: .max) }

  /// The name of each log's site; parts of one site's log have the same.
  static func names(of paths: [String]) -> [String] {
    let all = paths.map { Words($0) }
    var shared = Set((all.first?.file ?? []) + (all.first?.folders ?? []))
    for words in all { shared.formIntersection(words.file + words.folders) }
    let telling = all.map { $0.without(shared) }
    let whole = telling.map { ($0.folders.reversed() + $0.file).joined(separator: "-") }
    let sites = Set(whole).count
    // The shortest name that tells as many sites apart as everything together.
    for names in [all.map(\.file.first), telling.map(\.file.first), telling.map(\.folders.first)] {
      let known = names.compactMap { $0 }
      if known.count == paths.count && Set(known).count == sites { return known }
    }
    return zip(whole, all).map { name, words in
      name.isEmpty ? words.file.first ?? words.folders.first ?? "site" : name
    }
  }
}
