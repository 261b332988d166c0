internal import MediaFormats
package import SimEngine
package import TextFormats

extension PipelineSource {
  /// Codecs with a decoder, by the first four characters of their RFC 6381 names.
  private static let decoders: Set<String> = [
    "avc1", "avc3", "hvc1", "hev1", "av01", "vp09", "vp08", "mp4v", "mp4a", "ac-3", "ec-3", "opus", "Opus", "fLaC",
    "flac",
    ".mp3",
  ]

  /// Opens, sniffs and takes apart a file, a fragment with its initialisation segment, or a presentation.
  init(path: String, initialization: String?) throws(PipelineFailure) {
    if initialization == nil, let media = try? MediaBytes(path: path),
      Presentation.isManifest(head: media.copy(0..<min(64, media.count)))
    {
      try self.init(manifest: path)
    } else {
      try self.init(file: path, initialization: initialization)
    }
  }

  private init(file path: String, initialization: String?) throws(PipelineFailure) {
    self.init(claims: "")
    let file: MediaFile
    do {
      let bytes = try MediaBytes(path: path)
      let found = ContainerSniffer.claims(bytes)
      claims = found.map { "\($0.container.rawValue) \($0.confidence)" }.joined(separator: "; ")
      // A media segment alone begins with moof; the initialisation segment has told the container.
      let container = try initialization.map { ContainerSniffer.container(try MediaBytes(path: $0)) } ?? found.first
      guard let container else {
        throw PipelineFailure(component: "source", reason: "no extractor recognises the file")
      }
      guard container.container == .mp4 || container.container == .fragmentedMP4 else {
        throw PipelineFailure(
          component: "source", reason: "no extractor for \(container.container.rawValue): only ISO base media is played"
        )
      }
      let head = try initialization.map { try MediaFile(path: $0) }
      file = try MediaFile(path: path, initialization: head)
      self.bytes = Int64(bytes.count)
    } catch let failure as PipelineFailure {
      throw failure
    } catch {
      throw PipelineFailure(component: "source", reason: "\(error)")
    }
    guard file.movie != nil else {
      throw PipelineFailure(
        component: "source", reason: "a media segment: it plays with its initialisation segment, or from its manifest")
    }
    for kind in [MediaKind.video, .audio] {
      // The first track of each kind that can be decoded, as the extractor's client selects them.
      for track in file.tracks where track.kind == kind && !tracks.contains(where: { $0.kind == kind }) {
        if let reason = Self.obstacle(track) {
          ignored.append("\(kind.rawValue) track \(track.id): \(reason)")
        } else {
          tracks.append(try Self.units(of: track, in: file))
        }
      }
    }
    try finish()
  }

  /// Takes apart a presentation: its best video representation and its best audio representation, segment by segment.
  ///
  /// A playlist that does not say what it holds, and one whose pictures and sound come together, are taken for both.
  private init(manifest path: String) throws(PipelineFailure) {
    self.init(claims: "presentation 1.0")
    do {
      let presentation = try Presentation(manifest: path)
      claims = "presentation \(presentation.format.rawValue) 1.0"
      var files = SegmentFiles(manifest: path)
      for kind in [MediaKind.video, .audio] {
        let best = [kind, .video, .metadata].map { kind in
          presentation.choices(of: kind).compactMap { $0?.representations.max { $0.bandwidth < $1.bandwidth } }
        }
        guard let chosen = best.first(where: { !$0.isEmpty }) else { continue }
        try append(chosen, kind, isNeeded: !best[0].isEmpty, from: &files)
      }
    } catch let failure as PipelineFailure {
      throw failure
    } catch {
      throw PipelineFailure(component: "source", reason: "\(error)")
    }
    interleave()
    try finish()
  }

  /// Adds a track of one representation a period.
  private mutating func append(
    _ representations: [Representation], _ kind: MediaKind, isNeeded: Bool, from files: inout SegmentFiles
  ) throws {
    var whole = PipelineTrack(kind: kind)
    for (representation, segment) in representations.flatMap({ item in item.segments.map { (item, $0) } }) {
      let file = try files.media(segment, of: representation)
      guard let track = file.tracks.first(where: { $0.kind == kind && $0.samples.count > 0 }) else {
        if !isNeeded { return }
        throw PipelineFailure(
          component: "source", reason: "\(segment.resource.url) holds no \(kind.rawValue) that can be read")
      }
      if let obstacle = Self.obstacle(track) {
        ignored.append("\(kind.rawValue) representation \(representation.id): \(obstacle)")
        return
      }
      var part = try Self.units(of: track, in: file)
      if let start = SegmentFiles.start(of: file, segment, of: representation),
        let shift = SimDuration(checkingTicks: start.ticks, timescale: start.timescale),
        abs(shift.nanoseconds) < 1 << 60
      {
        part.delay(by: shift)
      }
      whole.append(part)
    }
    if !whole.isEmpty { tracks.append(whole) }
  }

  private static func obstacle(_ track: MediaTrack) -> String? {
    if track.sampleEntry == "encv" || track.sampleEntry == "enca" { return "it is encrypted and there is no key" }
    if track.samples.count == 0 { return "it has no samples" }
    if track.timescale ?? 0 == 0 { return "its timescale is unknown; an initialisation segment is needed" }
    guard decoders.contains(String(track.codec.prefix(4))) else { return "no decoder for '\(track.codec)'" }
    return nil
  }
}

extension MediaPipeline {
  /// Plays one file, or a media segment with its initialisation segment, to its end.
  ///
  /// A file that cannot be played ends in the stage `Failed` with the reason; it never throws.
  /// - Complexity: O(units log units) time.
  package static func play(
    path: String, initialization: String? = nil, settings: PipelineSettings = PipelineSettings()
  ) -> PipelineReport {
    play(path: path, initialization: initialization, settings: settings) { () throws(PipelineFailure) in
      try PipelineSource(path: path, initialization: initialization)
    }
  }
}

extension FramePattern {
  /// The pictures of the first `segmentDuration` of a presentation's video.
  ///
  /// - Throws: `InputError` where the presentation cannot be played, or its video holds nothing in that time.
  package init(manifest path: String, segmentDuration: SimDuration) throws(InputError) {
    let source: PipelineSource
    do {
      source = try PipelineSource(path: path, initialization: nil)
    } catch {
      throw InputError(InputPlace(source: path), "\(error.component): \(error.reason)")
    }
    try self.init(source, path: path, segmentDuration: segmentDuration)
  }
}
