import TextFormats

/// The name of a column and its values in the first rows.
package struct ColumnSample {
  /// What nine in ten of the values are.
  package enum Content {
    case empty, number, date, clock, flag, text
  }

  package let index: Int
  package let name: String
  /// The name as `TableLayout.key` spells it.
  package let key: String
  package let meaning: ColumnRole.Meaning?
  /// One for each row; a placeholder is empty.
  package let values: [String]
  package let filled: [String]
  package let distinct: Int
  package let content: Content
  /// One for each row if the content is numbers; NaN for other cells.
  package let numbers: [Double]

  package static func all(of rows: any ExportRows) -> [ColumnSample] {
    rows.names.indices.map { ColumnSample(rows, index: $0) }
  }

  private init(_ rows: any ExportRows, index: Int) {
    func number(_ text: String) -> Double? {
      guard case .plain(let plain) = rows.marks.read(text, column: index, isWhole: true) else { return nil }
      return Double(plain)
    }
    func content(of text: String) -> Content {
      if number(text) != nil { return .number }
      if ExportTimes.isDate(text) { return .date }
      let isTimeOfDay = text.contains(":") && Array(text.utf8).withUnsafeBytes(DateText.readTimeOfDay) != nil
      if isTimeOfDay || ExportCells.seconds(ofClock: text) != nil { return .clock }
      return CellWords.truth(text) == nil ? .text : .flag
    }
    self.index = index
    name = rows.names[index].shortened(to: 60)
    key = TableLayout.key(rows.names[index])
    meaning = ColumnRole.meaning(ofHeading: rows.names[index])
    values = rows.sample.map { index < $0.count && !CellWords.isPlaceholder($0[index]) ? $0[index] : "" }
    filled = values.filter { !$0.isEmpty }
    distinct = Set(filled).count
    let contents =
      filled.lazy.filter { !CellWords.isTotal($0) && CellWords.subject(ofSubtotal: $0) == nil }.prefix(100)
      .map(content) as [Content]
    let usual = [Content.number, .date, .clock, .flag].first { kind in
      contents.count { $0 == kind } * 10 >= contents.count * 9
    }
    self.content = contents.isEmpty ? .empty : usual ?? .text
    numbers = self.content == .number ? values.map { number($0) ?? .nan } : []
  }

  package var filledShare: Double { Double(filled.count) / Double(max(1, values.count)) }
  package var isNamedAsID: Bool { ["id", "key", "guid", "uuid"].contains(where: key.hasSuffix) && !isNamedAsQuery }

  /// Whether its name is a query that counts or selects ids: `dc(session_id)`, `Unique count of id` or `viewers{id="7"}`.
  package var isNamedAsQuery: Bool {
    name.contains("{")
      || words.dropLast().contains(where: ["count", "dcount", "cardinality", "by"].contains)
        && words.count > 2
      || ["dc(", "count(", "uniq(", "uniqexact(", "distinct values"].contains(where: name.lowercased().hasPrefix)
  }

  package var hasWholeNumbers: Bool {
    content == .number && numbers.allSatisfy { $0.isNaN || $0 >= 0 && $0 == $0.rounded() }
  }

  /// Whether it says yes or no, in words, or as 0 and 1 under a name like `watched` or `is_live`.
  package var isFlag: Bool {
    content == .flag
      || (["watched", "played", "viewed"].contains(key) || key.hasSuffix("live"))
        && filled.allSatisfy { CellWords.truth($0) != nil }
  }

  /// Whether it has dates, or numbers that are dates like 20260131 or Unix times since 2005.
  package var hasTimes: Bool {
    guard content == .number else { return content == .date }
    return !isNamedAsID && numbers.allSatisfy { $0.isNaN || $0 > 1e7 && ExportTimes.seconds(number: $0) ?? 0 > 1.1e9 }
  }

  /// Whether its times of day have no minutes.
  package var hasWholeHours: Bool {
    content == .number || filled.allSatisfy { $0.drop { $0 != ":" }.allSatisfy(":0".contains) }
  }

  /// A spreadsheet keeps 15 digits of a number, and writes zeros for the rest.
  package var hasTruncatedIDs: Bool {
    distinct >= 5 && content == .number
      && filled.allSatisfy { $0.utf8.count >= 17 && $0.utf8.dropFirst(15).allSatisfy { $0 == UInt8(ascii: "0") } }
  }

  /// Whether it lists kinds of media and not genres, so that `music` means audio.
  package var listsMediaTypes: Bool {
    ColumnRole.mediaTypes.contains(key) || filled.contains { $0.lowercased() == "video" }
  }
  package var showsOtherMedia: Bool { Set(filled).contains(where: isOtherMedia) }

  package func isOtherMedia(_ value: String) -> Bool {
    CellWords.isOtherMedia(value) || CellWords.isAudioOrGenre(value) && listsMediaTypes
  }

  /// Whether the rows that agree in another column agree in this one too.
  package func isDetermined(by other: ColumnSample) -> Bool {
    let pairs = zip(other.values, values).filter { !$0.isEmpty && !$1.isEmpty }
    let firsts = Dictionary(pairs) { first, _ in first }
    return pairs.count { firsts[$0] != $1 } * 50 <= pairs.count - firsts.count
  }

  /// Whether it describes the title and not the row, as the date of publication does.
  package func isAttribute(of title: ColumnSample) -> Bool {
    title.filled.count >= title.distinct + 5 && isDetermined(by: title)
  }

  /// The words of the name in lower case: `weeklyRank` and `Weekly rank` have the same.
  package var words: [String] { Self.words(of: name) }

  package static func words(of name: String) -> [String] {
    let spaced = zip(" " + name, name).map { $0.isLowercase && $1.isUppercase ? " \($1)" : "\($1)" }.joined()
    return spaced.lowercased().split { !$0.isLetter }.map(String.init)
  }

  /// Whether it numbers the rows, as the index of a data frame does.
  package var isIndex: Bool {
    hasWholeNumbers && numbers.count >= 3 && zip(numbers, numbers.dropFirst()).allSatisfy { $1 == $0 + 1 }
      || index == 0 && (key.isEmpty || key == "unnamed0") && content == .number
  }

  /// Whether it numbers the rows of each time from 1, as the places of a chart do.
  package func hasRanks(by time: ColumnSample?) -> Bool {
    guard let time, hasWholeNumbers else { return false }
    let rows = zip(time.values, numbers).filter { !$1.isNaN }
    let lists = Dictionary(grouping: rows, by: \.0).values.map { $0.map(\.1) }
    // One date may have several charts, such as one for each country.
    // determinism: only the number of rows is used.
    let ranked = lists.filter { list in
      let counts = Dictionary(grouping: list) { $0 }.mapValues(\.count)
      return counts.count >= 3 && list.min() == 1 && list.max() == Double(counts.count)
        && (counts.values.max() ?? 0) - (counts.values.min() ?? 0) <= (list.count > counts.count * 2 ? 1 : 0)
    }
    return ranked.joined().count * 10 > rows.count * 8
  }

  /// Whether the values count the rows, or all have the same large number of digits.
  package var hasIDs: Bool {
    let known = numbers.filter { !$0.isNaN }
    guard hasWholeNumbers, known.count >= 10 else { return false }
    let countsRows = zip(known, known.dropFirst()).count { $1 == $0 + 1 } * 10 >= known.count * 9
    return countsRows && distinct * 2 > known.count
      || known[0] >= 1e5 && Set(known.map { "\(Int(min($0, 1e18)))".count }).count == 1
  }

  /// How `--columns` names it.
  package var option: String {
    !name.isEmpty && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_.".contains($0)) }
      && Int(name) == nil && name != "none" ? name : "\(index + 1)"
  }
}
