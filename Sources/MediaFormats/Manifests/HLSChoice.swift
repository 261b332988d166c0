/// Which variants of a master playlist one player uses (RFC 8216 section 4.3.4.1.1).
///
/// A master playlist repeats each video playlist for every audio group. A player stays with one audio codec and one video
/// range, and takes the best of the groups whose channels it prefers. A variant that is listed once keeps its own group.
struct HLSChoice {
  private let playlist: HLSMasterPlaylist
  /// For each variant the reason why it is not used; `nil` if it is.
  private(set) var exclusions: [String?]
  /// For each audio group the position of its default rendition.
  private var defaults: [String: Int] = [:]

  init(_ playlist: HLSMasterPlaylist, audio: AudioPreference) {
    self.playlist = playlist
    exclusions = playlist.variants.map { _ in nil }
    for (index, rendition) in playlist.renditions.enumerated() where rendition.type == "AUDIO" {
      let best = defaults[rendition.group].map { playlist.renditions[$0].role.precedence } ?? -1
      if rendition.role.precedence > best { defaults[rendition.group] = index }
    }
    let hasVideo = playlist.variants.contains { !$0.isAudioOnly }
    var candidates: [Int] = []
    for (index, variant) in playlist.variants.enumerated() {
      if hasVideo, variant.isAudioOnly {
        exclusions[index] = "a variant without video"
      } else {
        candidates.append(index)
      }
    }
    exclude(among: candidates, audio: audio)
  }

  private mutating func exclude(among candidates: [Int], audio: AudioPreference) {
    let variants = playlist.variants
    let fits = variants.map { audio.fit(ofChannels: channels(of: $0)) }
    guard let first = candidates.max(by: { fits[$0] < fits[$1] }) else { return }
    let lead = variants[first]
    var groups: [String: [Int]] = [:]
    for index in candidates { groups[variants[index].audioGroup, default: []].append(variants[index].height ?? 0) }
    let heights = groups.mapValues { $0.sorted() }
    // The bit rate decides only between groups that hold the same audio as the first.
    func rank(_ index: Int) -> (Int, Int, Int, Int) {
      (fits[index], hasSameAudio(variants[index], as: lead) ? 1 : 0, variants[index].bandwidth, -index)
    }
    let ranked = candidates.sorted { rank($0) > rank($1) }
    // Some origins give the same video another address in each group.
    func isParallel(_ variant: HLSMasterPlaylist.Variant) -> Bool {
      let ladder = heights[variant.audioGroup] ?? []
      return ladder.count > 1 && ladder[0] > 0 && ladder == heights[lead.audioGroup]
    }
    let bestParallel = ranked.first { isParallel(variants[$0]) }.map { variants[$0].audioGroup }
    var used: [String: String] = [:]
    for index in ranked {
      let variant = variants[index]
      let codecs = [lead, variant].map { CodecNames.soundFamily($0.codecs) }
      if isParallel(variant) && variant.audioGroup != bestParallel
        || used[variant.uri] ?? variant.audioGroup != variant.audioGroup
      {
        exclusions[index] = "repeated for the audio group \(variant.audioGroup)"
      } else if !codecs.contains(""), codecs[0] != codecs[1] {
        exclusions[index] = "another audio codec than \(codecs[0])"
      } else if variant.videoRange != lead.videoRange {
        exclusions[index] = "another VIDEO-RANGE than \(lead.videoRange)"
      } else if used.updateValue(variant.audioGroup, forKey: variant.uri) != nil {
        exclusions[index] = "listed twice"
      }
    }
  }

  /// Whether the audio of two variants differs at most in its bit rate.
  private func hasSameAudio(_ variant: HLSMasterPlaylist.Variant, as other: HLSMasterPlaylist.Variant) -> Bool {
    let tracks = [variant, other].map { defaults[$0.audioGroup].map { playlist.renditions[$0] } }
    return CodecNames.soundFamily(variant.codecs) == CodecNames.soundFamily(other.codecs)
      && variant.videoRange == other.videoRange && tracks[0]?.isAccessibility == tracks[1]?.isAccessibility
      && tracks[0].map { LanguageTag($0.language) } == tracks[1].map { LanguageTag($0.language) }
  }

  private func channels(of variant: HLSMasterPlaylist.Variant) -> Int {
    defaults[variant.audioGroup].flatMap { playlist.renditions[$0].channels }.map { max(1, $0) }
      ?? AudioPreference.usualChannels(codecs: variant.codecs)
  }
}

extension HLSMasterPlaylist.Variant {
  var isAudioOnly: Bool {
    width ?? 0 == 0 && !codecs.isEmpty && CodecNames.isSound(CodecNames.family(codecs))
  }
}

extension HLSMasterPlaylist.Rendition {
  /// The role that DASH would give it.
  var role: PresentationTrack.Role {
    if isAccessibility { return .other("accessibility") }
    return isDefault ? .main : isAutoselected ? .none : .other("alternate")
  }
}
