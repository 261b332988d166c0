// The methods with and without `now` default to each other, so stores and callers of either form work together.

extension ReactiveStore {
  /// `lookup` at time 0.
  public func lookup(_ key: SegmentKey, bytes: Int64) -> Bool { lookup(key, bytes: bytes, now: 0) }

  /// `admit` at time 0.
  public func admit(_ key: SegmentKey, bytes: Int64) -> Bool { admit(key, bytes: bytes, now: 0) }

  /// Calls the form without `now`.
  @available(*, deprecated, message: "implement lookup(_:bytes:now:)")
  public func lookup(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool { lookup(key, bytes: bytes) }

  /// Calls the form without `now`.
  @available(*, deprecated, message: "implement admit(_:bytes:now:)")
  public func admit(_ key: SegmentKey, bytes: Int64, now: Int64) -> Bool { admit(key, bytes: bytes) }
}
