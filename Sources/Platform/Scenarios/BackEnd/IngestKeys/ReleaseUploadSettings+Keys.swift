package import IngestModel
import SimEngine
package import TextFormats

extension ReleaseUploadSettings: SettingsGroup {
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
