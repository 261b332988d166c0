import Advice
import Platform
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Simulates the drills of many questions together, so that they share their histories and their runs without a fault.
struct RunbookRuns {
  private let scheduler: RunScheduler
  private let title: String
  /// The cache run without any fault.
  private let month: Replication
  /// All runs so far, in the order in which they were first needed.
  private(set) var finished: [(source: RunSource, run: Replication)] = []
  /// The size of the sample, by the start of the simulated period.
  private var players: [SimTime: Double] = [:]

  /// The work that one run takes by preference; without a fault, it needs no exact windows.
  private static let workOfRun = Work.budget / 20
  private static let workOfCalmRun = workOfRun / 3

  init(_ title: String, month: Replication, on scheduler: RunScheduler) {
    self.title = title
    self.month = month
    self.scheduler = scheduler
  }

  /// All faults of a period get the sample that fits its run without a fault, so no choice of parts changes it.
  private mutating func players(in period: PlayedPeriod, for topic: Drill.Topic, of drill: Drill) throws -> Double {
    if let known = players[period.measured.lowerBound] { return known }
    var calm = Drill([drill.sides[0], drill.sides[0]], overloads: [])
    calm.ranksSides = true
    let chosen = try calm.stage(for: topic, within: Self.workOfCalmRun)?.players ?? .infinity
    players[period.measured.lowerBound] = chosen
    return chosen
  }

  private func drill(of asked: RunbookQuestion) -> (Drill, Drill.Topic) {
    let drill = asked.question.drill(of: asked.candidates, after: month)
    return (drill, Drill.Topic(events: asked.question.failures, isNew: true))
  }

  private static func budget(of drill: Drill) -> Double { workOfRun * Double(drill.sides.count) }

  /// The runs of all sides of each question.
  mutating func results(of questions: [RunbookQuestion], expectedRuns: Int) throws -> [Drill.Result] {
    let drills = questions.map(drill(of:))
    let stages = try drills.map { drill, topic -> DrillStage in
      let period = drill.period(of: topic)
      let sample = try players(in: period, for: topic, of: drill)
      return try DrillStage(topic, of: drill, in: period, players: sample).choosingMode(within: Self.budget(of: drill))
    }
    var results = try run(stages, of: questions, expectedRuns: expectedRuns)
    for (index, result) in results.enumerated() {
      guard let stage = try drills[index].0.stageWithEveryone(after: result, within: Work.budget) else { continue }
      results[index] = try run([stage], of: [questions[index]], expectedRuns: 0)[0]
    }
    return results
  }

  /// - Parameter expectedRuns: those of the whole command, whose time is announced before the first.
  private mutating func run(_ stages: [DrillStage], of questions: [RunbookQuestion], expectedRuns: Int) throws
    -> [Drill.Result]
  {
    let sources = zip(stages, questions).map { stage, asked in
      let names = asked.candidates.map { "--outage \(asked.outage)" + ($0.options.isEmpty ? "" : " \($0.options)") }
      return zip(["\(RemedyQuestion.calm), \(stage.period.time)"] + names, stage.files).map {
        RunSource(name: $0, file: $1)
      }
    }
    var known = Set(finished.map(\.source.input))
    var request = RunRequest(sources.joined().filter { known.insert($0.input).inserted })
    request.isComparison = true
    if !request.sources.isEmpty {
      if finished.isEmpty {
        let rounds = max(1, Int((Double(expectedRuns) / Double(request.count)).rounded()))
        try scheduler.announce(title, [(request, rounds)])
      }
      finished += zip(request.sources, try scheduler.run(request, title: title)).map { ($0, $1[0]) }
    }
    return zip(stages, sources).map { stage, own in
      stage.result { side in finished.filter { $0.source.input == own[side].input }.map(\.run) }
    }
  }
}
