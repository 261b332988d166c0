import MediaFormats
import Testing
import TextFormats

@Suite("The choice of the audio track")
struct AudioChoiceTests {
  enum Format: CaseIterable { case dash, hls, smooth }

  /// A track is known by its rate in kbit/s.
  struct Track {
    let kbps: Int
    let language: String
    var channels = 2
    var role = ""
  }

  private func dash(_ sets: String) -> [String: String] {
    [
      "m": """
      <MPD mediaPresentationDuration="PT8S"><Period><SegmentTemplate duration="4" media="$RepresentationID$-$Number$"/>
      <AdaptationSet mimeType="video/mp4"><Representation id="v" bandwidth="900000"/></AdaptationSet>\(sets)</Period></MPD>
      """
    ]
  }

  private func playlist(kbps: Int) -> String {
    "#EXTM3U\n#EXT-X-TARGETDURATION:4\n#EXT-X-BITRATE:\(kbps)\n#EXTINF:4,\n1.ts\n#EXTINF:4,\n2.ts\n#EXT-X-ENDLIST\n"
  }

  private func files(_ tracks: [Track], _ format: Format) -> [String: String] {
    switch format {
    case .dash:
      let sets = tracks.map { track in
        """
        <AdaptationSet mimeType="audio/mp4" lang="\(track.language)">\(track.role.isEmpty ? "" : "<Role value=\"\(track.role)\"/>")
        <AudioChannelConfiguration schemeIdUri="urn:mpeg:dash:23003:3:audio_channel_configuration:2011" value="\(track.channels)"/>
        <Representation id="\(track.kbps)" bandwidth="\(track.kbps)000"/></AdaptationSet>
        """
      }
      return dash(sets.joined())
    case .hls:
      var files = ["v": playlist(kbps: 900)]
      var master = "#EXTM3U\n"
      for track in tracks {
        files["\(track.kbps)"] = playlist(kbps: track.kbps)
        master +=
          "#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"\(track.channels)\",NAME=\"\(track.kbps)\",URI=\"\(track.kbps)\","
          + "LANGUAGE=\"\(track.language)\",CHANNELS=\"\(track.channels)\",AUTOSELECT=YES"
          + (track.role == "main" ? ",DEFAULT=YES" : "")
          + (track.role == "description" ? ",CHARACTERISTICS=\"public.accessibility.describes-video\"\n" : "\n")
      }
      for group in Set(tracks.map(\.channels)).sorted(by: >) {
        master += "#EXT-X-STREAM-INF:BANDWIDTH=1300000,RESOLUTION=640x360,AUDIO=\"\(group)\"\nv\n"
      }
      files["m"] = master
      return files
    case .smooth:
      let chunks = #"<c d="40000000" r="2"/></StreamIndex>"#
      let streams = tracks.map { track in
        """
        <StreamIndex Type="audio" Name="\(track.kbps)" Language="\(track.language)" Url="a/{bitrate}/{start time}">
        <QualityLevel Bitrate="\(track.kbps)000" FourCC="AACL" Channels="\(track.channels)"/>\(chunks)
        """
      }
      return [
        "m": """
        <SmoothStreamingMedia Duration="80000000"><StreamIndex Type="video" Url="v/{bitrate}/{start time}">
        <QualityLevel Bitrate="900000" FourCC="H264"/>\(chunks)\(streams.joined())</SmoothStreamingMedia>
        """
      ]
    }
  }

  private func ladder(_ files: [String: String], _ audio: AudioPreference, languages: [String] = []) throws
    -> MediaLadder
  {
    let folder = try ScratchFolder(files)
    return try withExtendedLifetime(folder) {
      try MediaLadder(
        text: InputFile.text(folder.path + "m"), manifest: folder.path + "m", audio: audio, languages: languages)
    }
  }

  private func played(_ tracks: [Track], _ format: Format, _ language: String? = nil, channels: Int? = nil) throws
    -> Int?
  {
    let audio = AudioPreference(language: language, channels: channels)
    return try ladder(files(tracks, format), audio).playedAudio.map { $0.measuredBandwidth / 1_000 }
  }

  @Test(
    "every spelling of a language finds its track", arguments: Format.allCases, ["de", "deu", "ger", "de-DE", "DE_at"])
  func spellings(format: Format, tag: String) throws {
    let tracks = [Track(kbps: 96, language: "en"), Track(kbps: 128, language: tag)]
    #expect(try played(tracks, format) == 96)
    #expect(try played(tracks, format, "de") == 128 && played(tracks, format, "deu-CH") == 128)
  }

  @Test("the closest region wins, and then the language without one", arguments: Format.allCases)
  func regions(format: Format) throws {
    let tracks = [
      Track(kbps: 64, language: "pt-PT"), Track(kbps: 96, language: "por"), Track(kbps: 128, language: "pt-BR"),
    ]
    #expect(try ["pt-BR", "pt-PT", "pt", "pt-AO"].map { try played(tracks, format, $0) } == [128, 64, 96, 96])
  }

  @Test("channels follow the preference in either order, but never change the language", arguments: Format.allCases)
  func channels(format: Format) throws {
    let tracks = [Track(kbps: 384, language: "en", channels: 6), Track(kbps: 128, language: "en")]
    for order in [tracks, tracks.reversed()] {
      #expect(try [nil, 1, 6, 8].map { try played(order, format, channels: $0) } == [128, 128, 384, 384])
    }
    #expect(try played(tracks + [Track(kbps: 448, language: "de", channels: 6)], format, "de") == 448)
  }

  @Test("a description is passed over, and the main role is the default", arguments: [Format.dash, .hls])
  func roles(format: Format) throws {
    let tracks = [
      Track(kbps: 64, language: "de", role: "description"), Track(kbps: 96, language: "de-AT", role: "dub"),
      Track(kbps: 128, language: "en", role: "main"),
    ]
    #expect(try played(tracks, format) == 128 && played(tracks, format, "de") == 96)
  }

  @Test("a missing language plays the default track, with a note", arguments: Format.allCases)
  func missing(format: Format) throws {
    let title = files([Track(kbps: 96, language: "eng"), Track(kbps: 128, language: "deu")], format)
    let ladder = try ladder(title, AudioPreference(language: "fr"), languages: ["de", "it"])
    #expect(ladder.playedAudio?.measuredBandwidth == 96_000 && Array(ladder.audioByLanguage.keys) == ["de"])
    #expect(ladder.notes.contains("no audio in 'fr', so the default track is played; the manifest has de, en"))
  }

  @Test(
    "channels are read in each scheme of DASH, also within one set",
    arguments: [
      ("tag:dolby.com,2014:dash:audio_channel_configuration:2011", "F801", 6),
      ("urn:dolby:dash:audio_channel_configuration:2011", "fa01", 8),
      ("urn:mpeg:mpegB:cicp:ChannelConfiguration", "7", 8),
    ])
  func schemes(scheme: String, value: String, count: Int) throws {
    let title = dash(
      """
      <AdaptationSet mimeType="audio/mp4"><Representation id="many" bandwidth="384000">
      <AudioChannelConfiguration schemeIdUri="\(scheme)" value="\(value)"/></Representation>
      <Representation id="two" bandwidth="128000"/></AdaptationSet>
      """)
    let ids = try [count - 1, count].map { try ladder(title, AudioPreference(channels: $0)).playedAudio?.id }
    #expect(ids == ["two", "many"])
  }

  @Test("a dub has its own playlist beside a default that is within the video")
  func muxedDefault() throws {
    var title = files([Track(kbps: 128, language: "de")], .hls)
    title["m"]?.append("#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"2\",NAME=\"own\",LANGUAGE=\"en\",DEFAULT=YES\n")
    let ladder = try ladder(title, AudioPreference(), languages: ["en", "de"])
    #expect(ladder.playedAudio == nil && ladder.audioByLanguage.mapValues { $0?.id } == ["en": nil, "de": "128"])
  }
}
