// The queue that stands in front of a shared link while it is full.
//
// Senders who slow down only when a buffer overflows keep it full: all that their windows hold beyond the path stands in
// line, and whatever is sent to somebody new waits behind it, from the answer to their first SYN on.
//
//     windows of the others   =======================|
//     path (rate x RTT)       =======|
//     in the queue                   |===============|  <= buffer

public import SimEngine

/// A drop-tail buffer in front of a link that many share.
///
/// What `DropTailQueue` says of a burst on an idle link, this says of a link that others keep busy.
/// With n other flows and a buffer that drains in B, `meanWindow` x (RTT + B) x n / (n + 1) is in flight, and the wait is
/// what exceeds the RTT. With only one or two other flows, that is too long.
public struct StandingQueue: Hashable, Sendable {
  /// How long the buffer takes to drain when it is full; zero: there is none.
  var length: SimDuration
  /// How the senders behave who fill it.
  var control: CongestionControl

  /// A buffer by the longest wait in it.
  @usableFromInline package init(length: SimDuration, control: CongestionControl = .cubic) {
    self.length = length
    self.control = control
  }

  /// How long something that is sent now waits, if the link is full.
  ///
  /// Path and buffer together hold what fits between two losses, on average `control.meanWindow` of what they can hold. Who
  /// has been downloading until now had an equal part of that, which has drained.
  ///
  /// - Parameters:
  ///   - backlog: the time that the link needs for what the others have yet to receive.
  ///   - others: downloads on the link.
  ///   - isNew: whether what is sent belongs to none that was on the link a moment ago.
  func wait(backlog: SimDuration, others: Int, isNew: Bool, roundTrip: SimDuration) -> SimDuration {
    guard length > .zero, others > 0 else { return .zero }
    let share = isNew ? 1 : Double(others) / Double(others + 1)
    let held = (roundTrip + length).seconds * control.meanWindow * share
    return max(.zero, min(length, min(backlog, .seconds(held)) - roundTrip))
  }
}
