import TextFormats

/// The name of a column and its values in the first rows.
struct ColumnSample {
  /// What nine in ten of the values are.
  enum Content {
    case empty, number, date, clock, flag, text
  }

  let index: Int
  let name: String
  /// The name as `TableLayout.key` spells it.
  let key: String
  let meaning: ColumnRole.Meaning?
  /// One for each row; a placeholder is empty.
  let values: [String]
  let filled: [String]
  let distinct: Int
  let content: Content
  /// One for each row if the content is numbers; NaN for other cells.
  let numbers: [Double]

  static func all(of rows: any ExportRows) -> [ColumnSample] {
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

  var filledShare: Double { Double(filled.count) / Double(max(1, values.count)) }
  var isNamedAsID: Bool { ["id", "key", "guid", "uuid"].contains(where: key.hasSuffix) && !isNamedAsQuery }

  /// Whether its name is a query that counts or selects ids: `dc(session_id)`, `Unique count of id` or `viewers{id="7"}`.
  var isNamedAsQuery: Bool {
    name.contains("{")
      || words.dropLast().contains(where: ["count", "dcount", "cardinality", "by"].contains)
        && words.count > 2
      || ["dc(", "count(", "uniq(", "uniqexact(", "distinct values"].contains(where: name.lowercased().hasPrefix)
  }

  var hasWholeNumbers: Bool { content == .number && numbers.allSatisfy { $0.isNaN || $0 >= 0 && $0 == $0.rounded() } }

  /// Whether it says yes or no, in words, or as 0 and 1 under a name like `watched` or `is_live`.
  var isFlag: Bool {
    content == .flag
      || (["watched", "played", "viewed"].contains(key) || key.hasSuffix("live"))
        && filled.allSatisfy { CellWords.truth($0) != nil }
  }

  /// Whether it has dates, or numbers that are dates like 20260131 or Unix times since 2005.
  var hasTimes: Bool {
    guard content == .number else { return content == .date }
    return !isNamedAsID && numbers.allSatisfy { $0.isNaN || $0 > 1e7 && ExportTimes.seconds(number: $0) ?? 0 > 1.1e9 }
  }

  /// Whether its times of day have no minutes.
  var hasWholeHours: Bool {
    content == .number || filled.allSatisfy { $0.drop { $0 != ":" }.allSatisfy(":0".contains) }
  }

  /// A spreadsheet keeps 15 digits of a number, and writes zeros for the rest.
  var hasTruncatedIDs: Bool {
    distinct >= 5 && content == .number
      && filled.allSatisfy { $0.utf8.count >= 17 && $0.utf8.dropFirst(15).allSatisfy { $0 == UInt8(ascii: "0") } }
  }

  /// Whether it lists kinds of media and not genres, so that `music` means audio.
  var listsMediaTypes: Bool { ColumnRole.mediaTypes.contains(key) || filled.contains { $0.lowercased() == "video" } }
  var showsOtherMedia: Bool { Set(filled).contains(where: isOtherMedia) }

  func isOtherMedia(_ value: String) -> Bool {
    CellWords.isOtherMedia(value) || CellWords.isAudioOrGenre(value) && listsMediaTypes
  }

  /// Whether the rows that agree in another column agree in this one too.
  func isDetermined(by other: ColumnSample) -> Bool {
    let pairs = zip(other.values, values).filter { !$0.isEmpty && !$1.isEmpty }
    let firsts = Dictionary(pairs) { first, _ in first }
    return pairs.count { firsts[$0] != $1 } * 50 <= pairs.count - firsts.count
  }

  /// Whether it describes the title and not the row, as the date of publication does.
  func isAttribute(of title: ColumnSample) -> Bool {
    title.filled.count >= title.distinct + 5 && isDetermined(by: title)
  }

  /// How `--columns` names it.
  var option: String {
    !name.isEmpty && name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "_.".contains($0)) }
      && Int(name) == nil && name != "none" ? name : "\(index + 1)"
  }
}
