import PlayerModel
import QuantEval
import Reporting
import SimEngine
import Glibc
import TextFormats

/// How a bitrate rule is learned: by policy iteration on sessions that it plays itself.
///
/// Every decision is tried with each quality on a copy of the session, the rule so far deciding about all that follows, on
/// the network as it will be. What a quality costs is how much less the session is then worth than with the best one. The
/// network learns to choose at the least cost, so that a choice that stalls weighs as much as the stall, and one that
/// hardly matters hardly counts; the next round begins from the better rule. (Lagoudakis, Parr, "Reinforcement learning as
/// classification", ICML 2003; rows from the rule's own sessions: Ross, Gordon, Bagnell, AISTATS 2011.)
struct BitrateTraining {
  let sessions: BitrateSessions
  var training: NetworkTraining
  /// Sessions of a round.
  var count = 1_500
  /// Improvements of the rule.
  var rounds = 10

  /// Rounds whose rows are learned from: those of much worse rules mislead.
  private static let remembered = 3
  /// Decisions in which a neighbouring quality is taken, so that the rule learns to come back.
  private static let explored = 0.2
  /// How strongly all qualities are kept within reach, in Mbit/s; without it some networks never tried the upper ones again.
  private static let smoothing: Float = 0.1

  /// Sessions that the networks of all rounds are judged on.
  static let judging = 2_000

  /// Decisions of sessions.
  private struct Experience: Sendable {
    var features: [Float] = []
    /// By decision and output of the network, in Mbit/s; infinite above the ladder.
    var costs: [Float] = []

    static func += (sum: inout Experience, other: Experience) {
      sum.features += other.features
      sum.costs += other.costs
    }
  }

  /// Learns a network; `inputs` are the rows of the last rounds.
  ///
  /// Rounds go up and down: the best of them counts, judged on sessions that none has learned from.
  func trained(_ start: Network) throws -> (network: Network, inputs: Tensor) {
    var (network, inputs) = (start, Tensor(shape: [0, LearnedRule.featureCount], values: []))
    var scores: ScoringNetwork?
    var best: (network: Network, value: Double)?
    var kept: [Experience] = []
    for round in 0..<rounds {
      let rule = scores
      let played = ReplicationPool.map(count: count, jobs: ReplicationPool.processors) { number in
        play(round * count + number, rule)
      }
      kept = kept.suffix(Self.remembered - 1) + [played.reduce(into: Experience()) { $0 += $1 }]
      let features = kept.flatMap(\.features)
      let rows = features.count / LearnedRule.featureCount
      inputs = Tensor(shape: [rows, LearnedRule.featureCount], values: features)
      let costs = Tensor(shape: [rows, LearnedRule.qualityLimit], values: kept.flatMap(\.costs))
      var own = training
      own.seed = training.seed &+ UInt64(round) << 32
      network = try own.trained(network, inputs: inputs, targets: .costs(costs, smoothing: Self.smoothing)).network
      let learned = try ScoringNetwork(network, plan: [:], source: network.name)
      scores = learned
      let judged = judge(learned)
      if judged.value > best?.value ?? -.infinity { best = (network, judged.value) }
      complain(
        "round \(round + 1) of \(rounds): \(rows) decisions learned; QoE on held-out networks "
          + "\(DisplayNumber.significant(judged.quality)) per segment, with "
          + "\(DisplayNumber.significant(judged.rebufferSeconds)) s of stalls per session")
    }
    return (best?.network ?? network, inputs)
  }

  /// How a rule does on average in sessions that come after those of all rounds.
  private func judge(_ scores: ScoringNetwork) -> (value: Double, quality: Double, rebufferSeconds: Double) {
    let outcomes = ReplicationPool.map(count: Self.judging, jobs: ReplicationPool.processors) { number in
      sessions.play(session: rounds * count + number) { scores.best($1, among: sessions.ladder.count) }
    }
    func mean(_ value: (BitrateSessions.Outcome) -> Double) -> Double {
      outcomes.reduce(0) { $0 + value($1) } / Double(outcomes.count)
    }
    return (mean(\.value), mean(\.quality), mean(\.rebufferSeconds))
  }

  /// Plays a session by the rule so far, and tries every quality in each decision.
  private func play(_ session: Int, _ scores: ScoringNetwork?) -> Experience {
    let count = sessions.ladder.count
    func choose(_ features: UnsafeBufferPointer<Float>) -> Int {
      // Before anything is learned: the highest quality that comes in four fifths of its playing time.
      scores?.best(features, among: count) ?? (0..<count).last { features[10 + $0] < 0.8 } ?? 0
    }
    var random = RandomStream(
      StreamKey(seed: training.seed, replication: UInt64(session), entity: "bitrate training", purpose: "exploration"))
    var experience = Experience()
    _ = sessions.play(session: session) { decision, features in
      let values = decision.values(following: choose)
      let best = values.max() ?? 0
      experience.features += features
      experience.costs += (0..<LearnedRule.qualityLimit).map { $0 < count ? Float(best - values[$0]) : .infinity }
      let quality = choose(features)
      guard random.chance(Self.explored) else { return quality }
      return quality + (random.chance(0.5) ? 1 : -1)
    }
    return experience
  }
}

/// The table that ends the training of a bitrate rule: it beside every classic one, on networks that none of them has met.
struct RuleTable {
  let sessions: BitrateSessions
  /// Sessions on drawn networks of each kind.
  let count: Int
  /// Networks that were recorded.
  let recorded: [NetworkTrace]

  /// Plays all rules.
  /// - Parameter learned: The learned rule as a scenario names it.
  func table(_ learned: AbrSpecification) throws -> Table {
    var table = Table(
      [
        "networks", "rule", "sessions", "qoe_per_segment", "learned_ahead", "learned_ahead_half_width_95", "rebuffer_s",
        "mean_bitrate_kbps", "switches",
      ], text: ["networks", "rule"])
    var ofPlatform = sessions
    ofPlatform.platformShare = 1
    let kinds = [
      ("drawn", sessions.networks(0..<count)), ("platform", ofPlatform.networks(0..<count)),
      ("recorded", recorded.flatMap(sessions.pieces)),
    ]
    for (name, networks) in kinds where !networks.isEmpty {
      let rules = [learned] + BitrateSessions.classicRules.map { AbrSpecification($0) }
      let trials = try rules.map { rule in try networks.map { try sessions.trial(rule, over: $0) } }
      func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }
      let ranked = rules.indices.sorted { mean(trials[$0].map(\.quality)) > mean(trials[$1].map(\.quality)) }
      for rule in ranked {
        let own = trials[rule]
        let lead: [Table.Cell] =
          rule == 0 ? [.empty, .empty] : PairedComparison.lead(trials[0].map(\.quality), over: own.map(\.quality))
        table.append(
          [
            .text(name), .text(rules[rule].name.rawValue), .integer(Int64(networks.count)),
            .number(mean(own.map(\.quality))),
          ] + lead + [
            .number(mean(own.map(\.rebufferSeconds))), .number(mean(own.map(\.meanKbps))),
            .number(mean(own.map { Double($0.switches) })),
          ])
      }
    }
    return table
  }
}
