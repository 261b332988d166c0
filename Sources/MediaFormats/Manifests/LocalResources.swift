import Glibc
import TextFormats

/// The files around a manifest on disk.
struct LocalResources {
  /// Folder of the manifest, with a trailing slash, or empty.
  let folder: String

  init(manifest path: String) { folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? "" }

  private func isRemote(_ url: String) -> Bool { RelativeReference.hasScheme(url) || url.hasPrefix("//") }

  /// Path of a resource; remote references cannot be read.
  ///
  /// A query is no part of the path (RFC 3986 section 3.4), unless a download tool has kept it in the file's name.
  func path(_ url: String) throws(InputError) -> String {
    guard !isRemote(url) else {
      throw InputError(InputPlace(source: url), "a remote resource; only files beside the manifest are read")
    }
    func local(_ url: String) -> String { url.hasPrefix("/") ? url : folder + PercentEncoding.decoded(url) }
    let whole = local(url)
    guard let end = url.utf8.firstIndex(where: { $0 == UInt8(ascii: "?") || $0 == UInt8(ascii: "#") }),
      access(whole, F_OK) != 0
    else { return whole }
    return local(String(url[..<end]))
  }

  /// Maps a resource.
  func map(_ url: String) throws -> MediaBytes { try MediaBytes(path: try path(url)) }

  /// Maps a resource; `nil` if it is remote or if there is no such file.
  func mapIfPresent(_ url: String) throws -> MediaBytes? {
    guard !isRemote(url) else { return nil }
    let path = try path(url)
    var status = stat()
    // Signed addresses can be longer than any file name.
    let isAbsent =
      stat(path, &status) == 0 ? status.st_mode & S_IFMT == S_IFDIR : [ENOENT, ENOTDIR, ENAMETOOLONG].contains(errno)
    return isAbsent ? nil : try MediaBytes(path: path)
  }

  /// The bytes of a file that a resource stands for.
  func extent(of resource: ResourceRange, in bytes: MediaBytes) throws(InputError) -> Range<Int> {
    guard let part = resource.range else { return 0..<bytes.count }
    guard part.upperBound <= UInt64(bytes.count) else {
      throw InputError(
        InputPlace(source: try path(resource.url), byteOffset: UInt64(bytes.count)),
        "the file ends before byte \(part.upperBound), where the range of the manifest ends")
    }
    return Int(part.lowerBound)..<Int(part.upperBound)
  }

  /// Bytes of a resource, or of the part of it that is meant.
  func size(of resource: ResourceRange) throws -> Int { try resource.range?.count ?? map(resource.url).count }

  /// Reads a resource, or a part of it, as media.
  func media(_ resource: ResourceRange, initialization: MediaFile? = nil) throws -> MediaFile {
    let bytes = try map(resource.url)
    let range = try extent(of: resource, in: bytes)
    do {
      return try MediaFile(bytes, range: range, initialization: initialization)
    } catch {
      throw error.inputError(source: try path(resource.url))
    }
  }
}

extension MediaBytes {
  /// Boxes with which MP4 files and segments begin.
  private static let openingBoxes = ["ftyp", "styp", "moov", "moof", "sidx", "emsg", "prft", "free", "skip", "uuid"]

  func startsWithBox(at offset: Int) -> Bool {
    offset <= count - 8 && Self.openingBoxes.contains(String(decoding: copy(offset + 4..<offset + 8), as: UTF8.self))
  }

  /// Whether these bytes of a segment are something other than MP4, so that only their size can be read: MPEG-TS, WebM,
  /// packed audio, images, or a segment encrypted as a whole.
  ///
  /// Bytes of no known kind where the manifest promises MP4 are not opaque: reading them reports what is wrong.
  func isOpaque(_ segment: Segment, of representation: Representation) -> Bool {
    if count == 0 || startsWithBox(at: Int(clamping: segment.resource.range?.lowerBound ?? 0)) { return false }
    if segment.isEncrypted || representation.hasEncryptedSegments || representation.isImage { return true }
    let type = representation.mimeType
    let hasHeader = segment.initialization ?? representation.initialization != nil || representation.smooth != nil
    guard type.isEmpty ? hasHeader : type.hasSuffix("/mp4") else { return true }
    guard let claim = ContainerSniffer.container(self), claim.confidence >= 0.5 else { return false }
    return claim.container != .mp4 && claim.container != .fragmentedMP4
  }
}
