import Findings
import Reporting
import Runs
import Scenarios
import SimEngine

/// One way in which a design can be worse than another, and that money does not cure.
struct Harm {
  let kind: Objection.Kind
  let metric: Metric
  /// The one of some designs that the others must match; `nil` where they only have to match the reference.
  var standard: ([Int]) -> Int? = { _ in nil }
  /// How a design is worse than a standard; `nil` within the tolerance or the noise.
  let excess: (_ design: Int, _ standard: Int) -> String?
}

extension ComparisonResults {
  /// The harms that these designs are checked for, the most serious first.
  ///
  /// - Parameter guardsViewers: `false` if the user has chosen the criterion, and so weighs quality and delays.
  func harms(guardsViewers: Bool) -> [Harm] {
    var harms = lostData + [unservedViewers]
    if variedPaths.contains(where: { $0.isEmpty || $0.hasPrefix("cluster") }) { harms.append(openOutage) }
    if guardsViewers || variesServices { harms.append(lostAtStart) }
    if guardsViewers { harms += undoneWork + [lostPlays, lowerQuality, rebuffering, lostInPlayback, missingLive] }
    return harms + [throttledViewers] + (comparesViewingHours ? [lostHours] : [])
  }

  /// In points of 100.
  var toleratedQualityLoss: Double {
    configurations[baseline].replications.first?.value(Metrics.unserved.toleratedQualityLoss)
      ?? ViewerSettings().toleratedQualityLoss
  }

  /// The design with the best mean of the first of some metrics that is known.
  func best(by metrics: [Metric], among designs: [Int]) -> Int? {
    let others = Set(configurations.indices).subtracting(designs)
    return metrics.lazy.compactMap { Ranking($0, of: self, excluding: others).subset?.ranked.first?.alternative }.first
  }

  /// A design without failures or live events lacks the metrics of their losses, and loses nothing.
  func harmValues(of metric: Metric) -> [[Double]] {
    let isOfEvents = Metrics.unserved.all.contains(metric) || metric == Metrics.liveAudience.mostMissing && !hasShadows
    return values(of: metric).map { $0.map { $0.isNaN && isOfEvents ? 0 : $0 } }
  }

  /// - Parameter leaders: the metrics that choose the standard; by default the metric itself.
  private func harm(
    _ kind: Objection.Kind, in metric: Metric, leaders: [Metric]? = nil,
    excess: @escaping (ViewerHarm.Pair) -> String?
  ) -> Harm {
    let values = harmValues(of: metric)
    return Harm(
      kind: kind, metric: metric, standard: { best(by: leaders ?? [metric], among: $0) },
      excess: { excess((values[$1], values[$0])) })
  }

  private static func percent(_ shares: [Double]) -> String {
    DisplayNumber.percent(Estimate(known: shares).mean, digits: 2)
  }

  // MARK: - Data and work

  /// The losses of stores whose settings are the same in all designs differ only by chance, so they do not count.
  private var lostData: [Harm] {
    let stores: [(keys: String, metric: Metric, words: String)] = [
      ("cluster", Metrics.cluster.lostWrites, "acknowledged writes lost"),
      ("services", Metrics.relational.lostCommits, "acknowledged commits lost"),
      ("services", Metrics.objectStore.objectsLost, "objects lost"),
    ]
    // Whole scenario files have an empty path.
    let paths = variedPaths
    return stores.filter { store in paths.contains { $0.isEmpty || $0.hasPrefix(store.keys) } }.map { store in
      harm(.data, in: store.metric, leaders: []) { counts in
        guard ViewerHarm.losesMoreData(counts) else { return nil }
        return "\(DisplayNumber.significant(Estimate(known: counts.other).mean)) \(store.words)"
      }
    }
  }

  /// The run has only the beginning of an outage that does not end, so that would look short.
  private var openOutage: Harm {
    harm(.work, in: Metrics.cluster.openOutage, leaders: []) { seconds in
      let isNew = seconds.other.contains { $0 > 0 } && !seconds.best.contains { $0 > 0 }
      return isNew ? "an outage that did not end" : nil
    }
  }

  /// Only finished work has a time, so a design that leaves work undone would look fast.
  private var undoneWork: [Harm] {
    let shown = variedParts.flatMap(\.others)
    let titles = Ranking(Metrics.ingest.published, of: self).means.filter(\.isFinite).max() ?? 0
    let ofTitles = [
      (Metrics.publication.missed, "more deadlines missed"), (Metrics.ingest.published, "fewer titles published"),
    ].filter { shown.contains($0.0) }.map { metric, words in
      harm(.work, in: metric) { counts in
        let rising: ViewerHarm.Pair = metric.better == .less ? counts : (counts.other, counts.best)
        return ViewerHarm.gap(in: rising, ofTitles: titles).map { "\(DisplayNumber.count($0)) \(words)" }
      }
    }
    let ofRequests = shown.filter { $0.name == Metrics.gatewayCalls.failedShare.name }.map { metric in
      let failures = harm(.work, in: metric) { shares in
        ViewerHarm.isHigher(shares, beyond: .failedShare) ? "\(Self.percent(shares.other)) of requests failed" : nil
      }
      // A design that turns viewers away has fewer requests that could fail.
      let viewers = lostAtStart
      return Harm(
        kind: .work, metric: metric, standard: failures.standard,
        excess: { design, standard in viewers.excess(standard, design) == nil ? failures.excess(design, standard) : nil
        })
    }
    return ofTitles + ofRequests
  }

  // MARK: - Viewers, who cost less when they get less

  private var unservedViewers: Harm {
    let periods = [
      (Metrics.unserved.shareInOutages, Tolerance.failedShare, "the demand in the outage"),
      (Metrics.unserved.share, .unservedInMonth, "the month's demand"),
    ]
    let harms = periods.map { metric, tolerance, period in
      harm(.viewers, in: metric) { shares in
        ViewerHarm.isHigher(shares, beyond: tolerance) ? "\(Self.percent(shares.other)) of \(period) unserved" : nil
      }
    }
    return Harm(
      kind: .viewers, metric: Metrics.unserved.share, standard: harms[1].standard,
      excess: { design, standard in harms.lazy.compactMap { $0.excess(design, standard) }.first })
  }

  /// A cache run has no video quality that would show this.
  private var throttledViewers: Harm {
    harm(.viewers, in: Metrics.unserved.throttledShare) { shares in
      guard ViewerHarm.isHigher(shares, beyond: .throttling) else { return nil }
      return "\(Self.percent(shares.other)) of the traffic throttled at the worst time"
    }
  }

  /// Only designs that differ in choices have the same audience, with the same wish to watch.
  private var comparesViewingHours: Bool {
    !ignoresViewingHours && !variedPaths.isEmpty
      && variedPaths.allSatisfy { !$0.isEmpty && ScenarioKey($0).role == .choice }
  }

  /// Viewers who leave save traffic and raise the means of those who stay, so no criterion may profit from that.
  private var lostHours: Harm {
    let metric = contains(Metrics.cacheRuns.cachesOnly) ? Metrics.usage.hours : Metrics.playback.hoursPlayed
    let hours = values(of: metric)
    let unserved = unservedViewers
    return Harm(
      kind: .viewers, metric: metric,
      excess: { design, standard in
        let players = configurations[standard].replications.reduce(0) {
          $0 + ($1.value(Metrics.arrivals.sessions) ?? 0) / max(1, $1.value(Metrics.viewerSample.rate) ?? 1)
        }
        guard unserved.excess(design, standard) == nil,
          let share = ViewerHarm.lostShare(ofHours: (hours[standard], hours[design]), sessions: players)
        else { return nil }
        return "\(DisplayNumber.percent(share, digits: 2)) fewer viewing hours"
      })
  }

  private var lostPlays: Harm {
    let sessions = Ranking(Metrics.arrivals.sessions, of: self).means[baseline]
    return harm(.viewers, in: Metrics.earlyPlays.lost) { ViewerHarm.reason(lostPlays: $0, of: sessions) }
  }

  /// Where the unchanged scenario was run, only that has to be matched, so that a better codec is not compulsory.
  private var lowerQuality: Harm {
    let quality = Metrics.playback.pictureQuality
    // With `--shadow` only the baseline has an opinion score, which does not make it the best.
    let leaders = own != nil ? [] : hasShadows ? [quality] : [Metrics.playback.opinion, quality]
    return harm(.viewers, in: quality, leaders: leaders) {
      ViewerHarm.reason(quality: $0, toleratedLoss: toleratedQualityLoss)
    }
  }

  private var rebuffering: Harm {
    harm(.viewers, in: Metrics.playback.rebufferRatio, leaders: [Metrics.playback.opinion]) {
      ViewerHarm.reason(rebuffering: $0)
    }
  }
}
