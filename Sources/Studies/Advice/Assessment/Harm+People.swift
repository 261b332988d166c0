import Findings
import Reporting
import Runs
import SimEngine

// The harms that are counted in people; the results of earlier releases have only the attempts at the simulated sites.
extension ComparisonResults {
  /// The services exist to start sessions, so their designs must match the best one, and have no relative tolerance.
  var lostAtStart: Harm {
    let metric = countsPeople ? Metrics.people.neverPlayed : Metrics.viewers.leftAtStartup
    var harm = lostViewers(metric, values(of: metric), "lost before the start", isStrict: variesServices)
    if variesServices { harm.standard = { best(by: [metric], among: $0) } }
    return harm
  }

  /// All others who give up, even if they come back.
  var lostInPlayback: Harm {
    let people = zip(values(of: Metrics.people.gaveUp), values(of: Metrics.people.neverPlayed)).map {
      zip($0, $1).map(-)
    }
    let someReturn = values(of: Metrics.people.returned).joined().contains { $0 > 0 }
    return lostViewers(
      Metrics.people.gaveUp, countsPeople ? people : values(of: Metrics.viewers.leftInStall),
      someReturn ? "who give up" : "lost while rebuffering")
  }

  /// Live viewers who give up are usually replaced, but not in a failure or on a full link.
  var missingLive: Harm {
    let metric = Metrics.liveAudience.mostMissing
    return lostViewers(
      metric, harmValues(of: metric).map { $0.map { $0 * wholeFactor } }, "lost from the live audience")
  }

  private var countsPeople: Bool { contains(Metrics.people.lost) }

  /// From the simulated sites to the platform that the counts are of.
  private var wholeFactor: Double {
    countsPeople ? 1 / (values(of: Metrics.monthlyCost.simulatedShare).joined().first(where: \.isFinite) ?? 1) : 1
  }

  private func arrivals(of design: Int) -> Double {
    configurations[design].replications.mean(countsPeople ? Metrics.people.arrived : Metrics.arrivals.sessions)
  }

  /// Those who arrive or are already watching.
  func audience(of design: Int) -> Double {
    max(
      1, arrivals(of: design) + wholeFactor * configurations[design].replications.mean(Metrics.viewers.earlierSessions))
  }

  /// The viewers by which a design exceeds what is expected of it; `nil` within the tolerance or the noise.
  func moreViewers(_ counts: ViewerHarm.Pair, in design: Int, isStrict: Bool = false) -> Double? {
    let sampleRate = values(of: Metrics.viewerSample.rate).joined().filter(\.isFinite).max() ?? 1
    let arrivals = max(1, arrivals(of: design))
    let usualShare = isStrict ? 0 : Estimate(known: counts.best).mean / arrivals
    return ViewerHarm.moreLostViewers(
      counts, weight: sampleRate * wholeFactor / Double(replications),
      beyond: arrivals * Tolerance.failedShare.amount(at: usualShare))
  }

  private func lostViewers(_ metric: Metric, _ lost: [[Double]], _ words: String, isStrict: Bool = false) -> Harm {
    Harm(
      kind: .viewers, metric: metric,
      excess: { design, standard in
        // Scenario files may have different audiences.
        let growth = audience(of: design) / audience(of: standard)
        return moreViewers((lost[standard].map { $0 * growth }, lost[design]), in: design, isStrict: isStrict).map {
          "\(DisplayNumber.count($0.rounded(.up))) more viewers \(words)"
        }
      })
  }
}
