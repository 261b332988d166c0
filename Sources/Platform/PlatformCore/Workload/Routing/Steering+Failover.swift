// A place is a site or a provider. When one fails:
//
//   it stops responding --detection--> the steering service drops it --up to ttl--> a viewer's lookup says so
//   it recovers         --detection--> it is listed again            --up to ttl--> the viewer returns

import Scenarios
import SimEngine
import TextFormats

extension Steering {
  /// The next moment after `time` at which a place fails or recovers, or an action begins or ends.
  func nextChange(after time: SimTime) -> SimTime {
    availability.outages.joined().reduce(actions.nextChange(after: time)) { next, outage in
      outage.upperBound <= time ? next : min(next, outage.lowerBound > time ? outage.lowerBound : outage.upperBound)
    }
  }

  /// Whether players know further places, which they may try by themselves.
  var playersFailOver: Bool { timing.by == .manifest }

  /// Whether a viewer's steering manifest has dropped a place, so that the player does not wait for it.
  func manifestDrops(_ place: Int, for viewer: some Steerable, at now: SimTime) -> Bool {
    playersFailOver && !availability.isListed(place, at: lastLookup(by: viewer, at: now))
  }

  /// Where a viewer goes who gets no response from a place; `nil` if the viewer knows no other.
  ///
  /// That is another provider with a share, the viewer's own site, or else the places of the load plan, the nearest sites,
  /// the providers, or any site.
  func failover(for viewer: some Steerable, from failed: Int, at now: SimTime) -> Int? {
    guard failsOver else { return nil }
    let (lookup, home) = (lastLookup(by: viewer, at: now), Int(viewer.name.home))
    func isListed(_ place: Int) -> Bool {
      let hasTried = place == failed || place == Int(viewer.displacedFrom) && availability.isLost(place, at: now)
      return availability.isListed(place, at: lookup) && !(playersFailOver && hasTried)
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
    let lost = availability.places.filter { availability.isLost($0, at: time) }
    guard let last = lost.last else { return [] }
    // The viewers of a provider may come from any site.
    guard last < siteCount else { return Set(availability.places) }
    return Set(
      lost + lost.flatMap { fallbacks(of: $0) { !availability.isLost($0, at: time) } }
        + (siteCount..<availability.places.count))
  }

  /// Whether a viewer has learnt that a place works again.
  func hasRecovered(_ place: Int, for viewer: some Steerable, at now: SimTime) -> Bool {
    let lookup = lastLookup(by: viewer, at: now)
    if viewer.returnsFromS > 0, (lookup - viewer.arrivedAt).seconds < Double(viewer.returnsFromS) { return false }
    return availability.hasRecovered(place, asOf: lookup, at: now) && diversion(of: viewer, from: place, at: now) == nil
  }
}
