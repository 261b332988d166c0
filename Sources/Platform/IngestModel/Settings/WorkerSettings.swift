package import SimEngine
package import TextFormats

/// The machines that encode.
package struct WorkerSettings: SettingsGroup, Equatable {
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
  var failsAfter = SimDuration.milliseconds(2_592_000_000)
  /// Mean time until a failed machine is back (exponential).
  var repairedAfter = SimDuration.milliseconds(1_800_000)
  /// Time until the scheduler notices that a machine is silent.
  var noticedAfter = SimDuration.milliseconds(30_000)

  /// 2000 machines of four cores, half of them preemptible.
  package init() {}

  /// The table of `ingest.workers`.
  package static var settings: SettingsTable<WorkerSettings> {
    let span: ClosedRange<Int64> = 1_000_000_000...31_536_000_000_000_000
    return SettingsTable<WorkerSettings>("The encoding workers.")
      .integer("count", \.count, 1...1_000_000, "Machines; each works on one task at a time.")
      .integer("cores", \.cores, 1...1_024, "Cores of a machine, all used by its task.")
      .fraction("preemptible", \.preemptible, "Share of the machines that are preemptible.")
      .duration(
        "preempted_after", \.preemptedAfter.nanoseconds, span,
        "Mean time until a machine is preempted (exponential)."
      )
      .marked(.assumption)
      .duration(
        "back_after", \.backAfter.nanoseconds, span, "Mean time until a preempted machine is back (exponential)."
      )
      .duration("fails_after", \.failsAfter.nanoseconds, span, "Mean time between failures of a machine (exponential).")
      .marked(.assumption)
      .duration(
        "repaired_after", \.repairedAfter.nanoseconds, span, "Mean time until a failed machine is back (exponential)."
      )
      .duration(
        "noticed_after", \.noticedAfter.nanoseconds, 0...3_600_000_000_000,
        "Time to detect an unresponsive machine.")
  }
}

/// Which task goes first, and what becomes of slow and failed ones.
package struct SchedulerSettings: SettingsGroup, Equatable {
  /// In which order ready tasks are given out.
  enum Order: String, CaseIterable, Sendable {
    /// By urgency of the title, highlights before the rest, then first come first served.
    case priority
    /// By urgency as well, then by deadline.
    case deadline
    /// First come first served, highlights or not.
    case fifo
  }

  /// In which order ready tasks are given out.
  var order = Order.priority
  /// A task that takes this many times its expected time is given to a second machine that is free; 0: never.
  var speculateAfter = 2.0
  /// Probability that a task fails.
  package var failure = 0.002
  /// How often a failed task is tried again before the title is given up.
  var retries = 4
  /// Coefficient of variation of a task's time around its expectation (lognormal, mean 1).
  var timeCV = 0.2
  /// Share of the attempts that are stragglers.
  package var stragglers = 0.01
  /// How many times longer a straggler takes.
  package var slowdown = 4.0

  /// Priorities, and copies of tasks that take twice as long as expected.
  package init() {}

  /// The table of `ingest.scheduler`.
  package static var settings: SettingsTable<SchedulerSettings> {
    SettingsTable<SchedulerSettings>("Task order, retries and speculative execution.")
      .choice("order", \.order, "Order in which ready tasks are scheduled.")
      .number(
        "speculate_after", \.speculateAfter, 0...100,
        "A task that exceeds this multiple of its expected time gets a speculative copy; 0: never."
      )
      .fraction("failure", \.failure, 0...1, "Probability that a task fails.")
      .marked(.assumption)
      .integer("retries", \.retries, 0...100, "Retries of a failed task before the title fails.")
      .number("time_cv", \.timeCV, 0...3, "Spread of a task's time around its expectation (lognormal, mean 1).")
      .fraction("stragglers", \.stragglers, "Share of the attempts that are stragglers.")
      .marked(.assumption)
      .number("slowdown", \.slowdown, 1...1_000, "How many times longer a straggler takes.")
      .check { scheduler, places in
        scheduler.speculateAfter > 0 && scheduler.speculateAfter < 1
          ? [
            places.finding(
              "speculate_after", "a task would be copied before it can be expected to end",
              suggestion: "1 or more, or 0 for no copies")
          ] : []
      }
  }
}
