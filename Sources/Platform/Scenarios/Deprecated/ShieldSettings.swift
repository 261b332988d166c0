public import SimEngine

/// The origin shield.
///
/// `ShieldSettings()` is a function of Platform, which returns the defaults of the shield.
@available(*, deprecated, message: "use MidTierSettings")
public typealias ShieldSettings = MidTierSettings

extension MidTierSettings {
  /// Forwards to `cache.diskBytes`.
  @available(*, deprecated, message: "use cache.diskBytes")
  public var diskBytes: Int64 {
    get { cache.diskBytes }
    set { cache.diskBytes = newValue }
  }

  /// Forwards to `cache.policy`.
  @available(*, deprecated, message: "use cache.policy")
  public var policy: String {
    get { cache.policy }
    set { cache.policy = newValue }
  }

  /// Forwards to `cache.admission`.
  @available(*, deprecated, message: "use cache.admission")
  public var admission: String {
    get { cache.admission }
    set { cache.admission = newValue }
  }

  /// Forwards to `cache.prefill`.
  @available(*, deprecated, message: "use cache.prefill")
  public var prefill: CacheSettings.Prefill {
    get { cache.prefill }
    set { cache.prefill = newValue }
  }

  /// Forwards to `cache.timeToLive`.
  @available(*, deprecated, message: "use cache.timeToLive")
  public var timeToLive: SimDuration {
    get { cache.timeToLive }
    set { cache.timeToLive = newValue }
  }
}
