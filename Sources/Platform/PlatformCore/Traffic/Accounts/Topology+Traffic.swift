// What one period of the accounts becomes with other routes or miss ratios.

import Scenarios

extension Topology {
  /// The share of all on-demand bytes above which the sampled miss ratio of a provider replaces its stated one.
  private static let leastShareForSampledRatio = 0.1

  package func sumSharedLinks(in row: inout [LinkTraffic]) {
    for link in origin + 1..<backhauls.lowerBound {
      row[link].sent = links[link].members.reduce(0) { $0 + row[$1].sent }
    }
    for link in backhauls { row[link].sent = row[links[link].number].fetched + row[links[link].number].filled }
  }

  /// Changes the live bytes that a cache fetches, and with them its requests and what the tier above sends.
  package func setLiveFetched(_ bytes: Double, of link: Int, in row: inout [LinkTraffic]) {
    let change = bytes - row[link].liveFetched
    let parent = links[link].parent ?? origin
    if row[link].liveFetched > 0 { row[link].upstreamRequests.live *= bytes / row[link].liveFetched }
    row[link].liveFetched = bytes
    row[link].fetched += change
    row[parent].sent += change
    row[parent].live += change
  }

  /// The sites that send every playlist request to the origin.
  func sitesPassingPlaylistsToOrigin(in scenario: Scenario) -> [Int] {
    sites.filter { scenario.cdn.edge.passesPlaylists && links[$0].parent == origin }
  }

  /// The sum of all places.
  func total(of row: [LinkTraffic]) -> LinkTraffic {
    places.reduce(into: LinkTraffic()) { $0.add(row[$1], times: 1) }
  }

  /// The bytes that each place serves if the demand of a period takes some routes.
  package func served(_ row: [LinkTraffic], by routes: [VisitRouting.Route]) -> [Double] {
    served(row[places].map(\.demand), by: routes)
  }

  /// The same for the demand of each place.
  func served(_ demand: [Double], by routes: [VisitRouting.Route]) -> [Double] {
    var served = places.map { sites.contains($0) ? 0 : demand[$0] }
    for site in sites {
      for (place, share) in routes[site] { served[place] += demand[site] * share }
    }
    return served
  }

  /// The live part of each place's demand; the demand of a provider is for titles, and so has none.
  func liveDemand(in row: [LinkTraffic]) -> [Double] {
    let (live, wanted) = (places.reduce(0) { $0 + row[$1].live }, sites.reduce(0) { $0 + row[$1].demand })
    return places.map { sites.contains($0) && wanted > 0 ? row[$0].demand * min(1, live / wanted) : 0 }
  }

  /// A period in which the places serve other bytes.
  ///
  /// Caches keep their miss ratios, except those that are given, and requests keep their sizes.
  ///
  /// - Parameters:
  ///   - live: by place, the live part of its bytes; if omitted, each keeps its live share.
  ///   - bypassed: the caches above the edge that have failed.
  package func traffic(
    like row: [LinkTraffic], serving served: [Double], live: [Double]? = nil, missRatios: [Int: Double] = [:],
    bypassed: Set<Int> = []
  ) -> [LinkTraffic] {
    var result = row
    let all = total(of: row)
    let liveShare = min(1, all.live / (1 + all.sent))
    // A link that had no such bytes has the requests per byte of all viewers.
    let perByte = RequestCounts(
      onDemand: all.requests.onDemand / max(1, all.sent - all.live), live: all.requests.live / max(1, all.live))
    func requests(_ count: Double, for bytes: Double, were earlier: Double, else usual: Double) -> Double {
      bytes * (earlier >= 1 ? count / earlier : usual)
    }
    // Viewers also watch from their buffers, in a period without any bytes.
    func watched(_ time: (WatchTime) -> Double, of bytes: Double, among total: Double, at place: Int) -> Double {
      total >= 1 ? bytes * time(all.watched) / total : time(row[place].watched)
    }
    let liveAtSites = sites.reduce(0) { $0 + row[$1].live }
    for link in 0...origin {
      result[link].sent = link < served.count ? served[link] : 0
      let share = row[link].sent > 0 ? min(1, row[link].live / row[link].sent) : liveShare
      result[link].live = result[link].sent * share
    }
    let busiest = places.max { row[$0].liveFetched < row[$1].liveFetched }.map { row[$0] } ?? LinkTraffic()
    for place in places {
      if let live {
        result[place].live = min(live[place], served[place])
        // A place that had no live viewers fetches what the others do.
        let like = row[place].liveFetched > 0 ? row[place] : busiest
        let share = like.liveFetched > 0 ? min(1, result[place].live / like.liveFetched) : 0
        result[place].liveFetched = like.liveFetched * share
        result[place].upstreamRequests.live = like.upstreamRequests.live * share
      }
      let (old, new) = (row[place], result[place])
      result[place].requests = RequestCounts(
        onDemand: requests(
          old.requests.onDemand, for: new.sent - new.live, were: old.sent - old.live, else: perByte.onDemand),
        live: requests(old.requests.live, for: new.live, were: old.live, else: perByte.live))
      result[place].watched = WatchTime(
        onDemand: watched(\.onDemand, of: new.sent - new.live, among: all.sent - all.live, at: place),
        live: watched(\.live, of: new.live, among: all.live, at: place))
      if sites.contains(place) { result[place].passedPlaylists = new.live * all.passedPlaylists / max(1, liveAtSites) }
    }
    for link in 0..<origin {
      let parent = links[link].parent ?? origin
      // A provider's own ratio allows for premieres. Behind a shield it is counted on a sample, which must be large enough.
      let least = parent == origin ? 0 : Self.leastShareForSampledRatio * (all.sent - all.live)
      let hasOwnRatio = row[link].sent - row[link].live > least
      let ratio = missRatios[link] ?? (hasOwnRatio ? nil : links[link].providerMissRatio) ?? row[link].missRatio
      let missed = (result[link].sent - result[link].live) * ratio
      let (before, filled) = (row[link].fetched - row[link].liveFetched, row[link].filled)
      if middle.contains(link), bypassed.contains(link) { result[link].liveFetched = result[link].live }
      result[link].stored *= before > 0 ? missed / before : 0
      result[link].fetched = missed + result[link].liveFetched
      result[link].upstreamRequests.onDemand = requests(
        row[link].upstreamRequests.onDemand, for: missed + filled, were: before + filled,
        else: perByte.onDemand * wireFactor)
      result[parent].sent += result[link].fetched + filled
      result[parent].live += result[link].liveFetched
    }
    sumSharedLinks(in: &result)
    return result
  }
}
