// What the pipeline plays: a file told apart, taken apart, and ordered into access units.

package import MediaFormats
package import SimEngine
internal import TextFormats

/// One access unit of a track.
struct AccessUnit {
  /// Presentation time.
  var pts: SimDuration
  var duration: SimDuration
  /// Bytes of the unit.
  var bytes: Int64
  /// Bytes from the start of the file up to the end of this unit: what must have arrived.
  var endByte: Int64
  var isSync: Bool
  /// Whether another picture may refer to this one.
  var isReference: Bool
  /// Pixels of the picture; 0 for audio.
  var pixels: Double
}

/// A track with a decoder.
package struct PipelineTrack {
  package var kind: MediaKind
  var codec: String
  var units: [AccessUnit]
  /// How many pictures a decoder must hold before the next one in presentation order is certain.
  var reorderDepth: Int
}

/// Why nothing plays.
package struct PipelineFailure: Error {
  /// Component that gave up.
  package var component: String
  package var reason: String

  package init(component: String, reason: String) {
    self.component = component
    self.reason = reason
  }
}

/// A file ready to be played.
package struct PipelineSource {
  /// What the sniffers said, surest first.
  package var claims: String
  package var tracks: [PipelineTrack]
  /// Tracks without a decoder, and why.
  package var ignored: [String]
  package var bytes: Int64
  var duration: SimDuration

  /// A source without tracks.
  package init(claims: String) {
    self.claims = claims
    tracks = []
    ignored = []
    bytes = 0
    duration = .zero
  }

  /// Most units of a track: two days of 25 pictures a second.
  ///
  /// A few bytes of a damaged file can claim billions.
  private static let mostUnits = 5_000_000

  /// Makes sure that something can be played, and measures it.
  package mutating func finish() throws(PipelineFailure) {
    guard !tracks.isEmpty else {
      throw PipelineFailure(
        component: "source",
        reason: ignored.isEmpty ? "there is no audio and no video" : ignored.joined(separator: "; "))
    }
    let ends = tracks.flatMap { $0.units.map { $0.pts + $0.duration } }
    let starts = tracks.flatMap { $0.units.map(\.pts) }
    duration = max(.zero, (ends.max() ?? .zero) - (starts.min() ?? .zero))
  }

  /// Lets the units of separate representations arrive in the order of their presentation.
  package mutating func interleave() {
    var next = tracks.map { _ in 0 }
    while true {
      var first: Int?
      for index in tracks.indices where next[index] < tracks[index].units.count {
        let pts = tracks[index].units[next[index]].pts
        if first.map({ pts < tracks[$0].units[next[$0]].pts }) ?? true { first = index }
      }
      guard let first else { return }
      bytes += tracks[first].units[next[first]].bytes
      tracks[first].units[next[first]].endByte = bytes
      next[first] += 1
    }
  }

  package static func units(of track: MediaTrack, in file: MediaFile) throws(PipelineFailure) -> PipelineTrack {
    guard track.samples.count <= mostUnits else {
      throw PipelineFailure(
        component: "source", reason: "\(track.samples.count) \(track.kind.rawValue) samples are more than \(mostUnits)")
    }
    let timescale = Int64(track.timescale ?? 1)
    let timeline = EditTimeline(
      track,
      movieTimescale: file.movie.map { $0.timescale == 0 ? UInt32(clamping: timescale) : $0.timescale }
        ?? UInt32(clamping: timescale))
    var units: [AccessUnit] = []
    units.reserveCapacity(min(track.samples.count, 1 << 20))
    let isAVC = PipelineSettings.isAVC(track.codec)
    let pixels = track.size.map { Double($0.width) * Double($0.height) } ?? 0
    for sample in track.samples.samples {
      let place = "\(track.kind.rawValue) sample \(units.count)"
      guard sample.offset >= 0, sample.offset <= Int64(file.bytes.count) - Int64(sample.size) else {
        throw PipelineFailure(component: "source", reason: "\(place) is beyond the end of the file")
      }
      let time = timeline?.timestamp(of: sample) ?? RationalTime(ticks: sample.compositionTime, timescale: timescale)
      guard let pts = SimDuration(checkingTicks: time.ticks, timescale: time.timescale),
        let duration = SimDuration(checkingTicks: Int64(sample.duration), timescale: timescale),
        abs(pts.nanoseconds) < 1 << 60
      else { throw PipelineFailure(component: "source", reason: "\(place) has no usable time") }
      units.append(
        AccessUnit(
          pts: pts, duration: duration, bytes: Int64(sample.size), endByte: sample.offset + Int64(sample.size),
          isSync: sample.isSync, isReference: !isAVC || isReference(file.bytes, sample), pixels: pixels))
    }
    return PipelineTrack(
      kind: track.kind, codec: track.codec, units: units,
      reorderDepth: track.kind == .video ? reorderDepth(units) : 0)
  }

  /// nal_ref_idc of the first slice of a length-prefixed H.264 unit (ISO/IEC 14496-10 section 7.4.1).
  private static func isReference(_ bytes: MediaBytes, _ sample: MediaSample) -> Bool {
    var offset = Int(sample.offset)
    let end = offset + Int(sample.size)
    while offset + 5 <= end {
      let head = bytes.copy(offset..<offset + 5)
      guard head.count == 5 else { return true }
      let kind = head[4] & 31
      if kind == 1 || kind == 5 { return head[4] >> 5 & 3 != 0 }
      let length = head[..<4].reduce(0) { $0 << 8 | Int($1) }
      offset += 4 + length
    }
    return true
  }

  /// Most pictures that come before another one in decoding order and after it in presentation order.
  ///
  /// - Complexity: O(n * depth); decoders hold at most 16 pictures, so the search stops there.
  private static func reorderDepth(_ units: [AccessUnit]) -> Int {
    var depth = 0
    for index in units.indices {
      var later = 0
      for before in stride(from: index - 1, through: max(0, index - 16), by: -1)
      where units[before].pts > units[index].pts { later += 1 }
      depth = max(depth, later)
    }
    return depth
  }
}

extension PipelineTrack {
  /// A track without units.
  package init(kind: MediaKind) { self.init(kind: kind, codec: "", units: [], reorderDepth: 0) }

  package var isEmpty: Bool { units.isEmpty }

  /// Presents all units later.
  package mutating func delay(by shift: SimDuration) {
    for index in units.indices { units[index].pts += shift }
  }

  /// Continues the track with the units of its next segment.
  package mutating func append(_ part: PipelineTrack) {
    if units.isEmpty {
      self = part
    } else {
      units += part.units
      reorderDepth = max(reorderDepth, part.reorderDepth)
    }
  }
}
