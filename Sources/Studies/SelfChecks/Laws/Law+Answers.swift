import Platform
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

extension Law {
  /// The first sentence of `what-if` says what viewers notice of any change, and nothing else.
  static let ofAnswers: [Law] = [Law("viewers-in-answers", check: answerNamesWhatViewersNotice)]

  /// What viewers notice, the words for a rise and for a fall, and the differences that count as clear and as none.
  private struct Effect {
    let metric: String
    let rise: String
    let fall: String
    let clear: (share: Double, amount: Double)
    let none: (share: Double, amount: Double)
  }

  private static let effects = [
    Effect(
      metric: "startup_mean_s", rise: "start-up time rises", fall: "start-up time falls", clear: (0.2, 0.05),
      none: (0.01, 0)),
    Effect(
      metric: "mean_bitrate_kbps", rise: "bit rate rises", fall: "bit rate falls", clear: (0.15, 0), none: (0.01, 0)),
    Effect(
      metric: "rebuffer_ratio", rise: "rebuffering rises", fall: "rebuffering falls", clear: (1, 0.002),
      none: (0.03, 0.000_02)),
    Effect(
      metric: "people_gave_up", rise: #"\d viewers? gives? up"#, fall: "fewer viewers? gives? up", clear: (1, 40),
      none: (0.03, 1)),
  ]

  private static let (startUp, bitRate, quality, audience) = (0, 1, 4, 5)
  private static let leastAudienceShare = 0.5
  /// In points of 100.
  private static let leastQualityChange = 0.5
  /// Most keys change nothing that viewers see, so a seed looks at several until one does.
  private static let mostDraws = 12
  /// These say what a run is, and both sides of a question share them.
  private static let sharedKeys = [
    "kind", "fidelity", "seed", "start", "weekday", "duration", "warmup", "replications", "vary", "format_version",
  ]
  /// A change must leave the ordinary runs this small, in the unit of `Work`.
  private static let mostWork = 10.0

  private static func answerNamesWhatViewersNotice(_ trial: LawTrial) throws {
    // An evening of equal hours, so that any hour of it is the busiest.
    let platform = trial.platform.ample.with {
      ($0.event, $0.hasChannel, $0.hasWeekend, $0.audience) = (nil, false, false, 0.4)
    }
    let evening = [
      "start=20:00", "duration=70min", "warmup=10min", "cdn.history=2d", "viewers.sample_rate=1",
      "viewers.diurnal=[1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,1,9,9,9,9,1]",
    ]
    func run(_ settings: [String]) throws -> [Double] {
      let results = try trial.simrun("run", platform, days: nil, set: evening + settings)
      return try (effects.map(\.metric) + ["picture_quality", "concurrency_mean"]).map { try results.metric($0) ?? 0 }
    }
    let today = try run([])
    let file = try ScenarioFile(path: trial.file(platform), overrides: evening.map(ScenarioOverride.init(setting:)))
    var hasAskedAboutEqual = false
    // A change without effect is a valid draw, and its warning is not for the user of the swarm.
    let draws = InputWarnings.handling(with: { _ in }, { changes(of: file, seed: platform.seed) })
    for change in draws {
      let changed = try run([change])
      // A change that moves the audience to another hour or day is judged there, and these runs do not show that.
      let movesPeak = ["viewers.diurnal", "viewers.weekly"].contains(where: change.hasPrefix)
      if movesPeak, changed[audience] < leastAudienceShare * today[audience] { continue }
      // Without viewers, there is no start-up time or bit rate to compare.
      if changed[audience] < 1 { continue }
      // Nor is there one if all of them give up before their first frame.
      let hasStarts = changed[startUp] > 0
      func differs(_ index: Int, by limit: (share: Double, amount: Double)) -> Bool {
        abs(changed[index] - today[index]) > max(limit.share * min(today[index], changed[index]), limit.amount)
      }
      // A better codec lowers the bit rate, and viewers see nothing of that.
      let changesPicture = abs(changed[quality] - today[quality]) > leastQualityChange
      let clear = effects.indices.filter {
        differs($0, by: effects[$0].clear) && ($0 != bitRate || changesPicture) && ($0 != startUp || hasStarts)
      }
      let isEqual = effects.indices.allSatisfy { !differs($0, by: effects[$0].none) }
      guard !clear.isEmpty || isEqual && !hasAskedAboutEqual else { continue }
      let answer = try trial.simrun("what-if", platform, days: nil, set: evening, with: ["--change", change])
      let sentence = answer.firstSentence
      func says(_ words: String) throws -> Bool { try sentence.contains(Regex(words)) }
      trial.remarks.append(
        "\(change): \(clear.isEmpty ? "no effect" : clear.map { effects[$0].metric }.joined(separator: ", "))")
      guard !clear.isEmpty else {
        hasAskedAboutEqual = true
        let named = try effects.contains { try says($0.rise) || says($0.fall) } || says("video quality (rises|falls)")
        trial.expect(!named, "\(change) changes nothing for viewers, but the answer is '\(sentence)'")
        continue
      }
      // Video quality may stand for the bit rate if both go the same way.
      let followsBitRate = (changed[quality] > today[quality]) == (changed[bitRate] > today[bitRate])
      func names(_ index: Int, asRise: Bool) throws -> Bool {
        let words = asRise ? effects[index].rise : effects[index].fall
        return try says(words)
          || index == bitRate && followsBitRate && says("video quality \(asRise ? "rises" : "falls")")
      }
      let isNamed = try clear.allSatisfy { try names($0, asRise: changed[$0] > today[$0]) }
      let isReversed = try clear.contains { try names($0, asRise: changed[$0] < today[$0]) }
      let figures = clear.map { "\(effects[$0].metric) from \(today[$0]) to \(changed[$0])" }.joined(separator: ", ")
      return trial.expect(isNamed && !isReversed, "\(change) takes \(figures), but the answer is '\(sentence)'")
    }
  }

  /// Valid changes of single keys, drawn from the whole schema with the ends and middles of their ranges.
  private static func changes(of file: ScenarioFile, seed: Int) -> [String] {
    var stream = RandomStream(StreamKey(seed: UInt64(seed), replication: 0, entity: "swarm", purpose: "change"))
    let keys = Scenario.settings.alternatives(in: file.scenario).filter { !sharedKeys.contains($0.path) }
    var found: [String] = []
    while found.count < mostDraws {
      let (path, values) = keys[stream.below(keys.count)]
      let setting = "\(path)=\(values[stream.below(values.count)])"
      guard let changed = try? file.with([ScenarioOverride(setting: setting)]), changed.scenario != file.scenario,
        Work.inExactMode(changed.scenario, catalog: changed.catalog) <= mostWork
      else { continue }
      found.append(setting)
    }
    return found
  }
}
