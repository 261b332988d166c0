public import MediaFormats
package import PlayerModel
import SimEngine
public import TextFormats

extension SegmentPattern {
  /// Takes the pattern from a ladder: the sizes of its whole video segments and of the audio beside them.
  ///
  /// A shorter last segment is left out, since titles repeat the pattern. Segments of uneven length are cut anew to their
  /// mean length, which keeps their number and the bit rate over time. The audio is the track that `simrun play` takes.
  ///
  /// - Parameters:
  ///   - source: the manifest's name, for errors.
  ///   - keepsOrder: whether renditions stay in the order of their declared bandwidths, because other rates will be given
  ///     to them. Otherwise they are ordered by size, and of two equal ones the larger picture gets one more byte.
  /// - Throws: `InputError` if there is no video.
  public init(ladder: MediaLadder, source: String, keepsOrder: Bool = false) throws(InputError) {
    try self.init(ladder: ladder, source: source, keepsOrder: keepsOrder, isWholeTitle: false)
  }

  /// - Parameter isWholeTitle: whether every segment is kept with its real size; all then play for the mean length.
  @_optimize(none)
  package init(ladder: MediaLadder, source: String, keepsOrder: Bool, isWholeTitle: Bool) throws(InputError) {
    let place = InputPlace(source: source)
    let video = ladder.video
    guard let lowest = video.first, let first = lowest.segments.first else {
      throw InputError(place, "the manifest has no video segments")
    }
    let even = lowest.segments.prefix { $0.duration == first.duration }.count
    let count = isWholeTitle || even < lowest.segments.count - 1 ? lowest.segments.count : even
    let seconds = count == even ? first.duration.seconds : lowest.duration.seconds / Double(count)
    let nanoseconds = count == even ? first.duration.nanoseconds : lowest.duration.nanoseconds.map { $0 / Int64(count) }
    guard let segmentNs = nanoseconds, segmentNs > 0, seconds <= 10_000 else {
      throw InputError(
        place, "the segments of representation \(lowest.id) last \(seconds) s, which is not a usable duration")
    }
    let times = isWholeTitle ? lowest.boundaries : (0...count).map { Double($0) * seconds }
    func track(_ audio: MediaLadder.Representation?) -> SeparateAudio.Track {
      guard let audio else {
        return SeparateAudio.Track(id: "", bytes: Array(repeating: 0, count: count), isMuxed: true)
      }
      var bytes = audio.bytes(between: times)
      // Audio often ends with a fragment of its own, just after the video.
      if isWholeTitle { bytes[count - 1] += audio.bytes - bytes.reduce(0, +) }
      return SeparateAudio.Track(id: audio.id, bytes: bytes.map { Int64($0) })
    }
    let dubs = ladder.audioByLanguage.sortedOutOfLine { $0.key < $1.key }.compactMap(\.value)
    let audio = (ladder.playedAudio ?? dubs.first).map { audio in
      SeparateAudio(
        standard: track(ladder.playedAudio), byLanguage: ladder.audioByLanguage.mapValues(track),
        segmentsPerVideo: audio.isCut(at: times) ? 1 : Double(audio.segments.count) / Double(lowest.segments.count))
    }
    var sizes = video.map { $0.bytes(between: times).map { Int64(max(1, $0)) } }
    var order = Array(video.indices)
    if !keepsOrder {
      let totals = sizes.map { $0.reduce(0, +) }
      order = order.sortedOutOfLine { (totals[$0], $0) < (totals[$1], $1) }
      for (lower, higher) in zip(order, order.dropFirst()) {
        sizes[higher][0] += max(0, sizes[lower].reduce(0, +) + 1 - totals[higher])
      }
    }
    self.init(
      segmentDuration: SimDuration(nanoseconds: segmentNs), videoBytes: order.map { sizes[$0] },
      audioBytes: audio?.standard.bytes ?? Array(repeating: 0, count: count),
      pictures: order.map { PictureSize(width: video[$0].width, height: video[$0].height) })
    separateAudio = audio
    if !ladder.variantAudioRates.isEmpty { variantAudioRates = order.map { Double(ladder.variantAudioRates[$0]) } }
    languages = ladder.languages
    foundLanguages = Set(ladder.audioByLanguage.keys)
    let declared = MediaLadder.declaredRates(of: video).map { Double($0) }
    if order == Array(video.indices), declared[0] > 0 { declaredRates = declared }
    let averages = MediaLadder.declaredAverages(of: video)
    if !averages.isEmpty { declaredAverages = order.map { Double(max(1, averages[$0])) } }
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
  @_optimize(none)
  package init(title: PlayTitle) throws(InputError) {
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
    declaredRates = title.bitratesKbps.map { $0 * 1_000 }
    isTitleFile = true
  }
}
