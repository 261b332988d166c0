/// Finds the parts of a text that may be tokens, and decides by their spelling whether they look random.
///
/// A part is a run of the characters of Base64 and its URL variants. It ends at a slash, except in a query.
enum RandomText {
  typealias Bytes = UnsafeRawBufferPointer

  /// The shortest hexadecimal token, and the shortest of another alphabet that one irregular capital gives away.
  private static let shortLength = 8
  private static let longLength = 16
  /// Names such as `McQueen` or `iOS` have fewer irregular capitals.
  private static let leastCapitalsOfShortToken = 3
  /// Letters and digits alternate less often in names such as `show_s01e02_720p`.
  private static let charactersPerChange = 3

  /// The parts of an address or of a line.
  static func parts(of text: Bytes) -> [Range<Int>] {
    var parts: [Range<Int>] = []
    var start = 0
    var index = 0
    var isQuery = false
    while index <= text.count {
      if index < text.count {
        let byte = text[index]
        if isAlphanumeric(byte) || isConnector(byte) || isQuery && byte == UInt8(ascii: "/") {
          index += 1
          continue
        }
        if let length = escapeLength(in: text, at: index) {
          index += length
          continue
        }
        isQuery = byte == UInt8(ascii: "?") || isQuery && byte > UInt8(ascii: " ")
      }
      if index > start { parts.append(start..<index) }
      index += 1
      start = index
    }
    return parts
  }

  /// Whether a part looks random.
  ///
  /// It does if it has one of these:
  /// - 8 hexadecimal digits in a row, with a letter among them: `3fa9c2d4`, but not `20260131`.
  /// - 16 letters and digits in a row that are not all letters of one case: `BigBuckBunny1080p`.
  /// - Irregular capitals, one in 16 characters or more, or three in 8: `Qx7K-p2Zr_T4mW9b`, but not `Big_Buck_Bunny`.
  /// - 16 characters or more, and a change between letters and digits for every third of these: `x7k2-9fq3-m8z1-p4w6`.
  static func isRandom(_ part: Range<Int>, in text: Bytes) -> Bool {
    guard part.count >= shortLength else { return false }
    var symbols = 0
    var alphanumerics = 0
    var capitals = 0
    var changes = 0
    var index = part.lowerBound
    while index < part.upperBound {
      let word = text[index..<part.upperBound].prefix(while: isAlphanumeric)
      guard !word.isEmpty else {
        symbols += 1
        index += escapeLength(in: text, at: index) ?? 1
        continue
      }
      if hasHexadecimalRun(word) || word.count >= longLength && !isOfOneCase(word) { return true }
      symbols += word.count
      alphanumerics += word.count
      capitals += irregularCapitals(in: word)
      changes += zip(word, word.dropFirst()).count { isDigit($0) != isDigit($1) }
      index = word.endIndex
    }
    guard symbols >= longLength else { return capitals >= leastCapitalsOfShortToken }
    return capitals > 0 || changes > 0 && changes * charactersPerChange >= alphanumerics
  }

  /// Whether a part has as many digits in a row as a hexadecimal token that happens to lack letters.
  static func hasLongNumber(_ part: Range<Int>, in text: Bytes) -> Bool {
    text[part].split { !isDigit($0) }.contains { $0.count >= shortLength }
  }

  static func isConnector(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "-") || byte == UInt8(ascii: "_") || byte == UInt8(ascii: "+") || byte == UInt8(ascii: "~")
  }

  private static func hasHexadecimalRun(_ word: Slice<Bytes>) -> Bool {
    var length = 0
    var hasLetter = false
    for byte in word {
      length = isHexadecimal(byte) ? length + 1 : 0
      hasLetter = length > 0 && (hasLetter || !isDigit(byte))
      if length >= shortLength && hasLetter { return true }
    }
    return false
  }

  private static func isOfOneCase(_ word: Slice<Bytes>) -> Bool { word.allSatisfy(isLower) || word.allSatisfy(isUpper) }

  /// The capitals that begin no word, in a run that has both cases; `QualityLevels` has none.
  ///
  /// In a run that does not begin with a capital, all are irregular.
  private static func irregularCapitals(in word: Slice<Bytes>) -> Int {
    guard let first = word.first, word.contains(where: isLower) else { return 0 }
    guard isUpper(first) else { return word.count(where: isUpper) }
    return word.indices.count { index in
      guard isUpper(word[index]) else { return false }
      let following = word[(index + 1)...].prefix(while: isLower)
      // Only a first word may be as short as `To` or `Dr`.
      guard following.count > 1 else { return following.isEmpty || index > word.startIndex }
      return !isVowel(word[index]) && !following.contains(where: isVowel)
    }
  }

  /// The length of `%C3`, or of the `\xC3` that nginx and Apache write.
  private static func escapeLength(in text: Bytes, at index: Int) -> Int? {
    let isPercent = text[index] == UInt8(ascii: "%")
    guard isPercent || text[index...].starts(with: #"\x"#.utf8) else { return nil }
    let length = isPercent ? 3 : 4
    guard index + length <= text.count else { return nil }
    return isHexadecimal(text[index + length - 2]) && isHexadecimal(text[index + length - 1]) ? length : nil
  }

  private static func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }
  private static func isLower(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "a") < 26 }
  private static func isUpper(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "A") < 26 }
  private static func isVowel(_ byte: UInt8) -> Bool { "aeiouy".utf8.contains(byte | 0x20) }
  private static func isAlphanumeric(_ byte: UInt8) -> Bool { isDigit(byte) || isLower(byte | 0x20) }
  private static func isHexadecimal(_ byte: UInt8) -> Bool { isDigit(byte) || (byte | 0x20) &- UInt8(ascii: "a") < 6 }
}
