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
  /// That is the first of the highest `selectionPriority`, together with those to which the manifest lets players switch.
  /// Left out is what nobody can show who does not know its `unknownProperties`, such as pictures for trick play, and
  /// what has another codec than the first representation: decoders are not exchanged in the middle of a title.
  public func choices(of kind: MediaKind) -> [PresentationTrack?] {
    periods.map { period in choice(of: kind, in: period) }
  }

  private func choice(of kind: MediaKind, in period: [PresentationTrack]) -> PresentationTrack? {
    var playable = period.filter { $0.kind == kind && $0.unknownProperties.isEmpty }
    if format == .hls, kind == .audio, let pictures = choice(of: .video, in: period) {
      // The sound beside pictures is that of their group; without one it comes in the same segments.
      let best = pictures.representations.max { $0.bandwidth < $1.bandwidth }
      playable = playable.filter { !$0.name.isEmpty && $0.name == best?.playlist?.soundGroup }
    }
    let priority = playable.map(\.selectionPriority).max()
    guard var chosen = playable.first(where: { $0.selectionPriority == priority }) else { return nil }
    for other in playable where other.name != chosen.name {
      if chosen.switchesTo.contains(other.name) || other.switchesTo.contains(chosen.name) {
        chosen.representations += other.representations
      }
    }
    let codec = chosen.representations.first.map { CodecNames.family($0.codecs) } ?? ""
    chosen.representations.removeAll { representation in
      let own = CodecNames.family(representation.codecs)
      return !codec.isEmpty && !own.isEmpty && own != codec
    }
    return chosen
  }
}
