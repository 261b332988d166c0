import TextFormats

extension MediaCheck {
  /// Checks that need the manifest alone: HLS target durations, the advisory counts of Smooth Streaming, and the parts of
  /// a DASH manifest that could not be used.
  mutating func checkPlaylists(_ presentation: Presentation, manifest path: String) {
    switch presentation.format {
    case .hls:
      let children = presentation.tracks.flatMap { track in
        track.kind == .subtitles ? [] : track.representations.compactMap { $0.playlist?.uri }
      }
      if children.isEmpty, let only = presentation.tracks.first?.representations.first {
        readPlaylist(path, of: only.id, HLSVariables())
      }
      for uri in children {
        guard let path = try? folder.path(uri) else { continue }
        readPlaylist(path, of: uri, HLSVariables(importing: presentation.variables, uri: uri))
      }
    case .smooth: checkChunkCounts(presentation, path)
    case .dash:
      for line in presentation.omissions.lines {
        report(.note, .manifest, Representation(id: "", bandwidth: 0), nil, path, line)
      }
    }
  }

  func isIFramesOnly(_ representation: Representation) -> Bool { playlists[representation.id]?.isIFramesOnly == true }

  private mutating func readPlaylist(_ path: String, of representation: String, _ variables: HLSVariables) {
    var variables = variables
    guard let lines = try? HLSLine.lines(Presentation.text(ofManifest: path), source: path, variables: &variables),
      let playlist = try? HLSMediaPlaylist(lines: lines, source: path)
    else { return }
    playlists[representation] = playlist
    // No segment, rounded to whole seconds, may last longer than the target (RFC 8216 section 4.3.3.1).
    for (index, segment) in playlist.segments.enumerated()
    where segment.duration.roundedSeconds > playlist.targetDuration {
      report(
        .error, .manifest, Representation(id: path, bandwidth: 0), index, playlist.places[index].description,
        "the segment lasts \(DecimalText.seconds(segment.duration)) s, EXT-X-TARGETDURATION is \(playlist.targetDuration)"
      )
    }
  }

  private mutating func checkChunkCounts(_ presentation: Presentation, _ path: String) {
    for track in presentation.tracks {
      guard let declared = track.declaredSegmentCount, let first = track.representations.first,
        declared != first.segments.count
      else { continue }
      report(
        .warning, .manifest, first, nil, path,
        "@Chunks is \(declared), the timeline has \(first.segments.count) chunks")
    }
  }
}

extension RationalTime {
  /// Seconds rounded to the nearest whole, halves up.
  fileprivate var roundedSeconds: Int { Int((Int128(ticks) * 2 + Int128(timescale)) / (Int128(timescale) * 2)) }
}
