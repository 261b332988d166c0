import TextFormats

/// Cross-checks a manifest with the fragments on disk: files, ranges, codecs, durations, starts, gaps, bandwidths.
///
/// It also compares the lengths and segment boundaries of the renditions.
///
/// Declared and real values differ a little in real files, so differences are judged against the length of a sample
/// and reported with both numbers, never asserted.
package struct MediaCheck {
  /// Column names of the findings table.
  package static let columns = ["severity", "check", "representation", "segment", "place", "message"]

  /// Findings in the order of the manifest.
  package private(set) var findings: [MediaFinding] = []
  /// The audio and video renditions that were checked, and their segments.
  package private(set) var checked = (renditions: 0, segments: 0)
  var coverage = CheckCoverage()
  let folder: LocalResources
  /// The media playlists of HLS, by representation.
  var playlists: [String: HLSMediaPlaylist] = [:]
  /// The audio and video formats of each HLS representation, with `nil` for any that were not read.
  var formats: [String: [String?]] = [:]
  private var boxStarts: [String: Set<UInt64>] = [:]

  /// The parts of this presentation that were not checked, as phrases.
  package var unchecked: [String] { coverage.phrases }

  /// True if there is an error among the findings.
  package var hasErrors: Bool { findings.contains { $0.severity == .error } }

  /// The findings as rows of the table.
  package var rows: [[String]] {
    findings.map {
      [
        $0.severity.rawValue, $0.check.rawValue, $0.representation, $0.segment.map { "\($0)" } ?? "", $0.place,
        $0.message,
      ]
    }
  }

  /// Checks a manifest on disk.
  ///
  /// - Throws: `FileError` or `InputError` if the manifest itself, its playlists or its indexes cannot be read.
  package init(manifest path: String) throws {
    folder = LocalResources(manifest: path)
    let presentation = try Presentation(manifest: path, skipsOpaqueIndexes: true)
    checkPlaylists(presentation, manifest: path)
    var seen: Set<String> = []
    var compared: [[RenditionTimeline]] = []
    for track in presentation.tracks where track.kind != .subtitles {
      let timelines = track.representations.compactMap { checkRepresentation($0, track, presentation) }
      guard track.kind == .video || track.kind == .audio else { continue }
      guard presentation.format != .hls else {
        // A master playlist may name one media playlist several times.
        compared.append(timelines.filter { seen.insert($0.representation.id).inserted })
        continue
      }
      let regular = timelines.filter { $0.representation.exclusion == nil }
      if regular.count < timelines.count { coverage.skip("the lengths of trick play and other special renditions") }
      compared.append(regular)
    }
    if let master = presentation.master { compareDeclarations(of: master) }
    compareRenditions(byTrack: compared, format: presentation.format, isLive: presentation.isLive)
    if presentation.tracks.contains(where: { $0.kind == .subtitles }) { coverage.skip("subtitles") }
    if presentation.master?.auxiliary.isEmpty == false { coverage.skip("I-frame and image playlists") }
    let representations = presentation.tracks.flatMap(\.representations)
    if findings.isEmpty, representations.allSatisfy({ $0.segments.isEmpty && !$0.hasOpaqueIndex }) {
      report(.warning, .manifest, Representation(id: "", bandwidth: 0), nil, path, "the manifest lists no segments")
    }
  }

  mutating func report(
    _ severity: MediaFinding.Severity, _ check: MediaFinding.Check, _ representation: Representation, _ segment: Int?,
    _ place: String, _ message: String
  ) {
    findings.append(
      MediaFinding(
        severity: severity, check: check, representation: representation.id, segment: segment, place: place,
        message: message))
  }

  /// - Returns: its times; `nil` if they cannot be compared with those of other renditions.
  private mutating func checkRepresentation(
    _ representation: Representation, _ track: PresentationTrack, _ presentation: Presentation
  ) -> RenditionTimeline? {
    checked.renditions += 1
    guard !representation.hasOpaqueIndex else {
      checkOpaqueIndex(representation)
      return nil
    }
    if representation.unlisted != nil { coverage.skip("live segments that the manifest does not list") }
    checked.segments += representation.segments.count
    var measured: [MeasuredSegment] = []
    var sizes: [(bytes: Int, seconds: Double)] = []
    var initializations: [ResourceRange: MediaFile?] = [:]
    for (index, segment) in representation.segments.enumerated() where !segment.isGap {
      if let bytes = try? folder.map(segment.resource.url),
        isIFramesOnly(representation) || bytes.isOpaque(segment, of: representation)
      {
        if let size = checkOpaque(segment, index, representation, in: bytes), !representation.isImage {
          sizes.append((size, segment.duration.seconds))
        }
        continue
      }
      var initialization: MediaFile?
      if representation.smooth != nil {
        initialization = smoothInitialization(representation, segment, isFirst: index == 0)
      } else if let resource = segment.initialization ?? representation.initialization {
        if let known = initializations[resource] {
          initialization = known
        } else {
          initialization = checkInitialization(resource, representation, track)
          initializations[resource] = initialization
        }
      }
      if let result = measure(segment, index, representation, track, initialization) {
        measured.append(result)
        sizes.append((result.bytes, result.duration.seconds))
        if index == 0, representation.initialization == nil, representation.smooth == nil {
          compareDescription(result.track, representation, folder.display(segment.resource))
        }
      }
    }
    if presentation.master != nil { noteFormats(of: representation, measured: measured) }
    checkDeclaredTimeline(representation)
    let isLast = { (index: Int) in index == representation.segments.count - 1 }
    for result in measured { compareTimes(result, representation, isLast: isLast(result.index)) }
    compareNeighbours(measured, representation)
    compareBandwidth(sizes, representation, presentation)
    let timeline = RenditionTimeline(representation, of: track, measured: measured)
    compareMuxedAudio(measured, timeline)
    return isIFramesOnly(representation) ? nil : timeline
  }

  // MARK: Initialisation

  private mutating func checkInitialization(
    _ resource: ResourceRange, _ representation: Representation, _ track: PresentationTrack
  ) -> MediaFile? {
    let place = folder.display(resource)
    checkRange(resource, representation, nil)
    do {
      let media = try folder.media(resource)
      guard media.movie != nil else {
        report(.error, .media, representation, nil, place, "the initialisation segment has no moov")
        return media
      }
      if let description = media.tracks.first(where: { track.kind == .metadata || $0.kind == track.kind }) {
        compareDescription(description, representation, place)
      } else {
        report(.error, .media, representation, nil, place, "the moov has no \(track.kind.rawValue) track")
      }
      return media
    } catch {
      reportUnreadable(error, representation, nil, place)
      return nil
    }
  }

  private mutating func smoothInitialization(
    _ representation: Representation, _ segment: Segment, isFirst: Bool
  ) -> MediaFile? {
    do {
      let trackID = folder.trackID(of: segment.resource) ?? 1
      return try MediaFile(MediaBytes(try SmoothInitialization.bytes(representation, trackID: trackID)))
    } catch {
      if isFirst { report(.error, .codecs, representation, nil, "CodecPrivateData", error.message) }
      return nil
    }
  }

  mutating func reportUnreadable(
    _ error: any Error, _ representation: Representation, _ segment: Int?, _ place: String
  ) {
    switch error {
    case let error as FileError:
      let what = error.operation == .find ? "the file is missing" : "the file cannot be read: \(error.reason)"
      report(.error, .file, representation, segment, place, what)
    case let error as InputError:
      for finding in error.diagnostics {
        var precise = place
        if let offset = finding.place.byteOffset { precise += " byte \(offset)" }
        if let path = finding.place.path, !path.isEmpty { precise += " (\(path))" }
        report(.error, .media, representation, segment, precise, finding.message)
      }
    default: report(.error, .media, representation, segment, place, "\(error)")
    }
  }

  private mutating func compareDescription(
    _ track: MediaTrack, _ representation: Representation, _ place: String
  ) {
    let declared = representation.codecs.split(separator: ",").map { $0.trimmed }
    if !declared.isEmpty, !track.codec.isEmpty,
      !declared.contains(where: { CodecNames.agree($0, track.codec, track.sampleEntry) })
    {
      report(
        .error, .codecs, representation, nil, place, "declared \(representation.codecs), the media is \(track.codec)")
    }
    if let size = track.size, let width = representation.width, let height = representation.height,
      size != (width, height)
    {
      report(
        .warning, .size, representation, nil, place,
        "declared \(width)x\(height), the media is \(size.width)x\(size.height)")
    }
  }

  // MARK: Segments

  private mutating func measure(
    _ segment: Segment, _ index: Int, _ representation: Representation, _ track: PresentationTrack,
    _ initialization: MediaFile?
  ) -> MeasuredSegment? {
    let place = folder.display(segment.resource)
    do {
      checkRange(segment.resource, representation, index)
      let media = try folder.media(segment.resource, initialization: initialization)
      let truncation = Self.missingSamples(in: media, range: segment.resource.range)
      if let truncation { report(.error, .media, representation, index, place, truncation) }
      // The violations of a truncated segment would repeat that error.
      for violation in media.diagnostics where violation.severity == .violation && truncation == nil {
        report(
          .warning, .media, representation, index, "\(place) byte \(violation.offset) (\(violation.path))",
          violation.message)
      }
      guard let found = media.tracks.first(where: { $0.samples.count > 0 && Self.matches($0, track) }) else {
        report(.error, .media, representation, index, place, "no samples of a \(track.kind.rawValue) track")
        return nil
      }
      guard let timescale = found.timescale, timescale > 0 else {
        if initialization != nil { report(.error, .media, representation, index, place, "the timescale is unknown") }
        return nil
      }
      if found.kind == .video, let first = found.samples.samples.first(where: { _ in true }), !first.isSync {
        report(.warning, .sync, representation, index, place, "the first sample is not a sync sample")
      }
      return MeasuredSegment(
        index: index, declared: segment, place: place, track: found, media: media,
        bytes: try folder.size(of: segment.resource))
    } catch {
      reportUnreadable(error, representation, index, place)
      return nil
    }
  }

  /// Describes the samples that a segment lists but does not contain; `nil` if it has them all.
  private static func missingSamples(in media: MediaFile, range: Range<UInt64>?) -> String? {
    let end = range.map { Int64(clamping: $0.upperBound) } ?? Int64(media.bytes.count)
    var listed = 0
    var missing = 0
    for track in media.tracks {
      listed += track.samples.count
      missing += track.samples.count(outsideFileOf: end)
    }
    return missing == 0 ? nil : "samples are missing: the segment contains \(listed - missing) of its \(listed)"
  }

  private static func matches(_ found: MediaTrack, _ track: PresentationTrack) -> Bool {
    track.kind == .metadata || found.kind == track.kind || (found.kind == .metadata && found.timescale == nil)
  }

  /// A range must begin at a top-level box and end before one, or at the end of the file.
  private mutating func checkRange(_ resource: ResourceRange, _ representation: Representation, _ segment: Int?) {
    guard let range = resource.range, let starts = topLevelBoxes(resource.url) else { return }
    for (bound, what) in [(range.lowerBound, "begins"), (range.upperBound, "ends")] where !starts.contains(bound) {
      report(
        .error, .range, representation, segment, folder.display(resource),
        "the byte range \(what) at \(bound), where no box \(what == "begins" ? "does" : "ends")")
    }
  }

  /// Offsets at which the boxes of a file begin, and its length.
  private mutating func topLevelBoxes(_ url: String) -> Set<UInt64>? {
    if let known = boxStarts[url] { return known }
    guard let bytes = try? folder.map(url) else { return nil }
    var scanner = BoxScanner(bytes)
    try? scanner.scan(0..<bytes.count)
    var starts: Set<UInt64> = [UInt64(bytes.count)]
    for root in scanner.tree.roots { starts.insert(UInt64(scanner.tree.records[root].offset)) }
    boxStarts[url] = starts
    return starts
  }
}

extension Representation {
  fileprivate var hasOpaqueIndex: Bool { index != nil && unlisted != nil }
}

/// A segment with what was measured in it.
struct MeasuredSegment {
  let index: Int
  let declared: Segment
  let place: String
  let track: MediaTrack
  let media: MediaFile
  let bytes: Int

  /// Sum of the sample durations.
  var duration: RationalTime { track.duration ?? .zero }

  /// Length of the longest sample: the tolerance for times.
  var sampleDuration: RationalTime {
    let longest = track.samples.timeRuns.map(\.duration).max() ?? 0
    return RationalTime(ticks: Int64(longest), timescale: Int64(max(1, track.timescale ?? 1)))
  }

  /// When the first sample is presented, if the fragment states its time.
  var presentationTime: RationalTime? {
    guard start != nil, let first = track.samples.samples.first(where: { _ in true }) else { return nil }
    return EditTimeline(track, movieTimescale: media.movie?.timescale ?? 0)?.timestamp(of: first)
  }

  /// Decode time of the first sample where the fragment states it: by `tfdt`, or by Smooth Streaming's `tfxd`.
  var start: RationalTime? {
    guard let timescale = track.timescale, timescale > 0 else { return nil }
    for fragment in media.fragments {
      for part in fragment.tracks where part.trackID == track.id && !part.rows.isEmpty {
        if part.decodeTime != nil { return RationalTime(ticks: part.startDecodeTime, timescale: Int64(timescale)) }
        guard let time = part.smoothTime?.time, let ticks = Int64(exactly: time) else { return nil }
        return RationalTime(ticks: ticks, timescale: Int64(timescale))
      }
    }
    return nil
  }
}
