import CDNModel
import SimEngine

/// The slowed visits among the sessions of one site, wherever they are served.
///
///     drawn runs --lookUp--> those that miss --takeOver--> slowed visits --advance--> runs, in place of the drawn ones
///                                                                '-- end, or recover and follow a template again
final class SlowedVisits: @unchecked Sendable {
  private let site: SiteVisits
  private let routes: [FetchRoute]
  private let rules: SlowedVisit.Rules
  private(set) var visits: [SlowedVisit] = []
  /// For each drawn batch, its runs that miss, with their bytes from each source.
  private var misses: [[(slot: Int, bytes: Double, source: FetchRoute.Source)]] = []
  /// The bytes that the site's viewers begin to fetch over each upstream link in this window, as far as they are known.
  private(set) var fetchedBytes: [Double]

  init(_ site: SiteVisits, routes: [FetchRoute], rules: SlowedVisit.Rules, links: Int) {
    (self.site, self.routes, self.rules) = (site, routes, rules)
    fetchedBytes = Array(repeating: 0, count: links)
  }

  /// The viewers that a visit stands for, with the players.
  var weight: Double { site.weights.current / (site.weights.current - 1) }

  /// The places that serve its sessions in this window.
  var places: [Int] { site.drawn.map(\.place) }

  private func count(_ bytes: ByHop, at place: Int) {
    for (hop, link) in routes[place].hops { fetchedBytes[link] += bytes[hop] * weight }
  }

  /// Finds the drawn runs that miss at watched places, and where the slowed visits are served now.
  func lookUp(at now: SimTime) {
    fetchedBytes = fetchedBytes.map { _ in 0 }
    misses = site.drawn.map { _ in [] }
    for index in site.drawn.indices where routes[site.drawn[index].place].isWatched {
      site.lookUpSessions(inBatch: index)
      let batch = site.drawn[index]
      let route = routes[batch.place]
      var sum = ByHop.zero
      for run in batch.runs where !route.isLive(run) {
        let (slot, end) = (Int(run.session.slot), run.next.segment + run.count)
        let time = max(now, run.time(ofSegment: 0))
        var segment = run.next.segment
        while segment < end {
          let (key, last) = (run.next.at(segment), site.sessions.lastSample(in: slot))
          var source = route.source(of: key, after: last, vendor: run.vendor, at: time)
          if route.originFails, !source.needsOrigin, let file = run.audioFile {
            source.needsOrigin = route.needsOrigin(
              forAudio: file, beside: key, after: last, vendor: run.vendor, at: time)
          }
          let bytes = Double(min(end, Int(source.end)) - segment) * Double(run.segmentBytes)
          if source.hops != 0 || source.needsOrigin || route.hinders(source) {
            misses[index].append((slot, bytes, source))
          }
          sum += source.crossed * bytes
          segment = Int(source.end)
        }
      }
      count(sum, at: batch.place)
    }
    for index in visits.indices.reversed() {
      guard let session = visits[index].session else { continue }
      if let place = site.sessions.place(of: session) {
        visits[index].place = place
      } else {
        visits.replaceWithLast(at: index)
      }
    }
  }

  /// Makes slowed visits of the sessions whose misses are hindered, and takes their runs out of the batches.
  func takeOver(at now: SimTime) {
    for (index, found) in misses.enumerated() {
      let place = site.drawn[index].place
      let route = routes[place]
      guard route.shortHops != 0 || route.isImpaired else { continue }
      // By slot, the position in `firstRuns`.
      var positions = [Int32](repeating: -1, count: site.sessions.slotCount)
      var firstRuns: [VisitRun?] = []
      for miss in found where positions[miss.slot] < 0 && route.hinders(miss.source) {
        positions[miss.slot] = Int32(firstRuns.count)
        firstRuns.append(nil)
      }
      // A viewer who hits can switch down into a rendition that misses, and may not come back from there.
      var dips: [Int: SlowedVisit.Dip] = [:]
      let hits = site.drawn[index].runs.lazy.filter { [positions] in positions[Int($0.session.slot)] < 0 }
      for (slot, dip) in site.sessions.dips(in: hits, on: route, at: now) where positions[slot] < 0 {
        dips[slot] = dip
        positions[slot] = Int32(firstRuns.count)
        firstRuns.append(nil)
      }
      guard !firstRuns.isEmpty else { continue }
      count(found.reduce(.zero) { positions[$1.slot] < 0 ? $0 : $0 - $1.source.crossed * $1.bytes }, at: place)
      var takenBytes: Int64 = 0
      site.drawn[index].runs.removeAll { run in
        let position = Int(positions[Int(run.session.slot)])
        guard position >= 0 else { return false }
        if !run.isAbandoned { takenBytes += run.bytes }
        if run.time(ofSegment: 0) < firstRuns[position]?.time(ofSegment: 0) ?? .distantFuture {
          firstRuns[position] = run
        }
        return true
      }
      site.drawn[index].audience.wantedBytes -= takenBytes
      for case let run? in firstRuns {
        let taken = site.sessions.takeOver(from: run)
        visits.append(SlowedVisit(taken, from: run, at: max(now, run.time(ofSegment: 0)), rules))
        visits[visits.count - 1].dip = dips[Int(run.session.slot)]
      }
    }
    misses = []
  }

  /// Adds the requests of the slowed visits to the batches, at the rates that the routes have now.
  func advance(through window: Range<SimTime>, places: [PlaceState]) {
    guard !visits.isEmpty else { return }
    let (end, used) = (window.upperBound, self.places)
    var requests = used.map { _ in SlowedRequests(keepsRuns: true) }
    for index in visits.indices.reversed() {
      let place = visits[index].place
      if let batch = used.firstIndex(of: place), !places[place].isLost {
        visits[index].advance(to: end, on: routes[place], rules, into: &requests[batch])
        if !settle(&visits[index], in: window, &site.drawn[batch]) { visits.replaceWithLast(at: index) }
      } else if visits[index].session == nil {
        visits.replaceWithLast(at: index)
      } else {
        // The players at a failed place decide who gives up there.
        visits[index].wait(for: end - window.lowerBound)
      }
    }
    for (batch, made) in requests.enumerated() {
      count(made.started, at: used[batch])
      site.drawn[batch].runs += made.runs
      site.drawn[batch].audience.wantedBytes += made.runs.reduce(0) { $0 + ($1.isAbandoned ? 0 : $1.bytes) }
      site.drawn[batch].wanted = site.sessions.homeBytes(of: site.drawn[batch])
    }
    if visits.isEmpty { visits = [] }
  }

  /// Ends the session of a visit that has left, or hands it back; returns whether the visit goes on here.
  private func settle(_ visit: inout SlowedVisit, in window: Range<SimTime>, _ batch: inout VisitBatch) -> Bool {
    guard let session = visit.session else { return visit.isFetching }
    let end = window.upperBound
    guard let ending = visit.ending else {
      guard visit.hasRecovered(at: end, rules) else { return true }
      site.sessions.handBack(
        session, unwatched: visit.unwatched(at: end), lastSample: visit.lastSample, variants: visit.variants)
      return false
    }
    let time = max(window.lowerBound, min(ending.at, end - .nanoseconds(1)))
    site.sessions.end(session, at: time, unwatched: ending.isWatched ? nil : visit.unwatched(at: time))
    batch.counters.sessionNs -= Double((end - time).nanoseconds)
    batch.audience.active -= 1
    batch.audience.activeOnDemand -= 1
    if !ending.isWatched { batch.audience.gaveUp += 1 }
    visit.session = nil
    return visit.isFetching
  }
}
