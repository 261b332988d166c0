import TextFormats

/// The bitrate ladder that one player chooses from: for every representation the size and the duration of every segment.
///
/// Both are measured from the segments that are on disk, whatever the manifest declares. A player that trusts the declared
/// bandwidth under-buffers on variable bit rate; one that reads this table does not. Segments that are not on disk have
/// their declared duration, and the size of their byte range or else that of the declared bandwidth.
public struct MediaLadder: Sendable {
  /// Most bytes of one segment.
  static let largestSegment = 1 << 40

  /// Where the size of a segment comes from.
  package enum SizeSource: String, Sendable, CaseIterable {
    case file
    case byteRange = "byte-range"
    case bandwidth
  }

  /// One segment.
  public struct Segment: Hashable, Sendable {
    /// Bytes on the wire.
    public var bytes: Int
    /// Where that number comes from.
    package var source = SizeSource.file
    /// Playing time: the sum of the sample durations where they can be read, less what lies outside its period.
    public var duration: RationalTime
    /// Sum of the durations before it.
    public var start: RationalTime

    /// A segment.
    init(bytes: Int, duration: RationalTime, start: RationalTime) {
      self.bytes = bytes
      self.duration = duration
      self.start = start
    }
  }

  /// One representation.
  public struct Representation: Sendable {
    /// Identifier in the manifest.
    public var id: String
    /// Codec names (RFC 6381).
    public var codecs: String
    /// Declared bits a second.
    public var bandwidth: Int
    /// Pixels; 0 for audio.
    public var width: Int
    /// Pixels; 0 for audio.
    public var height: Int
    /// What it holds.
    public var kind: MediaKind
    /// Bytes of the initialisation segment; 0 if there is none.
    public var initializationBytes: Int
    /// Segments in order of time.
    public var segments: [Segment]
    /// The AVERAGE-BANDWIDTH of an HLS variant in bit/s; `bandwidth` is its peak.
    package var averageBandwidth: Int?
    /// The FRAME-RATE of an HLS variant; 0 if it has none.
    package var variantFrameRate = 0.0

    /// Sum of the measured durations.
    public var duration: RationalTime {
      guard let last = segments.last else { return .zero }
      return last.start.plus(last.duration)
    }

    /// Sum of the segment sizes.
    public var bytes: Int { segments.reduce(0) { $0 + $1.bytes } }

    /// Mean bits a second of the segments, rounded down; 0 if there are none.
    public var measuredBandwidth: Int {
      let length = duration
      guard length.ticks > 0 else { return 0 }
      return Int(clamping: Int128(bytes) * 8 * Int128(length.timescale) / Int128(length.ticks))
    }
  }

  /// The format of the manifest.
  package let format: Presentation.Format
  /// The representations from which a player chooses, video before audio, in the order of the manifest.
  public let representations: [Representation]
  /// The tags of the manifest's audio tracks, each once.
  package let languages: [LanguageTag]
  /// The best audio in each further language that the title has; `nil` where the video segments hold it.
  package private(set) var audioByLanguage: [String: Representation?] = [:]
  /// HLS: the bit/s of the audio that each of `video` plays; empty if that is `playedAudio` for all.
  package private(set) var variantAudioRates: [Int] = []
  /// What was left out and why, and what had to be assumed; one line each.
  package let notes: [String]
  /// Where the sizes come from, as one line.
  package let sizeNote: String
  package let liveHints: LiveHints

  /// Whether every size is that of a file.
  package var isMeasured: Bool { representations.allSatisfy { $0.segments.allSatisfy { $0.source == .file } } }

  /// The video codec, whatever its profile; `nil` where nothing names it.
  package var videoCodec: String? {
    let codec = CodecNames.family(representations.first { $0.kind == .video }?.codecs ?? "")
    return codec.isEmpty || CodecNames.isSound(codec) ? nil : codec
  }

  /// Video representations, lowest declared bandwidth first.
  public var video: [Representation] { sorted(.video) }

  /// Audio representations, lowest declared bandwidth first.
  public var audio: [Representation] { sorted(.audio) }

  /// The audio that players take: the best of the chosen track, which in HLS is that of the best variant.
  package var playedAudio: Representation? { audio.last }

  /// The bit rates that players see of ascending representations, in bit/s.
  ///
  /// They ascend strictly: of two equal ones the smaller picture has one bit a second less. Where none is declared, the
  /// measured one counts.
  package static func declaredRates(of representations: [Representation]) -> [Int] {
    var rates = representations.map { $0.bandwidth == 0 ? $0.measuredBandwidth : $0.bandwidth }
    for index in rates.indices.dropLast().reversed() { rates[index] = min(rates[index], rates[index + 1] - 1) }
    return rates
  }

  /// The declared averages of ascending representations in bit/s; empty if none has one.
  ///
  /// A representation without an average takes its peak. The averages need not ascend.
  package static func declaredAverages(of representations: [Representation]) -> [Int] {
    guard representations.contains(where: { $0.averageBandwidth != nil }) else { return [] }
    return zip(representations, declaredRates(of: representations)).map { $0.averageBandwidth ?? $1 }
  }

  private func sorted(_ kind: MediaKind) -> [Representation] {
    let matching = representations.filter { $0.kind == kind }
    return Self.order(matching).map { matching[$0] }
  }

  /// Positions from the lowest declared bandwidth to the highest; of equal ones the smaller picture comes first.
  static func order(_ list: [Representation]) -> [Int] {
    list.indices.map { (list[$0].bandwidth, list[$0].width * list[$0].height, $0) }.sorted { $0 < $1 }.map(\.2)
  }

  /// Reads a manifest, and those of its playlists, indexes and segments that are on disk.
  ///
  /// - Throws: `FileError` for files that cannot be read; `InputError` for a manifest or media that cannot be
  ///   understood, for a segment without a single sample of its track, and for a manifest with nothing to play.
  public init(manifest path: String) throws { try self.init(text: Presentation.text(ofManifest: path), manifest: path) }

  /// The same for a manifest that has been read already.
  ///
  /// - Parameters:
  ///   - audio: chooses the audio among `representations`.
  ///   - wanted: further languages, for `audioByLanguage`.
  package init(
    text: [UInt8], manifest path: String, audio: AudioPreference = AudioPreference(), languages wanted: [String] = []
  ) throws {
    let presentation = try Presentation(text: text, source: path, audio: audio)
    let tags = presentation.periods.joined().filter { $0.kind == .audio }.map { LanguageTag($0.language) }
    languages = Set(tags).filter { $0.primary != nil }.sorted { $0.description < $1.description }
    var builder = LadderBuilder(presentation, manifest: path, audio: audio, languages: wanted)
    let periods = try builder.periods()
    var starts = [RationalTime.zero]
    for period in periods { starts.append(starts[starts.count - 1].plus((period.video + period.audio)[0].duration)) }
    var notes = builder.omissions.lines + builder.assumptions
    func isPlayed(_ tag: LanguageTag) -> Bool { builder.playedLanguages.contains { tag.closeness(of: $0) != nil } }
    if let language = audio.language, !isPlayed(language) {
      let offer = languages.isEmpty ? "names no language" : "has \(Omissions.list(languages.map(\.description)))"
      notes.append("no audio in '\(language)', so the default track is played; the manifest \(offer)")
    }
    format = presentation.format
    liveHints = builder.liveHints
    representations =
      try Self.joined(periods.map(\.video), starts: starts, source: path, notes: &notes)
      + Self.joined(periods.map(\.audio), starts: starts, source: path, notes: &notes)
    let variants = periods[0].video
    let rates = Self.order(variants).compactMap { periods[0].variantAudioRates[variants[$0].id] }
    if Set(rates).count > 1 {
      variantAudioRates = rates
      let kbps = rates.map { "\(($0 + 500) / 1_000)" }.joined(separator: ", ")
      notes.append("each variant plays its own audio group, with \(kbps) kbit/s")
    }
    self.notes = notes
    sizeNote = Self.sizeNote(representations, firstMissing: builder.firstMissing)
    for (index, language) in wanted.enumerated() where isPlayed(LanguageTag(language)) {
      let rungs = try Self.joined(periods.map { $0.languages[index] }, starts: starts, source: path, notes: &notes)
      audioByLanguage.updateValue(Self.order(rungs).last.map { rungs[$0] }, forKey: language)
    }
  }

  private static func sizeNote(_ representations: [Representation], firstMissing: String?) -> String {
    let phrases = ["from the files", "from byte ranges", "estimated as bandwidth times duration"]
    let counts = SizeSource.allCases.map { source in
      representations.reduce(0) { $0 + $1.segments.count { $0.source == source } }
    }
    let parts = zip(counts, phrases).filter { $0.0 > 0 }.map { "\($0) \($1)" }
    let example = firstMissing.map { " (not on disk: \(Omissions.list([$0])))" } ?? ""
    return "segment sizes: " + parts.joined(separator: ", ") + example
  }
}
