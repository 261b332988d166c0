// What is measured of a store: availability, latencies, lost writes, and a log of what happened.

package import SimEngine

/// Totals of a store since the start of the run.
package struct StoreTotals: RunningTotals {
  /// Where its counters lie.
  package static let counters = CounterLayout(StoreTotals())

  /// Simulated time that they cover.
  package var elapsed = SimDuration.zero
  /// Commands that were answered, and those among them that write.
  package var commands: Int64 = 0
  /// See `commands`.
  package var writeCommands: Int64 = 0
  /// Commands that clients gave up, and those among them that write.
  package var failedCommands: Int64 = 0
  /// See `failedCommands`.
  var failedWrites: Int64 = 0
  /// Writes that too few replicas confirmed in time: their clients were told that they failed.
  package var unconfirmedWrites: Int64 = 0
  /// Redirections, refusals and silences that clients met.
  package var clients = ClientCounts()
  /// Acknowledged writes, and those that were lost.
  package var writes = WriteCounts()
  /// How long at least one client could not use at least one slot.
  package var unavailable = SimDuration.zero
  /// The same, each moment weighed by the share of the slots that the average client could not use.
  package var unavailableSlots = SimDuration.zero
  /// Messages and bytes on the bus.
  var busMessages: Int64 = 0
  /// See `busMessages`.
  package var busBytes: Int64 = 0
  /// Failovers that were won.
  package var elections: Int64 = 0
  /// Slots that changed hands in reshards.
  package var movedSlots: Int64 = 0
  /// Automatic failovers of masters that had only stalled or were slow.
  package var falseFailovers: Int64 = 0
}

/// Observers of a store.
struct StoreMeasures {
  var totals = StoreTotals()
  /// Latencies of served commands in seconds, reads and writes apart.
  var readLatency = LogLinearHistogram()
  var writeLatency = LogLinearHistogram()
  /// What happened; moves of single slots and their MIGRATEs left out.
  var events: [ClusterEventRecord] = []
  var history = StoreHistory()
  /// Lost writes that events explain.
  var explainedLosses: Int64 = 0
  private var missing = 0.0
  private var coveredSince = SimTime.zero
  /// When the present outage began; `nil` while all slots are available.
  private(set) var outageStart: SimTime?

  /// Bus traffic before and after the stretch that is skipped, and where that lies.
  private var restFrom = SimTime.zero
  private var restUntil = SimTime.zero
  private var sentBeforeRest = BusTraffic()
  var restSent = BusTraffic()

  mutating func replied(after latency: SimDuration, isWrite: Bool, isServed: Bool) {
    totals.commands += 1
    if isWrite { totals.writeCommands += 1 }
    guard isServed else {
      totals.failedCommands += 1
      if isWrite { totals.failedWrites += 1 }
      return
    }
    if isWrite { writeLatency.add(latency) } else { readLatency.add(latency) }
  }

  mutating func read(_ event: ClusterEventRecord) {
    switch event.kind {
    case .slotAssigned:
      totals.movedSlots += 1
      return
    case .blocked, .unblocked: return
    case .writesLost: explainedLosses += event.value
    case .electionWon: totals.elections += 1
    default: break
    }
    events.append(event)
  }

  /// The average client cannot use a share of the slots from a moment on.
  mutating func cover(missing share: Double, at time: SimTime) {
    settle(at: time)
    missing = share
    outageStart = share > 0 ? outageStart ?? time : nil
  }

  private mutating func settle(at time: SimTime) {
    let span = max(.zero, time - coveredSince)
    coveredSince = max(time, coveredSince)
    guard missing > 0 else { return }
    totals.unavailable += span
    totals.unavailableSlots += span.scaled(by: missing)
  }

  // MARK: Rest

  mutating func restBegins(at time: SimTime, until end: SimTime, sent: BusTraffic) {
    restFrom = time
    restUntil = end
    sentBeforeRest = sent
  }

  mutating func restEnds() { restUntil = .zero }

  /// Totals at a moment; in a skipped stretch the bus is as busy as on average over it.
  mutating func totals(at time: SimTime, sent: BusTraffic) -> StoreTotals {
    settle(at: time)
    var totals = totals
    totals.elapsed = time.sinceStart
    var base = sent
    if restUntil > time, restUntil > restFrom {
      base = sentBeforeRest
      let share = (time - restFrom) / (restUntil - restFrom)
      totals.busMessages = Int64(Double(restSent.totalMessages - base.totalMessages) * share)
      totals.busBytes = Int64(Double(restSent.totalBytes - base.totalBytes) * share)
    }
    totals.busMessages += base.totalMessages
    totals.busBytes += base.totalBytes
    return totals
  }
}

extension SessionStore {
  /// Totals since the start.
  ///
  /// The store must have been advanced to the present.
  package mutating func totals() -> StoreTotals {
    var totals = measures.totals(at: now, sent: cluster.sent)
    totals.clients = clients.reduce(ClientCounts()) { $0 + $1.counts }
    totals.writes = cluster.writes
    totals.falseFailovers = cluster.falseFailovers
    return totals
  }

  /// What happened so far, moves of single slots left out.
  package var events: [ClusterEventRecord] { measures.events }

  /// Latencies of served reads, in seconds.
  package var readLatency: LogLinearHistogram { measures.readLatency }

  /// Latencies of served writes, in seconds.
  package var writeLatency: LogLinearHistogram { measures.writeLatency }

  /// Starts the histograms of latencies anew: the warm-up is over.
  package mutating func restartLatencies() {
    measures.readLatency = LogLinearHistogram()
    measures.writeLatency = LogLinearHistogram()
  }

  /// Slots that a running master serves, by node; 0 for all others.
  package func slots(servedBy node: Int) -> Int {
    cluster.isRunning(node) && cluster.isMaster(node) ? cluster.servedSlots(node) : 0
  }

  /// Whether all agree and all slots are served, some time after the last fault or reshard; tells what does not hold.
  ///
  /// Nothing is promised while a process is down or slots move, or on a network so bad that live nodes time out.
  /// Otherwise twelve node timeouts are enough for suspicion, agreement,
  /// elections that are tried again, and half a minute for data to be loaded and replicas to move.
  package mutating func unconvergedClaim() -> String? {
    let bound = SimDuration.seconds(30) + .milliseconds(12 * settings.cluster.nodeTimeoutMs)
    let timing = settings.cluster.timing
    let delay = timing.latency + timing.jitterMean + cluster.longestExtraDelay
    let isReliable = delay * 20 < .milliseconds(settings.cluster.nodeTimeoutMs) && timing.loss < 0.2
    guard now - disturbedAt > bound, cluster.isWhole, isReliable, reshards.allSatisfy(\.isDone) else { return nil }
    let covered = cluster.coveredSlots()
    if covered < HashSlot.count { return "\(HashSlot.count - covered) slots are lost: nobody serves them" }
    return cluster.isConverged ? nil : "nodes do not agree \(bound.seconds) s after the last fault"
  }

  /// What does not hold, if anything: see `Cluster.brokenInvariant`; and every lost write is in the log.
  package func brokenInvariant() -> String? {
    if cluster.writes.lost != measures.explainedLosses {
      return "\(cluster.writes.lost) acknowledged writes are lost, but events explain \(measures.explainedLosses)"
    }
    return cluster.brokenInvariant()
  }
}
