public import SimEngine

extension EdgeSettings {
  /// What a cache holds when the run starts.
  @available(*, deprecated, message: "use CacheSettings.Prefill")
  public typealias Prefill = CacheSettings.Prefill

  /// How objects are spread over servers.
  @available(*, deprecated, message: "use CacheSettings.Spread")
  public typealias Spread = CacheSettings.Spread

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

  /// Forwards to `cache.servers`.
  @available(*, deprecated, message: "use cache.servers")
  public var servers: Int {
    get { cache.servers }
    set { cache.servers = newValue }
  }

  /// Forwards to `cache.loadFactor`.
  @available(*, deprecated, message: "use cache.loadFactor")
  public var loadFactor: Double {
    get { cache.loadFactor }
    set { cache.loadFactor = newValue }
  }

  /// Forwards to `cache.spread`.
  @available(*, deprecated, message: "use cache.spread")
  public var spread: CacheSettings.Spread {
    get { cache.spread }
    set { cache.spread = newValue }
  }

  /// Forwards to `cache.memoryBytes`.
  @available(*, deprecated, message: "use cache.memoryBytes")
  public var memoryBytes: Int64 {
    get { cache.memoryBytes }
    set { cache.memoryBytes = newValue }
  }

  /// Forwards to `cache.promotionHits`.
  @available(*, deprecated, message: "use cache.promotionHits")
  public var promotionHits: Int {
    get { cache.promotionHits }
    set { cache.promotionHits = newValue }
  }

  /// Forwards to `cache.diskLatency`.
  @available(*, deprecated, message: "use cache.diskLatency")
  public var diskLatency: SimDuration {
    get { cache.diskLatency }
    set { cache.diskLatency = newValue }
  }

  /// Forwards to `cache.timeToLive`.
  @available(*, deprecated, message: "use cache.timeToLive")
  public var timeToLive: SimDuration {
    get { cache.timeToLive }
    set { cache.timeToLive = newValue }
  }

  /// Forwards to `cache.replicaShare`.
  @available(*, deprecated, message: "use cache.replicaShare")
  public var replicaShare: Double {
    get { cache.replicaShare }
    set { cache.replicaShare = newValue }
  }

  /// Forwards to `cache.prefixSegments`.
  @available(*, deprecated, message: "use cache.prefixSegments")
  public var prefixSegments: Int {
    get { cache.prefixSegments }
    set { cache.prefixSegments = newValue }
  }

  /// Forwards to `cache.prefixShare`.
  @available(*, deprecated, message: "use cache.prefixShare")
  public var prefixShare: Double {
    get { cache.prefixShare }
    set { cache.prefixShare = newValue }
  }
}
