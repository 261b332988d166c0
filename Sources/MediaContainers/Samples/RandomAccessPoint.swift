/// A place at which decoding of a track can start, as `mfra` lists it (ISO/IEC 14496-12 section 8.8.10).
package struct RandomAccessPoint: Equatable, Sendable {
  /// track_ID.
  var trackID: UInt32
  /// Presentation time, media ticks.
  var time: UInt64
  /// First byte of the `moof`.
  var fragmentOffset: UInt64
  /// 1-based number of the `traf` in it.
  var trackFragmentNumber: UInt32
  /// 1-based number of the `trun` in that.
  var runNumber: UInt32
  /// 1-based number of the sample in that.
  var sampleNumber: UInt32
  /// First byte of the entry itself.
  var entryOffset: Int

  /// All points of an `mfra`; entries of a box whose fields cannot be read are left out.
  package static func all(_ source: MediaBytes, _ tree: BoxTree, _ root: Int) -> [RandomAccessPoint] {
    var points: [RandomAccessPoint] = []
    for index in tree.children(of: root) where tree.records[index].type == "tfra" {
      guard let box = try? tree.fields(TrackFragmentRandomAccessBox.self, at: index, in: source) else { continue }
      append(box, source, to: &points)
    }
    return points
  }

  private static func append(
    _ box: TrackFragmentRandomAccessBox, _ source: MediaBytes, to points: inout [RandomAccessPoint]
  ) {
    guard case .mapped(let start, _) = box.entries else { return }
    let wide = box.version == 1 ? 8 : 4
    func width(atBit shift: Int) -> Int {
      let code = Int(box.lengthSizes) >> shift
      return (code & 3) + 1
    }
    let widths = [4, 2, 0].map(width(atBit:))
    for row in 0..<Int(box.count) {
      let entry = start + row * box.stride
      var position = entry
      let number = { (width: Int) -> UInt64 in
        defer { position += width }
        return (0..<width).reduce(0) { $0 << 8 | UInt64(source.load(position + $1, as: UInt8.self)) }
      }
      points.append(
        RandomAccessPoint(
          trackID: box.trackID, time: number(wide), fragmentOffset: number(wide),
          trackFragmentNumber: UInt32(number(widths[0])), runNumber: UInt32(number(widths[1])),
          sampleNumber: UInt32(number(widths[2])), entryOffset: entry))
    }
  }
}
