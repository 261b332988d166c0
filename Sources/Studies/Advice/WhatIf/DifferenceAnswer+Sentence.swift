import Findings
import Reporting
import Runs
import TextFormats

extension DifferenceAnswer {
  private static let mostWords = 40

  /// What is overloaded or lost, the largest change for viewers, and then the money.
  ///
  /// What does not fit into the first sentence follows in a second.
  package var sentence: String {
    let (items, subject) = (items, isSubjectTooLong ? "the changes below" : subject)
    let count = (leastItems...items.count).last { Self.fits(first(subject, items.prefix($0))) } ?? leastItems
    let rest = Array(items.dropFirst(count))
    return first(subject, items.prefix(count)) + (rest.isEmpty ? "" : " \(Purchase.list(rest).capitalisedFirst).")
  }

  /// Whether the words for the change leave no room for the overload and the viewers who give up.
  var isSubjectTooLong: Bool { !Self.fits(first(subject, items.prefix(leastItems))) }

  private var leastItems: Int { overload == nil || loss != nil ? 1 : 0 }

  private static func fits(_ sentence: String) -> Bool { sentence.split(separator: " ").count <= mostWords }

  private func first(_ subject: String, _ items: ArraySlice<String>) -> String {
    let clauses = [overload, items.isEmpty ? nil : Purchase.list(Array(items))]
    return "With \(subject), \(clauses.compactMap(\.self).joined(separator: "; "))."
  }

  private var items: [String] {
    var effects = losses + namedChanges.map(words)
    if effects.isEmpty, overload == nil, assessment.harms.isEmpty, let played, played.extent.hasLikeAudiences,
      played.extent.hasWholeChange
    {
      effects = ["viewers see no difference\(played.scope)"]
    }
    return effects + [month.priceSheet.clause + doubt]
  }

  /// The harms of the month that the sentence has.
  var namedHarms: [Metric] { [Metrics.unserved.share] + namedChanges.map(\.metric) }

  private var overload: String? {
    let all = assessment.overloads
    guard let (load, isWorse) = all.first else {
      return month.today.loads.first(where: \.isOverloaded).map { "\($0.name) is no longer overloaded" }
    }
    let others = all.count > 1 ? " (one of \(all.count) overloads)" : ""
    let length = namedOverload.map { " for \(DisplayNumber.duration($0.seconds))" } ?? ""
    return "\(load.name) is \(isWorse ? "" : "still ")overloaded\(length): it needs \(load.need)\(others)"
  }

  private var losses: [String] {
    var losses: [String] = []
    if let played, let loss {
      let count = ViewerLoss.count(loss.gaveUp)
      losses.append("about \(count) \(count == "1" ? "viewer gives" : "viewers give") up\(played.scope)")
    }
    if assessment.isHarmed(in: Metrics.unserved.share) {
      let hours = month.unserved.text(month.unserved.changed)
      let amount = ["0": "less than 1 viewing hour is", "1": "1 viewing hour is"][hours]
      losses.append("\(amount ?? "\(hours) viewing hours are") not served")
    }
    return losses
  }

  /// The largest change, and the largest loss if that change is a gain.
  private var namedChanges: [ViewerChange] {
    let ofMonth = assessment.pictureHarms
    // A lower bit rate is the cause of such a harm, and no further one.
    let ofPlayers = (played?.changes ?? []).filter {
      $0.metric != Metrics.playback.meanBitrate || !assessment.isHarmed(in: Metrics.playback.pictureQuality)
    }
    // Where viewers are lost, the means of those who stay can improve; their latency does not.
    let hasLosses = !losses.isEmpty || overloadsLink
    let all = (ofMonth + ofPlayers).filter { $0.isWorse || !hasLosses || $0.metric == Metrics.live.median }
      .sorted { $0.size > $1.size }
    return all.prefix(1).filter { !$0.isWorse } + all.filter(\.isWorse).prefix(1)
  }

  private func words(for change: ViewerChange) -> String {
    let text = month.row(change.words, change.metric).text
    return "\(change.words) \(change.verb) from \(text(change.today)) to \(text(change.design))"
  }

  /// Follows the money.
  private var doubt: String {
    let kinds = assessment.doubts.map(\.kind.rawValue)
    guard kinds.isEmpty else { return ", but only in theory: the new design is \(Purchase.list(kinds))" }
    return PrefillCheck.warnings(of: [assessment]).contains(where: \.isShown) ? ", which may not last" : ""
  }
}
