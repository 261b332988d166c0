// The fast path of the network: access links of a few speeds in front of one shared link.

public import SimEngine
import TextFormats

/// One shared link whose flows are also capped by their access class; exact max-min fairness in virtual time.
///
///     viewer --(cap of its class)--\
///     viewer --(cap of its class)----==(capacity)== server
///     viewer --(cap of its class)--/
///
/// All flows of a class have one rate min(cap, level), so a class is one `FairGroup`; an arrival, a completion or a
/// change of capacity costs one water-filling over the classes and one heap step, and touches no other flow. While the
/// link has room for every cap, it touches no other class either. The owner keeps one pending event: at
/// `nextCompletion`. It calls `popCompleted(at:)` until that returns `nil`, and looks at `nextCompletion` again after
/// every change.
///
/// Times given to the link must not go back, nor pass a completion that has not been popped. Memory: 40 bytes a flow
/// plus growth slack, at most 60.
public struct EdgeLink: ~Copyable {
  /// A group an access class.
  private var flows: GroupedFlows
  /// Access caps in quanta per nanosecond, by class.
  private let caps: UnsafeMutablePointer<Double>
  /// Class numbers by ascending cap: the order in which water-filling freezes them.
  private let byCap: UnsafeMutablePointer<Int>
  /// The position of each class in that order.
  private let positions: UnsafeMutablePointer<Int>
  /// The first 64 positions, a bit each; a class without flows loses its bit in the next water-filling.
  private var occupied: UInt64 = 0
  private let classCount: Int
  private var capacityQuanta: Double
  private var now: Int64 = 0
  /// Earliest completion over the classes; valid unless `isStale`.
  @usableFromInline var earliest = FairGroup.never
  /// The first class that has it.
  private var earliestClass = 0
  /// Whether members or capacity have changed since rates were last shared out.
  private var areSharesStale = false
  /// Whether some group's first completion may have changed.
  private var isStale: Bool { changed != 0 }
  /// The classes that this concerns, a bit each; beyond 64, several classes share a bit.
  @usableFromInline var changed: UInt64 = 0
  /// The first completion of each class, as it was last settled.
  private let dues: UnsafeMutablePointer<Int64>
  /// The sum of the caps of all flows, and whether the last water-filling has left any below its cap.
  private var demand = 0.0
  private var isFull = false
  /// The buffer in front of the link; and what senders have put there beyond what the link carried, in quanta, up to a
  /// moment from which on it grows by so much a nanosecond.
  private let queue: StandingQueue
  private var standing = (quanta: 0.0, since: Int64(0), growth: 0.0)

  /// What the shared link carries at most.
  public private(set) var capacity: BitRate
  /// Flows that are neither complete nor cancelled.
  public var activeFlows: Int { flows.activeCount }
  /// Flows completed so far.
  private(set) var completedFlows = 0
  /// Sum of the sizes of all completed flows, in bytes.
  package var completedBytes: Int64 { flows.completedBytes }
  /// Whole bytes that cancelled flows had received, in sum.
  var cancelledBytes: Int64 { flows.cancelledBytes }
  /// Bytes that the link could have carried until its capacity last changed, and when that was.
  private var possibleBefore = (bytes: 0.0, time: Int64(0))

  /// Up to this share of the capacity, rounding cannot make the link full.
  private static var ampleShare: Double { 0.999 }

  /// An idle link at time zero.
  ///
  /// - Parameters:
  ///   - classCaps: may hold `.unlimited` for flows without an access cap.
  ///   - queue: the buffer in which `wait` has something stand; none unless told otherwise.
  public init(capacity: BitRate, classCaps: [BitRate], queue: StandingQueue = StandingQueue(length: .zero)) {
    precondition(!classCaps.isEmpty, "an edge link has at least one access class")
    self.queue = queue
    classCount = classCaps.count
    flows = GroupedFlows(groupCount: classCount)
    caps = .allocate(capacity: classCount)
    byCap = .allocate(capacity: classCount)
    positions = .allocate(capacity: classCount)
    dues = .allocate(capacity: classCount)
    dues.initialize(repeating: FairGroup.never, count: classCount)
    let ascending = classCaps.indices.sortedOutOfLine { (classCaps[$0], $0) < (classCaps[$1], $1) }
    for index in 0..<classCount {
      (caps + index).initialize(to: Quanta.perNanosecond(classCaps[index]))
      (byCap + index).initialize(to: ascending[index])
      (positions + ascending[index]).initialize(to: index)
    }
    self.capacity = capacity
    capacityQuanta = Quanta.finite(capacity)
  }

  deinit {
    flows.deallocate()
    caps.deallocate()
    byCap.deallocate()
    positions.deallocate()
    dues.deallocate()
  }

  // MARK: - Flows

  /// Starts a flow; one of zero bytes is complete at once (`nextCompletion` is then `time`).
  ///
  /// - Parameters:
  ///   - bytes: size on the wire, 0...2^40.
  ///   - capClass: index into the caps given at `init`.
  ///   - owner: handed back on completion.
  /// - Complexity: O(log n), amortised.
  @inline(__always)
  public mutating func startFlow(bytes: Int64, capClass: Int, owner: UInt32, at time: SimTime) -> FlowID {
    precondition(bytes >= 0 && bytes <= Quanta.largestFlow, "a flow has 0...2^40 bytes")
    precondition(capClass >= 0 && capClass < classCount, "no such access class")
    advance(to: time)
    noteChange(in: capClass, members: 1)
    occupied |= 1 << UInt64(positions[capClass])
    return flows.start(quanta: bytes << Quanta.shift, group: capClass, owner: owner, at: now)
  }

  /// Gives a flow more to deliver, as when TCP releases its next window.
  ///
  /// Complexity: O(1) amortised.
  ///
  /// - Returns: `false` if the flow is already complete or cancelled; nothing has changed then.
  @usableFromInline package mutating func extend(_ flow: FlowID, by bytes: Int64, at time: SimTime) -> Bool {
    guard flows.isActive(flow) else { return false }
    advance(to: time)
    changed |= Self.bit(flows.group(of: flow))
    flows.extend(flow, by: bytes)
    return true
  }

  /// Takes a flow off the link.
  ///
  /// Complexity: O(1) amortised.
  ///
  /// - Returns: whole bytes delivered so far; `nil` if the flow is already complete or cancelled.
  @discardableResult
  public mutating func cancel(_ flow: FlowID, at time: SimTime) -> Int64? {
    guard flows.isActive(flow) else { return nil }
    advance(to: time)
    noteChange(in: flows.group(of: flow), members: -1)
    return flows.cancel(flow, at: now)
  }

  /// Whole bytes that a flow has delivered by `time`; `nil` if it is complete or cancelled.
  ///
  /// Complexity: O(classes).
  public mutating func delivered(_ flow: FlowID, at time: SimTime) -> Int64? {
    guard flows.isActive(flow) else { return nil }
    advance(to: time)
    return flows.delivered(flow, at: now)
  }

  /// The flow's present rate; `nil` if it is complete or cancelled.
  ///
  /// Complexity: O(classes).
  public mutating func rate(of flow: FlowID) -> BitRate? {
    guard flows.isActive(flow) else { return nil }
    settle()
    return flows.rate(of: flow)
  }

  /// Whether the flow is neither complete nor cancelled.
  ///
  /// Complexity: O(1).
  package func isActive(_ flow: FlowID) -> Bool { flows.isActive(flow) }

  /// When the next flow is complete, rounded up to the nanosecond; `nil` while every flow is starved or none is there.
  ///
  /// Complexity: O(classes) after a change, else O(1).
  @inlinable public var nextCompletion: SimTime? {
    mutating get {
      if changed != 0 { settleOutOfLine() }
      return earliest == .max ? nil : SimTime(nanoseconds: earliest)
    }
  }

  @usableFromInline mutating func settleOutOfLine() { settle() }

  /// Shows `body` the owners of most flows that will be complete by `time`, so that their state can be prefetched.
  package func peekCompletions(through time: SimTime, _ body: (UInt32) -> Void) {
    for index in 0..<classCount where dues[index] <= time.nanoseconds {
      flows.peek(group: index, through: time.nanoseconds, body)
    }
  }

  /// Takes out one flow that is complete at `time`; to be called until it returns `nil`.
  ///
  /// Complexity: O(classes + log n).
  @inline(__always)
  public mutating func popCompleted(at time: SimTime) -> CompletedFlow? {
    advance(to: time)
    while earliest <= now || isStale {
      for index in (isStale ? 0 : earliestClass)..<classCount
      where dues[index] <= now || changed & Self.bit(index) != 0 {
        guard let (flow, _) = flows.popDue(group: index, at: now) else { continue }
        completedFlows += 1
        noteChange(in: index, members: -1)
        return flow
      }
      settle()
    }
    return nil
  }

  // MARK: - The link

  /// Changes the shared capacity from `time` on: a trace, a degradation, or a failure (`.zero`).
  public mutating func setCapacity(_ capacity: BitRate, at time: SimTime) {
    possibleBefore = (possibleBytes(at: time), time.nanoseconds)
    advance(to: time)
    self.capacity = capacity
    capacityQuanta = Quanta.finite(capacity)
    (areSharesStale, changed) = (true, .max)
  }

  /// Whole bytes that the link has carried by `time`: sizes of completed flows, and what cancelled and present flows
  /// have received.
  ///
  /// Its difference over a window, divided by that of `possibleBytes`, is the utilisation.
  ///
  /// Complexity: O(classes).
  public mutating func carriedBytes(at time: SimTime) -> Int64 { carriedBytes(at: time, plus: 0) }

  /// The same with the fractions of a byte that cancelled flows had received, so a cancellation does not lower it.
  package mutating func carriedBytesWithFractions(at time: SimTime) -> Int64 {
    carriedBytes(at: time, plus: flows.cancelledFractions)
  }

  private mutating func carriedBytes(at time: SimTime, plus extraQuanta: Int64) -> Int64 {
    advance(to: time)
    var quanta = extraQuanta
    for index in 0..<classCount { quanta &+= flows.groups[index].received(at: now) }
    return completedBytes + cancelledBytes + max(0, quanta >> Quanta.shift)
  }

  /// How long something that is sent now stands in the queue in front of the link; not at all unless the link is full, or was
  /// a moment ago.
  ///
  /// Complexity: O(classes) if there is a queue, else O(1).
  ///
  /// - Parameter isNew: whether it belongs to no flow that was on the link a moment ago.
  package mutating func wait(isNew: Bool, roundTrip: SimDuration, at time: SimTime) -> SimDuration {
    settle()
    guard standing.quanta > 0 || standing.growth > 0 else { return .zero }
    advance(to: time)
    func drainTime(_ quanta: Double) -> SimDuration { .seconds(min(3600, quanta / capacityQuanta / 1e9)) }
    let (queued, unsent) = (standing(at: now), Double(flows.backlog(at: now)))
    guard queued > 0, unsent > 0 else { return .zero }
    return min(
      drainTime(queued),
      queue.wait(backlog: drainTime(unsent), others: activeFlows, isNew: isNew, roundTrip: roundTrip))
  }

  /// What stands in the queue at a time, in bytes.
  package mutating func queuedBytes(at time: SimTime) -> Double {
    settle()
    return standing(at: time.nanoseconds) / Double(1 << Quanta.shift)
  }

  /// So many bytes stand in the queue at a time: the link goes on where another one ended.
  package mutating func setQueuedBytes(_ bytes: Double, at time: SimTime) {
    advance(to: time)
    standing = (bytes * Double(1 << Quanta.shift), now, 0)
    (areSharesStale, changed) = (true, .max)
  }

  /// What stands in the queue: it grows by what accesses would let through and the link does not carry.
  private func standing(at now: Int64) -> Double {
    let most = Double(queue.length.nanoseconds) * capacityQuanta
    guard now > standing.since else { return min(most, standing.quanta) }
    return max(0, min(most, standing.quanta + standing.growth * Double(now - standing.since)))
  }

  /// Bytes that the link could have carried by `time`: its capacity, as it was from moment to moment, over time.
  package func possibleBytes(at time: SimTime) -> Double {
    let elapsed = time.nanoseconds - possibleBefore.time
    // An unlimited link has no bytes in no time.
    return elapsed == 0 ? possibleBefore.bytes : possibleBefore.bytes + capacity.bitsPerSecond / 8e9 * Double(elapsed)
  }

  // MARK: - Sharing

  /// Moves the link's clock; rates that changed at the old time are settled there first.
  @inline(__always)
  private mutating func advance(to time: SimTime) {
    let nanoseconds = time.nanoseconds
    if nanoseconds == now { return }
    precondition(nanoseconds > now, "a link's time never goes back")
    settle()
    precondition(nanoseconds <= earliest, "a completion before this time has not been popped")
    now = nanoseconds
  }

  /// Brings rates and `earliest` up to date at `now`.
  @inline(__always)
  private mutating func settle() {
    guard isStale else { return }
    if areSharesStale,
      isFull || standing.quanta > 0 || standing.growth > 0 || !(demand <= Self.ampleShare * capacityQuanta)
    {
      share()
    }
    var needsScan = false
    while changed != 0 {
      for index in stride(from: changed.trailingZeroBitCount, to: classCount, by: UInt64.bitWidth) {
        if areSharesStale, flows.groups[index].members > 0 { flows.groups[index].setRate(caps[index], at: now) }
        let due = flows.settle(group: index, at: now)
        needsScan = needsScan || dues[index] == earliest && due > earliest
        dues[index] = due
        if due < earliest || due == earliest && index < earliestClass { (earliest, earliestClass) = (due, index) }
      }
      changed &= changed &- 1
      if classCount < UInt64.bitWidth { changed &= Self.bit(classCount) &- 1 }
    }
    areSharesStale = false
    guard needsScan else { return }
    var first = (due: FairGroup.never, index: 0)
    for index in 0..<classCount {
      let isEarlier = dues[index] < first.due
      first = (isEarlier ? dues[index] : first.due, isEarlier ? index : first.index)
    }
    (earliest, earliestClass) = first
  }

  @inline(__always)
  private static func bit(_ capClass: Int) -> UInt64 { 1 &<< UInt64(truncatingIfNeeded: capClass) }

  @inline(__always)
  private mutating func noteChange(in capClass: Int, members: Double) {
    demand += members * caps[capClass]
    changed |= Self.bit(capClass)
    areSharesStale = true
  }

  /// Water-filling: classes freeze at their cap in ascending order until the rest of the capacity, split evenly, is
  /// below the next cap.
  @inline(__always)
  private mutating func share() {
    areSharesStale = false
    var left = capacityQuanta
    var sharing = Double(activeFlows)
    var position = firstOccupied(from: 0)
    while position < classCount {
      let index = byCap[position]
      let members = Double(flows.groups[index].members)
      guard caps[index] * sharing <= left else { break }
      setRate(caps[index], ofClass: index)
      left -= caps[index] * members
      sharing -= members
      position = firstOccupied(from: position + 1)
    }
    isFull = position < classCount
    let level = left > 0 && isFull ? left / sharing : 0
    while position < classCount {
      let index = byCap[position]
      setRate(level, ofClass: index)
      left -= caps[index] * Double(flows.groups[index].members)
      position = firstOccupied(from: position + 1)
    }
    // An unlimited cap leaves the sum undefined until its last flow has gone.
    if !isFull { demand = capacityQuanta - left }
    if isFull || standing.quanta > 0 || standing.growth > 0 { standing = (standing(at: now), now, -left) }
  }

  /// The first position from `start` on whose class has flows; at least `classCount` if there is none.
  @inline(__always)
  private mutating func firstOccupied(from start: Int) -> Int {
    var position = start
    while true {
      if position < UInt64.bitWidth {
        position = min(UInt64.bitWidth, position + (occupied &>> UInt64(position)).trailingZeroBitCount)
      }
      if position >= classCount || flows.groups[byCap[position]].members > 0 { return position }
      occupied &= ~(1 << UInt64(position))
      position += 1
    }
  }

  @inline(__always)
  private mutating func setRate(_ rate: Double, ofClass index: Int) {
    guard rate != flows.groups[index].rate else { return }
    flows.groups[index].setRate(rate, at: now)
    changed |= Self.bit(index)
  }
}
