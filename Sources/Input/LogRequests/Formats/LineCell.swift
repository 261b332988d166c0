/// A field of a line that no format describes.
package struct LineCell {
  /// The value, without what stands around it.
  package var range: Range<Int>
  /// `rt=`, a quote or a bracket.
  package var opening: ArraySlice<UInt8>
  package var closing: [UInt8]

  /// The fields of a line, as `--columns` counts them.
  package static func all(in line: [UInt8]) -> [LineCell] {
    var cells: [LineCell] = []
    var position = 0
    while position < line.count && cells.count < 100 {
      let begin = position
      let name = line[position...].prefix { ($0 | 0x20) &- 0x61 < 26 || $0 == 0x5F || $0 == 0x2D }
      if !name.isEmpty && line[name.endIndex...].first == UInt8(ascii: "=") { position = name.endIndex + 1 }
      let closing: UInt8? = line[position...].first.flatMap { $0 == 0x22 ? 0x22 : $0 == 0x5B ? 0x5D : nil }
      var end = closing.flatMap { close in
        (position + 1..<line.count).first { line[$0] == close && line[$0 - 1] != UInt8(ascii: "\\") }
      }
      // `[2001:db8::1]:443` is no field in brackets.
      if let close = end, close + 1 < line.count, line[close + 1] != 0x20 { end = nil }
      if let end, let closing {
        cells.append(LineCell(range: position + 1..<end, opening: line[begin...position], closing: [closing]))
        position = end + 1
      } else {
        // A list goes on after a comma, and Apache's cache status is a sentence.
        let isSentence =
          line[position...].first == UInt8(ascii: "c")
          && CacheWords.sentences.contains { line[position...].starts(with: $0.utf8) }
        let end = (position..<line.count).first { !isSentence && line[$0] == 0x20 && ($0 == 0 || line[$0 - 1] != 0x2C) }
        cells.append(LineCell(range: position..<(end ?? line.count), opening: line[begin..<position], closing: []))
        position = end ?? line.count
      }
      while position < line.count && line[position] == 0x20 { position += 1 }
    }
    return cells
  }
}
