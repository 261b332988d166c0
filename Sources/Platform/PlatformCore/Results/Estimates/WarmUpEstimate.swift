import CDNModel
package import Scenarios
import SimEngine
import TextFormats

/// The time after which the content that the caches of a scenario start with no longer matters.
///
/// A cache is warm when it has written four times its disk. The writes are the misses of an LRU in the steady state, by
/// the approximation of Che, Tung and Wang. It needs no catalog, and no draw changes it.
package struct WarmUpEstimate {
  /// Files that are requested about equally often.
  fileprivate struct FileClass {
    let bytes: Double
    /// The requests for each of these bytes in a day.
    var rate: Double
  }

  /// For the slowest cache.
  package private(set) var days = 0.0
  /// A warm-up of so many days needs no history before it; a cache that starts empty has no prefill to replace.
  package private(set) var leastWarmupDays = 0.0
  private let isCatalogFixed: Bool

  private static let writtenDisks = 4.0
  private static let writtenDisksFromEmpty = 2.0
  /// A tier that writes less than this share of the viewers' bytes is not waited for any longer, as it has little to lose.
  private static let leastWrittenShare = 0.05
  /// The share of its misses that a cache with an admission filter is taken to store.
  private static let filteredShare = 1.0 / 3
  /// A filter that remembers names has settled when only this share of the requests is for objects that it has not seen.
  private static let unseenShare = 0.02
  /// Nightly placement has settled after so many nights, and nearly so after the fewer ones.
  private static let placementDays = 7.0
  private static let leastPlacementDays = 3.0
  /// A class has up to this factor between its first rank and its last.
  private static let rankRatio = 1.3

  package init(_ scenario: Scenario, title: Catalog) {
    isCatalogFixed = !scenario.catalog.isDynamic
    let (cdn, edge) = (scenario.cdn, scenario.cdn.edge)
    let files = Self.files(of: scenario, title: title)
    let dailyBytes = files.reduce(0) { $0 + $1.bytes * $1.rate }
    let shares = edge.siteShares
    let ownShare = edge.ownsSites ? max(0, 1 - scenario.providerShares(ofSite: 0).reduce(0) { $0 + $1.share }) : 0
    var missed = files.scaled(by: 0)
    if ownShare > 0 {
      let (count, typical) = (Double(edge.sites), Double(edge.typicalDiskBytes))
      let ofSite = files.scaled(by: ownShare / count)
      func slowness(_ site: Int) -> Double {
        shares[site] > 0 ? Double(edge.cache(ofSite: site).diskBytes) / shares[site] : 0
      }
      let slowest = edge.listed.indices.max { slowness($0) < slowness($1) } ?? 0
      let limit = Self.longestDays(of: typical, ofSite, dailyBytes: dailyBytes * ownShare / count)
      add(edge.cache(ofSite: slowest), asked: ofSite.scaled(by: shares[slowest]), atMost: limit)
      addFilter(of: edge.cache, asked: ofSite)
      if edge.placesFiles, edge.forecasterKind == .nightly {
        days = max(days, min(limit, Self.placementDays))
        leastWarmupDays = max(leastWarmupDays, min(limit, Self.leastPlacementDays))
      }
      missed = Self.misses(of: ofSite, diskBytes: typical).scaled(by: count)
    }
    func pass(through cache: CacheSettings, count: Double) {
      let (asked, disk) = (missed.scaled(by: 1 / count), Double(cache.diskBytes))
      add(cache, asked: asked, atMost: Self.longestDays(of: disk, asked, dailyBytes: dailyBytes / count))
      addFilter(of: cache, asked: asked)
      missed = Self.misses(of: asked, diskBytes: disk).scaled(by: count)
    }
    if let regional = cdn.regional { pass(through: regional.tier.cache, count: Double(max(1, scenario.regionalCount))) }
    guard let shield = cdn.shield else { return }
    let vendorMisses = cdn.shieldsProviders ? (1 - ownShare) * (1 - (cdn.providers.map(\.hitRatio).max() ?? 0)) : 0
    for index in missed.indices { missed[index].rate += files[index].rate * vendorMisses }
    pass(through: shield.cache, count: 1)
  }

  private mutating func add(_ cache: CacheSettings, asked: [FileClass], atMost limit: Double) {
    let disk = Double(cache.reactiveBytes)
    guard disk > 0, asked.contains(where: { $0.rate > 0 }) else { return }
    let missedBytes = Self.misses(of: asked, diskBytes: Double(cache.diskBytes)).reduce(0) { $0 + $1.bytes * $1.rate }
    var needed = Self.writtenDisks * disk / (missedBytes * (cache.filtersMisses ? Self.filteredShare : 1))
    if let inactive = cache.inactiveTime {
      needed = min(needed, 2 * (inactive / .day))
    } else if missedBytes == 0, isCatalogFixed, cache.prefill == .popular {
      // It holds the whole catalog from the start.
      needed = 0
    }
    // Prefilled objects all expire at once, and spread out only when they have been fetched again.
    needed = min(limit, max(needed, 2 * (cache.timeToLive / .day)))
    days = max(days, needed)
    let share = cache.statedPrefill == .popular ? 1 : Self.writtenDisksFromEmpty / Self.writtenDisks
    leastWarmupDays = max(leastWarmupDays, share * needed)
  }

  /// A young filter refuses more than an old one, which can help a cache as much as a prefill does.
  private mutating func addFilter(of cache: CacheSettings, asked: [FileClass]) {
    guard cache.filtersMisses else { return }
    func unseenBytes(after days: Double) -> Double {
      asked.reduce(0) { $0 + $1.bytes * $1.rate * DeterministicMath.exp(-$1.rate * days) }
    }
    let longest = cache.inactiveTime.map { $0 / .day } ?? 365
    var needed = 0.125
    while needed < longest, unseenBytes(after: needed) > Self.unseenShare * unseenBytes(after: 0) { needed *= 1.25 }
    days = max(days, needed)
  }

  /// - Parameter dailyBytes: what the viewers behind one cache request.
  private static func longestDays(of diskBytes: Double, _ files: [FileClass], dailyBytes: Double) -> Double {
    writtenDisks * min(diskBytes, files.reduce(0) { $0 + $1.bytes }) / max(1, leastWrittenShare * dailyBytes)
  }

  /// The requests that an LRU passes on.
  private static func misses(of files: [FileClass], diskBytes: Double) -> [FileClass] {
    guard files.reduce(0, { $0 + $1.bytes }) > diskBytes else { return files.scaled(by: 0) }
    // The characteristic time, in days: what was requested within it fills the disk.
    var (fits, overflows) = (1e-6, 1e6)
    for _ in 0..<16 {
      let middle = (fits * overflows).squareRoot()
      let content = files.reduce(0) { $0 - $1.bytes * DeterministicMath.expm1(-$1.rate * middle) }
      if content <= diskBytes { fits = middle } else { overflows = middle }
    }
    return files.map { FileClass(bytes: $0.bytes, rate: $0.rate * DeterministicMath.exp(-$0.rate * fits)) }
  }

  /// The files that the viewers of the whole platform request; all titles have the ladder of one.
  private static func files(of scenario: Scenario, title: Catalog) -> [FileClass] {
    let (catalog, lengthS) = (scenario.catalog, scenario.catalog.meanLengthS)
    let weights =
      catalog.listed.isEmpty
      ? catalog.popularity.weights(ranks: catalog.titles) : catalog.listed.map(\.weight).sortedOutOfLine(by: >)
    let plays = scenario.sessionsPerDay * scenario.regularSessionS / lengthS / weights.reduce(0, +)
    let viewerShares = FileRanking.viewerShares(scenario, catalog: title).shares(ofTitle: 0)
    let scale = lengthS / title.length(ofTitle: 0).seconds / title.complexity(ofTitle: 0)
    var (files, first) = ([FileClass](), 0)
    while first < weights.count {
      let ranks = first..<min(weights.count, max(first + 1, Int(Double(first) * rankRatio)))
      let rate = weights[ranks].reduce(0, +) / Double(ranks.count) * plays
      for file in title.files(ofTitle: 0) where viewerShares[file] * rate > 0 {
        let bytes = Double(title.fileBytes(title: 0, representation: file)) * scale * Double(ranks.count)
        files.append(FileClass(bytes: bytes, rate: rate * viewerShares[file]))
      }
      first = ranks.upperBound
    }
    return files
  }
}

extension [WarmUpEstimate.FileClass] {
  fileprivate func scaled(by factor: Double) -> Self { map { .init(bytes: $0.bytes, rate: $0.rate * factor) } }
}
