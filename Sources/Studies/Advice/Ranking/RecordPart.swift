package import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// A period of a record in which the winner and the reference are run again, for `RecordedSaving`.
package enum RecordPart: String {
  case firstHalf = "first half of the record"
  case secondHalf = "second half of the record"
  /// For a record of less than two weeks.
  case whole = "whole record"
  case otherAudience = "whole record at another audience"

  /// The name under which the runs of a configuration are kept among the extra runs.
  package func name(of configuration: String) -> String { "\(configuration) (\(rawValue))" }

  private static let weekS = 7 * 86_400.0
  private static let longestRunS = 365 * 86_400.0

  /// The parts to run, with their measured periods in seconds of the run; none unless caches replay a record.
  ///
  /// Together they are the first repetition that begins with warm caches and does not end before the run does.
  package static func all(of file: ScenarioFile) -> [(part: RecordPart, measured: Range<Double>)] {
    let scenario = file.scenario
    guard scenario.runsCachesOnly, let period = RecordedPeriod(scenario) else { return [] }
    let own = scenario.warmup.seconds..<scenario.duration.seconds
    // A bill covers only the days before the first event, so a longer run would not change it.
    let hasEvents = scenario.hasTrouble || !scenario.events.isEmpty
    guard !period.repeated.isEmpty, !file.purpose.isCutShort, !hasEvents else { return [(.whole, own)] }
    let cycleS = period.lengthS - period.repeated.lowerBound
    var lengthS = cycleS * (weekS / cycleS).rounded(.up)
    let earliestEnd = max(own.upperBound, lengthS + weekS - scenario.cdn.history.seconds, lengthS)
    let recordEnd = period.lengthS - period.run.lowerBound
    var end = recordEnd + cycleS * max(0, ((earliestEnd - recordEnd) / cycleS).rounded(.up))
    if end > longestRunS {
      // No second repetition fits, so the first weeks of the run are left for the warm-up.
      end = max(own.upperBound, min(recordEnd, longestRunS))
      lengthS = min(lengthS, (0.75 * end / weekS).rounded(.down) * weekS)
    }
    guard lengthS > 0 else { return [(.whole, own)] }
    guard lengthS >= 2 * weekS else { return [(.whole, end - lengthS..<end)] }
    let middle = end - (lengthS / weekS / 2).rounded(.down) * weekS
    return [(.firstHalf, end - lengthS..<middle), (.secondHalf, middle..<end)]
  }

  /// The changes that make a scenario measure a period.
  package static func overrides(measuring period: Range<Double>, audience: [ExperimentDesign.Setting] = [])
    -> [ScenarioOverride]
  {
    let times = [("duration", period.upperBound), ("warmup", period.lowerBound)]
    return (times.map { (path: $0, value: "\(Int64($1.rounded()))s") } + audience).map {
      ScenarioOverride(path: $0.path, value: $0.value, origin: "the saving on the whole record")
    }
  }
}
