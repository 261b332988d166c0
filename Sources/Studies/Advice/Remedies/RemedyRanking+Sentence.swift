import Reporting
import TextFormats

extension RemedyRanking {
  private typealias Criterion = RemedyJudge.Criterion

  /// The best remedy with the figure that decided and its price, and then a remedy that harms.
  package var sentence: String { "With \(subject), \(advice).\(harm)" }

  /// The same for the title of a chart.
  package var finding: String { "It is best to \(advice)." }

  private var advice: String {
    let best = order[0]
    let actions = candidates.indices.dropFirst()
    guard best == 0 else { return "\(candidates[best].words): that \(outcome(of: best, insteadOf: 0))" }
    let loss = "that loses \(Self.viewingHours(Criterion.hours.text(value(.hours, of: 0))))"
    if actions.allSatisfy({ !judge.differClearly($0, 0) }) {
      return "wait: \(loss), and \(actions.count > 1 ? "no action makes a" : "the action makes no") clear difference"
    }
    guard let rival = order.first(where: { !judge.gains(of: $0, over: 0).isEmpty }) else {
      return "wait: \(loss), and \(actions.count > 1 ? "no action helps" : "the action does not help")"
    }
    return "wait, and do not \(candidates[rival].words): waiting \(outcome(of: 0, insteadOf: rival))"
  }

  /// Its first clear gain, and all its clear losses.
  func outcome(of candidate: Int, insteadOf other: Int) -> String {
    let gain = change(in: judge.gains(of: candidate, over: other).first ?? .hours, to: candidate, from: other)
    let prices = judge.advantages(of: other, over: candidate).map { change(in: $0, to: candidate, from: other) }
    return prices.isEmpty ? gain : "\(gain), but \(Purchase.list(prices))"
  }

  /// The sentence about the best-ranked action that is worse than waiting; empty if there is none.
  private var harm: String {
    for candidate in order.dropFirst() {
      guard let (criterion, helps) = judge.effect(of: candidate), !helps else { continue }
      let loss = change(in: criterion, to: candidate, from: 0)
      let isBadBargain = criterion == .bitRate && !judge.advantages(of: candidate, over: 0).isEmpty
      return
        " It is harmful to \(candidates[candidate].words), which \(loss)\(isBadBargain ? " for too small a gain" : "")."
    }
    return ""
  }

  /// Both figures get as many digits as tell them apart.
  func change(in criterion: RemedyJudge.Criterion, to candidate: Int, from other: Int) -> String {
    let values = [candidate, other].map { value(criterion, of: $0) }
    let choices = (0...2).map { more in values.map { criterion.text($0, moreDigits: more) } }
    let texts = choices.first { $0[0] != $0[1] } ?? choices[0]
    let verb = values[0] < values[1] ? "lowers" : "raises"
    switch criterion {
    case .hours: return "loses \(Self.viewingHours(texts[0])) instead of \(texts[1])"
    case .people: return "lets \(texts[0]) \(texts[0] == "1" ? "viewer" : "viewers") give up instead of \(texts[1])"
    case .rebuffering: return "\(verb) rebuffering from \(texts[1]) to \(texts[0])"
    case .bitRate: return "\(verb) the bit rate from \(texts[1]) to \(texts[0])"
    }
  }

  static func viewingHours(_ amount: String) -> String {
    "\(amount) viewing \(amount == "1" ? "hour" : "hours")"
  }
}

extension RemedyFigures.Criterion {
  /// Smaller losses are shown as 0: hours, people, and the share of the time in stalls.
  private static let leastShown = (hours: 0.005, people: 0.05, rebuffering: 5e-6)

  /// A figure with its unit; hours and people have none.
  func text(_ value: Double, moreDigits: Int = 0) -> String {
    let digits = 2 + moreDigits
    func amount(from least: Double) -> String {
      let rounded = value < least ? 0 : value.rounded(toDigits: digits)
      return rounded < 1_000 ? DisplayNumber.significant(rounded, digits: digits) : DisplayNumber.count(rounded)
    }
    switch self {
    case .hours: return amount(from: Self.leastShown.hours)
    case .people: return amount(from: Self.leastShown.people)
    case .rebuffering: return DisplayNumber.percent(value < Self.leastShown.rebuffering ? 0 : value, digits: digits)
    case .bitRate: return "\(DisplayNumber.significant(value / 1_000, digits: digits + 1)) Mbit/s"
    }
  }
}
