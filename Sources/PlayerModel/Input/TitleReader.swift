// Titles from files: Sabre's movie JSON and chunk-size CSV. Manifests are read in TitleReader+Manifest.swift.

package import TextFormats

extension PlayTitle {
  /// Most qualities a title may have.
  static let largestLadder = 32
  /// Most segments a title may have: 60 hours of 2 s segments.
  static let mostSegments = 110_000

  /// Reads a title from Sabre's movie JSON:
  /// `{segment_duration_ms, bitrates_kbps: [...], segment_sizes_bits: [[...], ...]}`.
  /// - Throws: `InputError` with every finding.
  package init(sabreMovie bytes: [UInt8], source: String) throws(InputError) {
    // Each segment is an array. Counting brackets spares a title far beyond the limit the memory of its parse tree.
    guard bytes.count(where: { $0 == UInt8(ascii: "[") }) <= 2 * Self.mostSegments else {
      throw InputError(InputPlace(source: source), "the segments are more than \(Self.mostSegments)")
    }
    let root = try JSONText(lenient: bytes, source: source).root
    var findings: [InputDiagnostic] = []
    let segmentMs = root.positive("segment_duration_ms", &findings)
    let bitrates = root.items("bitrates_kbps", &findings).map { $0.nonNegative(&findings) }
    if findings.isEmpty, let place = root["bitrates_kbps"]?.place {
      findings += Self.ladderFindings(bitrates, at: place)
    }
    var sizes: [Double] = []
    for row in root.items("segment_sizes_bits", &findings) {
      guard case .array(let cells) = row.content, cells.count == bitrates.count else {
        findings.append(
          InputDiagnostic(place: row.place, message: "a segment needs \(bitrates.count) sizes, one per bit rate"))
        continue
      }
      for cell in cells {
        let bits = cell.nonNegative(&findings)
        if bits < 1 {
          findings.append(InputDiagnostic(place: cell.place, message: "a segment has at least one bit"))
        }
        sizes.append(bits)
      }
    }
    if findings.isEmpty {
      findings += Self.sizeFindings(count: sizes.count, columns: bitrates.count, at: root.place)
    }
    guard findings.isEmpty else { throw InputError(findings) }
    self.init(source: source, segmentMs: segmentMs, bitratesKbps: bitrates, sizesBits: sizes)
  }

  /// Reads a title from a table of segment sizes in bytes, one row a segment.
  ///
  /// The header names each quality's bitrate: any text that ends in a bit rate, for example `q0_300kbps`; a first column
  /// without one is the segment's index. Where all are named `rung0_bytes` and so on, the mean rates are the bitrates.
  /// - Parameter segmentMs: playing time of a segment in milliseconds, which the table does not tell.
  /// - Throws: `InputError` with the place of the first finding.
  package init(chunkBytes bytes: [UInt8], source: String, segmentMs: Double) throws {
    let reader = try TableReader(
      TextInput(bytes: bytes, source: source),
      TableLayout.Hints { Self.bitrate(named: $0) != nil || $0.hasSuffix("bytes") })
    let header = reader.header
    let names = header.names
    let firstColumn = names.first.map { Self.bitrate(named: $0) == nil } == true ? 1 : 0
    var bitrates: [Double] = []
    let isNumbered =
      names.count > firstColumn
      && names[firstColumn...].enumerated().allSatisfy { StatedUnit.heading($1, of: .byteSize)?.stem == "rung\($0)" }
    for column in firstColumn..<names.count where !isNumbered {
      guard let kbps = Self.bitrate(named: names[column]) else {
        throw InputError(
          header.place(column), "the column name '\(names[column])' has no bit rate",
          suggestion: "name it like q0_300kbps")
      }
      bitrates.append(kbps)
    }
    if !isNumbered, let finding = Self.ladderFindings(bitrates, at: header.place(firstColumn)).first {
      throw InputError([finding])
    }
    let columns = names.count - firstColumn
    var sizes: [Double] = []
    guard columns <= Self.largestLadder else {
      throw InputError(header.place, "\(columns) qualities are more than \(Self.largestLadder)")
    }
    let units = names.map { StatedUnit.heading($0, of: .byteSize)?.unit ?? .bytes }
    var segments = 0
    while let row = try reader.next() {
      segments += 1
      guard segments <= Self.mostSegments else {
        throw InputError(InputPlace(source: source, line: row.line), "the segments are more than \(Self.mostSegments)")
      }
      for column in firstColumn..<names.count {
        let amount =
          try row.stated(column, in: .bytes)
          ?? (units[column] == .bytes ? nil : row.double(column) * units[column].size)
        let bytes = try amount.map { Int64(min(max(0, $0.rounded()), 1e18)) } ?? row.integer(column)
        guard bytes > 0, bytes < 1 << 40 else {
          throw InputError(row.place(column), "a chunk has between one byte and 1 TiB, not \(bytes)")
        }
        sizes.append(Double(bytes) * 8)
      }
    }
    let place = InputPlace(source: source)
    if isNumbered, !sizes.isEmpty {
      let seconds = Double(sizes.count / columns) * segmentMs / 1000
      bitrates = (0..<columns).map { first in
        stride(from: first, to: sizes.count, by: columns).reduce(0) { $0 + sizes[$1] } / 1000 / seconds
      }
      if let finding = Self.ladderFindings(bitrates, at: header.place(firstColumn)).first {
        throw InputError([finding])
      }
    }
    if let finding = Self.sizeFindings(count: sizes.count, columns: columns, at: place).first {
      throw InputError([finding])
    }
    self.init(source: source, segmentMs: segmentMs, bitratesKbps: bitrates, sizesBits: sizes)
  }

  private static func bitrate(named name: String) -> Double? {
    guard let end = name.lastIndex(where: \.isNumber) else { return nil }
    let digits = name[...end].reversed().prefix { $0.isNumber && $0.isASCII || $0 == "." }
    return StatedUnit.kilobits.amount(in: String(name[name.index(end, offsetBy: 1 - digits.count)...]))
  }

  static func ladderFindings(_ bitrates: [Double], at place: InputPlace) -> [InputDiagnostic] {
    var findings: [InputDiagnostic] = []
    if !QualityLadder.isLadder(bitrates) {
      findings.append(
        InputDiagnostic(place: place, message: "bitrates must be positive and ascending, lowest quality first"))
    }
    if bitrates.count > largestLadder {
      findings.append(
        InputDiagnostic(place: place, message: "\(bitrates.count) qualities are more than \(largestLadder)"))
    }
    return findings
  }

  static func sizeFindings(count: Int, columns: Int, at place: InputPlace) -> [InputDiagnostic] {
    if count == 0 { return [InputDiagnostic(place: place, message: "the title has no segments")] }
    guard count / columns > mostSegments else { return [] }
    return [
      InputDiagnostic(place: place, message: "\(count / columns) segments are more than \(mostSegments)")
    ]
  }
}

extension JSONNode {
  /// The items of an array member; a finding and nothing if it is missing or no array.
  func items(_ key: String, _ findings: inout [InputDiagnostic]) -> [JSONNode] {
    guard let member = self[key] else {
      findings.append(InputDiagnostic(place: place, message: "the member '\(key)' is missing"))
      return []
    }
    guard case .array(let items) = member.content else {
      findings.append(
        InputDiagnostic(place: member.place, message: "'\(key)' is \(member.kindPhrase), not an array"))
      return []
    }
    return items
  }

  /// A positive number member; a finding and 1 otherwise.
  func positive(_ key: String, _ findings: inout [InputDiagnostic]) -> Double {
    guard let member = self[key] else {
      findings.append(InputDiagnostic(place: place, message: "the member '\(key)' is missing"))
      return 1
    }
    guard case .number(let number) = member.content, number.double > 0 else {
      findings.append(
        InputDiagnostic(place: member.place, message: "'\(key)' is \(member.kindPhrase), not a positive number"))
      return 1
    }
    return number.double
  }

  /// A number that is not negative; a finding and 1 otherwise.
  func nonNegative(_ findings: inout [InputDiagnostic]) -> Double {
    guard case .number(let number) = content, number.double >= 0 else {
      findings.append(
        InputDiagnostic(place: place, message: "expected a non-negative number, found \(kindPhrase)"))
      return 1
    }
    return number.double
  }
}
