// A finished transfer as the browser or the system reports it to a player.

/// What a player can know of a transfer that ended.
package struct TransferSample: BitwiseCopyable, Sendable {
  /// Index of the segment.
  var segment: Int
  /// Quality of the segment.
  var quality: Int
  /// Bytes of the body that arrived.
  var bytes: Int64
  /// From the request to the first byte, in milliseconds.
  var waitMs: Double
  /// From the first byte to the last one, in milliseconds.
  var transferMs: Double
  /// From the last byte until the segment was parsed, in milliseconds; `nil` for what the player usually takes.
  var parsingMs: Double?
  /// Bitrate in kbit/s of what is requested instead, where the request was given up.
  var insteadKbps: Double?

  /// A transfer; units as in the properties.
  package init(
    segment: Int, quality: Int, bytes: Int64, waitMs: Double, transferMs: Double, parsingMs: Double? = nil,
    insteadKbps: Double? = nil
  ) {
    self.segment = segment
    self.quality = quality
    self.bytes = bytes
    self.waitMs = waitMs
    self.transferMs = transferMs
    self.parsingMs = parsingMs
    self.insteadKbps = insteadKbps
  }
}
