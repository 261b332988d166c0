import PlatformCore
import Scenarios
import SimEngine
import Synchronization

// The rows of summary.csv and timeseries.csv: what Metrics declares, for the whole platform and for its parts.

extension PlatformResults {
  /// Every summary value, the platform first, then the sites.
  public var summary: [MetricRow] {
    if let known = knownSummary.withLock({ $0 }) { return known }
    let rows = makeSummary()
    knownSummary.withLock { $0 = rows }
    return rows
  }

  private func makeSummary() -> [MetricRow] {
    guard !sites.isEmpty else { return engineRows + components.flatMap(\.summary) }
    return isCachesOnly ? cacheRunSummary : playedSummary
  }

  private var playedSummary: [MetricRow] {
    let whole = self.whole
    let total = whole.totals
    var edge = whole
    edge.totals = observed.total
    var rows = Metrics.arrivals.rows(of: total.playback, in: .summary)
    rows += Metrics.viewers.rows(of: whole, in: .summary) + peopleRows
    if hasServices { rows += BackEndScale(scale).scaled(Metrics.serviceUse.rows(of: whole, in: .summary)) }
    rows += startupRows(total, in: .eachSummary)
    rows += Metrics.startupDelays.rows(of: whole, in: .summary)
    rows += Metrics.playback.rows(of: total.playback, in: .summary) + Metrics.player.rows(of: whole, in: .summary)
    rows += liveRows(observed, found: liveFindings, in: .summary) + liveAudienceRows(of: [observed], in: .summary)
    for (name, channel) in zip(channelNames, liveFindings?.channels ?? []) {
      rows += Metrics.live.rows(of: LiveSpan(channel), entity: name, in: .eachSummary)
    }
    rows += Metrics.forecasts.rows(of: whole.hitForecast, entity: "hits", in: .eachSummary)
    rows += Metrics.forecasts.rows(of: whole.missForecast, entity: "misses", in: .eachSummary)
    rows += deviceRows + playerRows(seconds: whole.seconds) + codecRows + frameRows
    rows += Metrics.edge.rows(of: edge, in: .summary) + Metrics.outages.rows(of: whole, in: .summary)
    rows += linkRows(edge) + engineRows + viewerSampleRows + recordRows
    for site in ownSites {
      var span = span(of: site)
      span.concurrencyPeak = played[site].snapshots[((grid.measured.start ?? -1) + 1)...].reduce(0) {
        max($0, $1.activePeak)
      }
      addRows(of: span, at: site, in: .eachSummary, to: &rows)
    }
    rows += billRows
    if let store = origin?.objectStore { rows += Metrics.objectStore.rows(of: store, in: .summary) }
    return rows + componentRows + shortcutRows
  }

  /// The time series: one value a window and metric, warm-up included, by time.
  public var timeseries: [MetricRow] {
    var rows = (isCachesOnly ? cacheRunSeries : playedSeries) + liveAudienceRows(of: seriesWindows, in: .series)
    if let digits = scenario.output.digits(forRows: rows.count) { rows.round(toDigits: digits) }
    return rows.inTimeOrder
  }

  private var playedSeries: [MetricRow] {
    var rows: [MetricRow] = []
    for window in windows where window.seconds > 0 && !sites.isEmpty {
      var whole = siteSpan(window.everyone, seconds: window.seconds)
      whole.positions = positions(in: window)
      let edge = siteSpan(window.total, seconds: window.seconds)
      let origin = OriginSpan(window.origin, seconds: window.seconds)
      let at = window.to
      rows += Metrics.viewers.rows(of: whole, in: .series, at: at)
      rows += Metrics.startupDelays.rows(of: whole, in: .series, at: at)
      rows += Metrics.playback.rows(of: window.everyone.playback, in: .series, at: at)
      rows += liveRows(window, in: .series, at: at)
      rows += Metrics.edge.rows(of: edge, in: .series, at: at) + Metrics.origin.rows(of: origin, in: .series, at: at)
      rows += Metrics.edgeLinks.rows(of: edge, in: .series, at: at) + sharedLinkRows(window) + backhaulRows(window)
      rows += providerRows(window)
      rows += Metrics.originLink.rows(of: origin, in: .series, at: at)
      if hasServices { rows += Metrics.serviceUse.rows(of: whole, in: .series, at: at) }
      rows += startupRows(window.everyone, in: .eachSeries, at: at)
      window.forEachSpan(ofSites: ownSites) { site, span in
        addRows(of: span, at: site, in: .eachSeries, time: at, to: &rows)
      }
    }
    return rows + components.flatMap(\.timeseries) + (regional?.linkSeries(includesWarmup: true) ?? [])
  }

  /// Tables of single components, in the order of the partitions.
  package func componentTables(jobs: Int = 1) -> [ComponentTable] {
    Array(
      [
        siteTables, audienceTables, incidentTables(jobs: jobs), frameTables, components.flatMap(\.tables),
        subsampleTables,
        popularityTables, billTables,
      ].joined())
  }

  // MARK: - Parts

  var engineRows: [MetricRow] {
    let extent = RunExtent(
      events: events, sites: sites.isEmpty ? nil : scale.keptSites, keptShare: scale.keptShare, ahead: ahead,
      beganAgain: beganAgain, isKeptExact: isKeptExact, isShadow: purpose.isShadow, hasOracle: hasOracle,
      backEndScale: hasServices || scenario.hasBackEnd && scenario.runsFast ? BackEndScale(scale).viewers : nil)
    return Metrics.engine.rows(of: extent, in: .summary, isCacheRun: isCachesOnly)
  }

  /// The origin and all links.
  func linkRows(_ edge: SiteSpan) -> [MetricRow] {
    let origin = originSpan
    return Metrics.origin.rows(of: origin, in: .summary, isCacheRun: isCachesOnly)
      + Metrics.edgeLinks.rows(of: edge, in: .summary) + sharedLinkRows + backhaulRows
      + Metrics.originLink.rows(of: origin, in: .summary)
  }

  var recordRows: [MetricRow] { RecordUse(scenario).map { Metrics.record.rows(of: $0, in: .summary) } ?? [] }

  /// Costs and capacity.
  var billRows: [MetricRow] {
    let bill = bill
    let totals = hasBill ? billing.totalRows(bill) : []
    return Array(
      [
        totals, hotTitleRows(bill), providerRows(bill), hardwareRows, normalPeakRows, overloadRows,
        diversionRows, objectionRows, isComplete ? usageRows : [],
      ]
      .joined().map { $0.inCurrency(scenario.cdn.prices.currency) })
  }

  /// The middle tiers, the back end and cold caches.
  var componentRows: [MetricRow] {
    components.flatMap(\.summary)
      + (isComplete ? lives.warningRows(billedGrowth: month.ordinary.cacheGrowth) : [])
      + (isComplete ? serverRows + placementRows : [])
  }

  /// Viewers of live channels, where there are any.
  private func liveRows(
    _ window: ObservedWindow, found: LiveFindings? = nil, in table: MetricTables, at time: SimTime? = nil
  ) -> [MetricRow] {
    guard liveFindings != nil else { return [] }
    let span = LiveSpan(sites: window.everyone.live, origin: window.origin, found: found ?? LiveFindings())
    return Metrics.live.rows(of: span, in: table, at: time)
  }

  /// One site, in a table of all.
  private func addRows(
    of span: SiteSpan, at site: Int, in table: MetricTables, time: SimTime? = nil, to rows: inout [MetricRow]
  ) {
    let name = siteNames[site]
    Metrics.viewers.addRows(of: span, entity: name, in: table, at: time, to: &rows)
    Metrics.playback.addRows(of: span.totals.playback, entity: name, in: table, at: time, to: &rows)
    Metrics.edge.addRows(of: span, entity: name, in: table, at: time, to: &rows)
    Metrics.edgeLinks.addRows(of: span, entity: name, in: table, at: time, to: &rows)
  }

  private func startupRows(
    _ totals: SiteCounters, in table: MetricTables, at time: SimTime? = nil
  ) -> [MetricRow] {
    startupParts.flatMap {
      Metrics.startupParts.rows(of: StartupPartSpan(totals, $0), entity: $0.name, in: table, at: time)
    }
  }

  /// What the viewers with each class of devices got; nothing where there is one class.
  private var deviceRows: [MetricRow] {
    var rows: [MetricRow] = []
    if deviceNames.count > 1 {
      for (device, playback) in zip(deviceNames, observed.everyone.devices) {
        rows += Metrics.arrivals.rows(of: playback, entity: "device-\(device)", in: .devices)
        rows += Metrics.playback.rows(of: playback, entity: "device-\(device)", in: .devices)
      }
    }
    return rows
  }

  /// The bytes of each codec, where there are several.
  var codecRows: [MetricRow] {
    zip(codecNames.count > 1 ? codecNames : [], observed.total.codecBytes).flatMap { codec, bytes in
      Metrics.codecs.rows(of: bytes, entity: "codec-\(codec)", in: .eachSummary)
    }
  }

  // MARK: - What metrics are computed from

  func siteSpan(_ totals: SiteCounters, seconds: Double) -> SiteSpan {
    var span = SiteSpan(totals, seconds: seconds)
    span.placesFiles = placesFiles
    span.hasLink = !ownSites.isEmpty
    span.requestsPerAudioObject = requestsPerAudioObject
    span.storesPositions = scenario.hasBackEnd
    span.hasReturns = scenario.viewers.patience.returnShare > 0
    return span
  }

  /// The traffic and the caches of the own sites over the observed time.
  var edgeSpan: SiteSpan {
    var span = siteSpan(observed.total, seconds: observed.seconds)
    span.link = linkUse(of: Array(topology.sites)) { $0.highestLinkUse }
    span.core.add(observed.sites.reduce(0) { max($0, coreUse($1)) }, seconds: observed.seconds)
    span.serverImbalance = serverImbalance
    return span
  }

  /// All viewers over the observed time, wherever they were.
  private var whole: SiteSpan {
    var span = edgeSpan
    span.totals = observed.everyone
    span.positions = positions(in: observed)
    let places = played.map(\.snapshots)
    // Before the first window there were those whom the run began with.
    span.earlierSessions =
      Int(observed.everyone.alreadyThere)
      + (grid.measured.start.map { start in places.reduce(0) { $0 + $1[start].active } } ?? 0)
    for (start, end) in grid.steps {
      // Everybody is counted at the end of a window, as the peaks of the sites need not come together; but never were there
      // fewer at some moment than on average.
      let sessionNs = places.reduce(0) { sum, seen in
        sum + seen[end].totals.sessionNs - (start.map { seen[$0].totals.sessionNs } ?? 0)
      }
      let mean = sessionNs / Double(max(1, (places[0][end].at - (start.map { places[0][$0].at } ?? .zero)).nanoseconds))
      span.concurrencyPeak = max(
        span.concurrencyPeak, places.reduce(0) { $0 + $1[end].active }, Int((mean - 1e-6).rounded(.up)))
    }
    // Shares of sites in a table add up to 1 but for rounding.
    if scale.keptShare < 0.9999, isLikeTheRest {
      span.wholeConcurrencyPeak = Double(span.concurrencyPeak) / scale.keptShare
    }
    span.startupDelays = startupDelays
    span.downloadTimes = downloadTimes
    span.firstByteTimes = firstByteTimes
    return span
  }

  /// One site over the observed time.
  func span(of site: Int) -> SiteSpan {
    var span = siteSpan(observed.sites[site], seconds: observed.seconds)
    span.link = linkUse(of: [site]) { $0.linkUse(ofSite: site) }
    span.core.add(coreUse(observed.sites[site]), seconds: observed.seconds)
    return span
  }

  /// Share of the observed time that forecasts took a site's core.
  ///
  /// Windows would tell less: forecasts come in bursts.
  private func coreUse(_ site: SiteCounters) -> Double { Double(site.fills.forecastNs) * 1e-9 / observed.seconds }

  /// The origin over the observed time.
  private var originSpan: OriginSpan {
    var span = OriginSpan(observed.origin, seconds: observed.seconds)
    span.link = linkUse(of: [topology.origin]) { $0.origin.link.linkUse }
    span.peakGbps = peakPeriods.peak(.sent, of: [topology.origin]) / 1e9
    return span
  }
}
