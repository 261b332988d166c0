import TextFormats

/// Builds the ladder of a presentation period by period, and keeps what a user should know about it.
struct LadderBuilder {
  /// The rungs of one period.
  struct Period {
    var video: [MediaLadder.Representation] = []
    var audio: [MediaLadder.Representation] = []
    /// The audio in each of the further languages; `audio` where the period lacks one, and none if the video holds it.
    var languages: [[MediaLadder.Representation]] = []
    /// HLS: the bit/s of the audio beside each variant, by its id; empty if all variants have one audio group.
    var variantAudioRates: [String: Int] = [:]
  }

  private let presentation: Presentation
  private let source: String
  private let preference: AudioPreference
  private let languages: [String]
  private var loader: SegmentLoader
  private var reader: RungReader
  private var budget = SegmentBudget()
  private(set) var omissions: Omissions
  /// What had to be assumed, each once.
  private(set) var assumptions: [String] = []
  /// The tags of the audio tracks that are played, in any language.
  private(set) var playedLanguages: [LanguageTag] = []
  var firstMissing: String? { reader.firstMissing }
  var liveHints: LiveHints {
    (loader.liveHints ?? presentation.liveHints).below(master: presentation.master?.liveHints)
  }

  init(_ presentation: Presentation, manifest path: String, audio: AudioPreference, languages: [String]) {
    preference = audio
    self.languages = languages
    self.presentation = presentation
    source = path
    loader = SegmentLoader(presentation, manifest: path)
    reader = RungReader(manifest: path)
    omissions = presentation.omissions
  }

  /// The periods that have something to play; where any has video, only those with video.
  mutating func periods() throws -> [Period] {
    let all = presentation.periods
    let periods = try all.map { try period($0, isOnly: all.count == 1) }
    let declaresVideo = presentation.tracks.contains { $0.kind == .video }
    let needsVideo = declaresVideo || periods.contains { !$0.video.isEmpty }
    var kept: [Period] = []
    for (period, tracks) in zip(periods, all) {
      if (needsVideo ? period.video : period.audio).isEmpty {
        if all.count > 1 {
          omissions.add("the Period at \(tracks[0].periodStart.seconds) s", because: "nothing to show")
        }
      } else {
        kept.append(period)
      }
    }
    guard kept.isEmpty else { return kept }
    let track = presentation.tracks.first { $0.kind == .video } ?? presentation.tracks.first
    throw InputError(
      track?.place ?? track?.representations.first?.place ?? InputPlace(source: source),
      "the manifest has no \(declaresVideo ? "video" : "video or audio") to play" + omissions.explanation)
  }

  private mutating func period(_ tracks: [PresentationTrack], isOnly: Bool) throws -> Period {
    var choice = PlayerChoice(tracks, format: presentation.format, audio: preference)
    var (main, kind) = (choice.track(of: .video)?.representations ?? [], MediaKind.video)
    let played = choice.track(of: .audio)
    var audio = played?.representations ?? []
    if tracks.contains(where: { $0.kind == .video || $0.kind == .audio }) {
      choice.leaveOut(.metadata)
    } else {
      // A playlist of one rendition does not say what it holds.
      (main, kind) = (choice.track(of: .metadata)?.representations ?? [], .metadata)
    }
    choice.leaveOut(.subtitles)
    let dubs = languages.map { language in
      let wanted = AudioPreference(language: language, channels: preference.channels)
      var other = PlayerChoice(tracks, format: presentation.format, audio: wanted)
      return other.track(of: .audio).flatMap { wanted.isMet(by: $0) ? $0 : nil }
    }
    playedLanguages += ([played] + dubs).compactMap { $0.map { LanguageTag($0.language) } }
    let groups = audioGroups(of: main, in: tracks)
    let alsoPlayed = Set((dubs + groups.map(\.track)).flatMap { $0?.representations.map(\.id) ?? [] })
    for (id, reason) in choice.leftOut where !alsoPlayed.contains(id) {
      omissions.add(id, because: reason)
    }
    for index in main.indices { try load(&main[index], isOnlyPeriod: isOnly) }
    for index in audio.indices { try load(&audio[index], isOnlyPeriod: isOnly) }

    var period = Period()
    period.audio = try rungs(audio, kind: .audio, beside: main)
    for dub in dubs {
      var list = dub?.representations ?? []
      if dub == nil || list.map(\.place) == audio.map(\.place) && list.map(\.id) == audio.map(\.id) {
        period.languages.append(period.audio)
        continue
      }
      for index in list.indices { try load(&list[index], isOnlyPeriod: isOnly) }
      let own = try self.rungs(list, kind: .audio, beside: main)
      period.languages.append(own.isEmpty && !list.isEmpty ? period.audio : own)
    }
    for (name, track) in groups {
      var list = track?.representations ?? []
      for index in list.indices { try load(&list[index], isOnlyPeriod: isOnly) }
      let own = list.map(\.id) == audio.map(\.id) ? period.audio : try self.rungs(list, kind: .audio, beside: main)
      for variant in main where variant.playlist?.soundGroup == name {
        period.variantAudioRates[variant.id] = own.first?.measuredBandwidth ?? 0
      }
    }
    // The BANDWIDTH of an HLS variant includes its audio rendition.
    let audioRate = presentation.format == .hls ? period.audio.first?.measuredBandwidth ?? 0 : 0
    let rungs = try rungs(main, kind: kind, beside: audio) { period.variantAudioRates[$0.id] ?? audioRate }
    period.video = rungs.filter { $0.kind == .video }
    period.audio += rungs.filter { $0.kind == .audio }
    return period
  }

  /// The audio track that is played in each group of HLS variants; empty unless they name several groups.
  private func audioGroups(of variants: [Representation], in tracks: [PresentationTrack])
    -> [(name: String, track: PresentationTrack?)]
  {
    let names = Set(variants.compactMap { $0.playlist?.soundGroup }).sorted()
    guard names.count > 1 else { return [] }
    // determinism: the names are sorted.
    return names.map { name in
      var choice = PlayerChoice(tracks, format: presentation.format, audio: preference)
      choice.variantGroup = name
      return (name, choice.track(of: .audio))
    }
  }

  private mutating func load(_ representation: inout Representation, isOnlyPeriod: Bool) throws {
    try loader.loadIfPresent(&representation)
    if representation.isClipped { omissions.add("segments of \(representation.id)", because: "outside their Period") }
    if representation.isWholeFile, let url = representation.segments.first?.resource.url,
      try LocalResources(manifest: source).mapIfPresent(url) == nil
    {
      representation.segments = SegmentSequence([])
      representation.unlisted = "the file with its segment index is not on disk"
    }
    if presentation.isLive, isOnlyPeriod, representation.segments.isEmpty, representation.unlisted == nil {
      representation.unlisted = "the live manifest has no segments yet"
    }
  }

  private mutating func rungs(
    _ list: [Representation], kind: MediaKind, beside others: [Representation],
    audioRate: (Representation) -> Int = { _ in 0 }
  ) throws -> [MediaLadder.Representation] {
    var rungs: [MediaLadder.Representation] = []
    for declared in list {
      let isSized = declared.bandwidth > 0 || declared.unlisted == nil
      let durations = isSized ? try assumedDurations(of: declared, like: list, beside: others) : []
      try budget.spend(declared.segments.count + durations.count, at: place(of: declared))
      let rung =
        isSized ? try reader.rung(declared, kind: kind, assuming: durations, audioRate: audioRate(declared)) : nil
      if let rung, !rung.segments.isEmpty {
        rungs.append(rung)
      } else if rung != nil {
        omissions.add(declared.id, because: declared.segments.isEmpty ? "no segments" : "no segment lasts 1 ms")
      } else {
        let isIncluded = presentation.format == .hls && kind == .audio && !others.isEmpty
        omissions.add(
          declared.id,
          because: "sizes unknown, with no segment on disk, no byte ranges and no bandwidth"
            + (isIncluded ? "; the BANDWIDTH of the variants includes this audio" : "")
            + (kind == .metadata && presentation.format == .hls ? "; the master playlist has the BANDWIDTH" : ""))
      }
    }
    return rungs
  }

  /// The segments of a representation that does not list them: those of another rung, else equal ones.
  private mutating func assumedDurations(
    of declared: Representation, like siblings: [Representation], beside others: [Representation]
  ) throws(InputError) -> [RationalTime] {
    guard let reason = declared.unlisted else { return [] }
    if declared.nominalDuration == nil, let sibling = siblings.first(where: { !$0.segments.isEmpty }) {
      assume("\(reason), so the segment durations of \(sibling.id) are used")
      return sibling.segments.map { sibling.window?.shown(start: $0.start, duration: $0.duration) ?? $0.duration }
        .filter { $0.seconds >= 0.001 }
    }
    let standard = RationalTime(seconds: presentation.format == .hls ? 6 : 4)
    let step =
      declared.nominalDuration ?? presentation.longestSegment.map { min($0, RationalTime(seconds: 10)) } ?? standard
    var known = declared.window?.duration
    if known == nil, let listed = others.first(where: { !$0.segments.isEmpty })?.segments {
      known = listed.reduce(RationalTime.zero) { $0.plus($1.duration) }
    }
    let length =
      presentation.isLive
      ? min(known ?? presentation.liveWindow, presentation.liveWindow) : known ?? Presentation.assumedLength
    let count = length.seconds / step.seconds
    guard count <= Double(SegmentSequence.limit), step.seconds >= 0.001 else {
      throw InputError(
        place(of: declared),
        "segments of \(step.seconds) s are shorter than 1 ms, or more than the limit of \(SegmentSequence.limit)")
    }
    let whole = Int(count + 1e-9)
    var durations = [RationalTime](repeating: step, count: known == nil ? max(1, whole) : whole)
    let rest = durations.reduce(length) { $0.minus($1) }
    if known != nil, rest.seconds >= 0.001 { durations.append(rest) }
    let title = known == nil ? " and a length of \(DecimalText.seconds(durations.reduce(.zero) { $0.plus($1) })) s" : ""
    assume("\(reason), so segments of \(DecimalText.seconds(step)) s\(title) are assumed")
    return durations
  }

  private func place(of declared: Representation) -> InputPlace { declared.place ?? InputPlace(source: source) }

  private mutating func assume(_ text: String) {
    if assumptions.count < 8, !assumptions.contains(text) { assumptions.append(text) }
  }
}
