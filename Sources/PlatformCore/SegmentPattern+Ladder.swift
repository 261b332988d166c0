public import MediaFormats
public import PlayerModel
import SimEngine
public import TextFormats

extension SegmentPattern {
  /// Takes the pattern from a ladder: the sizes of its whole video segments and of the audio beside them.
  ///
  /// A shorter last segment is left out, since titles repeat the pattern. Segments of uneven length are cut anew to their
  /// median length, which keeps the bit rate over time. Each video segment is sent together with the audio of the same
  /// time, from the lowest audio representation.
  ///
  /// - Parameters:
  ///   - source: the manifest's name, for errors.
  ///   - keepsOrder: whether renditions stay in the order of their declared bandwidths, because other rates will be given
  ///     to them. Otherwise they are ordered by size, and of two equal ones the larger picture gets one more byte.
  /// - Throws: `InputError` if there is no video.
  public init(ladder: MediaLadder, source: String, keepsOrder: Bool = false) throws(InputError) {
    let place = InputPlace(source: source)
    let video = ladder.video
    guard let lowest = video.first, let first = lowest.segments.first else {
      throw InputError(place, "the manifest has no video segments")
    }
    var (duration, count) = (first.duration, lowest.segments.prefix { $0.duration == first.duration }.count)
    if count < lowest.segments.count - 1 {
      duration = lowest.segments.map(\.duration).sorted()[lowest.segments.count / 2]
      count = Int(min(lowest.duration.seconds / duration.seconds + 0.01, Double(SegmentSequence.limit)))
    }
    guard let segmentNs = duration.nanoseconds, segmentNs > 0, duration.seconds <= 10_000 else {
      throw InputError(
        place, "the segments of representation \(lowest.id) last \(duration.seconds) s, which is not a usable duration")
    }
    let times = (0...count).map { Double($0) * duration.seconds }
    var sizes = video.map { $0.bytes(between: times).map { Int64(max(1, $0)) } }
    var order = Array(video.indices)
    if !keepsOrder {
      let totals = sizes.map { $0.reduce(0, +) }
      order.sort { (totals[$0], $0) < (totals[$1], $1) }
      for (lower, higher) in zip(order, order.dropFirst()) {
        sizes[higher][0] += max(0, sizes[lower].reduce(0, +) + 1 - totals[higher])
      }
    }
    self.init(
      segmentDuration: SimDuration(nanoseconds: segmentNs), videoBytes: order.map { sizes[$0] },
      audioBytes: ladder.audio.first?.bytes(between: times).map { Int64($0) } ?? Array(repeating: 0, count: count),
      pictures: order.map { PictureSize(width: video[$0].width, height: video[$0].height) })
    firstVariant = ladder.firstVariant.flatMap(order.firstIndex)
    switch ladder.format {
    case .dash: packaging = .dash
    case .hls: packaging = .hls
    case .smooth: packaging = .smooth
    }
  }

  /// Takes the pattern from a title of which only the segment sizes are known, as `simrun play --title` reads it.
  ///
  /// - Throws: `InputError` if its segments differ in length.
  public init(title: PlayTitle) throws(InputError) {
    guard title.starts.isEmpty else {
      throw InputError(
        InputPlace(source: title.source), "the segments differ in length: a catalog needs segments of one length")
    }
    let columns = title.bitratesKbps.count
    self.init(
      segmentDuration: .seconds(title.segmentMs / 1000),
      videoBytes: (0..<columns).map { quality in
        (0..<title.segmentCount).map { Int64((title.sizesBits[$0 * columns + quality] / 8).rounded()) }
      }, audioBytes: Array(repeating: 0, count: title.segmentCount))
  }
}
