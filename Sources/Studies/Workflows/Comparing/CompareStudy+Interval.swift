import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

extension CompareStudy {
  /// The rows of timeseries.csv that stay within about 17 MB.
  private static let mostSeriesRows = 150_000.0
  private static let seriesMinutes: [Int64] = [5, 15, 30, 60, 180, 360, 1_440]

  /// Gives cache runs the shortest interval with which a spreadsheet can open their time series; no other result changes.
  ///
  /// An interval that was chosen for a cache run is kept: one of five minutes or more, or one that an option gives.
  static func sharingInterval(_ configurations: [Configuration]) throws -> [Configuration] {
    let files = configurations.map(\.file)
    let isChosen = files.contains {
      $0.scenario.output.interval >= .seconds(300) || $0.document.override(within: "output.interval") != nil
    }
    guard !isChosen, files.allSatisfy(\.scenario.runsCachesOnly) else { return configurations }
    func rows(minutes: Int64) -> Double {
      let interval = SimDuration.seconds(60) * minutes
      return files.map(\.scenario).reduce(0) { sum, scenario in
        let ofPlatform = scenario.ingest == nil ? 15.0 : 25
        let ofParts = 3 * Double(scenario.simulatedEdgeSites + scenario.cdn.providers.count + 1)
        return sum + scenario.warmup / max(interval, .seconds(3_600)) * ofPlatform
          + (scenario.duration - scenario.warmup) / interval * (ofPlatform + ofParts)
      }
    }
    let minutes = seriesMinutes.first { rows(minutes: $0) <= mostSeriesRows } ?? 1_440
    guard minutes > 5 else { return configurations }
    let wider = ScenarioOverride(
      path: "output.interval", value: "\(minutes)min", origin: "the comparison's interval", cause: .interval)
    return try configurations.map { $0.with(try $0.file.with([wider])) }
  }

  /// Gives all configurations the longest history that any needs.
  static func sharingWarmUp(_ configurations: [Configuration]) -> [Configuration] {
    let warmUp = SharedWarmUp(configurations.map(\.file.scenario))
    return configurations.map { $0.with($0.file.sharing(warmUp)) }
  }

  /// Extends all configurations as far as any, so that their totals cover the same time.
  static func sharingDuration(_ configurations: [Configuration]) throws -> [Configuration] {
    let files = configurations.map(\.file)
    guard Set(files.map { $0.extended?.from ?? $0.scenario.duration }).count == 1,
      let longest = files.map(\.scenario.duration).max()
    else { return configurations }
    let requested = files[0].extended?.from ?? files[0].scenario.duration
    let common = ScenarioOverride(
      path: "duration", value: "\(Int64(longest.seconds))s", origin: "the longest design",
      cause: .commonDuration(from: requested))
    return try configurations.map { $0.file.scenario.duration < longest ? $0.with(try $0.file.with([common])) : $0 }
  }
}
