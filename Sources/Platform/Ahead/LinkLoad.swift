import SimEngine

/// What transfers at their full rate ask of a link over a stretch of time: the proof that none of them was held up for as
/// long as anybody would notice.
///
/// A transfer counts whole in every step of 17 ms that it touches. As long as no step asks for more than the link carries,
/// max-min sharing has bound nobody; where some do, what the link could not carry at once stands in line, and how long it
/// does is the most that any transfer can be late.
struct LinkLoad: ~Copyable {
  /// Width of a step: 2^24 ns.
  private static var stepBits: Int64 { 24 }
  /// Steps of a stretch, and of the time after it for which transfers may be known already.
  private static let mostSteps = 7_200
  /// The longest stretch, and the longest time after it.
  static var longest: SimDuration { .nanoseconds(60_000_000_000) }

  /// By how much the load changes from one step to the next, in bit/s; steps are counted from that of `start`.
  private let changes: UnsafeMutablePointer<Int64>
  private var start = SimTime.zero
  private var end = SimTime.zero
  /// Bits that stood in line at the end of the stretch that was looked at last.
  private var backlog = 0.0

  init() {
    changes = .allocate(capacity: Self.mostSteps)
    changes.initialize(repeating: 0, count: Self.mostSteps)
  }

  deinit { changes.deallocate() }

  @inline(__always)
  private func step(_ time: SimTime) -> Int {
    Int(max(0, time.nanoseconds >> Self.stepBits &- start.nanoseconds >> Self.stepBits))
  }

  /// Begins a stretch, with what is known of it from the one before.
  mutating func restart(from start: SimTime, to end: SimTime) {
    precondition(end - start <= Self.longest, "a stretch lasts a minute at most")
    let passed = step(start)
    var load: Int64 = 0
    for index in 0..<passed { load += changes[index] }
    for index in 0..<Self.mostSteps - passed { changes[index] = changes[passed + index] }
    for index in Self.mostSteps - passed..<Self.mostSteps { changes[index] = 0 }
    changes[0] += load
    (self.start, self.end) = (start, end)
  }

  /// Forgets everything.
  mutating func clear() {
    changes.update(repeating: 0, count: Self.mostSteps)
    backlog = 0
  }

  /// A transfer at a rate in bit/s, up to the end of the stretch; what goes on is to be told again.
  @inline(__always)
  func add(_ rate: Int64, from begin: SimTime, to finish: SimTime) {
    if begin < end { steps.add(rate, from: begin.nanoseconds, to: min(finish, end).nanoseconds) }
  }

  /// Where transfers are added that may go on after the stretch, for less than a minute; borrowed until the next one.
  struct Steps {
    fileprivate let changes: UnsafeMutablePointer<Int64>
    /// The number of the first step, counted from the start of the run.
    fileprivate let first: Int64

    /// A transfer at a rate in bit/s, between two times in nanoseconds.
    @inline(__always)
    func add(_ rate: Int64, from begin: Int64, to finish: Int64) {
      changes[Int(max(first, begin >> stepBits) &- first)] &+= rate
      changes[Int(max(first, finish >> stepBits) &- first) &+ 1] &-= rate
    }
  }

  var steps: Steps { Steps(changes: changes, first: start.nanoseconds >> Self.stepBits) }

  /// The longest that a link of a capacity would keep anything waiting, if what it cannot carry stood in line; asked once a
  /// stretch, because the next one begins with what is left of the line.
  ///
  /// - Parameter time: what is asked before then is left out.
  mutating func longestWait(capacity: Double, from time: SimTime = .zero) -> SimDuration {
    let seconds = Double(Int64(1) << Self.stepBits) / 1e9
    var (load, waiting, most) = (Int64(0), backlog, 0.0)
    for index in 0...step(end) {
      load += changes[index]
      guard index >= step(time) else { continue }
      waiting = max(0, waiting + (Double(load) - capacity) * seconds)
      most = max(most, waiting)
    }
    backlog = waiting
    return .seconds(min(3_600, most / max(1, capacity)))
  }

  /// Nobody notices a shorter wait on the way from an edge, where every segment may meet one: 50 ms once a minute, and less
  /// in a shorter stretch, of which there are more.
  static func leastNoticed(in stretch: SimDuration) -> SimDuration { stretch / 1_200 }
  /// Nor a shorter one on the way to it, where a moment's fetches do.
  static let leastNoticedAbove = SimDuration.milliseconds(500)

  /// The most that any step of the stretch asks for, in bit/s.
  var peak: Double {
    var (load, most) = (Int64(0), Int64(0))
    for index in 0...step(end) {
      load += changes[index]
      most = max(most, load)
    }
    return Double(most)
  }
}
