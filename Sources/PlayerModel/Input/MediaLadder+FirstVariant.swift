package import MediaFormats

extension MediaLadder {
  /// The index in `video` of the variant that an HLS master playlist lists first; `nil` for other formats.
  package var firstVariant: Int? {
    guard format == .hls, let first = representations.first(where: { $0.kind == .video }) else { return nil }
    return video.firstIndex { $0.id == first.id }
  }
}
