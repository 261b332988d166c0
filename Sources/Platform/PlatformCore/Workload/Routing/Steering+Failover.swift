// A place is a site or a provider. When one fails:
//
//   it stops responding --detection--> the steering service drops it --up to ttl--> a viewer's lookup says so
//   it recovers         --detection--> it is listed again            --up to ttl--> the viewer returns

import PlayerModel
import Scenarios
import SimEngine
import TextFormats

extension Steering {
  /// The next moment after `time` at which a place fails or recovers, or an action begins or ends.
  func nextChange(after time: SimTime) -> SimTime {
    availability.outages.reduce(actions.nextChange(after: time)) { min($0, $1.nextBoundary(after: time)) }
  }

  /// How players know of further places, which they may try by themselves; `nil` if they know none.
  var pathways: RequestRetries.Pathways? { timing.by.namesBackups ? timing.by == .list ? .list : .steering : nil }

  /// Whether a viewer's steering manifest has dropped a place, so that the player does not wait for it.
  func manifestDrops(_ place: Int, for viewer: some Steerable, at now: SimTime) -> Bool {
    pathways != nil && !availability.isListed(place, at: lastLookup(by: viewer, at: now))
  }

  /// When a viewer loads the next steering manifest; never without content steering.
  func nextManifest(of viewer: some Steerable, after time: SimTime) -> SimTime {
    timing.by == .manifest ? lastLookup(by: viewer, at: time) + timing.timeToLive : .distantFuture
  }

  /// When a player may return to a place that it leaves by itself; `nil` for never.
  func endOfBan(by viewer: some Steerable, with retries: RequestRetries, from now: SimTime) -> SimTime? {
    guard let pathways, let ban = retries.ban(with: pathways, timeToLive: timing.timeToLive) else { return nil }
    return retries.returnsWithSteeringManifest ? nextManifest(of: viewer, after: now + ban) : now + ban
  }

  /// Where a viewer goes who gets no response from a place; `nil` if the viewer knows no other.
  ///
  /// That is another provider with a share, the viewer's own site, or else the places of the load plan, the nearest sites,
  /// the providers, or any site.
  func failover(for viewer: some Steerable, from failed: Int, at now: SimTime) -> Int? {
    guard failsOver else { return nil }
    let (lookup, home) = (lastLookup(by: viewer, at: now), Int(viewer.name.home))
    func isListed(_ place: Int) -> Bool {
      let isBanned = place == Int(viewer.displacedFrom) && viewer.avoidsPlaceThatItLeft(at: now, availability)
      return availability.isListed(place, at: lookup) && !(timing.by.namesBackups && (place == failed || isBanned))
    }
    if isListed(failed) { return nil }
    let (always, draw) = (draw(viewer, .always), draw(viewer, .loss))
    let usual = shares.route(ofSite: home)
    let share = usual.contains { $0.place == failed } ? draw * usual.total : always
    if let provider = shares.provider(ofSite: home, draw: share, where: isListed) { return provider }
    guard shares.ownsSites else { return nil }
    if isListed(home) { return home }
    if let planned = board?.course(ofSite: home, at: now)?.afterLoss, let last = planned.last,
      let place = planned.place(draw: min(draw, last.upTo * 0.999_999), where: isListed)
    {
      return place
    }
    let places = fallbacks(of: home, where: isListed)
    return places.isEmpty ? nil : places[Int(draw * Double(places.count))]
  }

  /// The places that take equal parts of a failed site's viewers, unless the load plan names others.
  func fallbacks(of home: Int, where isListed: (Int) -> Bool) -> [Int] {
    let nearest = neighbourhood.nearest(to: home, settings?.candidates ?? 0, where: isListed)
    if !nearest.isEmpty { return nearest }
    if let provider = providers[home], isListed(provider) { return [provider] }
    if case let route = shares.route(ofSite: home, where: isListed), !route.isEmpty { return route.map(\.place) }
    return settings == nil ? [] : (0..<siteCount).first(where: isListed).map { [$0] } ?? []
  }

  /// The places that have failed at a time, and those to which their viewers may move.
  func placesInFailover(at time: SimTime) -> Set<Int> {
    if followsActions(at: time) { return Set(availability.places) }
    let failed = availability.places.filter { availability.isLost($0, at: time) }
    guard let last = failed.last else { return [] }
    // The viewers of a provider may come from any site.
    guard last < siteCount else { return Set(availability.places) }
    return Set(
      failed + failed.flatMap { fallbacks(of: $0) { !availability.isLost($0, at: time) } }
        + (siteCount..<availability.places.count))
  }

  /// Whether a viewer goes back to the place that they have left: steering lists it, and the player's ban is over.
  func hasRecovered(_ place: Int, for viewer: some Steerable, at now: SimTime) -> Bool {
    !viewer.avoidsPlaceThatItLeft(at: now, availability)
      && availability.isListed(place, at: lastLookup(by: viewer, at: now))
      && diversion(of: viewer, from: place, at: now) == nil
  }

  /// Whether that may hold for anybody at a time.
  func mayReturn(to place: Int, at now: SimTime) -> Bool {
    pathways != nil || !availability.isLost(place, at: now) || availability.isListed(place, at: now)
  }

  /// Whether the viewers of a site have nowhere to go without some places.
  func isStranded(_ site: Int, without lost: Set<Int>) -> Bool {
    guard !lost.isEmpty, shares.route(ofSite: site, where: { !lost.contains($0) }).isEmpty else { return false }
    guard shares.ownsSites else { return true }
    return lost.contains(site) && providers[site].map(lost.contains) != false
      && (settings == nil || (0..<siteCount).allSatisfy(lost.contains))
  }

  /// The drains of the health checks, without the times at which they would leave some viewers no place.
  func sparingLastPlaces(_ drains: [[Range<SimTime>]]) -> [[Range<SimTime>]] {
    let periods = Array(drains.joined()) + availability.unlistedPeriods
    let times = Set(periods.flatMap { [$0.lowerBound, $0.upperBound] }).sortedOutOfLine()
    var kept: [[Range<SimTime>]] = drains.map { _ in [] }
    for (start, end) in zip(times, times.dropFirst()) {
      var drained = availability.places.filter { drains[$0].period(at: start) != nil }
      guard !drained.isEmpty else { continue }
      let unlisted = Set(drained + availability.places.filter { !availability.isListed($0, at: start) })
      for site in 0..<siteCount where isStranded(site, without: unlisted) {
        drained.removeAll {
          !availability.isLost($0, at: start) && !isStranded(site, without: unlisted.subtracting([$0]))
        }
      }
      for place in drained { kept[place].append(start..<end) }
    }
    return kept.map(Health.merged)
  }
}
