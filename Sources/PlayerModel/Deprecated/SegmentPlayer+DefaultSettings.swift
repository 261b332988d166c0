public import SimEngine

extension SegmentPlayer {
  /// The whole segment arrived at `now`; throughput is measured as with the default settings.
  @available(*, deprecated, message: "use completed(_:at:settings:title:)")
  @discardableResult
  public mutating func completed(
    _ transfer: SegmentTransfer, at now: SimTime, title: TitleView
  ) -> PlaybackBuffer.Transition {
    completed(transfer, at: now, settings: PlayerSettings(), title: title)
  }

  /// The request was abandoned at `now` in favour of the quality `target`.
  @available(*, deprecated, message: "use abandoned(_:target:at:settings:title:)")
  public mutating func abandoned(_ transfer: SegmentTransfer, target: Int, at now: SimTime, title: TitleView) {
    abandoned(transfer, target: target, at: now, settings: PlayerSettings(), title: title)
  }
}
