extension Presentation {
  /// The tracks of each period, in order of time.
  var periods: [[PresentationTrack]] {
    var periods: [[PresentationTrack]] = []
    for track in tracks {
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
  public func choices(of kind: MediaKind) -> [PresentationTrack?] {
    periods.map { period in
      var choice = PlayerChoice(period, format: format)
      return choice.track(of: kind)
    }
  }
}

/// The choice of a player within one period, with the reasons for what it leaves out.
struct PlayerChoice {
  private let period: [PresentationTrack]
  private let format: Presentation.Format
  private(set) var leftOut: [(id: String, reason: String)] = []

  init(_ period: [PresentationTrack], format: Presentation.Format) {
    self.period = period
    self.format = format
  }

  /// The track of a kind that is played, by a viewer who may ask for a language.
  mutating func track(of kind: MediaKind, language: String? = nil) -> PresentationTrack? {
    let playable = playableTracks(of: kind).filter { language == nil || $0.language == language }
    guard let best = playable.indices.max(by: { playable[$0].rank < playable[$1].rank }) else { return nil }
    var chosen = playable[best]
    for (index, other) in playable.enumerated() where index != best {
      if other.name != chosen.name, chosen.switchesTo.contains(other.name) || other.switchesTo.contains(chosen.name) {
        chosen.representations += other.representations
      } else {
        leaveOut(other, because: reason(against: other, chosen: chosen))
      }
    }
    let codec = CodecNames.family(chosen.representations[0].codecs)
    var seen: Set<String> = []
    keep(in: &chosen) { representation in
      let own = CodecNames.family(representation.codecs)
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
    // In HLS the audio beside the video is that of the best variant's group; without one it comes in the same segments.
    var group: String?
    if format == .hls, kind == .audio {
      var other = self
      group = other.track(of: .video)?.representations.max { $0.bandwidth < $1.bandwidth }?.playlist?.soundGroup
    }
    var playable: [PresentationTrack] = []
    for var track in period where track.kind == kind {
      let unknown = track.unknownProperties.first.map { "players would have to know the EssentialProperty \($0)" }
      let isForeign = group.map { track.name.isEmpty || track.name != $0 } ?? false
      keep(in: &track) { $0.exclusion ?? unknown ?? (isForeign ? "another audio group" : nil) }
      if !track.representations.isEmpty { playable.append(track) }
    }
    return playable
  }

  private func reason(against other: PresentationTrack, chosen: PresentationTrack) -> String {
    if other.selectionPriority < chosen.selectionPriority { return "a lower selectionPriority" }
    if case .other(let role) = other.role, other.role != chosen.role { return "the role \(role), not main" }
    if other.language != chosen.language, !other.language.isEmpty { return "another language" }
    return "another \(other.kind.rawValue) track, to which players do not switch by themselves"
  }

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
  fileprivate var rank: (UInt64, Int) { (selectionPriority, role == .main ? 2 : role == .none ? 1 : 0) }
}
