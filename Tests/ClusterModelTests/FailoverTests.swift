@testable import ClusterModel
import ReferenceData
import SimEngine
import Testing

/// Distributions of stages, as measured and as simulated.
enum Distribution {
  static func median(_ values: [Double]) -> Double {
    let sorted = values.sorted()
    guard !sorted.isEmpty else { return .nan }
    return (sorted[(sorted.count - 1) / 2] + sorted[sorted.count / 2]) / 2
  }

  /// The greatest distance between two empirical distributions (Kolmogorov and Smirnov).
  static func distance(_ one: [Double], _ other: [Double]) -> Double {
    let left = one.sorted()
    let right = other.sorted()
    var distance = 0.0
    for value in left + right {
      let below = Double(left.count { $0 <= value }) / Double(left.count)
      let belowOther = Double(right.count { $0 <= value }) / Double(right.count)
      distance = max(distance, abs(below - belowOther))
    }
    return distance
  }

  /// The distance that two samples of one distribution exceed in 5 % of cases.
  static func criticalDistance(_ one: Int, _ other: Int) -> Double {
    1.358 * (Double(one + other) / (Double(one) * Double(other))).squareRoot()
  }
}

@Suite("Failovers beside Redis 7.0.15")
struct FailoverTests {
  private func timelines(_ nodeTimeoutMs: Int64, masters: Int = 3, victims: Int = 1, runs: Int) throws
    -> [FailoverTimeline]
  {
    var settings = ClusterSettings()
    settings.masters = masters
    settings.nodeTimeoutMs = nodeTimeoutMs
    var experiment = FailoverExperiment(settings: settings)
    experiment.victims = victims
    return try (0..<runs).map { try experiment.timeline(run: $0) }
  }

  @Test("stages have the measured distributions", arguments: [Int64(1000), 2000, 5000])
  func stages(nodeTimeoutMs: Int64) throws {
    let columns = [
      "pfail_first_ms", "pfail_last_ms", "fail_declared_ms", "election_started_ms", "won_ms", "served_ms",
      "all_nodes_agree_ms",
    ]
    let rows = try Reference.rows("redis/failover_timeline.csv", ["node_timeout_ms"] + columns)
      .filter { $0[0] == "\(nodeTimeoutMs)" }
    let runs = try timelines(nodeTimeoutMs, runs: 200)
    let stages: [KeyPath<FailoverTimeline, Double?>] = [
      \.firstSuspectedMs, \.lastSuspectedMs, \.declaredMs, \.electionStartedMs, \.wonMs, \.servedMs, \.allAgreeMs,
    ]
    for (index, stage) in stages.enumerated() {
      let measured = rows.compactMap { Double($0[index + 1]) }
      let simulated = runs.compactMap { $0[keyPath: stage] }
      #expect(simulated.count == runs.count, "every run reaches \(columns[index])")
      let distance = Distribution.distance(measured, simulated)
      // The last node to suspect by itself is the noisiest stage: whoever is told of the failure first never suspects.
      let isNoisy = columns[index] == "pfail_last_ms"
      let critical = Distribution.criticalDistance(measured.count, simulated.count)
      #expect(distance < critical * (isNoisy ? 1.25 : 1), "\(columns[index]): \(distance)")
      let ratio = Distribution.median(simulated) / Distribution.median(measured)
      #expect(abs(ratio - 1) < (isNoisy ? 0.08 : 0.05), "\(columns[index]): \(ratio)")
    }
    #expect(runs.allSatisfy { $0.elections == 1 && $0.rank == 0 && $0.votesGranted == 2 })
  }

  @Test("two masters that die together come back together")
  func twoMasters() throws {
    let rows = try Reference.rows("redis/two_masters_killed_6x6_t2000.csv", ["served_a_ms", "served_b_ms"])
    let runs = try timelines(2000, masters: 6, victims: 2, runs: 200)
    for column in 0..<2 {
      let measured = rows.compactMap { Double($0[column]) }
      let simulated = runs.compactMap { $0.servedMsByVictim[column] }
      #expect(simulated.count == runs.count)
      #expect(
        Distribution.distance(measured, simulated) < Distribution.criticalDistance(measured.count, simulated.count))
      #expect(abs(Distribution.median(simulated) / Distribution.median(measured) - 1) < 0.05)
    }
    // With full coverage neither range is served before the other is, unless one master is replaced before the other is
    // declared as failed.
    let apart = runs.count { run in
      let served = run.servedMsByVictim.compactMap(\.self)
      return abs(served[0] - served[1]) > 150
    }
    #expect(apart < runs.count / 10)
  }

  @Test("idle clusters ping as often as measured")
  func gossip() throws {
    let rows = try Reference.rows(
      "redis/gossip_rates.csv", ["masters", "node_timeout_ms", "pings_sent_per_s_per_node_mean"])
    for row in rows {
      var settings = ClusterSettings()
      settings.masters = try #require(Int(row[0]))
      settings.nodeTimeoutMs = try #require(Int64(row[1]))
      // Twenty processes on two cores: scripts/validate/gossip finds their timers 1.4 ms late.
      if settings.nodes == 20 { settings.timing = .wakingLate(by: .microseconds(1400)) }
      var experiment = GossipExperiment(settings: settings)
      experiment.duration = .seconds(300)
      let rates = try experiment.rates()
      let measured = try #require(Double(row[2]))
      // This cell is one window of 40 s; twelve such windows of a real cluster had a mean of 3.547, from 3.455 to 3.682.
      let isOneOfMany = settings.nodes == 12 && settings.nodeTimeoutMs == 5000
      if isOneOfMany { #expect(abs(rates[0].sentPerSecond / 3.547 - 1) < 0.03) }
      let tolerance = isOneOfMany ? 0.05 : 0.03
      #expect(abs(rates[0].sentPerSecond / measured - 1) < tolerance, "\(row): \(rates[0].sentPerSecond)")
    }
  }
}
