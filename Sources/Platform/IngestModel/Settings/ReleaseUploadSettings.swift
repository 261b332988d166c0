package import SimEngine
import TextFormats

/// How the releases of the catalog go through ingest.
package struct ReleaseUploadSettings: Sendable, Equatable {
  /// Time from the start of the upload to the release.
  package var lead = SimDuration.seconds(7_200)
  package var priority = TitlePriority.nextDay

  package init() {}
}
