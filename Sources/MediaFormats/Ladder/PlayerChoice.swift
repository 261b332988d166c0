extension Presentation {
  /// The tracks of each period, in order of time.
  var periods: [[PresentationTrack]] {
    var periods: [[PresentationTrack]] = []
    for track in muxedAudio + tracks {
      if let last = periods.last?.first, last.periodStart == track.periodStart {
        periods[periods.count - 1].append(track)
      } else {
        periods.append([track])
      }
    }
    return periods
  }

  /// What a player chooses from: in each period the one track of a kind with which it stays, `nil` where there is none.
  ///
  /// That is the first of the highest `selectionPriority`, main content before other roles, together with the tracks to
  /// which the manifest lets players switch. Left out are trick play, what nobody can show who does not know its
  /// `unknownProperties`, backup copies, and what has another codec than the first representation: decoders are not
  /// exchanged in the middle of a title.
  package func choices(of kind: MediaKind) -> [PresentationTrack?] {
    periods.map { period in
      var choice = PlayerChoice(period, format: format)
      return choice.track(of: kind).flatMap { $0.isMuxed ? nil : $0 }
    }
  }
}

/// The choice of a player within one period, with the reasons for what it leaves out.
struct PlayerChoice {
  private let period: [PresentationTrack]
  private let format: Presentation.Format
  private let audio: AudioPreference
  /// HLS: the audio group of the variant that is played; `nil` for that of the best variant.
  var variantGroup: String?
  private(set) var leftOut: [(id: String, reason: String)] = []

  init(_ period: [PresentationTrack], format: Presentation.Format, audio: AudioPreference = AudioPreference()) {
    self.period = period
    self.format = format
    self.audio = audio
  }

  /// The track of a kind that is played.
  mutating func track(of kind: MediaKind) -> PresentationTrack? {
    let playable = playableTracks(of: kind)
    let best =
      kind == .audio ? audio.best(of: playable) : playable.indices.max { playable[$0].rank < playable[$1].rank }
    guard let best else { return nil }
    var chosen = playable[best]
    for (index, other) in playable.enumerated() where index != best {
      let isSwitchable = chosen.switchesTo.contains(other.name) || other.switchesTo.contains(chosen.name)
      if other.name != chosen.name, isSwitchable, kind != .audio || other.hasLanguage(of: chosen) {
        chosen.representations += other.representations
      } else {
        leaveOut(other, because: reason(against: other, chosen: chosen))
      }
    }
    let fits = chosen.representations.map { kind == .audio ? audio.fit(ofChannels: $0.assumedChannels) : 0 }
    guard let lead = fits.indices.max(by: { fits[$0] < fits[$1] }).map({ chosen.representations[$0] }) else {
      return chosen
    }
    let codec = CodecNames.family(lead.codecs)
    var seen: Set<String> = []
    keep(in: &chosen) { representation in
      let own = CodecNames.family(representation.codecs)
      if kind == .audio, representation.assumedChannels > lead.assumedChannels {
        return Self.reason(channels: representation.assumedChannels, chosen: lead.assumedChannels)
      }
      if !codec.isEmpty, !own.isEmpty, own != codec { return "another codec than \(codec)" }
      let key = "\(representation.bandwidth) \(representation.width ?? 0) \(representation.height ?? 0) "
      return seen.insert(key + representation.frameRate).inserted
        ? nil : "a backup, with the bandwidth and resolution of an earlier one"
    }
    return chosen
  }

  /// Notes the tracks of a kind that is not simulated.
  mutating func leaveOut(_ kind: MediaKind) {
    for var track in period where track.kind == kind {
      keep(in: &track) { kind == .subtitles ? "subtitles" : $0.exclusion ?? "neither video nor audio" }
    }
  }

  private mutating func playableTracks(of kind: MediaKind) -> [PresentationTrack] {
    let group = format == .hls && kind == .audio ? audioGroup : nil
    var playable: [PresentationTrack] = []
    for var track in period where track.kind == kind {
      let unknown = track.unknownProperties.first.map { "players would have to know the EssentialProperty \($0)" }
      let isForeign = group.map { track.name.isEmpty || track.name != $0 } ?? false
      keep(in: &track) { $0.exclusion ?? unknown ?? (isForeign ? "another audio group" : nil) }
      if !track.representations.isEmpty || track.isMuxed && group == track.name { playable.append(track) }
    }
    return playable
  }

  /// HLS: the group of the variant, or another one if only that has the language; `nil` without video.
  ///
  /// It is empty if the audio comes in the same segments as the video.
  private var audioGroup: String? {
    var other = self
    let own =
      variantGroup ?? other.track(of: .video)?.representations.max { $0.bandwidth < $1.bandwidth }?.playlist?.soundGroup
    let groups = period.filter { $0.kind == .audio && audio.isMet(by: $0) }.map(\.name)
    guard let own, !own.isEmpty, !groups.contains(own) else { return own }
    return groups.first ?? own
  }

  private func reason(against other: PresentationTrack, chosen: PresentationTrack) -> String {
    if !other.language.isEmpty, !other.hasLanguage(of: chosen) { return "another language" }
    if other.selectionPriority < chosen.selectionPriority { return "a lower selectionPriority" }
    if format == .hls, other.role != chosen.role { return "not the default audio of its group" }
    if case .other(let role) = other.role, other.role != chosen.role { return "the role \(role), not main" }
    let channels = [other, chosen].compactMap { $0.representations.first?.assumedChannels }
    if other.kind == .audio, channels.count == 2, channels[0] != channels[1] {
      return Self.reason(channels: channels[0], chosen: channels[1])
    }
    return "another \(other.kind.rawValue) track, to which players do not switch by themselves"
  }

  private static func reason(channels: Int, chosen: Int) -> String { "\(channels) channels instead of \(chosen)" }

  private mutating func leaveOut(_ track: PresentationTrack, because reason: String) {
    leftOut += track.representations.map { ($0.id, reason) }
  }

  /// Removes the representations for which `objection` gives a reason.
  private mutating func keep(in track: inout PresentationTrack, unless objection: (Representation) -> String?) {
    var kept: [Representation] = []
    for representation in track.representations {
      if let reason = objection(representation) {
        leftOut.append((representation.id, reason))
      } else {
        kept.append(representation)
      }
    }
    track.representations = kept
  }
}

extension PresentationTrack {
  /// Players take the first track of the highest rank.
  fileprivate var rank: (UInt64, Int) { (selectionPriority, role.precedence) }

  fileprivate func hasLanguage(of other: Self) -> Bool { LanguageTag(language) == LanguageTag(other.language) }
}
