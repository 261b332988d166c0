package import TextFormats

extension Presentation {
  /// Reads a manifest file and what it needs from the files beside it: segment indexes and child playlists.
  ///
  /// - Throws: `FileError` for files that cannot be read, `InputError` with line and column, or byte offset and box
  ///   path, for ones that cannot be understood.
  package init(manifest path: String) throws { try self.init(manifest: path, skipsOpaqueIndexes: false) }

  /// - Parameter skipsOpaqueIndexes: whether an indexed file that is not MP4 stays without segments, instead of failing.
  init(manifest path: String, skipsOpaqueIndexes: Bool) throws {
    self = try Presentation(text: Self.text(ofManifest: path), source: path)
    var loader = SegmentLoader(self, manifest: path)
    // Subtitle playlists stay unread.
    for track in tracks.indices where format != .hls || tracks[track].kind != .subtitles {
      for row in tracks[track].representations.indices {
        if skipsOpaqueIndexes, try loader.skipOpaqueIndex(&tracks[track].representations[row]) { continue }
        try loader.load(&tracks[track].representations[row])
        if format == .hls, let last = tracks[track].representations[row].segments.last {
          duration = max(duration ?? .zero, last.start.plus(last.duration))
        }
      }
    }
    if loader.foundLivePlaylist { isLive = true }
  }

  /// Reads manifest text without touching any other file.
  ///
  /// - Throws: `InputError` with line and column.
  package init(text bytes: [UInt8], source: String) throws(InputError) {
    try self.init(text: bytes, source: source, audio: AudioPreference())
  }

  /// - Parameter audio: decides between the variants of an HLS master playlist that differ in their audio.
  init(text bytes: [UInt8], source: String, audio: AudioPreference) throws(InputError) {
    let bytes = try Self.decoded(bytes, source: source)
    switch ManifestSyntax(bytes) {
    case .playlist: self = try HLSPresentation.parse(bytes, source: source, audio: audio)
    case .xml:
      let root = try XMLParser.parse(bytes, source: source)
      switch root.name {
      case "MPD": self = try DASHManifest.parse(root)
      case "SmoothStreamingMedia": self = try SmoothManifest.parse(root)
      case "smil":
        throw root.error(
          "this is the server's manifest of a Smooth Streaming presentation, which players never see",
          suggestion: "the client manifest (.ismc), or one of the media files (.ismv)")
      default: throw root.error("the root element is \(root.name), not MPD or SmoothStreamingMedia")
      }
    case nil:
      throw InputError(
        InputPlace(source: source, line: 1, column: 1), "this is neither a DASH, HLS nor Smooth Streaming manifest")
    }
  }

  /// Whether a file that begins with these bytes is text that could be a manifest: XML or a playlist, with or without a
  /// byte order mark.
  package static func isManifest(head: [UInt8]) -> Bool { ManifestSyntax(head) != nil }

  /// Most bytes of a manifest.
  private static let textLimit = 256 << 20

  /// The decompressed content of a file or pipe: XML as its bytes, which libexpat decodes, and all else as UTF-8 text.
  package static func text(ofManifest path: String) throws -> [UInt8] { try text(of: ByteStream(path: path)) }

  private static func text(of stream: ByteStream) throws -> [UInt8] {
    try ManifestSyntax(stream.peek(ManifestSyntax.searchedBytes)) == .xml
      ? stream.peekAll(limit: textLimit) : TextInput(stream).remainingText(limit: textLimit)
  }

  /// The same for a manifest in memory.
  static func decoded(_ bytes: [UInt8], source: String) throws(InputError) -> [UInt8] {
    do {
      return try text(of: ByteStream(bytes: bytes, source: source))
    } catch {
      throw error as? InputError ?? InputError(InputPlace(source: source), "\(error)")
    }
  }
}

/// The two notations of manifests, told apart by content.
private enum ManifestSyntax {
  case xml
  case playlist

  static let searchedBytes = 8192

  init?(_ bytes: [UInt8]) {
    // Leaves the ASCII characters of UTF-8 and UTF-16, without a byte order mark.
    let isText = !ForeignFormat.isBinary(Array(bytes.prefix(ForeignFormat.signatureBytes)))
    let text = bytes.prefix(isText ? Self.searchedBytes : 0).filter { $0 > 0x20 && $0 < 0x80 }
    if text.first == UInt8(ascii: "<") {
      self = .xml
    } else if text.starts(with: "#EXT".utf8) || String(decoding: text, as: UTF8.self).contains("#EXTM3U") {
      // The parser says that the tag must come first.
      self = .playlist
    } else {
      return nil
    }
  }
}
