import Reporting
import Runs
import TextFormats

/// What the runbook does to a part.
package struct RunbookFault: Equatable {
  package enum Kind {
    case down, slow, errors, capacity
  }

  package let kind: Kind
  /// The seconds of delay, the share of errors, or the share of the capacity that remains.
  package let level: Double

  package init(_ kind: Kind, _ level: Double = 0) {
    self.kind = kind
    self.level = level
  }

  var levelText: String { kind == .slow ? "\(NumberText.shortest(level)) s" : DisplayNumber.percent(level) }

  var words: String {
    switch kind {
    case .down: "down"
    case .slow: "\(levelText) slower"
    case .errors: "with \(levelText) errors"
    case .capacity: "at \(levelText) capacity"
    }
  }
}

/// One fault of one part, with the ranking of waiting and of the remedies that were tried.
package struct RunbookTrial {
  package enum Remedy {
    case drain, bypass, cap, check
  }

  package let fault: RunbookFault
  /// The value of `--outage`.
  package let outage: String
  package let ranking: RemedyRanking
  /// The candidates of the ranking after waiting.
  package let remedies: [Remedy]
  /// The figures in which waiting is clearly worse than the run without the fault.
  let harms: [RemedyJudge.Criterion]

  /// A part survives a fault that loses less than this share of its viewing hours.
  private static let survivedShare = 0.01

  package init(_ fault: RunbookFault, outage: String, ranking: RemedyRanking, remedies: [Remedy]) {
    self.fault = fault
    self.outage = outage
    self.ranking = ranking
    self.remedies = remedies
    let waiting = ranking.candidates[0].outcomes[0]
    let sides = [waiting.usualFigures, waiting.figures].map {
      RemedyJudge.Candidate(name: "", actionCount: 0, figures: $0)
    }
    harms = RemedyJudge(sides, reference: 0, trouble: waiting.viewingInTrouble).advantages(of: 0, over: 1)
  }

  var waiting: Outcome { ranking.candidates[0].outcomes[0] }
  var hoursLost: Double { ranking.value(.hours, of: 0) }
  package var isHarmful: Bool { !harms.isEmpty }

  /// A loss within its noise is no finding.
  package var isSurvived: Bool {
    hoursLost <= Self.survivedShare * waiting.viewingInTrouble.hours || !harms.contains(.hours)
  }

  /// The mean bit rate without the fault.
  package var usualKbps: Double { waiting.usualFigures.bitRateKbps.mean }

  /// The share by which the mean bit rate falls; 0 unless it does so clearly.
  var fallOfBitRate: Double { harms.contains(.bitRate) ? 1 - ranking.value(.bitRate, of: 0) / usualKbps : 0 }

  /// The candidate that sets a health check, if one was tried.
  var check: Int? { remedies.firstIndex(of: .check).map { $0 + 1 } }

  /// The best candidate of those that a person can take; `nil` if that is waiting.
  var bestAction: Int? { ranking.order.first { $0 != check }.flatMap { $0 > 0 ? $0 : nil } }

  /// The candidates that are clearly worse than waiting, with the figure that shows it.
  var harmfulRemedies: [(candidate: Int, criterion: RemedyJudge.Criterion)] {
    ranking.order.drop { $0 != 0 }.dropFirst().compactMap { candidate in
      ranking.judge.effect(of: candidate).flatMap { $0.helps ? nil : (candidate, $0.criterion) }
    }
  }

  /// The remedies that rank above waiting.
  package var helpfulRemedies: [Remedy] { ranking.order.prefix { $0 != 0 }.map { remedies[$0 - 1] } }
}
