internal import TextFormats

extension LineFormat {
  /// Which field keeps a line from being read; nil if none does.
  func fault(in line: [UInt8]) -> String? {
    if let row = rows(in: [line]).first { return wrongValue(in: row) }
    if syntax == .labelled { return "the line does not consist of label:value fields" }
    guard case .pattern = syntax else {
      return syntax == .json ? "the line is no whole JSON object" : "the row does not have \(sources.count) fields"
    }
    // The longest beginning of the pattern that fits.
    var shorter = self
    shorter.allowsMore = true
    while let last = shorter.sources.popLast() {
      shorter.sources.append(FieldSource(.agent))
      if let row = shorter.rows(in: [line]).first {
        let rest = SecretParts.masked(row[row.count - 1]).shortened(to: 40)
        return shorter.wrongValue(in: row)
          ?? (rest.isEmpty ? "the line ends before \(last.place)" : "\(last.place) does not fit '\(rest)'")
      }
      shorter.sources.removeLast()
    }
    return "the line does not begin as the format does"
  }

  private func wrongValue(in row: [String]) -> String? {
    for (index, (source, value)) in zip(sources, row).enumerated() {
      let isWrong =
        switch source.role {
        case .time, .date, .clock: value.isEmpty || !source.role.fits([value])
        case .status: !value.isEmpty && value.withBytes(DecimalText.count).map { $0 < 1000 } != true
        case .bytes, .bytesWithHeaders:
          !value.isEmpty && value.withBytes(sizeReader(field: index)) == nil
        default: false
        }
      let kind = source.role.label.name == "bytes" ? "size" : source.role.label.name
      if isWrong { return "\(source.place) has '\(SecretParts.masked(value).shortened(to: 40))', which is no \(kind)" }
    }
    return nil
  }
}
