import Findings
import Runs
import SimEngine

/// What one way through some trouble does to viewers, in the four figures that rank remedies.
struct RemedyFigures {
  /// In the order in which they decide.
  enum Criterion: CaseIterable {
    case hours, people, rebuffering, bitRate
  }

  /// Of the whole platform, beyond those of the reference.
  var hoursLost: Observations
  var gaveUp: Observations
  /// Means over the simulated viewing.
  var rebufferRatio: Observations
  var bitRateKbps: Observations
  /// That of the run without the trouble.
  var usualRebufferRatio: Double

  /// A remedy gets no credit for what it gains beyond a run without the trouble, such as a cap that helps weak lines.
  func creditedMean(of criterion: Criterion) -> Double {
    max(criterion == .rebuffering ? usualRebufferRatio : 0, self[criterion].mean)
  }

  subscript(criterion: Criterion) -> Observations {
    switch criterion {
    case .hours: hoursLost
    case .people: gaveUp
    case .rebuffering: rebufferRatio
    case .bitRate: bitRateKbps
    }
  }

  /// - Parameter shareOfPlatform: below 1 in a slice whose trouble the other slices do not have.
  init(of runs: [Replication], against reference: [Replication], shareOfPlatform: Double = 1) {
    func excess(_ metric: Metric) -> Observations {
      (Observations(of: metric, in: runs) - Observations(of: metric, in: reference)).scaled(by: shareOfPlatform)
    }
    hoursLost = excess(Metrics.people.hoursToEnd).scaled(by: -1)
    gaveUp = excess(Metrics.people.gaveUp)
    rebufferRatio = Observations(of: Metrics.playback.rebufferRatio, in: runs)
    bitRateKbps = Observations(of: Metrics.playback.meanBitrate, in: runs)
    usualRebufferRatio = reference.mean(Metrics.playback.rebufferRatio)
  }

  /// The figures of this period and another one together.
  ///
  /// - Parameter share: that of the other in the viewing of both.
  func adding(_ other: RemedyFigures, share: Double) -> RemedyFigures {
    var both = self
    both.hoursLost = hoursLost + other.hoursLost
    both.gaveUp = gaveUp + other.gaveUp
    both.rebufferRatio = rebufferRatio.scaled(by: 1 - share) + other.rebufferRatio.scaled(by: share)
    both.bitRateKbps = bitRateKbps.scaled(by: 1 - share) + other.bitRateKbps.scaled(by: share)
    both.usualRebufferRatio = usualRebufferRatio * (1 - share) + other.usualRebufferRatio * share
    return both
  }
}

/// The viewing that some trouble hits, which its harm is measured against.
struct ViewingInTrouble {
  /// Of the whole platform.
  var hours: Double
  var people: Double
  /// Its share of the simulated viewing.
  var share: Double

  /// - Parameter results: runs whose `design` has the trouble, and whose baseline has the usual viewing.
  init(in results: ComparisonResults, design: Int, shareOfPlatform: Double = 1) {
    let usual = results.configurations[results.baseline].replications
    let simulatedShare = usual[0].value(Metrics.monthlyCost.simulatedShare) ?? 1
    share = results.configurations[design].replications[0].value(Metrics.trouble.exposure) ?? 1
    hours = share * shareOfPlatform * usual.mean(Metrics.playback.hoursPlayed) / simulatedShare
    people = share * shareOfPlatform * results.audience(of: results.baseline)
  }
}
