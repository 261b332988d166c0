package import CDNModel
package import Scenarios
import SimEngine
import ViewingData

/// What placement does in the first night after a run, or after the record if the demand is recorded.
///
/// Daily placement reads the plays and no cache, so its nights are simulated here without any requests.
package struct ComingNight {
  package enum Action: String { case add, keep, remove }

  package struct File {
    package let server: Int
    package let title: String
    package let rendition: String
    package let bytes: Int64
    package let action: Action
  }

  package let siteNames: [String]
  private let scenario: Scenario
  private let catalog: Catalog
  /// By site and server.
  private var before: [[PlacedTitles]] = []
  private var after: [[PlacedTitles]] = []

  /// `nil` if it was stopped.
  ///
  /// - Precondition: `run.hasPlacementPlan`.
  package init?(after run: Scenario, pattern: SegmentPattern, identity: RunIdentity, keepsGoing: () -> Bool)
    throws(PolicyFailure)
  {
    scenario = run.untilComingNight
    catalog = Catalog.shared(scenario: scenario, pattern: pattern, identity: identity)
    let world = WorldPlan(
      scenario: scenario, scale: PlatformScale(scenario: scenario), catalog: catalog, pattern: pattern,
      identity: identity)
    let (plan, end) = (try CachePlan(scenario, in: world), SimTime.zero + scenario.duration)
    let caches = try world.topology.sites.map { site throws(PolicyFailure) in try plan.edgeCache(site, parent: nil) }
    siteNames = world.topology.sites.map { world.topology.links[$0].name }
    func nextNight(_ cache: CacheContent) -> SimTime { cache.planner?.nextStep ?? .distantFuture }
    func placed(_ cache: CacheContent) -> [PlacedTitles] { cache.allServers.map { cache.servers.placed(on: $0) } }
    func passNight(_ cache: CacheContent) {
      if cache.planner != nil { cache.fill(before: nextNight(cache) + .day) }
      cache.fills.transfers = []
    }
    // Sites share their forecasts, so all take one night before any takes the next.
    while case let due = caches.filter({ nextNight($0) < end }), !due.isEmpty {
      guard keepsGoing() else { return nil }
      due.forEach(passNight)
    }
    // The oracle of a short run places once, on empty disks.
    before = caches.map { $0.planner == nil ? $0.allServers.map { _ in PlacedTitles() } : placed($0) }
    caches.forEach(passNight)
    after = caches.map(placed)
  }

  /// The files of a site, server by server; those to remove come first.
  package func files(ofSite site: Int) -> [File] {
    zip(before[site], after[site]).enumerated().flatMap { server, placed in
      let (old, new) = placed
      let actions: [(SegmentKey, Action)] =
        old.files.filter { !new.contains($0) }.map { ($0, .remove) }
        + new.files.map { ($0, old.contains($0) ? .keep : .add) }
      return actions.compactMap { file, action in
        name(ofTitle: file.title).map {
          File(
            server: server, title: $0, rendition: rendition(of: file),
            bytes: catalog.fileBytes(title: file.title, representation: file.representation), action: action)
        }
      }
    }
  }

  /// `nil` for a title that was made up beside those of the user.
  private func name(ofTitle title: Int) -> String? {
    let listed = scenario.catalog.listed
    if listed.isEmpty { return "\(title)" }
    let isPlayed = scenario.viewers.recording.map { title < $0.totals.byTitle.count && $0.totals.byTitle[title] > 0 }
    return title < listed.count && isPlayed != false ? listed[title].name : nil
  }

  private func rendition(of file: SegmentKey) -> String {
    let (encode, names) = (catalog.encode(ofTitle: file.title), scenario.catalog.renditionNames)
    if catalog.isAudio(file) {
      let language = encode.trackOfLanguage.firstIndex(of: file.representation - catalog.representationCount) ?? 0
      let videoNames = catalog.encodes.reduce(0) { max($0, $1.packagedRenditionCount) }
      return names.dropFirst(videoNames + language).first
        ?? scenario.catalog.audio.languages.dropFirst(language).first.map { "audio-\($0.name)" } ?? "audio"
    }
    let (codec, rung) = file.representation.quotientAndRemainder(dividingBy: catalog.renditionCount)
    let name = rung < names.count ? names[rung] : "\(Int64((encode.nominalRates[rung] / 1_000).rounded()))k"
    return codec == 0 ? name : "\(name)-\(catalog.codecNames[codec])"
  }
}

extension Scenario {
  /// Whether own sites are filled with titles once a day.
  package var hasPlacementPlan: Bool {
    kind == .platform && cdn.edge.ownsSites && cdn.edge.placesFiles && cdn.edge.forecasterKind != .periodic
  }

  /// The same placement with empty reactive caches; on recorded demand it ends with the record.
  fileprivate var untilComingNight: Scenario {
    var run = self
    if let record = RecordedPeriod(self) {
      if record.run.lowerBound >= record.lengthS {
        (run.start, run.viewers.record.skipDays, run.cdn.history, run.viewers.earlier) = (recordStart, 0, .zero, .zero)
      }
      let length = SimDuration.seconds(record.lengthS)
      run.viewers.record.length = length.nanoseconds
      run = run.cacheRun(measuring: length - run.recordOffset, after: .zero, events: .none)
      // No oracle knows the day after a record.
      run.cdn.edge.forecaster = "nightly"
    }
    (run.cdn.edge.cache.prefill, run.cdn.edge.content) = (.empty, [])
    return run.runsCachesOnly ? run.withoutOmissions : run
  }
}
