public import SimEngine

extension PlayerSettings {
  /// Distance to the live edge, which the buffer never exceeds; `nil` for a title on demand.
  @available(*, deprecated, message: "use LiveFollower for a live stream, or bufferCapacity")
  public var liveLatency: SimDuration? {
    get { capacityLimit.nanoseconds == .max ? nil : capacityLimit }
    set { capacityLimit = newValue ?? SimDuration(nanoseconds: .max) }
  }
}
