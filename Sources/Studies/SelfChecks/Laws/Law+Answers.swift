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
      metric: "mean_bitrate_kbps", rise: "(bit rate|video quality) rises", fall: "(bit rate|video quality) falls",
      clear: (0.15, 0),
      none: (0.01, 0)),
    Effect(
      metric: "rebuffer_ratio", rise: "rebuffering rises", fall: "rebuffering falls", clear: (1, 0.002),
      none: (0.03, 0.000_02)),
    Effect(
      metric: "people_gave_up", rise: #"\d viewers? gives? up"#, fall: "fewer viewers? gives? up", clear: (1, 40),
      none: (0.03, 1)),
  ]

  private static let (bitRate, givingUp, audience) = (1, 3, 5)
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
    for change in changes(of: file, seed: platform.seed) {
      let changed = try run([change])
      // A change that moves the audience to another hour or day is judged there, and these runs do not show that.
      let movesPeak = ["viewers.diurnal", "viewers.weekly"].contains(where: change.hasPrefix)
      if movesPeak, changed[audience] < leastAudienceShare * today[audience] { continue }
      // Without viewers, there is no start-up time or bit rate to compare.
      if changed[audience] < 1 { continue }
      func differs(_ index: Int, by limit: (share: Double, amount: Double)) -> Bool {
        abs(changed[index] - today[index]) > max(limit.share * min(today[index], changed[index]), limit.amount)
      }
      // A better codec lowers the bit rate, and viewers see nothing of that.
      let changesPicture = abs(changed[effects.count] - today[effects.count]) > leastQualityChange
      let clear = effects.indices.filter { differs($0, by: effects[$0].clear) && ($0 != bitRate || changesPicture) }
      let isEqual = effects.indices.allSatisfy { !differs($0, by: effects[$0].none) }
      guard !clear.isEmpty || isEqual && !hasAskedAboutEqual else { continue }
      let answer = try trial.simrun("what-if", platform, days: nil, set: evening, with: ["--change", change])
      let sentence = answer.firstSentence
      func says(_ words: String) throws -> Bool { try sentence.contains(Regex(words)) }
      trial.remarks.append(
        "\(change): \(clear.isEmpty ? "no effect" : clear.map { effects[$0].metric }.joined(separator: ", "))")
      guard !clear.isEmpty else {
        hasAskedAboutEqual = true
        let named = try effects.contains { try says($0.rise) || says($0.fall) }
        trial.expect(!named, "\(change) changes nothing for viewers, but the answer is '\(sentence)'")
        continue
      }
      // Where viewers give up, the answer leaves out that those who stay fare better.
      let losesViewers = clear.contains(givingUp) && changed[givingUp] > today[givingUp]
      let due = clear.filter { !losesViewers || (changed[$0] > today[$0]) != ($0 == bitRate) }
      let isNamed = try due.allSatisfy { index in
        let words = changed[index] > today[index] ? effects[index].rise : effects[index].fall
        // An overload and the people who give up can fill the first sentence, and then the second has the rest.
        let mayFollow = losesViewers && index != givingUp && sentence.contains("overloaded")
        return try says(words) || mayFollow && answer.firstTwoSentences.contains(Regex(words).ignoresCase())
      }
      let isReversed = try clear.contains { try says(changed[$0] > today[$0] ? effects[$0].fall : effects[$0].rise) }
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
