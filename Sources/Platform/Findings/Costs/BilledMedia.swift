import PlatformCore
import Scenarios
import SimEngine

/// The media whose encoding and storage the bill pays for, whether or not ingest is simulated.
struct BilledMedia: Sendable {
  /// The expected hours of the catalog and of a month's releases; each codec counts with its price factor.
  let catalogHours: Double
  let releasedHoursPerMonth: Double
  /// The files of the titles at the start of the run; a release replaces an older title.
  ///
  /// It is 0 if storage has no price, and for a live service without titles.
  let originGB: Double

  init(_ scenario: Scenario, catalog: @autoclosure () -> Catalog) {
    let settings = scenario.catalog
    let prices = scenario.cdn.prices.owned ?? OwnedCDNSettings()
    let meanHours = Self.meanHours(of: settings)
    let codecs = settings.codecs.isEmpty ? [CodecSettings()] : settings.codecs
    func factor(_ codec: CodecSettings) -> Double {
      prices.encodingFactors.first { $0.codec == codec.name }?.factor ?? 1
    }
    catalogHours = meanHours * Double(settings.titles) * codecs.reduce(0) { $0 + $1.titles * factor($1) }
    // A release is encoded in every codec that any title has.
    let inUse = codecs.filter { ($0.titles * Double(settings.titles)).rounded() > 0 }
    let releases = 30 * (settings.releases?.perDay ?? 0)
    releasedHoursPerMonth = meanHours * releases * inUse.reduce(0) { $0 + factor($1) }
    guard prices.originStoragePerGBMonth > 0, meanHours > 0 else {
      originGB = 0
      return
    }
    let catalog = catalog()
    let stored = min(settings.titles, catalog.regularCount)
    originGB = (0..<stored).reduce(0) { $0 + Double(catalog.originBytes(ofTitle: $1)) } / 1e9
  }

  /// The expected length of a title.
  static func meanHours(of settings: CatalogSettings) -> Double {
    let lengths: [(weight: Double, seconds: Double)] =
      settings.listed.isEmpty
      ? settings.lengths.map { ($0.share, $0.mean.seconds) } : settings.listed.map { (1, $0.lengthS) }
    let weights = lengths.reduce(0) { $0 + $1.weight }
    let seconds = lengths.reduce(0) { $0 + $1.weight * $1.seconds }
    return weights > 0 ? seconds / weights / 3_600 : 0
  }
}
