package import TextFormats

/// The audio tracks of the titles on demand.
package struct AudioSettings: SettingsGroup, Equatable {
  package var bitsPerSecond: Int64?
  package var segmentNs: Int64?
  package var channels = 2
  package var languages: [LanguageSettings] = []

  package static let mostLanguages = 16

  package init() {}

  package static var settings: SettingsTable<AudioSettings> {
    SettingsTable<AudioSettings>("Audio tracks, which all video rungs of a title share.")
      .value(
        "rate", \.bitsPerSecond, .optional(.quantity(.bitRate, 1_000...6_144_000), initial: 128_000),
        "Constant bit rate of each track; if omitted, the manifest's audio applies."
      )
      .marked(.choice)
      .value(
        "segment", \.segmentNs, .optional(.quantity(.duration, 100_000_000...600_000_000_000), initial: 2_000_000_000),
        "Length of an audio segment, which gives the number of requests; if omitted, the manifest's, or that of the video."
      )
      .marked(.choice)
      .integer(
        "channels", \.channels, 1...64,
        "Channels that players prefer where a manifest offers a choice: 2 for stereo, 6 for 5.1."
      )
      .list("languages", \.languages, 0...mostLanguages, "Languages that viewers choose; each is a track of its own.")
      .check { audio, places in
        if Set(audio.languages.map(\.name)).count < audio.languages.count {
          return [places.finding("languages", "a language is listed twice")]
        }
        guard !audio.languages.isEmpty, audio.languages.allSatisfy({ $0.share == 0 }) else { return [] }
        return [places.finding("languages", "at least one language needs a share above 0")]
      }
  }
}

/// One language of the audio.
package struct LanguageSettings: SettingsGroup, Equatable {
  package var name = ""
  package var share = 1.0

  package init() {}

  package static var settings: SettingsTable<LanguageSettings> {
    SettingsTable<LanguageSettings>("One language of the audio.")
      .text(
        "name", \.name,
        "Its tag, such as \"de\", which also finds deu and de-DE; any name if the media have only one language."
      )
      .number("share", \.share, 0...1_000_000, "Weight among the viewers; the weights need not add up to 1.")
      .required("name", "share")
  }
}
