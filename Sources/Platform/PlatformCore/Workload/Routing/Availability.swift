import Scenarios
import SimEngine

/// Says whether a place responds, and whether steering lists it; a place is a site, or behind the sites a provider.
///
/// `HealthChecks` drop a place that is down. The operator and the checks also drain places that may still respond.
/// All of this is known before the run, so players, visits, the load plan and cache runs read the same timeline.
struct Availability: Sendable {
  /// When each place does not respond; in time order and without overlaps, like the other lists.
  let outages: [[Range<SimTime>]]
  private let dropped: [[Range<SimTime>]]
  private let drains: [[Range<SimTime>]]

  /// - Parameter dropped: when the health checks leave each place out because of its outages.
  init(outages: [[Range<SimTime>]], dropped: [[Range<SimTime>]], actions: ActionSchedule) {
    self.outages = outages
    self.dropped = dropped
    drains = outages.indices.map { place in actions.phases.filter { $0.drained.contains(place) }.map(\.period) }
  }

  var places: Range<Int> { outages.indices }

  /// The periods in which any place is not listed.
  var unlistedPeriods: [Range<SimTime>] { Array((dropped + drains).joined()) }

  /// The outage of a place at a time, if there is one.
  func outage(of place: Int, at time: SimTime) -> Range<SimTime>? { outages[place].period(at: time) }

  /// Whether a place does not respond.
  func isLost(_ place: Int, at time: SimTime) -> Bool { outage(of: place, at: time) != nil }

  func isDrained(_ place: Int, at time: SimTime) -> Bool { drains[place].period(at: time) != nil }

  /// Whether the steering service has a place in its answers.
  func isListed(_ place: Int, at time: SimTime) -> Bool {
    !isDrained(place, at: time) && dropped[place].period(at: time) == nil
  }

  /// Whether a place can take viewers; the state in which `isListed` settles, which plans and cache runs go by.
  func isAvailable(_ place: Int, at time: SimTime) -> Bool { !isLost(place, at: time) && !isDrained(place, at: time) }

  func unavailablePlaces(at time: SimTime) -> Set<Int> { Set(places.filter { !isAvailable($0, at: time) }) }
}

/// Periods in time order and without overlaps.
extension [Range<SimTime>] {
  /// The number of those that have ended by a time.
  func count(endedBy time: SimTime) -> Int {
    var candidates = startIndex..<endIndex
    while !candidates.isEmpty {
      let middle = (candidates.lowerBound + candidates.upperBound) / 2
      candidates = self[middle].upperBound <= time ? middle + 1..<candidates.upperBound : candidates.lowerBound..<middle
    }
    return candidates.lowerBound
  }

  func period(at time: SimTime) -> Range<SimTime>? {
    let index = count(endedBy: time)
    return index < count && self[index].lowerBound <= time ? self[index] : nil
  }

  func nextBoundary(after time: SimTime) -> SimTime {
    let index = count(endedBy: time)
    guard index < count else { return .distantFuture }
    return self[index].lowerBound > time ? self[index].lowerBound : self[index].upperBound
  }
}
