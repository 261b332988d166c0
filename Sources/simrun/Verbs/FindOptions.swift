import Advice
import CommandSupport
import Findings
import Reporting
import ScenarioFiles
import Scenarios
import Studies
import TextFormats

/// The options of `simrun run` that search for a value instead of taking one.
enum FindOptions {
  static let options: [Option] = [
    .value(
      "find", "PATH",
      "Search for the smallest or largest value of this key that satisfies --so-that; needs --between."),
    .value(
      "between", "A,B",
      "Search range: two numbers or quantities. Values with two significant digits are tried, with 10 replications "
        + "by default."
    ),
    .value("so-that", "EXPR", "Condition on a metric's mean: METRIC < > <= >= NUMBER, such as byte_hit_ratio > 0.9."),
  ]

  /// The values that a search usually tries.
  private static let typicalTrials = 4

  static func expectedRuns(_ invocation: Invocation) throws -> Int { try typicalTrials * replications(invocation) }

  private static func replications(_ invocation: Invocation) throws -> Int {
    invocation.isGiven("replications") ? try ScenarioOptions.replications(invocation) : 10
  }

  /// Searches, leaves find.csv and the runs in a folder, and says what was found.
  static func run(
    _ path: String, in file: ScenarioFile, _ invocation: Invocation, arguments: [String]
  ) throws -> ExitStatus {
    for name in [
      "precision", "replication", "configuration", "baseline-dir", "fail-if", "profile-events", "sqlite",
      PlacementPlan.option,
    ]
    where invocation.isGiven(name) {
      throw invocation.error(name, "cannot be combined with --find")
    }
    let study = FindStudy(
      file, path: path, range: try range(of: path, in: file, invocation), promise: try promise(invocation),
      replications: try replications(invocation))
    let found = try StudyOptions.run(.find, named: "\(file.scenario.name)-find", invocation, arguments: arguments) {
      do { return try study.run(on: $0, writer: $1) } catch let error as UnknownMetric {
        throw invocation.error("so-that", "there is no metric '\(error.name)'", suggestion: error.suggestion)
      }
    }
    guard let (answer, folder, _) = found else { return .interrupted }
    if !invocation.flag("quiet") { printText(study.text(answer) + "  results in \(folder)") }
    try ResultFolder(folder).warnings.filter { $0.configuration != nil }.show()
    return answer.value == nil ? .thresholdNotMet : .success
  }

  private static func range(of path: String, in file: ScenarioFile, _ invocation: Invocation) throws -> ValueRange {
    guard let text = invocation.text("between") else { throw invocation.missing("between") }
    let ends = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    guard ends.count == 2 else {
      throw invocation.error("between", "'\(text)' is not a range", suggestion: "--between 1TB,20TB")
    }
    // Whole bounds do not say whether the key takes whole numbers only; the key does.
    let half = Int64(ends[0]).map { ScenarioOverride(path: path, value: "\(Double($0) + 0.5)", origin: "--find") }
    let takesFractions = half.map { (try? file.with([$0])) != nil } ?? false
    do throws(QuantityError) { return try ValueRange(from: ends[0], to: ends[1], hasFractions: takesFractions) } catch {
      throw invocation.error("between", error.message, suggestion: error.suggestion)
    }
  }

  private static func promise(_ invocation: Invocation) throws -> Threshold {
    guard let text = invocation.text("so-that") else { throw invocation.missing("so-that") }
    let promise: Threshold
    do throws(Threshold.Malformed) { promise = try Threshold(text) } catch {
      throw invocation.error("so-that", error.description)
    }
    guard promise.field == "mean" else {
      throw invocation.error(
        "so-that", "the search needs a condition on the mean of a metric", suggestion: "\(promise.metric.fullName).mean"
      )
    }
    return promise
  }
}
