package import CDNModel
package import Scenarios
import SimEngine

/// The catalog's files in order of their worth to an edge site, computed once for all sites.
///
/// The forecast is the scenario's own demand: how often each title will be requested, times the share of the viewers
/// whose access carries each rendition best. Files are ranked by the bytes that a byte of disk is expected to serve. A
/// reactive cache is prefilled with the same files, so that comparisons start from equally warm caches.
package struct FileRanking {
  package let candidates: [PlacementCandidate]
  /// Their indices, the most worthwhile first.
  package let order: [Int]
  let catalog: Catalog
  /// Share of a title's viewers who want each candidate.
  private let shares: [Double]
  /// The ranking by what was known at the last fill, where popularity has changed since; at most one.
  private var atLastFill: [FileRanking] = []

  private init(_ candidates: [PlacementCandidate], shares: [Double], catalog: Catalog) {
    self.candidates = candidates
    self.shares = shares
    self.catalog = catalog
    order = PlacedTitles.order(candidates)
  }

  /// No files, for caches that start empty.
  init(emptyFor catalog: Catalog) { self.init([], shares: [], catalog: catalog) }

  /// The same files for other expectations: sessions by title.
  func candidates(sessions: (Int) -> Double) -> [PlacementCandidate] {
    zip(candidates, shares).map { known, share in
      var candidate = known
      candidate.expectedBytesServed = sessions(known.file.title) * share * Double(known.storedBytes)
      return candidate
    }
  }

  /// The same placement if nobody asks for some titles.
  func keeping(_ isWanted: (_ title: Int) -> Bool) -> FileRanking { weighted { isWanted($0) ? 1 : 0 } }

  /// The same placement with a factor on the requests for each title.
  func weighted(by factor: (_ title: Int) -> Double) -> FileRanking {
    var wanted = candidates
    for index in wanted.indices { wanted[index].expectedBytesServed *= factor(wanted[index].file.title) }
    var ranking = FileRanking(wanted, shares: shares, catalog: catalog)
    ranking.atLastFill = atLastFill.map { $0.weighted(by: factor) }
    return ranking
  }

  /// The placement that other expectations lead to.
  func foretold(sessions: (Int) -> Double) -> FileRanking {
    FileRanking(candidates(sessions: sessions), shares: shares, catalog: catalog)
  }

  /// - Parameters:
  ///   - demand: that of a site.
  ///   - audience: its viewers; all together where none are given.
  package init(scenario: Scenario, catalog: Catalog, demand: ArrivalRates, audience: RegionalAudience? = nil) {
    self.init(scenario: scenario, catalog: catalog, demand: demand, audience: audience, uses: nil)
  }

  /// - Parameter uses: how much each file of a title is used; if `nil`, viewers take the best one that their access carries.
  init(scenario: Scenario, catalog: Catalog, demand: ArrivalRates, audience: RegionalAudience? = nil, uses: FileUses?) {
    var regional = scenario
    regional.viewers = audience?.viewers ?? scenario.viewers
    let viewerShares = Self.viewerShares(regional, catalog: catalog)
    let episodes = EpisodeChains(scenario.viewers, catalog)
    let first = audience?.popularity ?? catalog.popularity.weights
    let popularity = episodes?.sessions(first: first) ?? first
    let endS = scenario.duration.seconds
    let regular = demand.regular.expectedArrivals(until: endS)
    let premiere = demand.premiere?.expectedArrivals(until: endS) ?? 0
    let ownPremiere = demand.ownPremiere?.expectedArrivals(until: endS) ?? 0
    let weightSum = popularity.reduce(0, +)
    var candidates: [PlacementCandidate] = []
    var wanted: [Double] = []
    candidates.reserveCapacity(catalog.titleCount * catalog.fileCount)
    for title in 0..<catalog.titleCount {
      let sessions =
        if title >= catalog.firstLiveTitle {
          // Live segments lie in memory.
          0.0
        } else if title == catalog.premiereTitle {
          premiere
        } else if catalog.isPremiere(title) {
          // Without a region to look at, each is as likely.
          audience == nil
            ? ownPremiere / Double(scenario.ownPremieres.count) : title == audience?.ownPremiere ? ownPremiere : 0
        } else {
          regular * popularity[title] / max(weightSum, .leastNonzeroMagnitude)
        }
      let shares = uses?.shares(ofTitle: title) ?? viewerShares.shares(ofTitle: title)
      for representation in catalog.files(ofTitle: title) {
        let bytes = catalog.fileBytes(title: title, representation: representation)
        candidates.append(
          PlacementCandidate(
            title: title, representation: representation,
            expectedBytesServed: sessions * shares[representation] * Double(bytes), storedBytes: bytes))
        wanted.append(shares[representation])
      }
    }
    self.init(candidates, shares: wanted, catalog: catalog)
    guard !catalog.popularity.isFixed else { return }
    var known = catalog.popularity.weights(at: scenario.lastFillTime, announcedFor: scenario.duration)
    for (title, isForeign) in (audience?.isForeign ?? []).enumerated() where isForeign { known[title] = 0 }
    known = episodes?.sessions(first: known) ?? known
    let scale = regular / max(known.reduce(0, +), .leastNormalMagnitude)
    let expected = zip(candidates, self.candidates { $0 < known.count ? known[$0] * scale : 0 }).map {
      catalog.isPremiere($0.file.title) ? $0 : $1
    }
    atLastFill = [FileRanking(expected, shares: wanted, catalog: catalog)]
  }

  /// Shares of the viewers by the highest rendition that fits into 80 % of their access rate, in their device's codec.
  static func viewerShares(_ scenario: Scenario, catalog: Catalog) -> RepresentationShares {
    RepresentationShares(scenario, catalog: catalog) { file, access in file <= access * 0.8 }
  }

  /// The servers of one cache as they are when the run starts: placed files, prefixes, and a reactive share filled as
  /// `prefill` says.
  ///
  /// - Parameters:
  ///   - below: bytes that the tiers below hold: the best files, which this cache is not asked for.
  ///   - sample: the segments that the reactive share and the memory see.
  ///   - placesFiles: `false` if the pinned share is left to a `DailyPlacement`.
  ///   - start: when the reactive share is filled; it gets no title that is released later.
  /// - Throws: `PolicyFailure` where the policy cannot work with the disk.
  func makeServers(
    _ settings: CacheSettings, below: Int64 = 0, sample: SegmentSample = .everything, placesFiles: Bool = true,
    at start: SimTime = .zero, numbers: SampleNumbers? = nil, seed: UInt64, pluginFailure: PluginFailure? = nil
  ) throws(PolicyFailure) -> CacheServers {
    var equipment = settings.equipment
    equipment.memoryBytes /= Int64(sample.rate)
    equipment.audio = sample.audio
    var load = CacheLoad(
      sampleRate: sample.rate, objectBytes: catalog.meanSegmentBytes, objectCount: catalog.segmentCount)
    (load.titles, load.pluginFailure) = (catalog, pluginFailure)
    load.audio = sample.audio
    load.sampleNumbers = numbers
    var wanted = ranking(below: below, holdsPremiere: false)
    if start < .zero, !catalog.popularity.isFixed {
      wanted.removeAll {
        let title = candidates[$0].file.title
        return catalog.isPremiere(title) || !catalog.popularity.isAvailable(title, at: start)
      }
    }
    let planned = atLastFill.first ?? self
    var placeable: [PlacementCandidate] = []
    var copies: [Int]?
    let (reactiveBytes, pinnedBytes) = settings.serverBytes
    if placesFiles, pinnedBytes > 0 {
      // What is placed is meant for the whole run, in which the tiers below come to hold the premiere.
      placeable = planned.ranking(below: below, holdsPremiere: true).map { planned.candidates[$0] }
      copies = equipment.copies(of: placeable, serverBytes: pinnedBytes)
    }
    return try CacheServers(equipment, seed: seed) { share throws(PolicyFailure) in
      var cache = try settings.makeCache(for: load, seed: seed &+ UInt64(share.server))
      if pinnedBytes > 0 {
        cache.placed = PlacedTitles(filling: pinnedBytes, from: share.placeable(placeable, copies: copies))
      }
      if cache.prefixCapacityBytes > 0 {
        let placed = cache.placed
        let files = planned.ranking(below: below, holdsPremiere: false).map { candidates[$0].file }.filter {
          share.holds($0) && !placed.contains($0)
        }
        cache.prefixes = PlacedPrefixes(
          segments: settings.prefixSegments, filling: cache.prefixCapacityBytes,
          files: files.map { ($0, prefixBytes(of: $0, segments: settings.prefixSegments)) })
      }
      if settings.prefill == .popular, reactiveBytes > 0 {
        fill(&cache, with: wanted, capacityBytes: reactiveBytes, of: share, whole: settings.spread != .segment, sample)
      }
      return cache
    }
  }

  /// The files from the most to the least worthwhile, without the best ones that fill so many bytes of the tiers below.
  ///
  /// - Parameter holdsPremiere: whether the tiers below hold a title that has not been released when the run starts.
  private func ranking(below bytes: Int64, holdsPremiere: Bool) -> [Int] {
    guard bytes > 0 else { return order }
    var room = bytes
    return order.filter { index in
      let candidate = candidates[index]
      guard candidate.expectedBytesServed > 0, candidate.storedBytes <= room,
        holdsPremiere || !catalog.isPremiere(candidate.file.title)
      else { return true }
      room -= candidate.storedBytes
      return false
    }
  }

  private func prefixBytes(of file: SegmentKey, segments: Int) -> Int64 {
    (0..<min(segments, catalog.segments(ofTitle: file.title))).reduce(0) {
      $0 + catalog.bytes(title: file.title, representation: file.representation, segment: $1)
    }
  }

  /// The files that fit into so many bytes, the most worthwhile first.
  private func choose(from wanted: [Int], room: Int64, where isWanted: (SegmentKey) -> Bool) -> [Int] {
    var room = room
    var chosen: [Int] = []
    for index in wanted where candidates[index].expectedBytesServed > 0 {
      // A title that has not been released yet cannot have been watched.
      guard !catalog.isPremiere(candidates[index].file.title), candidates[index].storedBytes <= room,
        isWanted(candidates[index].file)
      else { continue }
      room -= candidates[index].storedBytes
      chosen.append(index)
    }
    return chosen
  }

  /// Admits the files that fit, the most worthwhile last, so that they are the most recently used.
  ///
  /// - Parameters:
  ///   - wanted: the files by their worth.
  ///   - share: what of the site's files belongs on the server.
  ///   - whole: whether servers hold whole files, or each its part of every file.
  private func fill(
    _ cache: inout EdgeCache, with wanted: [Int], capacityBytes: Int64, of share: ServerShare, whole: Bool,
    _ sample: SegmentSample
  ) {
    let placed = cache.placed
    func belongsHere(_ file: SegmentKey) -> Bool { !placed.contains(file) && (!whole || share.holds(file)) }
    let room = whole ? capacityBytes : capacityBytes * Int64(share.count)
    let chosen = choose(from: wanted, room: room, where: belongsHere)
    func forEachObject(_ body: (SegmentKey, _ bytes: Int64) -> Void) {
      for index in chosen.reversed() {
        let file = candidates[index].file
        sample.forEach(from: file.at(0), count: catalog.segments(ofTitle: file.title), entersFile: true) { key, _ in
          if whole || share.holds(key) { body(key, sample.bytes(of: key, in: catalog)) }
        }
      }
    }
    if cache.hasPlugin {
      var coming: [ExpectedRequest] = []
      forEachObject { coming.append(ExpectedRequest($0, bytes: $1, now: 0)) }
      cache.expect(coming, isPrefill: true)
    }
    forEachObject { cache.prefill($0, bytes: $1) }
  }
}
