import CDNModel
import SimEngine

/// Something that happens to a cache besides requests.
enum CacheChange: BitwiseCopyable {
  /// The share of the servers that works changes.
  case workingShare
  /// An outage of `CacheFaults` begins, or ends.
  case fail(outage: UInt16)
  case restore(outage: UInt16)
  /// A piece of a placed file has arrived, or the planner has work to do.
  case fill
}

/// The changes that lie ahead of a cache.
///
/// A partition moves them into its event queue, and passes each to `CacheContent.apply` when it is due. Where there is no event
/// queue, as in a cache run, `CacheContent.applyChanges` takes them in the same order.
package struct CacheSchedule {
  typealias Entry = (change: CacheChange, at: SimTime)

  /// The next one is the last; simultaneous ones are taken in the order in which they were added.
  private var entries: [Entry] = []
  /// When the last `fill` that was added is due.
  fileprivate var fillTime = SimTime.distantFuture

  package init() {}

  var nextTime: SimTime { entries.last?.at ?? .distantFuture }

  mutating func add(_ change: CacheChange, at time: SimTime) {
    guard time >= nextTime else { return entries.append((change, time)) }
    entries.insert((change, time), at: entries.firstIndex { $0.at <= time } ?? entries.count)
  }

  mutating func takeAll() -> [Entry] {
    defer { entries = [] }
    return entries.reversed()
  }

  mutating func takeNext(before end: SimTime) -> Entry? {
    nextTime < end ? entries.removeLast() : nil
  }
}

extension CacheContent {
  /// Schedules the failures.
  func startSchedule() {
    if let first = faults.workingShare(at: .zero) < 1 ? .zero : faults.nextChange(after: .zero) {
      schedule.add(.workingShare, at: first)
    }
    for (number, outage) in faults.outages.enumerated() {
      schedule.add(.fail(outage: UInt16(number)), at: outage.start)
      schedule.add(.restore(outage: UInt16(number)), at: outage.end)
    }
  }

  /// Schedules the next step of the fills, unless that has been done; the history makes its own without a schedule.
  func scheduleFill() {
    guard case let next = max(.zero, nextFillTime), next != schedule.fillTime else { return }
    schedule.fillTime = next
    if next < .distantFuture { schedule.add(.fill, at: next) }
  }

  /// Applies all changes that are due before a time.
  func applyChanges(before end: SimTime) {
    scheduleFill()
    while let (change, time) = schedule.takeNext(before: end) { apply(change, at: time) }
  }

  /// Applies a change, and schedules those that follow from it; returns the servers that it has taken down.
  @discardableResult
  func apply(_ change: CacheChange, at now: SimTime) -> [Int] {
    switch change {
    case .workingShare:
      workingShare = faults.workingShare(at: now)
      if let next = faults.nextChange(after: now) { schedule.add(.workingShare, at: next) }
    case .fail(let number):
      return fail(faults.outages[Int(number)].servers, losesContent: faults.outages[Int(number)].losesContent)
    case .restore(let number): restore(faults.outages[Int(number)].servers)
    case .fill:
      fill(before: now + .nanoseconds(1))
      scheduleFill()
    }
    return []
  }
}
