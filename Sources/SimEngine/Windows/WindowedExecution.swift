// Parallel simulated time by conservative lookahead.
//
//        window k               window k+1
//   |<---- lookahead ---->|<---- lookahead ---->|
//   site 0  e  e e     e  | e   e
//   site 1    e    e e    |   e    e  e
//   core    e      e      |  e  e
//                         ^ border: messages change hands, in fixed order
//
// Source: conservative synchronous protocols with lookahead, R. M. Fujimoto, "Parallel Discrete Event Simulation",
// CACM 33(10), 1990, section on conservative mechanisms; the windows are those of bounded-lag execution
// (B. D. Lubachevsky, CACM 32(1), 1989).

/// A part of the model with its own pending events, which the others reach only by messages.
///
/// Whatever it sends while it runs a window must arrive no sooner than the window's lookahead after it was sent.
package protocol Partition: AnyObject {
  /// Time of the earliest pending event, `.distantFuture` where there is none.
  var nextEventTime: SimTime { get }
  /// Handles every pending event strictly before `limit`, in order.
  func run(before limit: SimTime)
}

/// Advances partitions in windows as wide as the lookahead, on any number of threads.
///
/// Inside a window each partition runs alone; at the border `exchange` hands the messages over on the calling
/// thread. Which thread ran which partition therefore leaves no trace: every number of threads gives the same bytes.
package struct WindowedExecution {
  /// The partitions, in the fixed order in which messages change hands.
  let partitions: [any Partition]
  /// Width of a window: the least time between sending a message and its arrival.
  let lookahead: SimDuration
  /// Threads that run partitions, the calling one included.
  let jobs: Int

  /// - Precondition: `lookahead` is positive and `jobs` is at least 1.
  package init(partitions: [any Partition], lookahead: SimDuration, jobs: Int) {
    precondition(lookahead > .zero, "a window needs a positive lookahead")
    precondition(jobs >= 1, "at least one thread runs the partitions")
    self.partitions = partitions
    self.lookahead = lookahead
    self.jobs = jobs
  }

  /// Runs every event strictly before `end`.
  ///
  /// - Parameters:
  ///   - end: time at which the run stops.
  ///   - exchange: moves the messages of the finished window into the partitions that they are for.
  ///   - keepsGoing: asked at each border with the time reached; `false` stops the run there.
  /// - Returns: the time reached: `end`, or the border at which the run was stopped.
  func run(until end: SimTime, exchange: () -> Void, keepsGoing: (SimTime) -> Bool) -> SimTime {
    run(
      until: end,
      exchanging: { _, receivers in
        exchange()
        receivers += partitions.indices
      }, keepsGoing: keepsGoing)
  }

  /// The same at a cost per window that depends on the partitions with events or messages, not on all of them.
  ///
  /// - Parameter exchange: moves the messages of the given senders, and appends the index of every receiver.
  package func run(
    until end: SimTime, exchanging exchange: (_ senders: [Int], _ receivers: inout [Int]) -> Void,
    keepsGoing: (SimTime) -> Bool
  ) -> SimTime {
    let threads = min(jobs, partitions.count)
    let crew = threads > 1 ? WindowCrew(partitions: partitions, helpers: threads - 1) : nil
    defer { crew?.dismiss() }
    var next = NextEventTimes(count: partitions.count)
    var (active, receivers) = ([Int](), [Int]())
    var isFirstWindow = true
    for index in partitions.indices { next.set(partitions[index].nextEventTime, for: index) }
    func limit(from start: SimTime) -> SimTime { end - start <= lookahead ? end : start + lookahead }
    while next.earliest < end {
      var reached = limit(from: next.earliest)
      next.appendPartitions(before: reached, to: &active)
      if active.count == 1, !isFirstWindow {
        // In a small run, one partition is often alone for many windows, which then need no search.
        let (index, alone) = (active[0], partitions[active[0]])
        next.set(.distantFuture, for: index)
        while true {
          alone.run(before: reached)
          exchange(active, &receivers)
          if !keepsGoing(reached) { return reached }
          let start = alone.nextEventTime
          guard receivers.isEmpty, start < end, limit(from: start) <= next.earliest else {
            next.set(start, for: active.removeLast())
            break
          }
          reached = limit(from: start)
        }
      } else {
        if let crew, active.count > 1 {
          crew.run(active, before: reached)
        } else {
          for index in active { partitions[index].run(before: reached) }
        }
        // Any partition may hold messages from before this call.
        exchange(isFirstWindow ? Array(partitions.indices) : active, &receivers)
        isFirstWindow = false
        if !keepsGoing(reached) { return reached }
      }
      if receivers.count > partitions.count {
        receivers.replaceSubrange(receivers.indices, with: partitions.indices)
        active.removeAll(keepingCapacity: true)
      }
      while let index = active.popLast() ?? receivers.popLast() {
        next.set(partitions[index].nextEventTime, for: index)
      }
    }
    return end
  }
}
