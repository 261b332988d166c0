import Advice
import Findings
import Reporting
import Runs
import ScenarioFiles

/// The figures of a run by topic, for the terminal and the page.
struct RunSummary {
  let figures: MetricSummary
  var backTest: RecordBackTest?
  var media: MediaDescription?
  /// The edge's cache policy, where the summary names it.
  var policy: String?

  /// The sessions and their peak; `nil` without viewers.
  var audience: String? {
    phrases([
      ("{} session{s}", Metrics.arrivals.sessions), ("at most {} at once", Metrics.viewers.concurrencyPeak),
      ("{} on the whole platform", Metrics.viewers.wholeConcurrencyPeak),
    ])
  }

  /// The main figures, about a line for each topic that the run has.
  var topics: [Fact] { topics(mostProviders: 5) }

  /// Those that a page does not show in another form.
  var topicsOfPage: [Fact] {
    var topic = ""
    return topics(mostProviders: .max).filter { fact in
      // A fact without a label continues the one before it.
      if !fact.label.isEmpty { topic = fact.label }
      return !["", "Viewers", "CDN", "Cost", RecordBackTest.label].contains(topic)
    }
  }

  private func topics(mostProviders: Int) -> [Fact] {
    let topics: [(String, String?)] = [
      ("Demand", figures.line(.demand)), ("Month", month), ("Viewers", playback), ("", losses),
      ("Live", figures.line(.live).map { "latency \($0)" }), ("Missing", missingViewers),
      ("Media", consumedMedia), ("CDN", delivery), (RecordBackTest.label, backTest?.fact.text),
      ("Placement", figures.line(.placement)),
      ("Steering", figures.line(.steering)), ("Hot set", figures.line(.hotTitles)),
    ]
    let vendors: [(String, String?)] = providers(atMost: mostProviders).enumerated().map {
      ($0 == 0 ? "Vendors" : "", $1)
    }
    let cluster = ClusterSummary(figures: figures).topics
    let rest: [(String, String?)] = [("Back end", backEnd)] + cluster + [("Ingest", ingest), ("Cost", cost)]
    return (topics + vendors + rest).compactMap { label, text in
      text.map { Fact(label, $0) }
    }
  }

  /// Every figure that a metric declares for the summary.
  var details: [Fact] {
    let investment = figures.mean(Metrics.investment.total).flatMap { $0 > 0 ? figures.currency.text($0) : nil }
    let perGB = figures.text(Metrics.investment.perGB).map { "; with its write-off, a GB costs \($0)" } ?? ""
    let lines: [(String, String?)] =
      SummaryLine.allCases.filter { $0 != .warning && $0 != .coldCache }.map { ($0.rawValue, figures.line($0)) } + [
        ("cost", BillText.month(figures)), ("cost parts", BillText.split(figures)),
        ("investment", investment.map { $0 + perGB }),
      ]
    return lines.compactMap { label, text in text.map { Fact(label, $0) } }
  }

  /// What could make the figures wrong, a short sentence each.
  var doubts: [String] {
    [BillText.doubts(figures), figures.line(.notModelled).map { "Not modelled: \($0)." }].compactMap(\.self)
  }

  /// The phrases whose metrics the run has, with `{}` replaced by the value.
  private func phrases(_ phrases: [(String, Metric)], separator: String = ", ") -> String? {
    let texts = phrases.compactMap { words, metric in figures.phrase(words, metric, hasSamplingError: false) }
    return texts.isEmpty ? nil : texts.joined(separator: separator)
  }

  /// A played run has the figures of its viewers instead, unless its peaks are those of an event that outlasts it.
  private var month: String? {
    let hasPlayedEvent = figures.mean(Metrics.monthlyCost.playedProviderPeak) != nil
    guard hasPlayedEvent || figures.mean(Metrics.cacheRuns.cachesOnly) != nil else { return nil }
    let usage = Metrics.usage
    let parts = [
      ("{} of traffic", usage.traffic), (" in {} viewing hours", usage.hours), ("; peak {}", usage.peakTraffic),
      (" and {} viewer{s}", usage.peakViewers),
    ].compactMap { words, metric in
      figures.mean(metric).map { MetricSummary.phrase(words, value: DisplayNumber.amount($0, metric.unit)) }
    }
    return parts.isEmpty ? nil : parts.joined()
  }

  private var playback: String? {
    let startup = phrases(
      [("median start-up {}", Metrics.startupDelays.median), ("(p95 {})", Metrics.startupDelays.late)], separator: " ")
    let playback = Metrics.playback
    let bitRate = media?.reportsPeakRates == true ? "{} (declared peak)" : "{}"
    let others = phrases([
      ("rebuffering {}", playback.rebufferRatio), (bitRate, playback.meanBitrate), ("MOS {}", playback.opinion),
    ])
    return others.map { [startup, $0].compactMap(\.self).joined(separator: ", ") }
  }

  /// What the players of a played run consumed.
  private var consumedMedia: String? {
    guard let media, figures.mean(Metrics.cacheRuns.cachesOnly) == nil, playback != nil else { return nil }
    let frames = Metrics.frames
    guard figures.mean(frames.sessions) ?? 0 > 0 else { return "\(media.text); no frame replay" }
    let replay = phrases([("frame replay of {} session{s}", frames.sessions), ("{} dropped", frames.dropRatio)])
    return [media.text, replay].compactMap(\.self).joined(separator: "; ")
  }

  private var losses: String? {
    guard playback != nil, let people = People(figures), people.lost + people.returned > 0 else { return nil }
    return "\(DisplayNumber.percent(people.neverPlayedShare, digits: 2)) exited before video start, "
      + "\(DisplayNumber.percent(people.leftShare, digits: 2)) during playback"
      + (people.returned > leastCount
        ? "; \(DisplayNumber.count(people.returned.rounded(toDigits: 3))) returned after giving up" : "")
  }

  /// Up to this count among sampled viewers, its 95 % interval includes zero.
  private var leastCount: Double {
    let weight = figures.mean(Metrics.viewerSample.rate) ?? 1
    return MetricSummary.studentOfSubsamples * MetricSummary.studentOfSubsamples * max(0, weight - 1)
  }

  /// The live viewers whom failures and full links kept away.
  private var missingViewers: String? {
    let metrics = Metrics.liveAudience
    guard figures.mean(metrics.mostMissing) ?? 0 > 0 else { return nil }
    return phrases([("up to {} live viewers at once", metrics.mostMissing), ("{} viewing hours", metrics.missingHours)])
  }

  private var delivery: String? {
    // The peak is a five-minute mean, so it would contradict the limit of a link that was full for less.
    let wasFull = figures.mean(Metrics.edgeLinks.fullTime) ?? 0 > 0 || figures.mean(Metrics.edgeLinks.peakUse) ?? 0 > 1
    let hasEdge = figures.mean(Metrics.edge.byteHitRatio) != nil
    return phrases(
      [
        hasEdge
          ? (
            "byte hit ratio {}" + (policy.map { " with \($0)" } ?? ""), Metrics.edge.byteHitRatio
          )
          : ("byte hit ratio {} at the shield", Metrics.shield.byteHitRatio)
      ]
        + (wasFull ? [] : [("edge links at most {} full", Metrics.edgeLinks.peakUse)])
        + [("origin at most {}", Metrics.origin.peakTraffic)], separator: "; ")
  }

  /// A line for each provider that has carried or cost anything.
  private func providers(atMost mostProviders: Int) -> [String] {
    let metrics = Metrics.providers
    func isUsed(_ name: String) -> Bool {
      [metrics.bytes, Metrics.providerBills.monthlyBill].contains { figures.mean($0, entity: name) ?? 0 > 0 }
    }
    guard isUsed("all") else { return [] }
    let lines = figures.parts(metrics.concurrencyPeak).map(\.entity).filter(isUsed).map { name in
      let isShort = figures.mean(metrics.peakUse, entity: name) ?? 0 > 1
      var phrases = [
        ("at most {} viewer{s}", metrics.concurrencyPeak), ("peak {}", metrics.peakTraffic),
        ((isShort ? "demand " : "") + "{} of its capacity", metrics.peakUse),
        ("{} a month", Metrics.providerBills.monthlyBill),
      ]
      let unused = Metrics.providerBills.unusedCommitment
      if figures.mean(unused, entity: name) ?? 0 > 0 { phrases.append(("{} of it unused commitment", unused)) }
      return "\(name): "
        + phrases.compactMap { words, metric in
          figures.text(metric, entity: name).map { MetricSummary.phrase(words, value: $0) }
        }
        .joined(separator: ", ")
    }
    // Results of earlier releases do not count the viewers of each.
    guard !lines.isEmpty else { return [figures.line(.overflow)].compactMap(\.self) }
    guard lines.count > mostProviders else { return lines }
    return lines.prefix(mostProviders - 1) + ["and \(lines.count - mostProviders + 1) more in summary.csv"]
  }

  /// The start of a session as viewers see it, and any data that was lost.
  private var backEnd: String? {
    let services = Metrics.serviceUse
    let wait = phrases([("mean wait {}", services.wait)])
    let failed = figures.failedStartShare.flatMap {
      $0 > 0 ? "\(DisplayNumber.percent($0)) of start attempts failed" : nil
    }
    let lost = figures.mean(services.lostViewers) == nil ? services.lost : services.lostViewers
    // Live viewers try again.
    let areLost = figures.mean(Metrics.liveAudience.mostMissing) ?? 0 == 0
    let troubles = [
      ("{} viewer{s} \(areLost ? "lost" : "turned away")", lost),
      ("{} acknowledged commit{s} lost", Metrics.relational.lostCommits),
      ("{} object{s} lost", Metrics.objectStore.objectsLost),
      ("{} unsaved position{s}", Metrics.viewers.failedOffsetWrites),
      ("a circuit breaker refused {} request{s}", Metrics.gatewayCalls.refusedByBreaker),
    ].filter { figures.mean($0.1) ?? 0 > 0 }
    let parts = [failed, phrases(troubles), wait].compactMap(\.self)
    return parts.isEmpty ? nil : parts.joined(separator: ", ")
  }

  private var ingest: String? {
    let troubles = [
      ("{} failed", Metrics.ingest.failed), ("{} deadline{s} missed", Metrics.publication.missed),
      ("{} play{s} lost to late publication", Metrics.earlyPlays.lost),
    ]
    return phrases(
      [("{} title{s} published", Metrics.ingest.published), ("p95 {} after upload", Metrics.publication.publishLate)]
        + troubles.filter { figures.mean($0.1) ?? 0 > 0 })
  }

  private var cost: String? {
    let isPart = figures.mean(Metrics.monthlyCost.simulatedShare) ?? 1 < 0.9999
    return phrases([("{} a month" + (isPart ? " for the whole platform" : ""), Metrics.monthlyCost.total)]).map {
      $0 + BillText.prices(figures) + (BillText.split(figures, limit: 3).map { ": \($0)" } ?? "")
        + (BillText.playedEvent(figures).map { "; \($0)" } ?? "")
    }
  }
}
