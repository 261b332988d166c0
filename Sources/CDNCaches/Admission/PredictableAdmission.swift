internal import SimEngine

/// An admission rule that can say what it would decide without changing its state, for the predictions of fast mode.
protocol PredictableAdmission: AdmissionRule {
  /// - Parameter earlierMisses: misses of the same object that the rule has not seen yet.
  func wouldAdmit(_ request: CacheRequest, earlierMisses: Int) -> Bool
}

extension PredictableAdmission {
  /// A number in [0, 1) that stands for the rule's next random draw.
  func draw(for request: CacheRequest, earlierMisses: Int) -> Double {
    let name = StreamKey.mixed(request.key) &+ UInt64(truncatingIfNeeded: request.index) << 8 &+ UInt64(earlierMisses)
    return Double(StreamKey.mixed(name) >> 11) * 0x1p-53
  }
}
