// Players as their makers ship them: the one place where a product is put together from a rule, an estimator and marks.

internal import SimEngine

extension PlayerSettings {
  /// A player as its makers configured it, or a rule with the default buffer.
  ///
  /// docs/reference/players.md, section "Presets", gives their sources and what is left out.
  public static func standard(for abr: AbrName) -> PlayerSettings {
    var settings = PlayerSettings()
    settings.abr = abr
    switch abr {
    case .dashJs, .lolPlus, .l2a:
      settings.bufferCapacity = DashJs.bufferTarget
      settings.bufferGrowth = .atTop(
        DashJs.bufferTargetAtTop, ofLongTitle: DashJs.bufferTargetAtTopOfLongTitle, long: DashJs.longTitle)
      settings.byteLimit = .browser
      settings.fullBufferInterval = DashJs.fullBufferInterval
      settings.estimator = .dashJs
      settings.initialThroughputKbps = DashJs.initialKbps
      settings.watchedLevel = DashJs.bufferTarget
      settings.pageTime = DashJs.pageTime
      settings.requestDelay = DashJs.requestDelay
      settings.switchDelay = DashJs.switchDelay
      settings.retries = RequestRetries(.dashJs)
      settings.openingRequests = 1
    case .hlsJs:
      settings.bufferCapacity = HlsJs.leastBufferTarget
      settings.takesAnyRoom = true
      settings.bufferGrowth = .bytes(HlsJs.bufferBytes, most: HlsJs.mostBufferTarget)
      settings.byteLimit = .browser
      settings.estimator = .hlsJs
      settings.initialThroughputKbps = HlsJs.initialKbps
      settings.watchedLevel = HlsJs.leastBufferTarget
      settings.pageTime = HlsJs.pageTime
      settings.setupRoundTrips = 5
      settings.openingRequests = 2
      settings.retries = RequestRetries(.hlsJs)
    case .shaka:
      settings.bufferCapacity = Shaka.bufferTarget
      settings.takesAnyRoom = true
      settings.byteLimit = .browser
      settings.fullBufferInterval = Shaka.fullBufferInterval
      settings.estimator = .wholeRequests(
        fastSeconds: Shaka.halfLives.fastSeconds, slowSeconds: Shaka.halfLives.slowSeconds)
      settings.initialThroughputKbps = Shaka.initialKbps
      settings.trustedAfterBytes = Shaka.trustedAfterBytes
      settings.retries = RequestRetries(.shaka)
      // An initialisation segment loads beside the first segment of its quality (media/segment_prefetch.js).
      settings.openingRequests = 0
    case .media3:
      settings.bufferCapacity = .seconds(50)
      settings.takesAnyRoom = true
      settings.byteLimit = .media3
      settings.initialThroughputKbps = Media3.initialKbps
      settings.openingRequests = 1
      settings.startThreshold = .seconds(1)
      settings.resumeThreshold = .seconds(2)
      settings.estimator = .recent(.weightedMedian, window: RecentSamples.largestWindow)
      settings.trustedAfterBytes = 512 * 1024
      settings.trustedAfterTransferMs = 2000
      settings.retries = RequestRetries(.media3)
    case .stagefright:
      settings.bufferCapacity = .seconds(30)
      settings.startThreshold = .milliseconds(1500)
      settings.resumeThreshold = .seconds(5)
      settings.estimator = .recent(.mean, window: 3)
    case .bba2: settings.bufferCapacity = .seconds(240)
    case .robustMpc, .robustMpcStrict:
      settings.estimator = .recent(.harmonicMean, window: RecentSamples.largestWindow)
    case .bola, .bolaE, .throughput, .dynamic, .dynamicDash, .bufferBased, .fixed, .neural: break
    }
    return settings
  }

  /// This player for a master playlist whose first variant has a bit rate, which hls.js takes as its first estimate.
  ///
  /// A stated first estimate prevents that, whatever its value (controller/level-controller.ts).
  ///
  /// - Parameter kbps: `nil` where there is no master playlist.
  package func startingWith(firstVariantKbps kbps: Double?) -> PlayerSettings {
    guard abr == .hlsJs, parameters.firstEstimateKbps == nil, let kbps else { return self }
    var settings = self
    settings.initialThroughputKbps = max(initialThroughputKbps, min(kbps, HlsJs.mostInitialKbps))
    return settings
  }
}
