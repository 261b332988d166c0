internal import CExpat

/// The encodings of XML documents that libexpat does not settle by itself.
enum XMLEncoding {
  static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]

  /// Whether text begins like UTF-16: with a byte order mark, or with `<` in two bytes (XML 1.0 appendix F).
  static func isUTF16(_ bytes: [UInt8]) -> Bool {
    let heads: [[UInt8]] = [[0xFF, 0xFE], [0xFE, 0xFF], [0x3C, 0], [0, 0x3C, 0]]
    return heads.contains { bytes.starts(with: $0) }
  }

  /// The encoding that the bytes themselves show; `nil` leaves the decision to the declaration.
  ///
  /// Editors and download tools convert a file without changing its declaration, so the bytes win (RFC 7303 section 3.2).
  static func override(for bytes: [UInt8]) -> String? {
    if isUTF16(bytes) { return "UTF-16" }
    let declaration = String(decoding: bytes.prefix(256).prefix { $0 != UInt8(ascii: ">") }, as: UTF8.self).lowercased()
    let isUTF8 = bytes.starts(with: utf8Mark) || ["utf-16", "utf8", "ascii"].contains { declaration.contains($0) }
    return isUTF8 ? "UTF-8" : nil
  }

  /// Code points of the bytes 0x80 to 0x9F in Windows-1252; -1 where there is none.
  private static let windows1252: [Int32] = [
    0x20AC, -1, 0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021, 0x02C6, 0x2030, 0x0160, 0x2039, 0x0152, -1, 0x017D, -1,
    -1, 0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014, 0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, -1, 0x017E,
    0x0178,
  ]

  /// Fills in libexpat's table for a single-byte encoding; returns false if the name is unknown.
  static func describe(_ name: UnsafePointer<CChar>?, in table: UnsafeMutablePointer<XML_Encoding>?) -> Bool {
    guard let name, let table, ["windows-1252", "cp1252", "latin1"].contains(String(cString: name).lowercased())
    else { return false }
    withUnsafeMutableBytes(of: &table.pointee.map) { map in
      for byte in 0..<256 {
        let point = (0x80..<0xA0).contains(byte) ? windows1252[byte - 0x80] : Int32(byte)
        map.storeBytes(of: point, toByteOffset: 4 * byte, as: Int32.self)
      }
    }
    return true
  }
}
