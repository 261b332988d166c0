public import SimEngine

extension StoreTotals {
  /// The time at which the totals were taken.
  @available(*, deprecated, message: "use elapsed")
  public var at: SimTime {
    get { .zero + elapsed }
    set { elapsed = newValue.sinceStart }
  }
}
