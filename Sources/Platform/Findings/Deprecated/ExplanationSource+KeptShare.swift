extension ExplanationRow.Source {
  /// The simulated value for the whole platform, from a run that simulated the services for all its sites.
  @available(*, deprecated, message: "use simulated(keptShare:toldShare:observedSeconds:value:)")
  public func simulated(
    keptShare: Double, observedSeconds: Double, value: (_ component: String, _ entity: String, String) -> Double?
  ) -> Double? {
    simulated(keptShare: keptShare, toldShare: keptShare, observedSeconds: observedSeconds, value: value)
  }
}
