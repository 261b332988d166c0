internal import TextFormats

extension NumpyArray {
  /// What stands before the elements.
  private struct Header {
    var shape: [Int]
    var type: String
    var isFortran: Bool
    /// Where the elements start, in bytes.
    var start: Int

    init(_ bytes: [UInt8], source: String) throws(InputError) {
      func error(_ message: String, at offset: Int = 0) -> InputError {
        InputError(InputPlace(source: source, byteOffset: UInt64(offset)), message)
      }
      guard bytes.count >= 10, bytes.prefix(6).elementsEqual([0x93, 0x4E, 0x55, 0x4D, 0x50, 0x59]) else {
        throw error("it does not start like a .npy file")
      }
      let wide = bytes[6] >= 2
      guard (1...3).contains(bytes[6]), bytes.count >= 12 else { throw error("its version is unknown", at: 6) }
      let length =
        wide
        ? (0..<4).reduce(0) { $0 | Int(bytes[8 + $1]) << (8 * $1) } : Int(bytes[8]) | Int(bytes[9]) << 8
      start = (wide ? 12 : 10) + length
      guard start <= bytes.count else { throw error("its header is cut off", at: 8) }
      let text = String(decoding: bytes[(wide ? 12 : 10)..<start], as: UTF8.self)
      guard let type = NumpyArray.quoted(after: "'descr':", in: text) else { throw error("its header has no type") }
      guard let isFortran = NumpyArray.text(after: "'fortran_order':", in: text)?.hasPrefix("True") else {
        throw error("its header has no order")
      }
      guard let shape = NumpyArray.shape(in: text) else { throw error("its header has no shape") }
      (self.type, self.isFortran, self.shape) = (type, isFortran, shape)
    }
  }

  /// Decodes a `.npy` file.
  /// - Throws: `InputError` for a wrong magic, an unknown type, a bad header, or a wrong number of bytes.
  init(bytes: [UInt8], source: String) throws(InputError) {
    let header = try Header(bytes, source: source)
    func error(_ message: String, at offset: Int = 0) -> InputError {
      InputError(InputPlace(source: source, byteOffset: UInt64(offset)), message)
    }
    guard let width = Self.bytes(of: header.type) else {
      throw error("the element type '\(header.type)' is not supported")
    }
    let (shape, start) = (header.shape, header.start)
    var count = 1
    for extent in shape {
      let (product, overflows) = count.multipliedReportingOverflow(by: extent)
      guard !overflows, product <= Shapes.elementLimit else { throw error("the shape \(shape) is too large") }
      count = product
    }
    guard bytes.count - start == count * width else {
      throw error("\(bytes.count - start) bytes for the shape \(shape) of '\(header.type)'", at: start)
    }
    self.init(bytes, from: start, shape: shape, type: header.type, isFortran: header.isFortran)
  }

  /// The shapes of the arrays in `FILE.npy`, `FILE.npz:NAME` or `FILE.npz`, by name; a single one has no name, too.
  /// - Throws: As for ``read(_:)``.
  package static func shapes(_ path: String) throws -> [String: [Int]] {
    guard path.hasSuffix(".npz") else {
      guard path.contains(".npz:") else { return ["": try Header(InputFile.bytes(path), source: path).shape] }
      return ["": try read(path).shape]
    }
    let archive = try ZipArchive(InputFile.bytes(path), source: path)
    var shapes: [String: [Int]] = [:]
    for member in archive.names {
      let name = member.hasSuffix(".npy") ? String(member.dropLast(4)) : member
      guard let bytes = try archive.bytes(of: member) else { continue }
      shapes[name] = try Header(bytes, source: "\(path):\(name)").shape
    }
    // determinism: there is one.
    if shapes.count == 1 { shapes[""] = shapes.values.first }
    return shapes
  }

  /// Reads `FILE.npy` or `FILE.npz:NAME`; the name may be left out where the archive has one member.
  /// - Throws: `FileError` when the file cannot be read, `InputError` for what is wrong with it.
  package static func read(_ path: String) throws -> NumpyArray {
    guard let colon = path.range(of: ".npz") else {
      return try NumpyArray(bytes: InputFile.bytes(path), source: path)
    }
    let file = String(path[..<colon.upperBound])
    let rest = path[colon.upperBound...]
    let archive = try ZipArchive(InputFile.bytes(file), source: file)
    let name = rest.hasPrefix(":") ? String(rest.dropFirst()) : ""
    let known = archive.names.map { $0.hasSuffix(".npy") ? String($0.dropLast(4)) : $0 }
    guard let member = name.isEmpty && known.count == 1 ? known.first : known.first(where: { $0 == name }),
      let bytes = try archive.bytes(of: member + ".npy") ?? archive.bytes(of: member)
    else {
      throw InputError(
        InputPlace(source: file), name.isEmpty ? "it has \(known.count) arrays" : "it has no array '\(name)'",
        suggestion: name.isEmpty
          ? "FILE.npz:NAME with \(known.prefix(8).joined(separator: ", "))"
          : NameSuggestion.phrase(for: name, in: known))
    }
    return try NumpyArray(bytes: bytes, source: "\(file):\(member)")
  }

  private static func text(after key: String, in header: String) -> Substring? {
    guard let found = header.range(of: key) else { return nil }
    return header[found.upperBound...].drop { $0 == " " }
  }

  private static func quoted(after key: String, in header: String) -> String? {
    guard let rest = text(after: key, in: header), rest.first == "'" else { return nil }
    return String(rest.dropFirst().prefix { $0 != "'" })
  }

  private static func shape(in header: String) -> [Int]? {
    guard let rest = text(after: "'shape':", in: header), rest.first == "(", let end = rest.firstIndex(of: ")")
    else { return nil }
    var shape: [Int] = []
    for part in rest[rest.index(after: rest.startIndex)..<end].split(separator: ",") {
      guard let extent = Int(part.filter { $0 != " " }), extent >= 0 else { return nil }
      shape.append(extent)
    }
    return shape
  }

  /// Bytes of an element; `nil` for a type that is not supported.
  private static func bytes(of type: String) -> Int? {
    switch type {
    case "|i1", "|u1", "|b1": 1
    case "<f2", "<i2", "<u2": 2
    case "<f4", "<i4", "<u4": 4
    case "<f8", "<i8", "<u8": 8
    default: nil
    }
  }

  /// All members of a `.npz` archive with their names.
  /// - Throws: As for ``read(_:)``.
  package static func members(_ path: String) throws -> [(name: String, array: NumpyArray)] {
    let archive = try ZipArchive(InputFile.bytes(path), source: path)
    return try archive.names.map { name in
      let short = name.hasSuffix(".npy") ? String(name.dropLast(4)) : name
      return (short, try read("\(path):\(short)"))
    }
  }
}

extension String {
  /// The first place of a text in this one.
  fileprivate func range(of text: String) -> Range<String.Index>? {
    var start = startIndex
    while start < endIndex {
      if self[start...].hasPrefix(text) { return start..<index(start, offsetBy: text.count) }
      start = index(after: start)
    }
    return nil
  }
}
