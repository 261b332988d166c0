/// A unit as data files state it: in a heading such as `size_mb` or `Length (min)`, or in a value such as `1.50 MiB`.
///
/// Settings accept one spelling of each unit. Files from other programs may use any alias, in any letter case.
package struct StatedUnit: Sendable, Equatable {
  package let kind: QuantityKind
  package let symbol: String
  /// In nanoseconds, bytes or bit/s.
  package let size: Double

  package static let bytes = StatedUnit(kind: .byteSize, symbol: "B", size: 1)
  package static let milliseconds = StatedUnit(kind: .duration, symbol: "ms", size: 1e6)
  package static let seconds = StatedUnit(kind: .duration, symbol: "s", size: 1e9)
  package static let kilobits = StatedUnit(kind: .bitRate, symbol: "kbit/s", size: 1e3)
  package static let megabits = StatedUnit(kind: .bitRate, symbol: "Mbit/s", size: 1e6)

  static let kinds: [QuantityKind] = [.duration, .byteSize, .bitRate]
  /// In a heading, these are units only in brackets: `viewing_hour` is a time of day.
  private static let ambiguousWords = ["m", "second", "minute", "hour", "day"]
  /// A unit may follow these without a separator: `sizekb`.
  private static let measures = ["size", "length", "time", "duration", "rate", "bitrate", "bandwidth", "throughput"]
  private static let abbreviations: KeyValuePairs = [
    "kilo": "k", "mega": "m", "giga": "g", "tera": "t", "kibi": "ki", "mebi": "mi", "gibi": "gi", "bytes": "b",
    "byte": "b", "persecond": "s", "persec": "s", "sec": "s",
  ]

  /// By kind and spelling; a size needs more than one letter, because `720p` and `4K` are resolutions.
  private static let known = kinds.reduce(into: [QuantityKind: [String: StatedUnit]]()) { known, kind in
    for unit in kind.units {
      for spelling in unit.spellings + unit.aliases.filter({ kind != .byteSize || $0.count > 1 }) {
        known[kind, default: [:]][TableLayout.key(spelling)] = StatedUnit(
          kind: kind, symbol: unit.symbol, size: Double(unit.factor))
      }
    }
  }

  package init(kind: QuantityKind, symbol: String, size: Double) {
    (self.kind, self.symbol, self.size) = (kind, symbol, size)
  }

  /// The unit that a text names; only a capital B makes a rate one of bytes: `MB/s` and `MBps`, but not `MBPS`.
  package init?(_ spelling: String, of kind: QuantityKind) {
    guard kind == .bitRate || !spelling.utf8.contains(UInt8(ascii: "/")) else { return nil }
    var name = TableLayout.key(String(spelling.drop(while: \.isWhitespace)))
    let countsBytes =
      kind == .bitRate && (name.contains("byte") || ["B/", "Bs", "Bp", "BPer"].contains { spelling.contains($0) })
    if kind != .duration, countsBytes || Self.known[kind]?[name] == nil {
      for (long, short) in Self.abbreviations { name = name.replacingIfPresent(long, with: short) }
    }
    if countsBytes {
      guard name.last == "s", let unit = Self.known[.byteSize]?[String(name.dropLast(name.hasSuffix("ps") ? 2 : 1))]
      else { return nil }
      self.init(kind: kind, symbol: unit.symbol + "/s", size: 8 * unit.size)
    } else {
      guard let unit = Self.known[kind]?[name] else { return nil }
      self = unit
    }
  }

  /// Its spellings within a name that has lost its punctuation and letter case.
  package var words: [String] {
    let spellings = kind.units.filter { $0.symbol == symbol }.flatMap { $0.spellings + $0.aliases }
    return spellings.filter { !$0.hasSuffix("b/s") && !Self.ambiguousWords.contains($0) }.map(TableLayout.key)
  }

  /// The unit in which a heading ends, and the rest as `TableLayout.key` spells it.
  ///
  /// That of a size may stand anywhere: `MB sent`.
  package static func heading(_ name: String, of kind: QuantityKind) -> (stem: String, unit: StatedUnit)? {
    var words = words(of: name)
    if let last = words.last, let noun = measures.first(where: last.lowercased().hasPrefix), last.count > noun.count + 1
    {
      words = words.dropLast() + [noun, String(last.dropFirst(noun.count))]
    }
    for count in [3, 2, 1] where count <= words.count {
      let (spelling, stem) = (words.suffix(count).joined(), words.dropLast(count))
      guard let unit = StatedUnit(spelling, of: kind),
        !ambiguousWords.contains(spelling.lowercased()) || name.last == ")" || name.last == "]"
      else { continue }
      return (TableLayout.key(stem.dropLast(stem.last?.lowercased() == "in" ? 1 : 0).joined()), unit)
    }
    let parts = kind == .byteSize ? name.prefix(80).split { !$0.isLetter && !$0.isNumber && $0 != "/" } : []
    for (index, part) in parts.enumerated() where part.count > 1 {
      guard let unit = StatedUnit(String(part), of: kind) else { continue }
      return (TableLayout.key((parts[..<index] + parts[(index + 1)...]).joined()), unit)
    }
    return nil
  }

  /// The words of a name, which are separated by punctuation or written in camel case.
  package static func words(of name: String) -> [String] {
    var words = [""]
    for character in name.prefix(80) {
      let last = words[words.count - 1]
      let isPart = character.isLetter || character.isNumber || character == "/"
      if !isPart || character.isUppercase && last.count > 1 && last.last?.isLowercase == true { words.append("") }
      if isPart { words[words.count - 1].append(character) }
    }
    return words.filter { !$0.isEmpty }
  }

  /// A value with a unit of its own, such as `1.50 MiB` or `1h 30m`, in the last of its units; `nil` for any other text.
  package static func value(_ text: String, of kind: QuantityKind) -> (number: Double, unit: StatedUnit)? {
    guard text.utf8.count <= 60, text.last?.isLetter == true, text.utf8.first?.isDigit == true else { return nil }
    var (rest, sum) = (text[...], 0.0)
    while let term = try? QuantityTerm(rest, of: text, kind: kind, allowsTail: kind == .duration),
      let unit = StatedUnit(term.symbol, of: kind), let number = term.number.double(timesTenTo: 0), number < 1e100
    {
      if term.tail.isEmpty { return (sum / unit.size + number, unit) }
      (rest, sum) = (term.tail, sum + number * unit.size)
    }
    return nil
  }

  /// A value that has a unit of this kind, converted to this unit.
  package func amount(in text: String) -> Double? { Self.value(text, of: kind).map { amount($0.number, in: $0.unit) } }

  /// A number in another unit, converted to this unit.
  package func amount(_ number: Double, in unit: StatedUnit) -> Double {
    unit == self ? number : number * unit.size / size
  }
}
