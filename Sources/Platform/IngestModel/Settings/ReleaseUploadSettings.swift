package import SimEngine
package import TextFormats

/// How the releases of the catalog go through ingest.
package struct ReleaseUploadSettings: SettingsGroup, Equatable {
  /// Time from the start of the upload to the release.
  package var lead = SimDuration.seconds(7_200)
  package var priority = TitlePriority.nextDay

  package init() {}

  package static var settings: SettingsTable<ReleaseUploadSettings> {
    SettingsTable<ReleaseUploadSettings>("Uploads of the titles of catalog.releases.")
      .duration(
        "lead", \.lead.nanoseconds, 0...2_592_000_000_000_000,
        """
        Time from the start of an upload to its release. Uploads before the run count as published. Choose a run that \
        is much longer than this.
        """
      )
      .choice("priority", \.priority, "Priority; the release time is the deadline.")
  }
}
