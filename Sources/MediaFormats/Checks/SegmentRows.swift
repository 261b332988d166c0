/// The segments of a manifest, one row a segment; a representation without listed segments has one row.
package enum SegmentRows {
  /// Column names; `start` and `duration` are exact fractions of seconds.
  package static let columns = [
    "rep", "bandwidth", "codecs", "width", "height", "init", "index", "url", "range", "start", "duration",
  ]

  /// All rows of a manifest on disk, segment indexes read from the files beside it.
  ///
  /// - Throws: `FileError` or `InputError`.
  static func rows(manifest path: String) throws -> [[String]] { try listing(manifest: path).rows }

  /// The rows, and one line for each reason why something is not listed.
  package static func listing(manifest path: String) throws -> (rows: [[String]], notes: [String]) {
    var presentation = try Presentation(text: Presentation.text(ofManifest: path), source: path)
    var loader = SegmentLoader(presentation, manifest: path)
    var omissions = presentation.omissions
    for track in presentation.tracks.indices {
      for row in presentation.tracks[track].representations.indices {
        var representation = presentation.tracks[track].representations[row]
        guard representation.playlist == nil else { continue }
        try loader.loadIfPresent(&representation)
        presentation.tracks[track].representations[row] = representation
        guard representation.segments.isEmpty else { continue }
        omissions.add("the segments of \(representation.id)", because: representation.unlisted ?? "none is listed")
      }
    }
    return (rows(presentation), omissions.lines)
  }

  /// All rows of a presentation; child playlists and segment indexes that were not loaded are not expanded.
  package static func rows(_ presentation: Presentation) -> [[String]] {
    var rows: [[String]] = []
    for track in presentation.tracks {
      for representation in track.representations {
        let head = [
          representation.id, "\(representation.bandwidth)", representation.codecs,
          representation.width.map { "\($0)" } ?? "", representation.height.map { "\($0)" } ?? "",
        ]
        if representation.segments.isEmpty {
          let resource = representation.index?.url ?? ""
          rows.append(
            head + [
              representation.playlist?.role ?? representation.initialization?.url ?? "", "", resource, "", "", "",
            ])
        }
        for (index, segment) in representation.segments.enumerated() where !segment.isGap {
          rows.append(
            head + [
              initialization(representation, segment, presentation.format), "\(index)", segment.resource.url,
              segment.resource.range.map { "\($0.lowerBound)-\($0.upperBound - 1)" } ?? "",
              segment.start.description, segment.duration.description,
            ])
        }
      }
    }
    return rows
  }

  /// The initialisation segment in the notation of the manifest: `file first-last` in DASH, `file length@offset` in HLS.
  private static func initialization(
    _ representation: Representation, _ segment: Segment, _ format: Presentation.Format
  ) -> String {
    if representation.smooth != nil { return "(from CodecPrivateData)" }
    guard let resource = segment.initialization ?? representation.initialization else { return "" }
    guard let range = resource.range else { return resource.url }
    return format == .hls
      ? "\(resource.url) \(range.count)@\(range.lowerBound)"
      : "\(resource.url) \(range.lowerBound)-\(range.upperBound - 1)"
  }
}
