package import IngestModel
import SimEngine
package import TextFormats

extension WorkerSettings: SettingsGroup {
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

extension SchedulerSettings: SettingsGroup {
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
