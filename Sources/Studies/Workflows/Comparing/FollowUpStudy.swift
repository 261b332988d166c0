import Advice
import CDNModel
import Platform
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// Makes the extra runs of a finished comparison: the unchanged scenario, the winner's players, the repetitions, the
/// stress tests, and the parts of a record.
struct FollowUpStudy {
  let study: CompareStudy
  let scheduler: RunScheduler
  private(set) var known: [String: Configuration]
  /// The references of a comparison of cache settings that see other requests, and so keep their own sampling rate.
  private var unpaired: Set<String> = []
  var results: ComparisonResults

  init(_ study: CompareStudy, results: ComparisonResults, on scheduler: RunScheduler) {
    self.study = study
    self.results = results
    self.scheduler = scheduler
    known = Dictionary(study.configurations.map { ($0.name, $0) }) { first, _ in first }
  }

  /// Only those with a choice to make.
  var decisions: [Decision] {
    RankedChoices(results, metrics: study.metrics, rankedBy: study.rankedBy).decisions.filter { $0.runs.count > 1 }
  }

  /// - Parameter references: the unchanged scenarios that are not among the configurations.
  mutating func run(references: [Configuration]) throws {
    try simulate(references.map { try add(reference: $0) }, 0..<study.replications, for: "today's design")
    try playWinners()
    if study.mayRepeat || study.replications > 1 { try runShapes() }
    if study.repeatsFinalists { try repeatFinalists() }
    // The repetitions may have changed the winner.
    try playWinners()
    if study.stresses { try stressFinalists() }
    guard (study.configurations + references).contains(where: { $0.file.scenario.viewers.recording != nil }) else {
      return
    }
    try runRecord()
    try testRecord()
  }

  /// Gives a reference the samples of the comparison, unless it needs finer ones.
  private mutating func add(reference: Configuration) throws -> Configuration {
    let peer = study.configurations.withSharedViewers[study.baseline].file
    var file = reference.file.sharing(peer.sharedWarmUp)
    let rates = [
      ("cdn.sample_rate", file.automaticSampleRate, peer.sampleRate),
      ("viewers.sample_rate", file.automaticViewerSampleRate, peer.viewerSampleRate),
    ]
    for case (let path, let own?, let common) in rates where own > common {
      file = try file.with([.commonRate(common, at: path)])
    }
    var sample = file.viewerSample
    if sample.rate > 1 { sample.include(playersOf: peer.viewerSample) }
    file = file.playing(sample)
    if study.variesCachesOnly, file.sampleRate != peer.sampleRate || !peer.varied.allSatisfy(\.keepsRequests) {
      unpaired.insert(reference.name)
    }
    known[reference.name] = reference.with(file)
    return reference.with(file)
  }

  /// Runs the finalists under the other shapes of popularity, where the reference meets today's hit ratio.
  private mutating func runShapes() throws {
    for decision in decisions where !decision.firstRanking.isSame && decision.today.meets(.byteHitRatio) {
      guard let reference = known[decision.name(decision.reference)]?.file.scenario else { continue }
      let finalists = decision.finalists.compactMap { known[decision.name($0)] }
      let shapes = PopularityShape.allCases.compactMap { shape in shape.stored(in: reference).map { (shape, $0) } }
      guard shapes.count == PopularityShape.allCases.count, !finalists.isEmpty,
        finalists.allSatisfy(\.file.scenario.hasZipfPopularity)
      else { continue }
      for (shape, matched) in shapes {
        do {
          let shaped = try finalists.map { $0.with(try $0.file.with(shape.overrides(matched, for: $0.file.scenario))) }
          try simulate(
            shaped, 0..<study.replications, under: shape.stress, for: "a \(shape.stress.words.label)",
            leader: Self.leader(of: decision))
        } catch let error as InputError {
          warn(of: error, in: "a \(shape.stress.words.label)")
        }
      }
      guard decisions.first(where: { $0.assumption == decision.assumption })?.shapes == nil else { continue }
      WarningLog.post(
        RunWarning(
          "extra-runs",
          "today.sharp_head and flat_head no longer give today's hit ratio, so the saving has no range (fit the scenario again)"
        ))
    }
  }

  /// The decisions whose intervals come from other catalogs.
  private var withCatalogs: [Decision] { decisions.filter { $0.shapes == nil && !$0.firstRanking.isSame } }

  private mutating func repeatFinalists() throws {
    let (least, most) = Decision.finalistReplications
    var rounds: [[String]] = []
    // A second round is needed only for close rivals, or if the best finalists exceed a limit with the other catalogs.
    while true {
      let open = withCatalogs
      let names = open.flatMap { $0.finalistsToRepeat.map($0.name) }.withoutRepeats.filter {
        !rounds.joined().contains($0)
      }
      if names.isEmpty { break }
      rounds.append(names)
      try redraw(names, study.replications..<least, leader: open.count == 1 ? Self.leader(of: open[0]) : nil)
    }
    guard !withCatalogs.allSatisfy(\.isClear) else { return }
    for names in rounds { try redraw(names, least..<most) }
  }

  private mutating func redraw(_ names: [String], _ numbers: Range<Int>, leader: String? = nil) throws {
    let finalists = names.compactMap { known[$0] }
    let rate = coarserRate(for: finalists.map(\.file))
    let redrawn = finalists.map { finalist in
      finalist.with(
        finalist.file.changed {
          $0.catalog.isRedrawn = true
          $0.cdn.chosenSampleRate = rate ?? $0.cdn.chosenSampleRate
        })
    }
    try simulate(redrawn, numbers, for: "other catalogs", leader: leader)
  }

  /// A coarser sample for the repetitions of a large comparison; `nil` if the user has chosen one, or none is coarser.
  private func coarserRate(for files: [ScenarioFile]) -> Int? {
    guard let original = study.original, original.scenario.cdn.sampleRate == nil,
      Set(files.map(\.sampleRate)).count == 1,
      files.allSatisfy({ !$0.varied.contains { $0.path == "cdn.sample_rate" } })
    else { return nil }
    let rate = files.map { SegmentSample.rateOfRepetition($0.scenario, catalog: $0.catalog) }.min() ?? 1
    return rate > files[0].sampleRate ? rate : nil
  }

  private mutating func stressFinalists() throws {
    let groups = decisions.filter { $0.winner != nil }
    if groups.isEmpty { WarningLog.post(RunWarning("extra-runs", "--stress has no effect: nothing is recommended")) }
    for decision in groups {
      let names = decision.finalists.map(decision.name)
      let isGuessed =
        !decision.today.meets(.byteHitRatio) && names.contains { known[$0]?.file.scenario.has(.caches) == true }
      for stress in Stress.general + (isGuessed ? Stress.ofExponent : []) {
        do {
          let stressed = try names.compactMap { try configuration($0, under: stress) }
          guard stressed.count == names.count else { continue }
          try simulate(stressed, 0..<study.replications, under: stress, for: stress.rawValue)
        } catch let error as InputError {
          warn(of: error, in: stress.rawValue)
        }
      }
    }
  }

  /// Runs each winner and its reference over a whole repetition of their record, and near the audience without a saving.
  private mutating func runRecord() throws {
    for decision in decisions {
      for (part, measured) in recordParts(of: decision) { try run(decision, in: part, measuring: measured) }
    }
    for decision in decisions {
      let periods = recordParts(of: decision).map(\.measured)
      guard let factor = decision.recordedSaving?.proportionalBreakEven, let first = periods.first,
        let last = periods.last
      else { continue }
      // A much larger audience would take longer than the comparison.
      try run(
        decision, in: .otherAudience, measuring: first.lowerBound..<last.upperBound, audience: min(4, max(0.01, factor))
      )
    }
  }

  /// Tests the recommended design, since that is the forecast which the user acts on.
  private mutating func testRecord() throws {
    let name = decisions.first.flatMap { $0.winner.map($0.name) } ?? results.configurations[results.baseline].name
    guard let file = known[name]?.file else { return }
    do {
      results.backTest = try RecordBackTest(file, configuration: name, on: scheduler)
    } catch let error where error is InputError || error is PolicyFailure {
      warn(of: error, in: "the back-test")
    }
  }

  private func recordParts(of decision: Decision) -> [(part: RecordPart, measured: Range<Double>)] {
    guard let winner = decision.winner, winner != decision.reference, !decision.firstRanking.isSame,
      let new = known[decision.name(winner)]?.file, let old = known[decision.name(decision.reference)]?.file,
      !RecordPart.all(of: new).isEmpty
    else { return [] }
    return RecordPart.all(of: old)
  }

  private mutating func run(
    _ decision: Decision, in part: RecordPart, measuring period: Range<Double>, audience: Double = 1
  ) throws {
    var wanted: [Configuration] = []
    do {
      for candidate in [decision.reference, decision.winner ?? decision.reference] {
        let name = decision.name(candidate)
        guard let file = known[name]?.file else { return }
        if audience == 1, period == file.scenario.warmup.seconds..<file.scenario.duration.seconds {
          for run in decision.candidates.configurations[candidate].replications {
            results.extra.add(run, of: part.name(of: name), under: nil, input: "")
          }
          continue
        }
        let scaled = audience == 1 ? [] : Stress.audience(of: file.scenario, times: audience)
        let changed = try file.with(RecordPart.overrides(measuring: period, audience: scaled))
        wanted.append(Configuration([("", part.name(of: name))], file: changed))
        if unpaired.contains(name) { unpaired.insert(part.name(of: name)) }
      }
      wanted = try CompareStudy.sharingRates(wanted)
    } catch let error as InputError {
      return warn(of: error, in: "the \(part.rawValue)")
    }
    try simulate(wanted, 0..<study.replications, for: "the \(part.rawValue)")
  }

  /// `nil` where the stress does not apply.
  private func configuration(_ name: String, under stress: Stress) throws -> Configuration? {
    guard let plain = known[name] else { return nil }
    let overrides = stress.overrides(for: plain.file.scenario)
    return overrides.isEmpty ? nil : plain.with(try plain.file.with(overrides))
  }

  /// The comparison stands without an extra run that cannot be made.
  private func warn(of error: any Error, in purpose: String) {
    WarningLog.post(RunWarning("extra-runs", "the recommendation lacks runs of \(purpose): \(error)"))
  }

  /// The values of the design that would be recommended now, short enough for the progress line.
  private static func leader(of decision: Decision) -> String? {
    decision.winner.map { winner in
      let values = decision.candidates.configurations[winner].settings
        .map { "\($0.0.split(separator: ".").last ?? "")=\($0.1)" }.joined(separator: ", ")
      return (values.isEmpty ? decision.name(winner) : values).shortened(to: 28)
    }
  }

  private mutating func simulate(
    _ configurations: [Configuration], _ numbers: Range<Int>, under stress: Stress? = nil, for purpose: String,
    leader: String? = nil
  ) throws {
    for isUnpaired in [false, true] {
      let wanted = configurations.filter { unpaired.contains($0.name) == isUnpaired }
      guard !wanted.isEmpty else { continue }
      do {
        let sampled = try stress == nil ? wanted : CompareStudy.sharingRates(wanted)
        let paired = PairedRuns(sampled, numbers: numbers, areExtra: true, engine: study.engine)
        try paired.check()
        study.beginPhase(purpose)
        let runs = try paired.run(on: scheduler, title: (leader.map { "\($0) leads so far; " } ?? "") + purpose)
        guard runs[0].count == numbers.count else { throw Interrupted() }
        if let failure = runs.joined().compactMap(\.failure).first { throw PolicyFailure(failure) }
        for (source, runs) in zip(paired.request.sources, runs) {
          for run in runs { results.extra.add(run, of: source.name, under: stress, input: source.input) }
          scheduler.store?.keepTraffic(of: runs, from: source)
        }
      } catch let error where error is InputError || error is PolicyFailure {
        warn(of: error, in: purpose)
      }
    }
  }
}
