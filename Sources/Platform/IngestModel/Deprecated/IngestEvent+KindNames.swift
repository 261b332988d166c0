extension IngestEvent {
  /// Names of the kinds, in order.
  @available(*, deprecated, message: "use the name of an event")
  public static let kindNames = [
    "uploadArrives", "uploaderReturns", "patienceEnds", "transferEnds", "answerIsLate", "inspection",
    "publicationEnds", "attemptEnds", "attemptIsLate", "lossIsNoticed", "preemption", "workerFailure", "outage",
  ]
}
