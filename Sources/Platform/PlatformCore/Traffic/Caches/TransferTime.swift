import SimEngine

/// How long the edge takes to send a segment to a viewer, in one byte.
///
/// The request occupies its server for that time.
struct TransferTime: BitwiseCopyable, Sendable {
  /// A floating-point number of milliseconds, with four bits each for the exponent and the significand.
  let code: UInt8

  private static var codeOfOneMillisecond: Int64 { 127 << 4 }

  static var zero: TransferTime { TransferTime(code: 0) }

  /// Rounded down by up to 6 %, and at most a minute.
  ///
  /// Rounding up would make a viewer's request overlap with that viewer's next one.
  var duration: SimDuration {
    guard code > 0 else { return .zero }
    return .seconds(Double(Float(bitPattern: UInt32(Int64(code) + Self.codeOfOneMillisecond) << 19)) / 1e3)
  }
}

extension TransferTime {
  @inline(always)
  init(_ duration: SimDuration) {
    let bits = duration > .zero ? Float(duration.milliseconds).bitPattern >> 19 : 0
    code = UInt8(clamping: Int64(bits) - Self.codeOfOneMillisecond)
  }
}
