import LogRequests
import TextFormats

/// A column of texts in a table of viewers: the channel, a second label such as the country, or remarks.
package struct AudienceLabels: Sendable {
  let index: Int
  package let namesChannels: Bool
  package let namesPlaces: Bool
  package private(set) var texts: [String] = []
  /// The number of each row's text.
  private(set) var numbers: [Int] = []
  private var known: [UInt64: Int] = [:]
  private var spellings: [String: Int] = [:]

  package init(_ sample: ColumnSample) {
    index = sample.index
    namesChannels = sample.key.contains("channel")
    namesPlaces = [.site, .country, .device].contains(sample.meaning?.role)
  }

  mutating func append(_ cells: ExportCells) {
    let hash = cells[index].map { NameTable.hash($0) } ?? 0
    if let number = known[hash] { return numbers.append(number) }
    let text = cells.text(index) ?? ""
    let number = spellings[Self.folded(text)] ?? texts.count
    if number == texts.count { texts.append(text) }
    spellings[Self.folded(text)] = number
    known[hash] = number
    numbers.append(number)
  }

  /// A label without the differences that typing causes: case, full-width letters and a final full stop.
  private static func folded(_ text: String) -> String {
    let narrow = text.utf16.dropLast(text.hasSuffix(".") ? 1 : 0).map { 0xFF01...0xFF5E ~= $0 ? $0 - 0xFEE0 : $0 }
    return String(decoding: narrow, as: UTF16.self).lowercased()
  }

  /// The columns that tell rows of the same time apart, or else name the channel; that of the channel comes first.
  static func needed(_ all: [AudienceLabels], times: [Double]) -> [AudienceLabels] {
    func distinctRows(_ labels: [AudienceLabels]) -> Int {
      Set(times.indices.lazy.map { row in labels.map { Double($0.numbers[row]) } + [times[row]] }).count
    }
    let named = all.first(where: \.namesChannels)
    var kept = all.filter { $0.texts.count > 1 || $0.index == named?.index }
    for label in kept.reversed().sortedOutOfLine(by: { $0.texts.count > $1.texts.count })
    where label.index != named?.index {
      let others = kept.filter { $0.index != label.index }
      if distinctRows(others) == distinctRows(kept) { kept = others }
    }
    let channel =
      named ?? kept.first { !$0.namesPlaces } ?? kept.first
      ?? all.first { $0.alternates(at: times, rows: Array(times.indices)) }
    guard let channel = channel ?? all.first(where: { $0.texts.count == 1 }) else { return [] }
    return [channel] + kept.filter { $0.index != channel.index }
  }

  /// Whether its texts alternate, as channels with times of their own do; programmes follow each other.
  func alternates(at times: [Double], rows: [Int]) -> Bool {
    let rows = rows.map { (times[$0], numbers[$0]) }.sortedOutOfLine(by: <)
    let steps = Set(zip(rows, rows.dropFirst()).map { $1.0 - $0.0 })
    // Remarks at regular times change in no fixed order.
    let isCyclic = zip(rows, rows.dropFirst(texts.count)).allSatisfy { $0.1 == $1.1 }
    return texts.count <= 100 && !texts.contains("") && (steps.count > 1 || isCyclic)
      && zip(rows, rows.dropFirst()).count { $0.1 != $1.1 } > max(2 * texts.count, rows.count / 2)
  }
}
