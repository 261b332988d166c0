/// What a viewer and the player ask of the audio; it chooses the track in DASH, HLS and Smooth Streaming alike.
///
/// The language decides first, then the role, and then the number of channels.
package struct AudioPreference: Hashable, Sendable {
  /// Stereo, as Shaka Player prefers by default.
  package static let defaultChannels = 2

  /// `nil` for the language of the default track.
  var language: LanguageTag?
  let channels: Int

  package init(language: String? = nil, channels: Int? = nil) {
    self.language = language.map(LanguageTag.init)
    self.channels = channels ?? Self.defaultChannels
  }

  /// Whether a track is in the language that is asked for.
  func isMet(by track: PresentationTrack) -> Bool { closeness(of: track) != nil }

  /// The position of the track that is played; the default track if none has the language.
  func best(of tracks: [PresentationTrack]) -> Int? {
    func rank(_ index: Int) -> (Int, Int, UInt64, Int) {
      let track = tracks[index]
      return (track.role.isGeneral ? 1 : 0, closeness(of: track) ?? 0, track.selectionPriority, track.role.precedence)
    }
    let matching = tracks.indices.filter { isMet(by: tracks[$0]) }
    let candidates = matching.isEmpty ? Array(tracks.indices) : matching
    guard let first = candidates.max(by: { rank($0) < rank($1) }) else { return nil }
    // Better channels are no reason to change the language.
    let tag = LanguageTag(tracks[first].language)
    let equals = candidates.filter { rank($0) == rank(first) && LanguageTag(tracks[$0].language) == tag }
    return equals.max { fit(of: tracks[$0]) < fit(of: tracks[$1]) }
  }

  /// Highest for the most channels up to the preferred number; above that, fewer are better.
  func fit(ofChannels count: Int) -> Int { count <= channels ? count : -count }

  private func fit(of track: PresentationTrack) -> Int {
    track.representations.map { fit(ofChannels: $0.assumedChannels) }.max() ?? Self.defaultChannels
  }

  private func closeness(of track: PresentationTrack) -> Int? { language?.closeness(of: LanguageTag(track.language)) }

  /// The channels of audio whose manifest does not give them: Dolby's codecs are mostly used for 5.1.
  static func usualChannels(codecs: String) -> Int {
    ["ac-3", "ec-3", "ac-4"].contains(CodecNames.soundFamily(codecs.lowercased())) ? 6 : 2
  }
}

extension Representation {
  var assumedChannels: Int { channels.flatMap { $0 > 0 ? $0 : nil } ?? AudioPreference.usualChannels(codecs: codecs) }
}
