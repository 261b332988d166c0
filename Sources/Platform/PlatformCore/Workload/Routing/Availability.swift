import Scenarios
import SimEngine

/// Says whether a place responds, and whether steering lists it; a place is a site, or behind the sites a provider.
///
///     it fails ----detection---> it is dropped ... it recovers ----detection---> it is listed again
///     it is drained: dropped at once, although it responds
///
/// All of this is known before the run, so players, visits, the load plan and cache runs read the same timeline.
struct Availability: Sendable {
  /// When each place does not respond; in time order and without overlaps.
  let outages: [[Range<SimTime>]]
  /// When the health checks leave each place out; they miss outages that are shorter than the detection time.
  private let failedChecks: [[Range<SimTime>]]
  private let drains: [[Range<SimTime>]]
  private let detection: SimDuration

  /// - Parameter dropsFailedPlaces: `false` if viewers have no other place to go to.
  init(outages: [[Range<SimTime>]], actions: ActionSchedule, detection: SimDuration, dropsFailedPlaces: Bool) {
    self.outages = outages
    self.detection = detection
    failedChecks = outages.map { periods in
      let noticed = periods.filter { dropsFailedPlaces && $0.upperBound - $0.lowerBound > detection }
      return noticed.map { $0.lowerBound + detection..<$0.upperBound + detection }
    }
    drains = outages.indices.map { place in actions.phases.filter { $0.drained.contains(place) }.map(\.period) }
  }

  var places: Range<Int> { outages.indices }

  /// The outage of a place at a time, if there is one.
  func outage(of place: Int, at time: SimTime) -> Range<SimTime>? { outages[place].first { $0.contains(time) } }

  /// Whether a place does not respond.
  func isLost(_ place: Int, at time: SimTime) -> Bool { outage(of: place, at: time) != nil }

  func isDrained(_ place: Int, at time: SimTime) -> Bool { drains[place].contains { $0.contains(time) } }

  /// Whether the steering service has a place in its answers.
  func isListed(_ place: Int, at time: SimTime) -> Bool {
    !isDrained(place, at: time) && !failedChecks[place].contains { $0.contains(time) }
  }

  /// Whether a place can take viewers; the state in which `isListed` settles, which plans and cache runs go by.
  func isAvailable(_ place: Int, at time: SimTime) -> Bool { !isLost(place, at: time) && !isDrained(place, at: time) }

  func unavailablePlaces(at time: SimTime) -> Set<Int> { Set(places.filter { !isAvailable($0, at: time) }) }

  /// Whether a place responds now, and an answer from an earlier time already knew of its recovery.
  func hasRecovered(_ place: Int, asOf lookup: SimTime, at now: SimTime) -> Bool {
    !outages[place].contains { $0.lowerBound <= now && $0.upperBound + detection > lookup }
  }
}
