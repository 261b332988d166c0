import Scenarios
import SimEngine

/// The expected hours of media, counted once for each codec.
struct EncodedHours: Sendable {
  let catalog: Double
  /// Releases are encoded in every codec.
  let releasedPerMonth: Double

  init(_ settings: CatalogSettings) {
    let lengths: [(weight: Double, seconds: Double)] =
      settings.listed.isEmpty
      ? settings.lengths.map { ($0.share, $0.mean.seconds) } : settings.listed.map { (1, $0.lengthS) }
    let weights = lengths.reduce(0) { $0 + $1.weight }
    let seconds = lengths.reduce(0) { $0 + $1.weight * $1.seconds }
    let meanHours = weights > 0 ? seconds / weights / 3_600 : 0
    let shares = settings.codecs.isEmpty ? [1] : settings.codecs.map(\.titles)
    catalog = meanHours * Double(settings.titles) * shares.reduce(0, +)
    releasedPerMonth = meanHours * 30 * (settings.releases?.perDay ?? 0) * Double(shares.count)
  }
}
