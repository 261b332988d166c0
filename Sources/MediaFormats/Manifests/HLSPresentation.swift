import TextFormats

/// Playlists as a `Presentation`.
enum HLSPresentation {
  static func parse(_ bytes: [UInt8], source: String, audio: AudioPreference) throws(InputError) -> Presentation {
    var variables = HLSVariables()
    let lines = try HLSLine.lines(bytes, source: source, variables: &variables)
    var presentation =
      HLSMasterPlaylist.isMaster(lines)
      ? try master(HLSMasterPlaylist(lines: lines), source: source, audio: audio)
      : media(try HLSMediaPlaylist(lines: lines, source: source), source: source)
    presentation.variables = variables.values
    for name in variables.unresolved {
      presentation.omissions.add("the value of {$\(name)}", because: "QUERYPARAM takes it from the playlist's address")
    }
    return presentation
  }

  /// One track with one representation, named after the playlist file.
  static func media(_ playlist: HLSMediaPlaylist, source: String) -> Presentation {
    var presentation = Presentation(format: .hls)
    presentation.isLive = playlist.isLive
    presentation.liveHints = playlist.liveHints
    presentation.duration = playlist.segments.last.flatMap { $0.start.adding($0.duration) }
    var track = PresentationTrack(kind: .metadata)
    var representation = Representation(id: source.split(separator: "/").last.map(String.init) ?? source, bandwidth: 0)
    representation.place = playlist.places.first
    representation.take(playlist.segments, of: playlist)
    track.representations = [representation]
    presentation.tracks = [track]
    return presentation
  }

  /// Variants with pictures are one track, those of sound alone another; so is every rendition.
  ///
  /// Segments come from the child playlists.
  static func master(
    _ playlist: HLSMasterPlaylist, source: String, audio: AudioPreference
  ) throws(InputError) -> Presentation {
    var presentation = Presentation(format: .hls)
    presentation.master = playlist
    for (uri, reason) in playlist.auxiliary { presentation.omissions.add(uri, because: reason) }
    guard !playlist.variants.isEmpty || playlist.renditions.contains(where: { $0.uri != nil }) else {
      throw InputError(
        InputPlace(source: source, line: 1, column: 1),
        "the master playlist has no EXT-X-STREAM-INF" + presentation.omissions.explanation)
    }
    let choice = HLSChoice(playlist, audio: audio)
    var main = PresentationTrack(kind: .video)
    var sound = PresentationTrack(kind: .audio)
    sound.role = .main
    for (index, variant) in playlist.variants.enumerated() {
      var representation = Representation(id: variant.uri, bandwidth: variant.bandwidth, codecs: variant.codecs)
      representation.averageBandwidth = variant.averageBandwidth
      (representation.width, representation.height) = (variant.width, variant.height)
      representation.frameRate = variant.frameRate
      representation.playlist = HLSChild(
        uri: variant.uri, role: variant.audioGroup.isEmpty ? "variant" : "variant audio=\(variant.audioGroup)",
        soundGroup: variant.audioGroup)
      representation.place = playlist.places[index]
      representation.exclusion = choice.exclusions[index]
      if variant.isAudioOnly {
        sound.representations.append(representation)
      } else {
        main.representations.append(representation)
      }
    }
    presentation.tracks += [main, sound].filter { !$0.representations.isEmpty }
    for rendition in playlist.renditions {
      let kind: MediaKind
      switch rendition.type {
      case "AUDIO": kind = .audio
      case "VIDEO": kind = .video
      default: kind = .subtitles
      }
      var track = PresentationTrack(kind: kind)
      track.name = rendition.group
      track.language = rendition.language
      if kind == .audio { track.role = rendition.role }
      guard let uri = rendition.uri else {
        track.isMuxed = true
        if kind == .audio { presentation.muxedAudio.append(track) }
        continue
      }
      var representation = Representation(id: uri, bandwidth: 0)
      representation.playlist = HLSChild(uri: uri, role: "media \(rendition.type) \(rendition.group) \(rendition.name)")
      representation.channels = rendition.channels
      if kind == .video, !playlist.variants.isEmpty { representation.exclusion = "an alternative video rendition" }
      track.representations = [representation]
      presentation.tracks.append(track)
    }
    return presentation
  }
}

extension Representation {
  /// Takes the segments of a media playlist.
  mutating func take(_ listed: [Segment], of playlist: HLSMediaPlaylist) {
    segments = SegmentSequence(listed)
    initialization = listed.first?.initialization
    isPlaylistEnded = !playlist.isLive
    // Packagers number from 0 or from 1, and a playlist with a type never loses segments.
    if playlist.playlistType.isEmpty, playlist.mediaSequence > 1 { expiredSegments = playlist.mediaSequence }
    guard listed.isEmpty, playlist.isLive else { return }
    unlisted = "the live playlist has no segments yet"
    if playlist.targetDuration > 0 { nominalDuration = RationalTime(seconds: Int64(playlist.targetDuration)) }
  }
}

/// A child playlist that a master playlist names.
struct HLSChild: Hashable, Sendable {
  /// Relative to the master.
  var uri: String
  /// What the master says about it, for people.
  var role: String
  /// Group of the sound that belongs to a variant; empty if it is in the same segments.
  var soundGroup = ""
}
