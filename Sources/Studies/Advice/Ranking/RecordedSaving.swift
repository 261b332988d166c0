import Findings
package import Reporting
import Runs
import SimEngine

/// What a winner saves on recorded demand: over a whole repetition of the record, and with a range for other weeks.
///
/// The sampling error of such a saving is small. What makes it uncertain is that later weeks differ from the recorded ones,
/// so the range grows with the difference between the two halves of the record (docs/reference/ranking.md).
package struct RecordedSaving {
  /// The runs of the winner and of the reference in one part of the record.
  private struct Part {
    let new: [Replication]
    let old: [Replication]
    let bills: (new: PricedBill, old: PricedBill)

    var days: Int { Int(old[0].value(Metrics.monthlyCost.simulatedDays) ?? 1) }
    var audienceFactor: Double { old[0].value(Metrics.record.audience) ?? 1 }
    var saving: Double { 12 * (bills.old.total - bills.new.total) }

    /// The yearly saving in the upgrades and in some parts of the bill.
    func saving(in parts: [Metric]) -> Double {
      parts.reduce(12 * (bills.old.upgradeCost - bills.new.upgradeCost)) {
        sum, metric in
        let costs = [bills.old, bills.new].map { $0.mean(metric) }.map { $0.isFinite ? $0 : 0 }
        return sum + 12 * (costs[0] - costs[1])
      }
    }
  }

  /// The logarithmic half-width if the two halves agree.
  private static let leastSpread = 0.25
  /// The same for a record with only one week: the median of the least steady record that was studied.
  private static let assumedSpread = 0.6

  private let currency: Currency
  private let parts: [Part]
  /// The runs at about the audience at which the saving vanishes.
  private let probe: Part?

  /// `nil` without a change to recommend, and without the runs of `RecordPart`.
  init?(_ decision: Decision) {
    guard let winner = decision.winner, winner != decision.reference else { return nil }
    func runs(_ part: RecordPart) -> Part? {
      let new = decision.candidates.extra.replications(of: part.name(of: decision.name(winner)))
      let old = decision.candidates.extra.replications(of: part.name(of: decision.name(decision.reference)))
      guard !new.isEmpty, !old.isEmpty else { return nil }
      let newBill = PricedBill(new[...], with: decision.upgrades[winner])
      let oldBill = PricedBill(old[...], with: decision.upgrades[decision.reference])
      return Part(new: new, old: old, bills: (newBill, oldBill))
    }
    let halves = [RecordPart.firstHalf, .secondHalf].compactMap(runs)
    parts = halves.count == 2 ? halves : [runs(.whole)].compactMap(\.self)
    currency = decision.candidates.currency
    probe = runs(.otherAudience)
    guard !parts.isEmpty, parts.allSatisfy({ $0.saving.isFinite && $0.days > 0 }) else { return nil }
  }

  /// The simulated days that it rests on.
  var days: Int { parts.reduce(0) { $0 + $1.days } }

  private func mean(_ value: (Part) -> Double) -> Double {
    parts.reduce(0) { $0 + value($1) * Double($1.days) } / Double(days)
  }

  /// Dollars a year; negative if the winner costs more.
  var perYear: Double { mean(\.saving) }

  /// The bills of the winner and of the reference, with each part weighted by its weeks.
  package var bills: (PricedBill, PricedBill) {
    func bill(_ runs: (Part) -> [Replication], with upgrade: Upgrade?) -> PricedBill {
      PricedBill(parts.flatMap { repeatElement(runs($0), count: max(1, $0.days / 7)).joined() }[...], with: upgrade)
    }
    return (bill(\.new, with: parts[0].bills.new.upgrade), bill(\.old, with: parts[0].bills.old.upgrade))
  }

  /// What other weeks may save, in dollars a year; this is no confidence interval.
  package var range: ClosedRange<Double> {
    let fixed = mean { $0.saving(in: Metric.fixedCosts) }
    let ends = Self.ends(of: perYear - fixed, halves: parts.map { $0.saving - $0.saving(in: Metric.fixedCosts) })
    return fixed + min(ends.0, ends.1)...fixed + max(ends.0, ends.1)
  }

  /// The ends of the range of a saving that depends on traffic.
  ///
  /// The saving is divided and multiplied by exp(sqrt(leastSpread^2 + (2 d)^2)), where d is the logarithm of its ratio
  /// between the halves. If one half has under a third of the other, the range is twice their difference on each side.
  /// Without two halves, the factor is exp(assumedSpread), about 1.8.
  static func ends(of saving: Double, halves: [Double]) -> (Double, Double) {
    var spread = assumedSpread
    if halves.count == 2 {
      // A ratio says nothing about a saving that is near zero in one half.
      guard 1.0 / 3...3 ~= halves[1] / halves[0] else {
        return (saving - 2 * abs(halves[1] - halves[0]), saving + 2 * abs(halves[1] - halves[0]))
      }
      let change = 2 * DeterministicMath.log(halves[1] / halves[0])
      spread = (leastSpread * leastSpread + change * change).squareRoot()
    }
    return (saving * DeterministicMath.exp(-spread), saving * DeterministicMath.exp(spread))
  }

  /// The audience that it assumes, for the whole platform.
  var playsPerDay: Double {
    mean { part in
      let bill = part.bills.old
      return bill.mean(Metrics.arrivals.sessions) * 24 / bill.mean(Metrics.cost.hours)
        / bill.mean(Metrics.monthlyCost.simulatedShare)
    }
  }

  /// The saving that does not grow with the audience; fills follow the catalog.
  private var withoutAudience: Double { mean { $0.saving(in: Metric.fixedCosts + Metric.costs(.fill)) } }

  /// The factor on the audience at which the saving would vanish if traffic were proportional to it.
  package var proportionalBreakEven: Double? {
    let factor = withoutAudience / (withoutAudience - perYear)
    return factor > 1e-3 && factor < 1e3 ? factor : nil
  }

  /// The factor on the audience at which the saving vanishes; `nil` if it does so only without viewers, or never.
  ///
  /// Hit ratios change with the audience, so the proportional estimate is corrected by a run near it.
  var breakEvenAudience: Double? {
    guard let estimate = proportionalBreakEven, let probe, probe.saving.isFinite else { return proportionalBreakEven }
    let points = [(0, withoutAudience), (probe.audienceFactor / parts[0].audienceFactor, probe.saving), (1, perYear)]
      .sorted { $0.0 < $1.0 }
    let (low, high) = points[0].1 * points[1].1 <= 0 ? (points[0], points[1]) : (points[1], points[2])
    let root = low.0 + (high.0 - low.0) * low.1 / (low.1 - high.1)
    return root > low.0 && root < 1e3 ? root : root == low.0 ? max(root, estimate) : nil
  }

  // MARK: - In words

  /// The range for other weeks, and the audience that the saving assumes.
  package var facts: [Fact] {
    let ends = [range.lowerBound, range.upperBound].map { currency.text($0, digits: 2) }.joined(separator: " to ")
    let isShort = parts[0].old[0].value(Metrics.record.recordedDays) ?? 0 < 14
    let reason = isShort ? "fewer than two weeks are recorded" : "this run cannot compare two weeks of the recording"
    let basis = parts.count == 2 ? "from how the halves of \(days) recorded days differ" : "assumed, because \(reason)"
    return [Fact("Other weeks", "may save \(ends) a year, \(basis)"), Fact("Audience", audience)]
  }

  private var audience: String {
    func plays(_ count: Double) -> String { DisplayNumber.count(max(1, count.rounded(toDigits: 2))) }
    let opening = "assumes \(plays(playsPerDay)) plays a day"
    guard let factor = breakEvenAudience else {
      guard perYear > 0 else { return opening }
      return opening + "; the saving "
        + (abs(withoutAudience) < 0.01 * perYear
          ? "stays positive with any audience" : "is expected to stay positive with other audiences")
    }
    let side = (factor < 1) == (perYear > 0) ? "below" : "above"
    return "\(opening); the saving \(perYear > 0 ? "vanishes" : "begins") \(side) about \(plays(factor * playsPerDay))"
  }
}
