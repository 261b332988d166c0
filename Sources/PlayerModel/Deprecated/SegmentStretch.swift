// Many segments at once: what a session does while its buffer is full and the network carries what it asks for.

public import SimEngine

/// Segments of one quality that were requested one after the other, each as soon as a full buffer had room for it.
@available(*, deprecated, message: "take segments one by one with plannedRequest and completed")
@frozen public struct SegmentStretch: BitwiseCopyable, Sendable {
  /// The most segments of one.
  public static var longest: Int { PlaybackStatistics.longestRun }

  /// Segments.
  public var count = 0
  /// Their bytes.
  public var bytes: Int64 = 0
  @usableFromInline var transfers = SimDuration.zero
  @usableFromInline var latencies = DualEwma.LatencyTrail()

  /// Of no segment.
  public init() {}

  /// More segments, each of which took as long to its first byte.
  ///
  /// - Parameters:
  ///   - wait: from the request to the first byte.
  ///   - transfers: from first to last bytes, summed.
  @inlinable @inline(__always)
  public mutating func add(count: Int, bytes: Int64, wait: SimDuration, transfers: SimDuration) {
    self.count &+= count
    self.bytes &+= bytes
    self.transfers.nanoseconds &+= transfers.nanoseconds
    latencies.add(milliseconds: Float(wait.nanoseconds) * 1e-6, times: count)
  }

  /// What a player believes of the time to the first byte after these segments, in milliseconds.
  ///
  /// - Parameter before: its belief when they began, of more than a few requests.
  public func latencyMs(after before: Double) -> Double {
    Double(latencies.rest) * before + Double(latencies.latency)
  }
}

@available(*, deprecated, message: "take segments one by one with plannedRequest and completed")
extension SegmentPlayer {
  /// How many segments, the next one first, are sure to be requested in the quality of the present request; `nil` where nobody
  /// can tell.
  ///
  /// There is room for one more whenever a segment's playing time has passed. It is requested then, or when the one before has
  /// arrived, which may be up to `slack` later: a large segment on a slow line is made up for by the small ones after it.
  ///
  /// The buffer must be so full that the present request had to wait for room, and the title's last segment is never among
  /// them.
  ///
  /// - Parameter time: when the present request is sent.
  public func repeatedRequests(sentAt time: SimTime, settings: PlayerSettings, title: TitleView) -> (
    count: Int, slack: SimDuration
  )? {
    let last = title.segmentCount - 1
    guard segment < last, case .dualEwma = estimator, settings.throughputOver == .transfer,
      settings.bufferGrowth == .none, !settings.takesAnyRoom, settings.fullBufferInterval == .zero,
      buffer.dryTime != nil, time >= buffer.anchor, !buffer.holdsEnd,
      statistics.receivedBytes >= settings.trustedAfterBytes
    else { return nil }
    let capacity = settings.usableCapacity(segmentDuration: title.segmentDuration)
    guard buffer.level(at: time) == capacity - title.segmentDuration,
      capacity - title.segmentDuration * 2 > settings.watchedLevel
    else { return nil }
    var context = decisionContext(at: time, settings: settings, title: title)
    context.segment += 1
    guard rule.sessionRule.repeats(context, through: last) else { return nil }
    context.levelMs = (capacity - title.segmentDuration * 2).milliseconds
    let mayLag =
      capacity - title.segmentDuration * 3 > settings.watchedLevel && rule.sessionRule.repeats(context, through: last)
    return (last - segment, mayLag ? title.segmentDuration : .zero)
  }

  /// Takes in a stretch of the segments that ``repeatedRequests(sentAt:settings:title:)`` foretold.
  public mutating func completed(_ stretch: SegmentStretch, quality: Int, title: TitleView) {
    guard stretch.count > 0 else { return }
    statistics.buffered(
      quality: quality, count: stretch.count, end: title.start(ofSegment: segment + 1),
      segmentDuration: title.segmentDuration, ladder: title.ladder)
    statistics.received(bytes: stretch.bytes)
    buffer.segmentsArrived(duration: title.segmentDuration * Int64(stretch.count))
    estimator.record(
      bits: Double(stretch.bytes) * 8, transferMs: stretch.transfers.milliseconds, latencies: stretch.latencies)
    nextSegment += Int32(stretch.count)
  }
}

extension ThroughputEstimator {
  /// Takes in many finished transfers at one rate.
  ///
  /// - Precondition: it is a `dualEwma`.
  fileprivate mutating func record(bits: Double, transferMs: Double, latencies: DualEwma.LatencyTrail) {
    guard case .dualEwma(var ewma) = self else { preconditionFailure("other estimators know single transfers only") }
    guard bits > 0, transferMs > 0 else { return }
    ewma.record(kbps: bits / transferMs, transferMs: transferMs, latencies: latencies)
    self = .dualEwma(ewma)
  }
}
