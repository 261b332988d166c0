public import SimEngine

/// How far a run has come.
public struct RunProgress {
  /// Simulated time reached.
  public let time: SimTime
  /// Simulated time at which the run ends.
  public let end: SimTime
  /// Counts the events so far; asked only when it is shown.
  public let events: () -> UInt64

  package init(time: SimTime, end: SimTime, events: @escaping () -> UInt64) {
    self.time = time
    self.end = end
    self.events = events
  }
}
