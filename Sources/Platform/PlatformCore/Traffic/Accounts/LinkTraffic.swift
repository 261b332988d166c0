/// The requests for titles on demand and for live channels, with their manifests and playlists.
package struct RequestCounts: Sendable {
  package var onDemand = 0.0
  package var live = 0.0

  package var total: Double { onDemand + live }
}

/// The seconds that viewers watch of titles on demand and of live channels.
package struct WatchTime: Sendable {
  package var onDemand = 0.0
  package var live = 0.0

  package var total: Double { onDemand + live }
}

/// The bytes and requests of one link, and of the cache behind it, in one period.
package struct LinkTraffic: Sendable {
  /// What the viewers who belong here request, wherever they are served.
  ///
  /// All demand is sent by some place, unserved or throttled.
  package var demand = 0.0
  /// The demand that nobody delivers.
  package var unserved = 0.0
  /// What a played crowd would also have got from this place, if no link had been full.
  package var throttled = 0.0
  /// What the link carries, with headers if it goes to viewers, and what it could carry.
  package var sent = 0.0
  package var possible = 0.0
  /// What cross traffic or a trace takes of the link besides `possible`; negative where a trace exceeds its mean.
  package var cross = 0.0
  /// Misses, the part of them that is written to disk, and fills.
  package var fetched = 0.0
  package var stored = 0.0
  package var filled = 0.0
  /// The live part of what it carries, and of the misses; with request coalescing, a cache fetches each live segment once.
  package var live = 0.0
  package var liveFetched = 0.0
  /// The requests of viewers that a place answers, and those that a cache makes for its misses and fills.
  package var requests = RequestCounts()
  package var upstreamRequests = RequestCounts()
  /// What viewers watch of the bytes that a place sends.
  package var watched = WatchTime()
  /// The playlist requests of viewers that a site sends upstream one by one; `upstreamRequests` does not have them.
  var passedPlaylists = 0.0

  /// Of the titles on demand.
  package var missRatio: Double { sent > live ? (fetched - liveFetched) / (sent - live) : 0 }
  /// 0 while the link can carry nothing, and for a provider without a capacity.
  package var utilisation: Double { possible > 0 ? sent / possible : 0 }

  mutating func add(_ other: LinkTraffic, times factor: Double) {
    combine(other, other) { own, added, _ in own + added * factor }
  }

  /// Replaces each quantity by a function of itself and of the same quantity in two other entries.
  @inline(always)
  mutating func combine(_ one: LinkTraffic, _ other: LinkTraffic, by value: (Double, Double, Double) -> Double) {
    demand = value(demand, one.demand, other.demand)
    unserved = value(unserved, one.unserved, other.unserved)
    throttled = value(throttled, one.throttled, other.throttled)
    sent = value(sent, one.sent, other.sent)
    possible = value(possible, one.possible, other.possible)
    cross = value(cross, one.cross, other.cross)
    fetched = value(fetched, one.fetched, other.fetched)
    stored = value(stored, one.stored, other.stored)
    filled = value(filled, one.filled, other.filled)
    live = value(live, one.live, other.live)
    liveFetched = value(liveFetched, one.liveFetched, other.liveFetched)
    requests.onDemand = value(requests.onDemand, one.requests.onDemand, other.requests.onDemand)
    requests.live = value(requests.live, one.requests.live, other.requests.live)
    upstreamRequests.onDemand = value(
      upstreamRequests.onDemand, one.upstreamRequests.onDemand, other.upstreamRequests.onDemand)
    upstreamRequests.live = value(upstreamRequests.live, one.upstreamRequests.live, other.upstreamRequests.live)
    watched.onDemand = value(watched.onDemand, one.watched.onDemand, other.watched.onDemand)
    watched.live = value(watched.live, one.watched.live, other.watched.live)
    passedPlaylists = value(passedPlaylists, one.passedPlaylists, other.passedPlaylists)
  }

  /// Changes the fills, and their requests in proportion.
  mutating func setFilled(_ bytes: Double) {
    let misses = fetched - liveFetched
    if misses + filled > 0 { upstreamRequests.onDemand *= (misses + bytes) / (misses + filled) }
    filled = bytes
  }
}
