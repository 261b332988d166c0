import Scenarios
import SimEngine

/// A part of the platform that runs its windows alone and is reached by messages.
protocol PlatformPartition: Partition {
  /// The record of every event so far.
  var log: EventLog { get }
  /// Takes a message; called at a window's border, never sooner than the message was sent.
  func receive(_ message: PlatformMessage)
  /// Hands over the messages that were sent in the window, in the order in which they were sent.
  func takeOutbox(_ body: (PlatformMessage) -> Void)
}

extension [any PlatformPartition] {
  /// Hands over what was sent, in the order of the partitions; it arrives later by `delay`.
  ///
  /// - Parameters:
  ///   - senders: those that can have sent anything; `nil` for all.
  ///   - prompt: so many partitions, the first ones, get it without delay.
  func exchange(
    from senders: [any PlatformPartition]? = nil, after delay: SimDuration = .zero, sparing prompt: Int = 0
  ) {
    for partition in senders ?? self {
      partition.takeOutbox { message in
        let to = Int(message.to.rawValue)
        self[to].receive(
          PlatformMessage(
            at: to < prompt ? message.at : message.at + delay, from: message.from, to: message.to, body: message.body))
      }
    }
  }

  /// Delivers the messages of the partitions at some indices, and appends the indices of the receivers.
  func exchange(from senders: [Int], receivers: inout [Int]) {
    for sender in senders {
      self[sender].takeOutbox { message in
        self[Int(message.to.rawValue)].receive(message)
        receivers.append(Int(message.to.rawValue))
      }
    }
  }
}

/// The moments at which a partition looks at its totals: the end of each interval, and the end of the warm-up.
struct ObservationSchedule: Sendable {
  let interval: SimDuration
  let warmup: SimDuration

  init(scenario: Scenario) {
    interval = scenario.output.interval
    warmup = scenario.warmup
  }

  /// The first moment after `time`.
  func next(after time: SimTime) -> SimTime {
    let intervals = time.nanoseconds / interval.nanoseconds + 1
    let regular = SimTime.zero + SimDuration(nanoseconds: intervals * interval.nanoseconds)
    let cut = SimTime.zero + warmup
    return cut > time ? min(regular, cut) : regular
  }

  /// Whether the observers start anew at this moment.
  func endsWarmup(_ time: SimTime) -> Bool { warmup > .zero && time == .zero + warmup }
}
