import Findings
import PageLayout
import Reporting
import Runs
import TextFormats

extension DifferenceAnswer {
  private static let mostWords = 40

  /// What is overloaded or lost, what else viewers notice, and then the money.
  ///
  /// The first sentence has all that players notice, if necessary without figures. What else does not fit follows in a second.
  package var sentence: String {
    let subject = isSubjectTooLong ? "the changes below" : subject
    let noticesChange = !noticed(in: played).isEmpty || !doubtfulChanges.isEmpty
    let least = noticesChange ? effects(hasFigures: true).count : leastItems
    let hasFigures = !noticesChange || Self.fits(first(subject, items(hasFigures: true).prefix(least)))
    let items = items(hasFigures: hasFigures)
    if noticesChange, !Self.fits(first(subject, items.prefix(least))) { return brief(subject, items, effects: least) }
    let count = (least...items.count).last { Self.fits(first(subject, items.prefix($0))) } ?? least
    return first(subject, items.prefix(count)) + second(Array(items.dropFirst(count)))
  }

  /// A first sentence with only the overload and what players notice, and a second with the amounts.
  private func brief(_ subject: String, _ items: [String], effects: Int) -> String {
    let amounts =
      losses.dropFirst() + changes.filter { $0.metric == Metrics.unserved.throttledShare }.map(direction)
    let noticed = items.prefix(effects).filter { !amounts.contains($0) }
    let need = overloaded.prefix(1).map { "at the peak \($0.load.name) needs \($0.load.need)\(otherOverloads)" }
    let rest = need + amounts + items.dropFirst(effects)
    return first(subject, noticed[...], hasNeed: false) + second(rest)
  }

  private func second(_ items: [String]) -> String { items.isEmpty ? "" : " \(Purchase.list(items).capitalisedFirst)." }

  /// Whether the words for the change leave no room for the overload and the viewers who give up.
  var isSubjectTooLong: Bool { !Self.fits(first(subject, items(hasFigures: true).prefix(leastItems))) }

  private var leastItems: Int { min(items(hasFigures: true).count, overload == nil || loss != nil ? 1 : 0) }

  private static func fits(_ sentence: String) -> Bool { sentence.split(separator: " ").count <= mostWords }

  private func first(_ subject: String, _ items: ArraySlice<String>, hasNeed: Bool = true) -> String {
    let need = overloaded.first.map { hasNeed ? ": it needs \($0.load.need)\(otherOverloads)" : "" } ?? ""
    let clauses = [overload.map { $0 + need }, items.isEmpty ? nil : Purchase.list(Array(items))]
    return "With \(subject), \(clauses.compactMap(\.self).joined(separator: "; "))."
  }

  private func effects(hasFigures: Bool) -> [String] {
    var effects = losses + gain + namedChanges.map(hasFigures ? words : direction) + otherChanges + doubtfulChanges
    if effects.isEmpty, overload == nil, assessment.harms.isEmpty, let played, played.extent.hasLikeAudiences,
      played.extent.hasWholeChange, played.extent.growthOnDemand > 0
    {
      effects = ["viewers see no difference" + (periods.count == 1 ? played.scope : "")]
    }
    if let played, played.sharesFailure, loss == nil, played.keptViewers == nil, !played.changes.isEmpty {
      effects.insert("about as many viewers give up in the failure", at: 0)
    }
    return effects
  }

  private func items(hasFigures: Bool) -> [String] {
    var effects = effects(hasFigures: hasFigures)
    if played == nil, playCommand != nil { effects.append("the effect on viewers is not known yet") }
    if omitsBill, doubt.isEmpty, !effects.isEmpty || overload != nil { return effects }
    return effects + [month.priceSheet.clause + doubt]
  }

  /// The harms of the month that the sentence has.
  var namedHarms: [Metric] { [Metrics.unserved.share] + namedChanges.map(\.metric) }

  private var overload: String? {
    guard let (load, isWorse) = overloaded.first else {
      return month.today.loads.first(where: \.isOverloaded).map { "\($0.name) is no longer overloaded" }
    }
    let length = namedOverload.map { " for \(DisplayNumber.duration($0.seconds))" } ?? ""
    return "\(load.name) is \(isWorse ? "" : "still ")overloaded\(length)"
  }

  private var otherOverloads: String { overloaded.count > 1 ? " (one of \(overloaded.count) overloads)" : "" }

  private var losses: [String] {
    var losses: [String] = []
    if addedViewersInAll == 0 {
      losses.append("about as many viewers give up, but at other times")
    } else if let added = addedViewersInAll ?? loss?.gaveUp, added > 0 {
      let count = ViewerLoss.count(added)
      losses.append("about \(count) \(count == "1" ? "viewer gives" : "viewers give") up\(scopeOfLosses)")
    }
    if assessment.isHarmed(in: Metrics.unserved.share) {
      let hours = month.unserved.text(month.unserved.changed)
      let amount = ["0": "less than 1 viewing hour is", "1": "1 viewing hour is"][hours]
      losses.append("\(amount ?? "\(hours) viewing hours are") not served")
    }
    return losses
  }

  private var gain: [String] {
    guard let kept = addedViewersInAll.map(-) ?? played?.keptViewers, kept > 0 else { return [] }
    let count = ViewerLoss.count(kept)
    return ["about \(count) fewer \(count == "1" ? "viewer gives" : "viewers give") up\(scopeOfLosses)"]
  }

  private var scopeOfLosses: String { addedViewersInAll == nil ? played?.scope ?? "" : " in all" }

  /// All that viewers notice in the month and in the main played period, the largest change first.
  private var changes: [ViewerChange] { (assessment.pictureHarms + noticed(in: played)).sorted { $0.size > $1.size } }

  private func noticed(in played: Outcome?) -> [ViewerChange] {
    // Where viewers are lost, the means of those who stay can improve; their latency does not.
    let hasLosses = !losses.isEmpty || overloadsLink
    return (played?.changes ?? []).filter { change in
      // A lower bit rate is the cause of a lower video quality, and no further harm.
      let isCause =
        change.metric == Metrics.playback.meanBitrate && assessment.isHarmed(in: Metrics.playback.pictureQuality)
      return !isCause && (change.isWorse || !hasLosses || change.metric == Metrics.live.median)
    }
  }

  /// Those that get figures: the largest change, and the largest loss if that change is a gain.
  private var namedChanges: [ViewerChange] {
    changes.prefix(1).filter { !$0.isWorse } + changes.filter(\.isWorse).prefix(1)
  }

  /// The direction of each smaller change, and of those that only another played period has.
  private var otherChanges: [String] {
    let (changes, named) = (changes, namedChanges.map(\.metric))
    let smaller = changes.filter { !named.contains($0.metric) }.map(direction)
    var known = changes
    var elsewhere: [String] = []
    for period in periods.dropFirst() {
      let new = noticed(in: period).filter { other in
        !known.contains { $0.metric == other.metric && $0.isWorse == other.isWorse }
      }
      known += new
      elsewhere += new.map { direction(of: $0) + (period.scope.isEmpty ? " from \(period.extent.time)" : period.scope) }
    }
    return smaller + elsewhere
  }

  /// Changes that alone would mislead: gains beside a loss or an overload, and a bit rate that moves against the picture.
  private var doubtfulChanges: [String] {
    let noticed = noticed(in: played).map(\.metric)
    let gains = (played?.changes ?? []).filter { !$0.isWorse && !noticed.contains($0.metric) }
    let phrases = gains.map { direction(of: $0) + (mayComeFromLosses($0) ? " for those who stay" : "") }
    guard let bitRate = played?.bitRateAgainstPicture else { return phrases }
    let isExplained = !bitRate.isWorse && assessment.isHarmed(in: Metrics.playback.pictureQuality)
    let picture = isExplained ? "" : " while video quality \(bitRate.isWorse ? "rises" : "falls")"
    return phrases + [direction(of: bitRate) + picture]
  }

  /// A few viewers can dominate a mean wait, but their leaving raises the mean bit rate by their share at most.
  private func mayComeFromLosses(_ gain: ViewerChange) -> Bool {
    guard gain.metric == Metrics.playback.meanBitrate, !assessment.isHarmed(in: Metrics.unserved.share), let loss
    else { return !losses.isEmpty }
    return gain.design * (1 - loss.share) <= gain.today
  }

  private func direction(of change: ViewerChange) -> String { "\(change.words) \(change.verb)" }

  private func words(for change: ViewerChange) -> String {
    let text = month.row(change.words, change.metric).text
    let statistic = ViewerChange.statistic(of: change.metric)
    return "\(statistic)\(direction(of: change)) from \(text(change.today)) to \(text(change.design))"
  }

  /// Follows the money.
  private var doubt: String {
    let kinds = assessment.doubts.map(\.kind.rawValue)
    return kinds.isEmpty ? "" : ", but only in theory: the new design is \(Purchase.list(kinds))"
  }
}
