package import SimEngine
package import TextFormats

/// Advertising that the server puts into a live channel, chosen for each viewer; a property a key of the file.
package struct LiveAdvertisingSettings: SettingsGroup, Equatable {
  /// When there is advertising.
  package var breaks: [LiveBreakSettings] = []
  /// Playing time of a film.
  package var film = SimDuration.seconds(20)
  /// Films among which each viewer's are drawn.
  package var films = 20

  /// No break.
  package init() {}

  /// The table of `live[].advertising`.
  package static var settings: SettingsTable<LiveAdvertisingSettings> {
    SettingsTable<LiveAdvertisingSettings>(
      "Server-side ad insertion: each viewer gets their own ads, so viewers request different objects at once."
    )
    .list("breaks", \.breaks, 1...1_000, "Ad breaks.")
    .duration("film", \.film.nanoseconds, 1_000_000_000...600_000_000_000, "Duration of one ad.")
    .integer("films", \.films, 1...100_000, "Number of ads, from which each viewer's are drawn uniformly.")
    .required("breaks")
  }
}

/// An advertising break; a property a key of the file.
package struct LiveBreakSettings: SettingsGroup, Equatable {
  /// Time of day at which it begins.
  package var at = SimDuration.zero
  /// How long it lasts.
  package var length = SimDuration.seconds(120)

  /// Two minutes.
  package init() {}

  /// The table of an element of `live[].advertising.breaks`.
  package static var settings: SettingsTable<LiveBreakSettings> {
    SettingsTable<LiveBreakSettings>("An ad break.")
      .clock("at", \.at.nanoseconds, "Time of day at which it begins.")
      .duration("length", \.length.nanoseconds, 1_000_000_000...3_600_000_000_000, "Duration.")
      .required("at")
  }
}
