public import SimEngine

extension RegionalSettings {
  /// Forwards to `tier.cache.diskBytes`.
  @available(*, deprecated, message: "use tier.cache.diskBytes")
  public var diskBytes: Int64 {
    get { tier.cache.diskBytes }
    set { tier.cache.diskBytes = newValue }
  }

  /// Forwards to `tier.cache.policy`.
  @available(*, deprecated, message: "use tier.cache.policy")
  public var policy: String {
    get { tier.cache.policy }
    set { tier.cache.policy = newValue }
  }

  /// Forwards to `tier.cache.admission`.
  @available(*, deprecated, message: "use tier.cache.admission")
  public var admission: String {
    get { tier.cache.admission }
    set { tier.cache.admission = newValue }
  }

  /// Forwards to `tier.cache.prefill`.
  @available(*, deprecated, message: "use tier.cache.prefill")
  public var prefill: CacheSettings.Prefill {
    get { tier.cache.prefill }
    set { tier.cache.prefill = newValue }
  }

  /// Forwards to `tier.cache.memoryBytes`.
  @available(*, deprecated, message: "use tier.cache.memoryBytes")
  public var memoryBytes: Int64 {
    get { tier.cache.memoryBytes }
    set { tier.cache.memoryBytes = newValue }
  }

  /// Forwards to `tier.cache.diskLatency`.
  @available(*, deprecated, message: "use tier.cache.diskLatency")
  public var diskLatency: SimDuration {
    get { tier.cache.diskLatency }
    set { tier.cache.diskLatency = newValue }
  }

  /// Forwards to `tier.cache.timeToLive`.
  @available(*, deprecated, message: "use tier.cache.timeToLive")
  public var timeToLive: SimDuration {
    get { tier.cache.timeToLive }
    set { tier.cache.timeToLive = newValue }
  }

  /// Forwards to `tier.linkBitsPerSecond`.
  @available(*, deprecated, message: "use tier.linkBitsPerSecond")
  public var linkBitsPerSecond: Int64 {
    get { tier.linkBitsPerSecond }
    set { tier.linkBitsPerSecond = newValue }
  }

  /// Forwards to `tier.originLatency`.
  @available(*, deprecated, message: "use tier.originLatency")
  public var originLatency: SimDuration {
    get { tier.originLatency }
    set { tier.originLatency = newValue }
  }
}
