// The flows of a network and what is counted of them, whichever engine shares its links.

import Glibc

/// Flows in groups whose members have one rate.
///
/// Groups are named by their index. The owner keeps the time, tells the groups their rates, and calls `deallocate()`.
struct GroupedFlows {
  private(set) var groups: UnsafeMutablePointer<FairGroup>
  private(set) var groupCount: Int
  private var groupCapacity: UInt32
  private var slab = FlowSlab()

  /// Flows that are neither complete nor cancelled.
  private(set) var activeCount = 0
  /// Sum of the sizes of all completed flows, in bytes.
  private(set) var completedBytes: Int64 = 0
  /// Whole bytes that cancelled flows had received, in sum.
  private(set) var cancelledBytes: Int64 = 0
  /// The fractions of a byte that they had received besides, in quanta.
  private(set) var cancelledFractions: Int64 = 0
  /// Sum of the sizes of all present flows in quanta, modulo 2^64.
  private var presentQuanta: Int64 = 0

  init(groupCount: Int) {
    self.groupCount = groupCount
    groupCapacity = UInt32(max(1, groupCount))
    groups = reallocate(nil, count: Int(groupCapacity))
    groups.initialize(repeating: FairGroup(), count: groupCount)
  }

  func deallocate() {
    for index in 0..<groupCount { groups[index].deallocate() }
    free(groups)
    slab.deallocate()
  }

  /// Adds a group.
  ///
  /// Complexity: O(1) amortised.
  mutating func addGroup() {
    if groupCount == Int(groupCapacity) {
      groupCapacity = grownCapacity(groupCapacity)
      groups = reallocate(groups, count: Int(groupCapacity))
    }
    (groups + groupCount).initialize(to: FairGroup())
    groupCount += 1
  }

  // MARK: - One flow

  /// Whether the flow is neither complete nor cancelled.
  @inline(__always)
  func isActive(_ flow: FlowID) -> Bool { slab.isActive(flow) }

  /// The group of an active flow.
  @inline(__always)
  func group(of flow: FlowID) -> Int { Int(slab.records[Int(flow.slot)].group) }

  /// Starts a flow.
  ///
  /// Complexity: O(log n).
  @inline(__always)
  mutating func start(quanta: Int64, group: Int, owner: UInt32, at now: Int64) -> FlowID {
    activeCount += 1
    presentQuanta &+= quanta
    return groups[group].join(
      size: quanta, owner: owner, group: UInt32(truncatingIfNeeded: group), at: now, in: &slab)
  }

  /// Gives an active flow more to deliver.
  ///
  /// Complexity: O(1) amortised.
  mutating func extend(_ flow: FlowID, by bytes: Int64) {
    let record = slab.records[Int(flow.slot)]
    precondition(bytes >= 0 && bytes <= Quanta.largestFlow - record.size >> Quanta.shift, "a flow has 0...2^40 bytes")
    presentQuanta &+= bytes << Quanta.shift
    groups[Int(record.group)].extend(slot: flow.slot, by: bytes << Quanta.shift, in: &slab)
  }

  /// Takes an active flow out; answers the whole bytes that it has received.
  ///
  /// Complexity: O(1) amortised.
  mutating func cancel(_ flow: FlowID, at now: Int64) -> Int64 {
    presentQuanta &-= slab.records[Int(flow.slot)].size
    let quanta = groups[group(of: flow)].cancel(slot: flow.slot, at: now, in: &slab)
    let bytes = quanta >> Quanta.shift
    cancelledBytes += bytes
    cancelledFractions += quanta - bytes << Quanta.shift
    activeCount -= 1
    return bytes
  }

  /// Whole bytes that an active flow has received.
  func delivered(_ flow: FlowID, at now: Int64) -> Int64 {
    groups[group(of: flow)].delivered(slab.records[Int(flow.slot)], at: now) >> Quanta.shift
  }

  /// The rate of an active flow.
  func rate(of flow: FlowID) -> BitRate { Quanta.rate(groups[group(of: flow)].rate) }

  // MARK: - One group

  /// Brings a group's first completion up to date, and answers it.
  @inline(always)
  mutating func settle(group: Int, at now: Int64) -> Int64 {
    groups[group].settle(at: now, in: &slab)
    return groups[group].due
  }

  /// Takes out the first flow of a group if it is complete, with its size in bytes.
  ///
  /// Complexity: O(log n).
  @inline(__always)
  mutating func popDue(group: Int, at now: Int64) -> (flow: CompletedFlow, bytes: Int64)? {
    guard let (flow, size) = groups[group].popDue(at: now, in: &slab) else { return nil }
    let bytes = size >> Quanta.shift
    completedBytes += bytes
    activeCount -= 1
    presentQuanta &-= size
    return (flow, bytes)
  }

  // MARK: - All of them

  /// See `FairGroup.peek`.
  @inline(__always)
  func peek(group: Int, through time: Int64, _ body: (UInt32) -> Void) {
    groups[group].peek(through: time, in: slab, body)
  }

  /// Quanta that all present flows have yet to receive.
  ///
  /// Complexity: O(groups).
  func backlog(at now: Int64) -> Int64 {
    var quanta = presentQuanta
    for index in 0..<groupCount { quanta &-= groups[index].received(at: now) }
    return max(0, quanta)
  }
}
