import CDNModel
import Platform
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// Makes the extra runs of a finished comparison: the unchanged scenario, the repetitions, the stress tests, and the
/// parts of a record.
struct FollowUpStudy {
  private typealias Configuration = CompareStudy.Configuration

  /// The replications of each finalist, with the first run.
  static let replications = 4

  private let study: CompareStudy
  private let directory: OutputDirectory
  /// The extra runs that the same build has left in the folder.
  private var earlier = ExtraRuns()
  private let earlierTraffic: StoredTraffic
  private let finished: FinishedReplications
  /// That of the extra runs so far.
  private(set) var traffic = StoredTraffic()
  private var known: [String: Configuration]
  /// The references that cannot share the visits of the compared configurations.
  private var separate: Set<String> = []
  private(set) var results: ComparisonResults

  init(
    _ study: CompareStudy, results: ComparisonResults, reusing finished: FinishedReplications,
    in directory: OutputDirectory
  ) {
    self.study = study
    self.results = results
    self.directory = directory
    self.finished = finished
    earlierTraffic = StoredTraffic(in: directory)
    known = Dictionary(study.configurations.map { ($0.name, $0) }) { first, _ in first }
    if PolicyPlugins.names.isEmpty, directory.areUnchanged([ExtraRuns.fileName]),
      let folder = OpenedFiles.ignoring({ try? ResultFolder(directory.path) }),
      folder.manifest?["machine"]?["program"] == .text(ProcessMeasure.program())
    {
      earlier = (try? ExtraRuns(folder)) ?? earlier
    }
  }

  /// Only those with a choice to make.
  private var decisions: [Decision] {
    RankedChoices(results, metrics: study.metrics, rankedBy: study.rankedBy).decisions.filter { $0.runs.count > 1 }
  }

  /// - Parameter references: the unchanged scenarios that are not among the configurations.
  mutating func run(references: [CompareStudy.Configuration]) throws {
    try simulate(references.map { try add(reference: $0) }, 0..<study.replications, for: "the unchanged scenario")
    if study.mayRepeat || study.replications > 1 { try runShapes() }
    if study.repeatsFinalists { try repeatFinalists() }
    if study.stresses { try stressFinalists() }
    guard (study.configurations + references).contains(where: { $0.file.scenario.viewers.recording != nil }) else {
      return
    }
    try runRecord()
    try testRecord()
  }

  /// Gives a reference the samples of the comparison, unless it needs finer ones.
  private mutating func add(reference: Configuration) throws -> Configuration {
    let peer = study.withSharedViewers[study.baseline].file
    var file = reference.file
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
    if study.sharesVisits,
      file.sampleRate != peer.sampleRate || !peer.varied.allSatisfy({ Feature.of(key: $0.path)?.keepsRequests == true })
    {
      separate.insert(reference.name)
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
          try simulate(shaped, 0..<study.replications, under: shape.stress, for: "a \(shape.stress.words.label)")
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

  private mutating func repeatFinalists() throws {
    var tried: Set<String> = []
    // A second round is needed only if all finalists exceed a limit with the other catalogs.
    while true {
      let names = decisions.filter { !$0.isRepeated && $0.shapes == nil && !$0.firstRanking.isSame }
        .flatMap { $0.finalists.map($0.name) }.filter { tried.insert($0).inserted }
      if names.isEmpty { return }
      let finalists = names.compactMap { known[$0] }
      let rate = coarserRate(for: finalists.map(\.file))
      let redrawn = finalists.map { finalist in
        finalist.with(
          finalist.file.changed {
            $0.catalog.isRedrawn = true
            $0.cdn.chosenSampleRate = rate ?? $0.cdn.chosenSampleRate
          })
      }
      try simulate(redrawn, study.replications..<Self.replications, for: "other catalogs")
    }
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
      results.backTest = try finished.backTest(of: name) ?? RecordBackTest(file, configuration: name, jobs: study.jobs)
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
          for run in decision.runs[candidate].prefix(study.replications) {
            results.extra.add(run, of: part.name(of: name), under: nil, input: "")
          }
          continue
        }
        let scaled = audience == 1 ? [] : Stress.audience(of: file.scenario, times: audience)
        let changed = try file.with(RecordPart.overrides(measuring: period, audience: scaled))
        wanted.append(Configuration([("", part.name(of: name))], file: changed))
        if separate.contains(name) { separate.insert(part.name(of: name)) }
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

  private mutating func simulate(
    _ configurations: [Configuration], _ numbers: Range<Int>, under stress: Stress? = nil, for purpose: String
  ) throws {
    for isSeparate in [false, true] {
      let wanted = configurations.filter { separate.contains($0.name) == isSeparate }
      guard !wanted.isEmpty else { continue }
      var part = study
      part.configurations = wanted
      part.baseline = 0
      part.firstReplication = numbers.lowerBound
      part.replications = numbers.count
      part.addsBounds = false
      part.hasSeries = false
      part.sharesVisits = study.sharesVisits && !isSeparate
      part.playedBaseline = nil
      do {
        if stress != nil { part.configurations = try CompareStudy.sharingRates(part.configurations) }
        try part.check()
        try run(part, under: stress, for: purpose)
      } catch let error where error is InputError || error is PolicyFailure {
        warn(of: error, in: purpose)
      }
    }
  }

  private mutating func run(_ part: CompareStudy, under stress: Stress?, for purpose: String) throws {
    var sources = part.sources
    for index in sources.indices { sources[index].input = String(sources[index].input.prefix(16)) }
    let numbers = part.firstReplication..<part.firstReplication + part.replications
    var saved = FinishedReplications(checkpointsIn: directory, of: sources, seed: UInt64(sources[0].file.scenario.seed))
    for source in sources {
      for run in earlier.runs where run.configuration == source.name && run.stress == stress {
        let seed = UInt64(source.file.scenario.seed)
        guard let reused = earlierTraffic.reusing(run.replication, madeFrom: run.input, for: source, seed: seed) else {
          continue
        }
        saved.add(reused, of: source.name)
      }
    }
    let total = sources.count * numbers.count
    let progress = saved.count(of: sources.map(\.name), numbers) < total ? study.beginPhase(purpose, total) : nil
    let runs = try part.run(reusing: saved) { progress?($0) }.configurations.map(\.replications)
    if let failure = runs.joined().compactMap(\.failure).first { throw PolicyFailure(failure) }
    for (source, runs) in zip(sources, runs) {
      for run in runs { results.extra.add(run, of: source.name, under: stress, input: source.input) }
      traffic.add(runs, of: source)
    }
  }
}
