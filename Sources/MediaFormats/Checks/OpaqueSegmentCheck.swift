// The part of the cross-check for segments whose samples are not read: MPEG-TS, packed audio, WebM, images,
// I-frames, and segments encrypted as a whole.

extension MediaCheck {
  /// Checks that a segment and its initialisation segment exist, and that MPEG-TS consists of packets.
  ///
  /// - Returns: its size in bytes; `nil` if it is broken.
  mutating func checkOpaque(
    _ segment: Segment, _ index: Int, _ representation: Representation, in bytes: MediaBytes
  ) -> Int? {
    var resource = segment.resource
    do {
      let extent = try folder.extent(of: resource, in: bytes)
      if index == 0, let header = segment.initialization ?? representation.initialization {
        resource = header
        _ = try folder.extent(of: header, in: folder.map(header.url))
      }
      let head = bytes.copy(extent.prefix(Self.headBytes))
      let kind = isIFramesOnly(representation) ? .iFrame : Self.kind(of: segment, representation, head: head)
      coverage.count(kind)
      guard let fault = Self.fault(of: kind, head: head, size: extent.count) else { return extent.count }
      report(.error, .media, representation, index, folder.display(segment.resource), fault)
    } catch {
      reportUnreadable(error, representation, index, folder.display(resource))
    }
    return nil
  }

  /// Checks that a file whose index is not read contains that index and its initialisation segment.
  mutating func checkOpaqueIndex(_ representation: Representation) {
    coverage.skip("the segments, rates and lengths of indexed WebM or encrypted files")
    for case let resource? in [representation.initialization, representation.index] {
      do {
        _ = try folder.extent(of: resource, in: folder.map(resource.url))
      } catch {
        reportUnreadable(error, representation, nil, folder.display(resource))
      }
    }
  }

  /// Enough for ten packets.
  private static let headBytes = 2040

  private static func kind(
    of segment: Segment, _ representation: Representation, head: [UInt8]
  ) -> CheckCoverage.UnreadSegment {
    if segment.isEncrypted || representation.hasEncryptedSegments { return .encrypted }
    if representation.isImage { return .image }
    if let claim = ContainerSniffer.container(MediaBytes(head)), claim.confidence >= 0.5 {
      return claim.container == .mpegTS ? .transportStream : .other
    }
    // Packed audio begins with an ID3 tag, whatever its file is called (RFC 8216 section 3.4).
    if head.starts(with: "ID3".utf8) { return .other }
    let name = segment.resource.url.prefix { $0 != "?" && $0 != "#" }.lowercased()
    let hasExtension = [".ts", ".m2ts", ".mts"].contains { name.hasSuffix($0) }
    return hasExtension || representation.mimeType.lowercased().hasSuffix("/mp2t") ? .transportStream : .other
  }

  private static func fault(of kind: CheckCoverage.UnreadSegment, head: [UInt8], size: Int) -> String? {
    let text = String(decoding: head.drop { $0 <= 0x20 }.prefix(16), as: UTF8.self).lowercased()
    let isPage = text.hasPrefix("<html") || text.hasPrefix("<!doctype html")
    guard kind == .transportStream else { return isPage ? "the segment is an HTML page" : nil }
    let layouts = TransportStream.layouts(of: head)
    guard let packet = layouts.first?.size else {
      return "the segment does not begin with MPEG-TS sync bytes" + (isPage ? "; it is an HTML page" : "")
    }
    if layouts.contains(where: { size.isMultiple(of: $0.size) }) { return nil }
    return "the segment is truncated: its last MPEG-TS packet has \(size % packet) of \(packet) bytes"
  }
}
