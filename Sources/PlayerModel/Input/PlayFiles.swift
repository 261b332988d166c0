// The files that the verb `play` takes, told apart by their content.

internal import Glibc
package import MediaFormats
internal import SimEngine
internal import TextFormats

extension PlayTitle {
  /// Playing time of a chunk where a table of sizes does not tell it, in milliseconds: Pensieve's 4 s.
  package static let assumedSegmentMs = 4000.0

  /// Reads a title from a file: Sabre's movie JSON, a DASH, HLS or Smooth manifest, or a table of chunk sizes.
  ///
  /// - Parameter segmentMs: playing time of a chunk for tables of sizes, in milliseconds.
  /// - Throws: `FileError` and `InputError`.
  init(path: String, segmentMs: Double = assumedSegmentMs) throws {
    try self.init(path: path, segmentMs: segmentMs, audio: AudioPreference())
  }

  /// The same with a choice of the audio.
  package init(path: String, segmentMs: Double, audio: AudioPreference) throws {
    do {
      self = try PlayTitle(text: Presentation.text(ofManifest: path), path: path, segmentMs: segmentMs, audio: audio)
    } catch is InputError where Self.isMediaFile(path) {
      throw InputError(
        InputPlace(source: path), "this is a media file, not a manifest or a table of sizes",
        suggestion: "give its DASH, HLS or Smooth manifest; simrun pipeline plays a single file")
    }
  }

  private static func isMediaFile(_ path: String) -> Bool {
    // A pipe cannot be read a second time.
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return false }
    guard let bytes = try? MediaBytes(path: path), let claim = ContainerSniffer.container(bytes) else { return false }
    return claim.confidence >= 0.5
  }

  /// The same for the text of a file that has been read already.
  package init(
    text bytes: [UInt8], path: String, segmentMs: Double = assumedSegmentMs, audio: AudioPreference = AudioPreference()
  ) throws {
    if Presentation.isManifest(head: bytes) {
      try self.init(ladder: MediaLadder(text: bytes, manifest: path, audio: audio), source: path)
      return
    }
    if JSONText.begins(bytes, with: "{") {
      try self.init(sabreMovie: bytes, source: path)
    } else {
      try self.init(chunkBytes: bytes, source: path, segmentMs: segmentMs)
    }
    if audio != AudioPreference() { notes.append("--language and --channels have no effect without a manifest") }
  }

  /// Takes the video of a ladder, cut like its lowest complete rung; of a ladder without video the audio.
  private init(ladder: MediaLadder, source path: String) throws {
    let place = InputPlace(source: path)
    let isVideo = !ladder.video.isEmpty
    let representations = isVideo ? ladder.video : ladder.audio
    let length = representations.map(\.duration.seconds).max() ?? 0
    func isShort(_ rung: MediaLadder.Representation) -> Bool {
      let segmentSeconds = rung.segments.map(\.duration.seconds).max() ?? 0
      return length - rung.duration.seconds > segmentSeconds + 0.001
    }
    guard let lowest = representations.first(where: { !isShort($0) }) else {
      throw InputError(place, "the manifest has nothing to play")
    }
    let bitrates = MediaLadder.declaredRates(of: representations).map { Double($0) / 1000 }
    let durations = lowest.segments.map { Double($0.duration.ticks) * 1000 / Double($0.duration.timescale) }
    let borders = lowest.segments.map(\.start) + [lowest.duration]
    let starts = borders.compactMap { SimDuration(checkingTicks: $0.ticks, timescale: $0.timescale) }
    guard let longest = durations.max(), durations.allSatisfy({ $0 >= 1 }), longest <= 1e7,
      starts.count == borders.count
    else {
      throw InputError(
        place, "representation \(lowest.id) has a segment that does not last between a millisecond and three hours")
    }
    let boundaries = lowest.boundaries
    let columns = representations.map { $0.bytes(between: boundaries) }
    var sizes: [Double] = []
    for index in lowest.segments.indices {
      for column in columns { sizes.append(Double(max(1, column[index])) * 8) }
    }
    if let finding =
      (Self.ladderFindings(bitrates, at: place)
      + Self.sizeFindings(count: sizes.count, columns: bitrates.count, at: place)).first
    {
      throw InputError([finding])
    }
    self.init(
      source: path, segmentMs: longest, bitratesKbps: bitrates, sizesBits: sizes,
      starts: durations.allSatisfy { $0 == longest } ? [] : starts)
    // The sound of the best representation, as players take it; a title of sound alone has none beside it.
    if isVideo, let audio = ladder.playedAudio {
      // Audio that stops early is spread over the whole title.
      let share = audio.duration.seconds / lowest.duration.seconds
      audioKbps = Double(audio.measuredBandwidth) / 1000 * (share < 0.95 ? share : 1)
    }
    variantAudioKbps = ladder.variantAudioRates.map { Double($0) / 1000 }
    notes = [ladder.sizeNote] + ladder.notes + [P1203Session.codecNote(for: ladder)].compactMap(\.self)
    for rung in representations where isShort(rung) {
      shortRenditions.append(rung.id)
      let times = [rung, lowest].map { NumberText.shortest(($0.duration.seconds * 10).rounded() / 10) }
      InputWarnings.post(
        place, "rendition \(rung.id) ends after \(times[0]) of \(times[1]) s, but is played as if it were complete",
        suggestion: "simrun media check lists the faults of a title")
    }
    if let other = representations.first(where: { !isShort($0) && !$0.isCut(at: boundaries) }) {
      notes.append(
        "\(other.id) has different segment boundaries from \(lowest.id), whose segments are used for all rungs")
    }
    liveHints = ladder.liveHints
    if liveHints.isLive { liveFormat = ladder.format == .hls ? .hls : .dash }
    ratesIncludeAudio = ladder.format == .hls
    if ladder.format == .hls { variants = zip(representations, bitrates).map(Variant.init) }
    firstVariantKbps = ladder.firstVariant.map { bitrates[$0] }
    pixels = representations.map { Double($0.width) * Double($0.height) }
  }
}
