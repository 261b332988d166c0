import Scenarios
import SimEngine

/// Simulates the services, the cluster and ingest of a run in fast mode, step by step, with those who call them.
///
/// Viewers repeat the start-ups of their own window, so the back end has to be simulated before the sites. Where no
/// player calls it, it depends on the sites only by the viewers who come back. It then simulates its next step while the
/// sites run their window, and these viewers reach it one step later.
final class BackEndRunner {
  /// Whether no site or provider sends anything to the back end.
  let runsAhead: Bool
  /// The time up to which it has been simulated.
  private(set) var reached = SimTime.zero
  /// The time up to which viewers know its start-ups.
  private(set) var published = SimTime.zero
  /// By site, what its callers had counted by that time; `nil` for a site without callers.
  private(set) var callTotals: [SiteCounters?] = []

  private let platform: Assembly
  private let lookahead: SimDuration
  /// The callers of each site, or the site itself if its players call.
  private let clients: [any PlatformPartition]
  /// All partitions by their addresses, with the clients in place of the sites.
  private let addressees: [any PlatformPartition]
  private let callers: [ServiceCallers?]
  private var lastStepStart = SimTime.zero

  init(_ platform: Assembly) {
    self.platform = platform
    lookahead = platform.scenario.lookahead
    callers = platform.sites.map(\.state.callers)
    clients = zip(platform.sites, callers).map { site, callers -> any PlatformPartition in
      guard let callers else { return site }
      return CallerPartition(callers, of: site)
    }
    addressees = clients + platform.partitions.dropFirst(clients.count)
    let hasOnlyCallers = !callers.isEmpty && callers.allSatisfy { $0 != nil }
    runsAhead = hasOnlyCallers && !platform.providers.contains { $0.state.sessionSetup.writesToServices }
  }

  /// Makes the start-ups of a window known to its viewers, and runs the clocks of some tiers to its end.
  ///
  /// - Precondition: the window begins before `published` and does not pass it, or begins there.
  func prepare(_ window: Range<SimTime>, with tiers: [any PlatformPartition]) {
    platform.partitions.exchange(from: platform.sites)
    if runsAhead {
      _ = platform.partitions.run(tiers, until: window.upperBound, lookahead: lookahead, jobs: 1)
    }
    guard window.lowerBound == published else { return }
    if reached == published {
      takeReturns()
      simulate(until: window.upperBound, with: runsAhead ? [] : tiers)
    }
    publish()
  }

  /// The latest end of a window that begins at a time.
  func latestEnd(ofWindowAt start: SimTime) -> SimTime {
    start < published ? published : start < reached ? reached : .distantFuture
  }

  /// Schedules the calls of the viewers who have come back since the last call.
  func takeReturns() {
    let missed = (runsAhead ? lastStepStart : reached)..<reached
    for callers in callers { callers?.scheduleReturns(missed: missed) }
  }

  /// Simulates the next step; it touches nothing of the sites if it `runsAhead`.
  func simulate(until end: SimTime, with tiers: [any PlatformPartition] = []) {
    let running = clients + tiers + platform.components
    // Few events fall into a lookahead of some milliseconds: threads would wait for each other longer than they work.
    _ = addressees.run(running, until: end, lookahead: lookahead, jobs: 1)
    lastStepStart = reached
    reached = end
  }

  private func publish() {
    published = reached
    callTotals = callers.map { $0?.totals }
    guard let board = platform.board else { return }
    let courses = zip(platform.sites, callers).map { site, callers in
      callers?.takeCourses(at: reached) ?? (ended: site.state.sessionSetup.takeConcluded(), open: [])
    }
    board.replace(with: courses.flatMap(\.ended), open: courses.flatMap(\.open))
  }
}

/// The callers of a site at that site's address; the site's own clock waits meanwhile.
private final class CallerPartition: PlatformPartition {
  private let callers: ServiceCallers
  private let site: EdgeSite
  @exclusivity(unchecked) private var outbox: Outbox

  init(_ callers: ServiceCallers, of site: EdgeSite) {
    self.callers = callers
    self.site = site
    outbox = Outbox(of: site.state.outbox.address)
  }

  var nextEventTime: SimTime { callers.nextEventTime }
  var log: EventLog { site.log }
  func run(before limit: SimTime) { callers.run(before: limit, &outbox) }
  func takeOutbox(_ body: (PlatformMessage) -> Void) { outbox.take(body) }

  func receive(_ message: PlatformMessage) {
    if !callers.receive(message) { site.receive(message) }
  }
}
