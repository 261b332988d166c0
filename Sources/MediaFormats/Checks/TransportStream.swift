/// The packet layout and the first timestamp of MPEG-TS (ISO/IEC 13818-1 section 2.4.3).
enum TransportStream {
  /// Timestamps have 33 bits, and wrap around after this time.
  static let wrapSeconds = 0x1p33 / ticksPerSecond
  /// How much of a segment is searched for a timestamp.
  static let searchedBytes = 1 << 16

  private static let ticksPerSecond = 90_000.0
  private static let packetBytes = 188

  /// The layouts whose sync bytes the beginning of a segment has.
  static func layouts(of head: [UInt8]) -> [(size: Int, syncOffset: Int)] {
    ContainerSniffer.transportPackets.filter { layout in
      let positions = stride(from: layout.syncOffset, to: head.count, by: layout.size)
      return head.count > layout.syncOffset && positions.allSatisfy { head[$0] == 0x47 }
    }
  }

  /// The presentation time of the first video frame in seconds, or without video that of the first audio frame.
  static func firstTimestamp(in head: [UInt8]) -> Double? {
    guard let layout = layouts(of: head).first else { return nil }
    var audio: Double?
    for start in stride(from: layout.syncOffset, through: head.count - packetBytes, by: layout.size) {
      guard let (stream, seconds) = timestamp(ofPacket: Array(head[start..<start + packetBytes])) else { continue }
      if (0xE0...0xEF).contains(stream) { return seconds }
      if (0xC0...0xDF).contains(stream) { audio = audio ?? seconds }
    }
    return audio
  }

  /// `nil` unless an unscrambled PES packet with a timestamp begins in this packet.
  private static func timestamp(ofPacket packet: [UInt8]) -> (stream: UInt8, seconds: Double)? {
    let startsUnit = packet[1] & 0x40 != 0
    let hasClearPayload = packet[3] & 0xD0 == 0x10
    let hasAdaptationField = packet[3] & 0x20 != 0
    guard startsUnit, hasClearPayload else { return nil }
    let header = Array(packet.dropFirst(hasAdaptationField ? 5 + Int(packet[4]) : 4))
    guard header.count >= 14, header.starts(with: [0, 0, 1]), header[7] & 0x80 != 0 else { return nil }
    // Marker bits divide the timestamp into 3, 15 and 15 bits.
    let field: Int = header[9..<14].reduce(0) { $0 << 8 | Int($1) }
    let high: Int = (field >> 33) & 7
    let middle: Int = (field >> 17) & 0x7FFF
    let low: Int = (field >> 1) & 0x7FFF
    let ticks: Int = high << 30 | middle << 15 | low
    return (header[3], Double(ticks) / ticksPerSecond)
  }
}
