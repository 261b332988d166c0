import Platform
import PlayerModel
import Scenarios
import SimEngine

/// Where the segment sizes of a scenario come from, for the summary of a run.
package struct MediaDescription: Sendable {
  /// For example `real sizes from clip/manifest.mpd`.
  package let text: String
  /// Whether the bit rate that players report is a declared peak, clearly above the mean of what they download.
  package let reportsPeakRates: Bool

  private static let lowestPeakOverMean = 1.05

  init(_ media: CatalogMedia, beside scenario: String) {
    let settings = media.settings
    let folder = ScenarioFile.path(of: "", beside: scenario)
    let groups = Dictionary(grouping: media.titles) { Self.origin(of: $0, settings) }
    let phrases = groups.sorted { $0.key < $1.key }.map { origin, titles in
      let others = Set(titles.map(\.path)).count - 1
      return "\(origin) \(titles[0].path.trimmingPrefix(folder))" + (others > 0 ? " and \(others) more" : "")
    }
    text = phrases.joined(separator: ", ")
    reportsPeakRates = settings.rungs.isEmpty && media.titles.contains { Self.declaresPeaks($0.pattern) }
  }

  private static func origin(of title: MeasuredTitle, _ settings: CatalogSettings) -> String {
    let isGenerated = SizeSequence(title.pattern, hasScenes: settings.hasScenes) == .generated
    if !isGenerated, title.pattern.isTitleFile { return "sizes listed in" }
    if isGenerated || !title.hasRealSizes { return "generated sizes for" }
    return settings.rungs.isEmpty ? "real sizes from" : "scaled real sizes from"
  }

  private static func declaresPeaks(_ pattern: SegmentPattern) -> Bool {
    guard !pattern.isTitleFile else { return false }
    // The BANDWIDTH of an HLS variant includes its audio.
    let audioBits = pattern.packaging == .hls ? Double(pattern.audioBytes.reduce(0, +)) * 8 : 0
    let means = pattern.meanRates.map { $0 + audioBits / pattern.length.seconds }
    return pattern.declaredRates.reduce(0, +) > lowestPeakOverMean * means.reduce(0, +)
  }
}
