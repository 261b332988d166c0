/// Which variants and renditions of a master playlist one player uses (RFC 8216 section 4.3.4.1.1).
///
/// A master playlist repeats each video playlist for every audio group. A player stays with one audio codec and one video
/// range, and takes the default rendition of its group.
struct HLSChoice {
  private let playlist: HLSMasterPlaylist
  /// For each variant the reason why it is not used; `nil` if it is.
  private(set) var exclusions: [String?]
  /// For each audio group the position of the rendition that is played.
  private var defaults: [String: Int] = [:]

  init(_ playlist: HLSMasterPlaylist) {
    self.playlist = playlist
    exclusions = playlist.variants.map { _ in nil }
    for (index, rendition) in playlist.renditions.enumerated() where rendition.type == "AUDIO" {
      if let best = defaults[rendition.group], playlist.renditions[best].preference >= rendition.preference { continue }
      defaults[rendition.group] = index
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
    exclude(among: candidates)
  }

  /// Why a rendition is not used; `nil` if it is the default of an audio group.
  func exclusion(ofRendition index: Int) -> String? {
    let rendition = playlist.renditions[index]
    if rendition.type == "VIDEO", !playlist.variants.isEmpty { return "an alternative video rendition" }
    return rendition.type == "AUDIO" && defaults[rendition.group] != index ? "not the default audio of its group" : nil
  }

  private mutating func exclude(among candidates: [Int]) {
    let variants = playlist.variants
    guard let first = candidates.first(where: { !isSurround(variants[$0]) }) ?? candidates.first else { return }
    let lead = variants[first]
    var groups: [String: [Int]] = [:]
    for index in candidates { groups[variants[index].audioGroup, default: []].append(variants[index].height ?? 0) }
    let heights = groups.mapValues { $0.sorted() }
    var used: Set<String> = []
    let own = candidates.filter { variants[$0].audioGroup == lead.audioGroup }
    for index in own + candidates.filter({ variants[$0].audioGroup != lead.audioGroup }) {
      let variant = variants[index]
      let codecs = [lead, variant].map { CodecNames.soundFamily($0.codecs) }
      // Some origins give the same video another address in each group.
      let ladder = heights[variant.audioGroup] ?? []
      let isParallel = ladder.count > 1 && ladder[0] > 0 && ladder == heights[lead.audioGroup]
      if variant.audioGroup != lead.audioGroup, isParallel || used.contains(variant.uri) {
        exclusions[index] = "repeated for the audio group \(variant.audioGroup)"
      } else if !codecs.contains(""), codecs[0] != codecs[1] {
        exclusions[index] = "another audio codec than \(codecs[0])"
      } else if variant.videoRange != lead.videoRange {
        exclusions[index] = "another VIDEO-RANGE than \(lead.videoRange)"
      } else if !used.insert(variant.uri).inserted {
        exclusions[index] = "listed twice"
      }
    }
  }

  /// Players start with stereo unless the device asks for more.
  private func isSurround(_ variant: HLSMasterPlaylist.Variant) -> Bool {
    let channels = defaults[variant.audioGroup].flatMap { playlist.renditions[$0].channels }
    return channels.map { $0 > 2 } ?? ["ac-3", "ec-3", "ac-4"].contains(CodecNames.soundFamily(variant.codecs))
  }
}

extension HLSMasterPlaylist.Variant {
  var isAudioOnly: Bool {
    width ?? 0 == 0 && !codecs.isEmpty && CodecNames.isSound(CodecNames.family(codecs))
  }
}

extension HLSMasterPlaylist.Rendition {
  /// Higher for the rendition that a player without a language setting takes.
  fileprivate var preference: Int { isDefault ? 2 : isAutoselected ? 1 : 0 }
}
