import TextFormats

/// Finds the size and duration of every segment of one representation in one period.
///
/// A size comes from the file where it exists, else from the byte range, else from the bandwidth times the duration.
struct RungReader {
  /// Shortest segment that counts, in seconds; shorter ones come from rounding at the end of a period.
  private static let shortest = 0.001

  private let manifest: String
  private let folder: LocalResources
  private var files: SegmentFiles
  /// The first segment that was not on disk.
  private(set) var firstMissing: String?

  init(manifest path: String) {
    manifest = path
    folder = LocalResources(manifest: path)
    files = SegmentFiles(manifest: path)
  }

  /// The rung of a representation; `nil` if nothing tells the sizes of its segments.
  ///
  /// - Parameters:
  ///   - durations: the segments to assume where the representation lists none.
  ///   - audioRate: bits a second of the declared bandwidth that belong to a separate audio rendition (HLS).
  mutating func rung(
    _ declared: Representation, kind: MediaKind, assuming durations: [RationalTime] = [], audioRate: Int = 0
  ) throws -> MediaLadder.Representation? {
    var rung = MediaLadder.Representation(
      id: declared.id, codecs: declared.codecs, bandwidth: declared.bandwidth, width: declared.width ?? 0,
      height: declared.height ?? 0, kind: kind, initializationBytes: 0, segments: [])
    if let average = declared.averageBandwidth, average > 0 { rung.averageBandwidth = average }
    if let frameRate = Double(declared.frameRate), frameRate.isFinite { rung.variantFrameRate = frameRate }
    if let header = declared.initialization { rung.initializationBytes = (try? folder.size(of: header)) ?? 0 }
    // Media time of each segment whose size is still unknown, by position.
    var unknown: [(position: Int, seconds: Double)] = []
    func append(_ bytes: Int?, _ source: MediaLadder.SizeSource, whole: RationalTime, shown: RationalTime) {
      if bytes == nil { unknown.append((rung.segments.count, whole.seconds)) }
      var segment = MediaLadder.Segment(bytes: bytes ?? 0, duration: shown, start: rung.duration)
      segment.source = source
      rung.segments.append(segment)
    }
    var position: RationalTime?
    for (index, segment) in declared.segments.enumerated() where !segment.isGap {
      let found = try onDisk(segment, of: declared, kind: kind)
      if let track = found?.track {
        rung.kind = track.kind
        if rung.codecs.isEmpty { rung.codecs = track.codec }
      }
      let measured = found?.track?.duration
      let (start, whole) = (measured == nil ? segment.start : position ?? segment.start, measured ?? segment.duration)
      position = start.plus(whole)
      let shown = declared.window?.shown(start: start, duration: whole) ?? whole
      guard shown.seconds >= Self.shortest else { continue }
      if let found {
        append(found.bytes, .file, whole: whole, shown: shown)
      } else if let range = segment.resource.range {
        append(range.count, .byteRange, whole: whole, shown: shown)
      } else {
        firstMissing = firstMissing ?? segment.resource.url
        let media = declared.endsWithPeriod && index == declared.segments.count - 1 ? shown : whole
        let bytes = try segment.bitrate.map { try size(rate: Double($0), seconds: media.seconds, of: declared) }
        append(bytes, .bandwidth, whole: media, shown: shown)
      }
    }
    for duration in durations { append(nil, .bandwidth, whole: duration, shown: duration) }
    if rung.kind == .metadata { rung.kind = Self.isPackedAudio(declared) ? .audio : .video }
    guard !unknown.isEmpty else { return rung }
    guard let rate = Self.rate(of: declared, rung, unknownSeconds: unknown.reduce(0) { $0 + $1.seconds }, audioRate)
    else { return nil }
    for (position, seconds) in unknown {
      rung.segments[position].bytes = try size(rate: rate, seconds: seconds, of: declared)
    }
    return rung
  }

  /// Bits a second for segments of unknown size: as declared, else the mean of the other segments.
  private static func rate(
    of declared: Representation, _ rung: MediaLadder.Representation, unknownSeconds: Double, _ audioRate: Int
  ) -> Double? {
    let mean = rung.averageBandwidth ?? declared.bandwidth
    if mean > 0 { return Double(mean > audioRate ? mean - audioRate : mean) }
    let knownSeconds = rung.duration.seconds - unknownSeconds
    return rung.bytes > 0 && knownSeconds > 0 ? Double(rung.bytes) * 8 / knownSeconds : nil
  }

  private func size(rate: Double, seconds: Double, of declared: Representation) throws(InputError) -> Int {
    let bytes = (rate * seconds / 8).rounded()
    guard bytes <= Double(MediaLadder.largestSegment) else { throw tooLarge(declared) }
    return max(1, Int(bytes))
  }

  private func tooLarge(_ declared: Representation) -> InputError {
    InputError(
      declared.place ?? InputPlace(source: manifest), "representation \(declared.id) has a segment of more than 1 TiB")
  }

  /// Size of a segment that is on disk, and its track if that can be read.
  private mutating func onDisk(
    _ segment: Segment, of declared: Representation, kind: MediaKind
  ) throws -> (bytes: Int, track: MediaTrack?)? {
    guard segment.resource.range?.count ?? 0 <= MediaLadder.largestSegment else { throw tooLarge(declared) }
    guard let bytes = try folder.mapIfPresent(segment.resource.url) else { return nil }
    let size = try folder.extent(of: segment.resource, in: bytes).count
    if bytes.isOpaque(segment, of: declared) { return (size, nil) }
    if let header = segment.initialization ?? declared.initialization, try folder.mapIfPresent(header.url) == nil {
      return (size, nil)
    }
    let media = try files.media(segment, of: declared)
    // Without a movie box the samples have no timescale.
    guard media.movie != nil else { return (size, nil) }
    let present = media.tracks.filter { $0.samples.count > 0 }
    // A playlist that does not say what it holds means video before audio.
    let wanted = kind == .metadata ? [.video, .audio] : [kind]
    guard let track = wanted.lazy.compactMap({ kind in present.first { $0.kind == kind } }).first, track.duration != nil
    else {
      throw InputError(
        InputPlace(source: try folder.path(segment.resource.url)),
        "representation \(declared.id): the segment has no \(wanted[0].rawValue) sample with a known duration")
    }
    return (size, track)
  }

  private static func isPackedAudio(_ declared: Representation) -> Bool {
    let name = declared.segments.first?.resource.url.prefix { $0 != "?" }.lowercased() ?? ""
    return [".aac", ".mp3", ".ac3", ".ec3", ".m4a"].contains { name.hasSuffix($0) }
  }
}
