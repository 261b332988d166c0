internal import CMinizip
internal import TextFormats

/// The stored or deflated members of a zip archive in memory, read by minizip.
struct ZipArchive {
  /// Deflate packs at most about 1030 bytes into one.
  private static let largestRatio: UInt64 = 1040

  private var file: [UInt8]
  private let place: InputPlace
  /// Names of the members in the order of the directory.
  private(set) var names: [String] = []
  /// Where the directory describes each member.
  private var entries: [UInt64] = []

  /// Reads the directory.
  /// - Throws: `InputError` where the file is no archive or is cut off.
  init(_ file: [UInt8], source: String) throws(InputError) {
    self.file = file
    place = InputPlace(source: source)
    let status = Self.opening(file) { archive in
      var (whole, member) = (unz_global_info64(), unz_file_info64())
      var (name, extra) = ([UInt8](repeating: 0, count: 1 << 16), [UInt8](repeating: 0, count: 1 << 16))
      unzGetGlobalInfo64(archive, &whole)
      for index in 0..<whole.number_entry {
        guard index == 0 || unzGoToNextFile(archive) == UNZ_OK,
          unzGetCurrentFileInfo64(archive, &member, &name, 1 << 16, &extra, 1 << 16, nil, 0) == UNZ_OK
        else { return UNZ_BADZIPFILE }
        names.append(String(decoding: name[..<Int(member.size_filename)], as: UTF8.self))
        entries.append(unzGetOffset64(archive))
        narrowZip64(entry: Int(clamping: unzGetOffset64(archive)), extra: extra[..<Int(member.size_file_extra)])
      }
      return UNZ_OK
    }
    guard status == UNZ_OK else { throw InputError(place, "its zip directory is missing, cut off or damaged") }
  }

  /// The bytes of a member; `nil` if there is none of this name.
  /// - Throws: `InputError` where it is cut off or damaged.
  func bytes(of name: String) throws(InputError) -> [UInt8]? {
    guard let index = names.firstIndex(of: name) else { return nil }
    var (bytes, fault) = ([UInt8](), "is cut off or damaged")
    let status = Self.opening(file) { archive in
      var member = unz_file_info64()
      unzSetOffset64(archive, entries[index])
      guard unzGetCurrentFileInfo64(archive, &member, nil, 0, nil, 0, nil, 0) == UNZ_OK else { return UNZ_BADZIPFILE }
      let isEncrypted = member.flag & 1 != 0
      guard [0, UInt(Z_DEFLATED)].contains(member.compression_method), !isEncrypted else {
        fault = "is encrypted, or compressed with another method than deflate"
        return UNZ_BADZIPFILE
      }
      guard member.compressed_size <= file.count,
        member.uncompressed_size <= Self.largestRatio * (UInt64(member.compressed_size) + 16)
      else {
        fault = "cannot be as large as the directory says"
        return UNZ_BADZIPFILE
      }
      guard unzOpenCurrentFile(archive) == UNZ_OK else { return UNZ_BADZIPFILE }
      var piece = [UInt8](repeating: 0, count: 1 << 16)
      bytes.reserveCapacity(min(Int(member.uncompressed_size), file.count))
      while case let count = unzReadCurrentFile(archive, &piece, 1 << 16), count > 0 { bytes += piece[..<Int(count)] }
      // minizip checks the CRC only of a member that it has read to its end.
      return bytes.count == member.uncompressed_size ? unzCloseCurrentFile(archive) : UNZ_BADZIPFILE
    }
    if status == UNZ_CRCERROR { fault = "is damaged: its CRC does not match" }
    guard status == UNZ_OK else { throw InputError(place, "the member '\(name)' \(fault)") }
    return bytes
  }

  /// Returns the status of `body`, or an error if the bytes are no archive.
  private static func opening(_ file: [UInt8], _ body: (unzFile) -> Int32) -> Int32 {
    file.withUnsafeBytes { bytes in
      var functions = zlib_filefunc64_def()
      fill_fopen64_filefunc(&functions)
      // The open stream takes the place of the file's name. minizip closes it.
      functions.zopen64_file = { _, stream, _ in UnsafeMutableRawPointer(mutating: stream) }
      // minizip asks this after a short read, which it would otherwise take for zeros.
      functions.zerror_file = { _, _ in 1 }
      guard let stream = fmemopen(UnsafeMutableRawPointer(mutating: bytes.baseAddress), bytes.count, "r"),
        let archive = unzOpen2_64(stream, &functions)
      else { return UNZ_BADZIPFILE }
      defer { unzClose(archive) }
      return body(archive)
    }
  }

  /// Copies the zip64 sizes and offset of a directory entry to its 32-bit fields, if they fit (APPNOTE.TXT 4.5.3).
  ///
  /// NumPy writes them from 2 GiB on, and minizip 1.1, which Debian 12 has, ignores them.
  private mutating func narrowZip64(entry: Int, extra: ArraySlice<UInt8>) {
    var rest = extra
    while rest.count >= 4, !rest.starts(with: [1, 0]) {
      rest = rest.dropFirst(4 + Int(rest[rest.startIndex + 2]) + Int(rest[rest.startIndex + 3]) << 8)
    }
    guard entry <= file.count - 46 else { return }
    let fields = [24, 20, 42].map { entry + $0..<entry + $0 + 4 }.filter { file[$0].allSatisfy { $0 == 0xFF } }
    let values = fields.indices.map { rest.dropFirst(4 + 8 * $0).prefix(8) }
    guard values.allSatisfy({ $0.dropFirst(4) == [0, 0, 0, 0] }) else { return }
    for (field, value) in zip(fields, values) { file.replaceSubrange(field, with: value.prefix(4)) }
  }
}
