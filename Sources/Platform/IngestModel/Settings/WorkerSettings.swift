package import SimEngine
import TextFormats

/// The machines that encode.
package struct WorkerSettings: Sendable, Equatable {
  /// Machines; each works on one task at a time.
  package var count = 2_000
  /// Cores of a machine, all used by its task.
  package var cores = 4
  /// Share of the machines that may be taken away at any time.
  package var preemptible = 0.5
  /// Mean time that a preemptible machine stays (exponential).
  package var preemptedAfter = SimDuration.milliseconds(14_400_000)
  /// Mean time until a preempted machine is back (exponential).
  package var backAfter = SimDuration.milliseconds(600_000)
  /// Mean time between failures of a machine (exponential).
  package var failsAfter = SimDuration.milliseconds(2_592_000_000)
  /// Mean time until a failed machine is back (exponential).
  package var repairedAfter = SimDuration.milliseconds(1_800_000)
  /// Time until the scheduler notices that a machine is silent.
  package var noticedAfter = SimDuration.milliseconds(30_000)

  /// 2000 machines of four cores, half of them preemptible.
  package init() {}
}

/// Which task goes first, and what becomes of slow and failed ones.
package struct SchedulerSettings: Sendable, Equatable {
  /// In which order ready tasks are given out.
  package enum Order: String, CaseIterable, Sendable {
    /// By urgency of the title, highlights before the rest, then first come first served.
    case priority
    /// By urgency as well, then by deadline.
    case deadline
    /// First come first served, highlights or not.
    case fifo
  }

  /// In which order ready tasks are given out.
  package var order = Order.priority
  /// A task that takes this many times its expected time is given to a second machine that is free; 0: never.
  package var speculateAfter = 2.0
  /// Probability that a task fails.
  package var failure = 0.002
  /// How often a failed task is tried again before the title is given up.
  package var retries = 4
  /// Coefficient of variation of a task's time around its expectation (lognormal, mean 1).
  package var timeCV = 0.2
  /// Share of the attempts that are stragglers.
  package var stragglers = 0.01
  /// How many times longer a straggler takes.
  package var slowdown = 4.0

  /// Priorities, and copies of tasks that take twice as long as expected.
  package init() {}
}
