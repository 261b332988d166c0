package import CDNModel
package import Scenarios
import SimEngine
import TextFormats
import ViewingData

/// What placement does in the first night after a run, or after the record if the demand is recorded.
///
/// Daily placement reads the plays and no cache, so its nights are simulated here without any requests.
package struct ComingNight {
  package enum Action: String { case add, keep, remove }

  package struct File {
    package var server = 0
    package var title = ""
    package var rendition = ""
    /// The prefix of the paths of its segments; empty if it is not known.
    package var path = ""
    package var bytes: Int64 = 0
    package var action = Action.add

    package init() {}

    /// What two fits have in common, which may name the title differently.
    fileprivate var identity: [String] { path.isEmpty ? [title, rendition] : [path] }
  }

  package let siteNames: [String]
  private let scenario: Scenario
  private let catalog: Catalog
  private let listed: ListedFiles
  /// By site and server.
  private var before: [[PlacedTitles]] = []
  private var after: [[PlacedTitles]] = []
  /// By site, what the real disks hold; `nil` if they are taken to hold what the simulated nights have left.
  private var held: [[File]]?

  /// `nil` if it was stopped.
  ///
  /// - Parameter disks: returns the files that the sites with some names hold, if that is known.
  /// - Precondition: `run.hasPlacementPlan`.
  @_optimize(none)
  package init?(
    after run: Scenario, pattern: SegmentPattern, identity: RunIdentity, disks: ([String]) -> [[File]]?,
    keepsGoing: () -> Bool
  )
    throws(PolicyFailure)
  {
    scenario = run.untilComingNight
    catalog = Catalog.shared(scenario: scenario, pattern: pattern, identity: identity)
    listed = ListedFiles(titles: scenario.catalog.listed, catalog: catalog)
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
    held = disks(siteNames)
    resume(caches)
    caches.forEach(passNight)
    after = caches.map(placed)
  }

  /// Gives the caches what the real disks hold; an empty site starts with all that the simulated nights have chosen.
  private func resume(_ caches: [CacheContent]) {
    guard let held, !held.joined().isEmpty else { return }
    var keys: [[String]: SegmentKey] = [:]
    for title in scenario.catalog.listed.indices {
      for representation in 0..<catalog.fileCount {
        let key = SegmentKey.wholeFile(title: title, representation: representation)
        guard listed.mayExist(key), let file = file(key, on: 0) else { continue }
        for name in [file.identity, [file.title, file.rendition]] where keys[name] == nil { keys[name] = key }
      }
    }
    for (cache, files) in zip(caches, held) where !files.isEmpty {
      guard var planner = cache.planner as? DailyPlacement else { continue }
      for server in cache.allServers {
        planner.resume(
          from: files.filter { $0.server == server }.compactMap { keys[$0.identity] }, on: server, of: cache)
      }
      cache.planner = planner
    }
  }

  /// The files of a site, server by server; those to remove come first.
  package func files(ofSite site: Int) -> [File] {
    func files(_ servers: [PlacedTitles]) -> [File] {
      servers.enumerated().flatMap { server, placed in
        placed.files.compactMap { key -> File? in
          var sized = file(key, on: server)
          sized?.bytes = catalog.fileBytes(title: key.title, representation: key.representation)
          return sized
        }
      }
    }
    var old = held?[site] ?? files(before[site])
    var new = files(after[site])
    let places = Dictionary(grouping: old.indices) { old[$0].identity }
    for index in old.indices { old[index].action = .remove }
    for (index, file) in new.enumerated() {
      // The plans of earlier releases have no paths.
      for same in places[file.identity] ?? places[[file.title, file.rendition]] ?? []
      where old[same].server == file.server {
        old[same].action = .keep
        new[index].action = .keep
      }
    }
    return (old.filter { $0.action == .remove } + new).sortedOutOfLine { $0.server < $1.server }
  }

  /// A file without its size.
  private func file(_ key: SegmentKey, on server: Int) -> File? {
    guard let title = name(ofTitle: key.title) else { return nil }
    let logged = catalog.isAudio(key) || key.representation < catalog.renditionCount ? listed[key] : nil
    var file = File()
    file.server = server
    file.title = title
    file.rendition = logged?.rendition ?? rendition(of: key)
    file.path = logged?.path ?? ""
    return file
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
      let language = listed.language(of: file)
      return names.dropFirst(listed.videoCount + language).first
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
