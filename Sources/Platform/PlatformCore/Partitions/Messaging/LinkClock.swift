import NetModel
import SimEngine

/// An event queue and a link that share one clock.
///
/// The link is not in the queue: it tells its next completion, and whichever comes first is next. At one instant
/// completions come before events, so that the link's rates never lag behind an event.
///
/// What is asked at every event is compiled for each kind here, and exported: built file by file, no caller could have that
/// done.
struct LinkClock<Event: BitwiseCopyable>: ~Copyable {
  /// What happens next.
  enum Step {
    /// The link has delivered all that it was given of a flow.
    case completed(owner: UInt32, at: SimTime)
    /// An event of the queue is due.
    case event(Event, at: SimTime)
  }

  var queue: EventQueue<Event>
  var link: EdgeLink
  private var course: CapacitySchedule
  /// Bytes that the link could have carried if others had left it all its capacity; what it lacks since a time, in bit/s.
  private var withheld = (bytes: 0.0, rate: 0.0, since: SimTime.zero)

  /// - Parameters:
  ///   - course: the link's capacity over the run; `applyCapacitySchedule` applies it.
  ///   - caps: the rates that flows of each class reach at most.
  ///   - buffer: the queue in front of the link, where anybody waits in it.
  init(
    _ course: CapacitySchedule, caps: [BitRate], buffer: StandingQueue = StandingQueue(length: .zero),
    backing: QueueBacking
  ) {
    queue = EventQueue(backing: backing)
    self.course = course
    link = EdgeLink(capacity: self.course.capacity(at: .zero), classCaps: caps, queue: buffer)
  }

  /// Gives the link its capacity from now on, and plans the event that calls this at the next change, if there is one.
  mutating func applyCapacitySchedule(at now: SimTime, next event: Event) {
    setCapacity(at: now)
    if let change = course.nextChange(after: now) { queue.schedule(event, at: change) }
  }

  /// A link that others share leaves so much of this one from now on, in bit/s.
  mutating func limit(to rate: Double, at now: SimTime) {
    if rate == course.limit { return }
    course.limit = rate
    setCapacity(at: now)
  }

  private mutating func setCapacity(at now: SimTime) {
    let capacity = course.capacity(at: now)
    withheld = (
      withheldBytes(at: now), course.ownCapacity(at: now).bitsPerSecond - capacity.bitsPerSecond, now
    )
    link.setCapacity(capacity, at: now)
  }

  private func withheldBytes(at now: SimTime) -> Double {
    withheld.rate == 0 ? withheld.bytes : withheld.bytes + withheld.rate / 8 * (now - withheld.since).seconds
  }

  /// Bytes that the link itself could have carried by `now`.
  func possibleBytes(at now: SimTime) -> Double { link.possibleBytes(at: now) + withheldBytes(at: now) }

  /// When something happens next, `.distantFuture` if nothing does.
  @_specialize(exported:true,where Event == SiteEvent)
  @_specialize(exported:true,where Event == EgressEvent)
  mutating func nextTime() -> SimTime {
    min(queue.nextTime() ?? .distantFuture, link.nextCompletion ?? .distantFuture)
  }

  /// Takes what happens next before `limit`; `nil` if nothing does.
  @_specialize(exported:true,where Event == SiteEvent)
  @_specialize(exported:true,where Event == EgressEvent)
  @inline(__always)
  mutating func next(before limit: SimTime) -> Step? {
    while true {
      let completion = link.nextCompletion ?? .distantFuture
      if let event = queue.popNext(before: min(completion, limit)) { return .event(event, at: queue.now) }
      guard completion < limit else { return nil }
      if let flow = link.popCompleted(at: completion) { return .completed(owner: flow.owner, at: completion) }
    }
  }
}
