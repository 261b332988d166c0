internal import TextFormats

/// What `simrun media inspect` writes to a pipe: one JSON object with the boxes, tracks, fragments, indexes, events
/// and findings of a file.
package struct MediaInspection: Sendable {
  package let file: MediaFile
  private let hasInitialization: Bool

  /// Prepares the description of a file.
  ///
  /// - Parameter hasInitialization: true if the tracks come from a separate initialisation segment; they are then
  ///   described as that segment declares them, without the samples of this file.
  package init(_ file: MediaFile, hasInitialization: Bool = false) {
    self.file = file
    self.hasInitialization = hasInitialization
  }

  /// Reads a file and its initialisation segment, if there is one.
  ///
  /// - Throws: `FileError`, or `InputError` with byte offset and box path.
  package init(path: String, initialization: String? = nil, mode: MediaFile.Mode = .lenient) throws {
    let first = try initialization.map { try MediaFile(path: $0) }
    self.init(try MediaFile(path: path, initialization: first, mode: mode), hasInitialization: first != nil)
  }

  /// The JSON text, ending in a line feed.
  package var json: String {
    var out = JSONWriter()
    out.open("{")
    out.line()
    out.key("boxes")
    file.writeBoxes(&out)
    out.line()
    out.key("tracks")
    writeTracks(&out)
    out.line()
    out.key("fragments")
    file.writeFragments(&out)
    out.line()
    out.key("sidx")
    file.writeIndexes(&out)
    out.line()
    out.key("emsg")
    file.writeEvents(&out)
    out.line()
    out.key("smooth")
    writeSmooth(&out)
    out.line()
    out.key("diagnostics")
    writeDiagnostics(&out)
    out.line()
    out.close("}")
    out.line()
    return out.text
  }

  private func writeTracks(_ out: inout JSONWriter) {
    guard file.movie != nil else { return out.null() }
    out.open("[")
    for track in file.tracks where track.timescale != nil || track.sampleEntry.code != 0 {
      out.open("{")
      writeTrack(track, &out)
      out.close("}")
    }
    out.close("]")
  }

  private func writeTrack(_ track: MediaTrack, _ out: inout JSONWriter) {
    let samples = hasInitialization ? SampleTable() : track.samples
    out.key("id")
    out.value(track.id)
    out.key("type")
    out.value(track.kind.rawValue)
    out.key("codec")
    out.value(track.codec)
    if track.sampleEntry != FourCC(text: String(track.codec.prefix(4))) {
      out.key("sample_entry")
      out.value(track.sampleEntry.description)
    }
    out.key("timescale")
    out.value(track.timescale ?? 0)
    out.key("duration")
    out.value(track.declaredDuration)
    out.key("movie_duration")
    out.value(track.movieDuration)
    out.key("samples_duration")
    out.value(samples.totalDuration)
    out.key("nb_samples")
    out.value(samples.count)
    if let size = track.size {
      out.key("width")
      out.value(size.width)
      out.key("height")
      out.value(size.height)
    }
    if let audio = track.audio {
      out.key("channels")
      out.value(audio.channels)
      out.key("sample_rate")
      out.value(audio.sampleRate)
      out.key("sample_size")
      out.value(audio.sampleBits)
    }
    out.key("language")
    out.value(track.language)
    if !track.edits.isEmpty { writeEdits(track.edits, &out) }
    out.key("bitrate")
    if samples.totalDuration > 0, let timescale = track.timescale {
      let seconds = Double(samples.totalDuration) / Double(timescale)
      out.value(Double(samples.totalBytes) * 8 / seconds)
    } else {
      out.null()
    }
    guard let channels = track.decodedChannels else { return }
    out.key("decoded_channels")
    out.value(channels)
    out.key("volume")
    if let volume = track.volume { out.value(volume) } else { out.null() }
  }

  private func writeEdits(_ edits: [MediaEdit], _ out: inout JSONWriter) {
    out.key("edits")
    out.open("[")
    for edit in edits {
      out.open("{")
      out.key("segment_duration")
      out.value(edit.segmentDuration)
      out.key("media_time")
      out.value(edit.mediaTime)
      out.key("rate")
      if edit.rate & 0xFFFF == 0 { out.value(edit.rate >> 16) } else { out.value(Double(edit.rate) / 65_536) }
      out.close("}")
    }
    out.close("]")
  }

  /// Timing boxes of a Smooth Streaming fragment, summed over its runs.
  private func writeSmooth(_ out: inout JSONWriter) {
    guard let fragment = file.fragments.first?.tracks.first, let time = fragment.smoothTime else { return out.null() }
    out.open("{")
    out.key("tfxd")
    out.open("[")
    out.value(time.time)
    out.value(time.duration)
    out.close("]")
    out.key("tfrf")
    out.open("[")
    for next in fragment.smoothNext {
      out.open("[")
      out.value(next.time)
      out.value(next.duration)
      out.close("]")
    }
    out.close("]")
    out.key("track")
    out.value(fragment.trackID)
    out.key("samples")
    out.value(fragment.rows.count)
    out.key("sum_duration")
    out.value(fragment.duration)
    out.key("sum_size")
    out.value(fragment.bytes)
    out.close("}")
  }

  private func writeDiagnostics(_ out: inout JSONWriter) {
    out.open("[")
    for finding in file.diagnostics {
      out.open("{")
      out.key("severity")
      out.value(finding.severity.rawValue)
      out.key("offset")
      out.value(finding.offset)
      out.key("path")
      out.value(finding.path)
      out.key("message")
      out.value(finding.message)
      out.close("}")
    }
    out.close("]")
  }
}
