// A place is a site or a provider. When one fails:
//
//   it stops responding --detection--> the steering service drops it --up to ttl--> a viewer's lookup says so
//   it recovers         --detection--> it is listed again            --up to ttl--> the viewer returns

import Scenarios
import SimEngine
import TextFormats

extension Steering {
  /// The outage of a place at a time, if there is one.
  func outage(of place: Int, at time: SimTime) -> Range<SimTime>? { outages[place].first { $0.contains(time) } }

  /// Whether a place does not respond at a time.
  func isLost(_ place: Int, at time: SimTime) -> Bool { outage(of: place, at: time) != nil }

  /// Whether a place can take no viewers at a time, because it does not respond or is drained.
  func isUnavailable(_ place: Int, at time: SimTime) -> Bool {
    isLost(place, at: time) || actions.drains(place, at: time)
  }

  func unavailablePlaces(at time: SimTime) -> Set<Int> { Set(outages.indices.filter { isUnavailable($0, at: time) }) }

  /// The next moment after `time` at which a place fails or recovers, or an action begins or ends.
  func nextChange(after time: SimTime) -> SimTime {
    outages.joined().reduce(actions.nextChange(after: time)) { next, outage in
      outage.upperBound <= time ? next : min(next, outage.lowerBound > time ? outage.lowerBound : outage.upperBound)
    }
  }

  /// Whether the steering service leaves a place out of its answers; it misses outages shorter than the detection time.
  func isDropped(_ place: Int, at time: SimTime) -> Bool {
    if actions.drains(place, at: time) { return true }
    guard failsOver, let outage = outage(of: place, at: time - timing.detection) else { return false }
    return outage.upperBound - outage.lowerBound > timing.detection
  }

  /// Whether players know further places, which they may try by themselves.
  var playersFailOver: Bool { timing.by == .manifest }

  /// Whether a viewer's steering manifest has dropped a place, so that the player does not wait for it.
  func manifestDrops(_ place: Int, for viewer: some Steerable, at now: SimTime) -> Bool {
    playersFailOver && isDropped(place, at: lastLookup(by: viewer, at: now))
  }

  /// Where a viewer goes who gets no response from a place; `nil` if the viewer knows no other.
  ///
  /// That is another provider with a share, the viewer's own site, or else the places of the load plan, the nearest sites,
  /// the providers, or any site.
  func failover(for viewer: some Steerable, from failed: Int, at now: SimTime) -> Int? {
    guard failsOver else { return nil }
    let (lookup, home) = (lastLookup(by: viewer, at: now), Int(viewer.name.home))
    func isListed(_ place: Int) -> Bool {
      let hasTried = place == failed || place == Int(viewer.displacedFrom) && isLost(place, at: now)
      return !isDropped(place, at: lookup) && !(playersFailOver && hasTried)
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
    if followsActions(at: time) { return Set(outages.indices) }
    let lost = outages.indices.filter { isLost($0, at: time) }
    guard let last = lost.last else { return [] }
    // The viewers of a provider may come from any site.
    guard last < siteCount else { return Set(outages.indices) }
    return Set(lost + lost.flatMap { fallbacks(of: $0) { !isLost($0, at: time) } } + (siteCount..<outages.count))
  }

  /// Whether a viewer has learnt that a place works again.
  func hasRecovered(_ place: Int, for viewer: some Steerable, at now: SimTime) -> Bool {
    let lookup = lastLookup(by: viewer, at: now)
    if viewer.returnsFromS > 0, (lookup - viewer.arrivedAt).seconds < Double(viewer.returnsFromS) { return false }
    return !outages[place].contains { $0.lowerBound <= now && $0.upperBound + timing.detection > lookup }
      && diversion(of: viewer, from: place, at: now) == nil
  }
}
