/// Takes the visits of a pilot, which only counts them; one type for all pilots lets them share the code of `VisitStream`.
struct PilotSink: VisitSink {
  /// Gets each session when it arrives.
  var onSession: (VisitArrival, VisitModel.Outcome) -> Void = { _, _ in }
  /// Gets the next segments of a run, unless these are abandoned.
  let onRequest: (_ count: Int, VisitRun) -> Void

  func session(_ arrival: VisitArrival, _ outcome: VisitModel.Outcome, firstRun: VisitRun?) -> VisitRef? {
    onSession(arrival, outcome)
    return nil
  }

  func request(_ count: Int, of run: inout VisitRun) {
    if !run.isAbandoned { onRequest(count, run) }
    run.advance(by: count)
  }
}
