import TextFormats

/// Where decoding of a real title can start: the decode times of its sync samples, from the samples themselves.
///
/// A manifest says where segments begin; only the samples say where keyframes are inside them.
package struct KeyframeTimes: Sendable, Equatable {
  /// Decode times of the keyframes since the first sample, ascending.
  package let times: [RationalTime]
  /// Sum of the sample durations.
  package let duration: RationalTime

  /// Reads a media file, or a manifest with the files beside it, of which the video of the lowest declared bandwidth
  /// counts.
  ///
  /// - Throws: `FileError` for files that cannot be read; `InputError` for media that cannot be understood, that has
  ///   no video, or whose video does not begin with a keyframe.
  package init(path: String) throws {
    let bytes = try MediaBytes(path: path)
    // Manifests say what they are at once; media would be copied for nothing.
    let isManifest = Presentation.isManifest(head: bytes.copy(0..<min(bytes.count, 4_096)))
    var reader = KeyframeReader(source: path)
    if isManifest {
      var files = SegmentFiles(manifest: path)
      for representation in try Self.lowestVideo(of: path) {
        for segment in representation.segments where !segment.isGap {
          try reader.read(try files.media(segment, of: representation))
        }
      }
    } else {
      try reader.read(try MediaFile(path: path))
    }
    guard let first = reader.times.first, first.ticks == 0 else {
      throw InputError(
        InputPlace(source: path),
        reader.duration.ticks == 0 ? "there is no video in it" : "it begins without a keyframe")
    }
    times = reader.times
    duration = reader.duration
  }

  /// The lowest representation of each period.
  private static func lowestVideo(of path: String) throws -> [Representation] {
    let lowest = try Presentation(manifest: path).choices(of: .video).compactMap { choice in
      choice?.representations.min { $0.bandwidth < $1.bandwidth }
    }
    guard !lowest.isEmpty else { throw InputError(InputPlace(source: path), "the manifest lists no video") }
    return lowest
  }
}
