/// The channels of an audio track by its codec configuration.
///
/// Many packagers write 2 into every sample entry, as earlier editions of ISO/IEC 14496-12 required.
struct AudioChannels {
  let source: MediaBytes
  let tree: BoxTree

  /// `nil` where the entry has no configuration that states them.
  func count(ofEntry entry: Int) -> Int? {
    if let box = tree.child("esds", of: entry),
      let fields = try? tree.fields(ElementaryStreamBox.self, at: box, in: source),
      let stream = try? ElementaryStreamDescriptor(source, fields)
    {
      return Self.aac(stream)
    }
    func payload(_ type: FourCC) -> [UInt8] {
      tree.child(type, of: entry).map { source.copy(tree.records[$0].payload.prefix(8)) } ?? []
    }
    if let layout = Self.bits(payload("dac3"), from: 10, count: 4) { return Self.dolby(layout) }
    let enhanced = payload("dec3")
    if let layout = Self.bits(enhanced, from: 28, count: 4) {
      // Dependent substreams add channels, of which some locations are pairs (ETSI TS 102 366, table F.6.1).
      let hasDependents = Self.bits(enhanced, from: 35, count: 4) ?? 0 > 0
      let places = hasDependents ? Self.bits(enhanced, from: 39, count: 9) ?? 0 : 0
      return Self.dolby(layout) + places.nonzeroBitCount + (places & 0b0_0111_0011).nonzeroBitCount
    }
    return Self.bits(payload("dOps"), from: 8, count: 8)
  }

  /// From the AudioSpecificConfig (ISO/IEC 14496-3 section 1.6.2.1).
  private static func aac(_ stream: ElementaryStreamDescriptor) -> Int? {
    let (bytes, type) = (stream.decoderSpecific, stream.audioObjectType)
    guard stream.objectType == 0x40 || (0x66...0x68).contains(stream.objectType) else { return nil }
    // Parametric stereo makes two channels of one.
    if type == 29 { return 2 }
    let start = type < 32 ? 5 : 11
    let rateBits = bits(bytes, from: start, count: 4) == 15 ? 28 : 4
    guard let configuration = bits(bytes, from: start + rateBits, count: 4) else { return nil }
    let count = [0, 1, 2, 3, 4, 5, 6, 8, 0, 0, 0, 7, 8, 24, 8, 0][configuration]
    return count > 0 ? count : nil
  }

  /// - Parameter layout: `acmod` and `lfeon`.
  private static func dolby(_ layout: Int) -> Int { [2, 1, 2, 3, 3, 4, 4, 5][layout >> 1] + layout & 1 }

  private static func bits(_ bytes: [UInt8], from start: Int, count: Int) -> Int? {
    guard start + count <= 8 * bytes.count else { return nil }
    var value = 0
    for bit in start..<start + count { value = value << 1 | Int(bytes[bit / 8]) >> (7 - bit % 8) & 1 }
    return value
  }
}
