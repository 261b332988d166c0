/// What Smooth Streaming says about one quality level; the initialisation segment is made from it ([MS-SSTR]
/// section 2.2.2.5).
package struct SmoothQuality: Hashable, Sendable {
  /// Ticks a second of the stream.
  package var timescale: Int64 = 10_000_000
  /// `H264`, `AACL`, `HVC1`, ...
  package var fourCC = ""
  /// Decoder configuration: parameter sets with start codes, or an AudioSpecificConfig.
  package var codecPrivateData: [UInt8] = []
  /// Bytes of a NAL unit length.
  package var lengthFieldSize = 4
  /// Hertz; audio only.
  package var samplingRate = 0
  /// Channels; audio only.
  package var channels = 0
  /// Bits a sample; audio only.
  package var bitsPerSample = 16
  /// Language of the stream.
  package var language = ""

  /// An empty description.
  package init() {}
}
