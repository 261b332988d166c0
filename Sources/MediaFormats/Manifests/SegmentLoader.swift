import TextFormats

/// Reads the segment lists that a manifest keeps in other files: HLS media playlists and DASH segment indexes.
struct SegmentLoader {
  private let folder: LocalResources
  private let variables: [String: String]
  /// Periods that cut one file share its index.
  private var indexes: [ResourceRange: [Segment]] = [:]
  private var budget = SegmentBudget()
  private(set) var foundLivePlaylist = false
  /// Those of the first media playlist that was read.
  private(set) var liveHints: LiveHints?

  init(_ presentation: Presentation, manifest path: String) {
    folder = LocalResources(manifest: path)
    variables = presentation.variables
  }

  /// Fills in the segments of a representation.
  ///
  /// - Throws: `FileError` for a file that is missing, `InputError` for one that is remote or cannot be understood.
  mutating func load(_ representation: inout Representation) throws {
    guard let url = representation.playlist?.uri ?? representation.index?.url else { return }
    let path = try folder.path(url)
    if let index = representation.index {
      let listed = try indexes[index] ?? segments(indexedBy: index, path: path)
      indexes[index] = listed
      let origin = representation.origin
      if let window = representation.window {
        representation.segments = SegmentSequence(listed)
        // The index counts media time; only the segments that stay are moved to the presentation's timeline.
        representation.clip(to: PeriodWindow(start: window.start.minus(origin), duration: window.duration))
        if representation.window != nil { representation.window = window }
      }
      representation.segments = SegmentSequence(
        representation.segments.map {
          Segment(resource: $0.resource, start: $0.start.plus(origin), duration: $0.duration)
        })
    } else {
      var variables = HLSVariables(importing: variables, uri: url)
      let lines = try HLSLine.lines(Presentation.text(ofManifest: path), source: path, variables: &variables)
      let playlist = try HLSMediaPlaylist(lines: lines, source: path)
      representation.take(playlist.segments.map { $0.relocated(below: url) }, of: playlist)
      if playlist.isLive { foundLivePlaylist = true }
      liveHints = liveHints ?? playlist.liveHints
    }
    try budget.spend(representation.segments.count, at: representation.place ?? InputPlace(source: path))
  }

  /// The same, but a list that is not at hand leaves the representation without segments and with the reason.
  mutating func loadIfPresent(_ representation: inout Representation) throws {
    guard let url = representation.playlist?.uri ?? representation.index?.url else { return }
    guard try folder.mapIfPresent(url) != nil else {
      representation.unlisted =
        representation.index == nil ? "the media playlist is not on disk" : "the segment index is not on disk"
      return
    }
    if try !skipOpaqueIndex(&representation) { try load(&representation) }
  }

  /// Marks a representation as unlisted if its index is in a file that is encrypted or not MP4, such as WebM.
  ///
  /// - Returns: whether it did.
  func skipOpaqueIndex(_ representation: inout Representation) throws -> Bool {
    guard let index = representation.index, let bytes = try folder.mapIfPresent(index.url), !bytes.startsWithBox(at: 0),
      representation.hasEncryptedSegments || ContainerSniffer.container(bytes) != nil
    else { return false }
    representation.unlisted = "only the segment indexes of MP4 files are read"
    return true
  }

  /// Segments that a `sidx` in the file lists, indexes of indexes included, in media time.
  private func segments(indexedBy index: ResourceRange, path: String) throws -> [Segment] {
    let file = try folder.media(ResourceRange(url: index.url))
    let range = index.range ?? 0..<UInt64.max
    // Some packagers let the range begin with the file.
    guard let top = file.indexes.first(where: { range.contains(UInt64($0.offset)) }) else {
      throw InputError(
        InputPlace(source: path, byteOffset: range.lowerBound), "there is no sidx where @indexRange points")
    }
    let entries: [SegmentIndex.Entry]
    do {
      entries = try SegmentIndex.entries(of: top, among: file.indexes)
    } catch {
      throw error.inputError(source: path)
    }
    return try entries.map { entry in
      guard entry.timescale > 0, let time = Int64(exactly: entry.time) else {
        throw InputError(InputPlace(source: path, byteOffset: UInt64(top.offset)), "the sidx has unusable times")
      }
      return Segment(
        resource: ResourceRange(url: index.url, range: UInt64(entry.range.lowerBound)..<UInt64(entry.range.upperBound)),
        start: RationalTime(ticks: time, timescale: Int64(entry.timescale)),
        duration: RationalTime(ticks: Int64(entry.duration), timescale: Int64(entry.timescale)))
    }
  }
}

extension Segment {
  /// The segment with its URLs resolved against the playlist that names it.
  func relocated(below playlist: String) -> Segment {
    var copy = self
    copy.resource.url = RelativeReference.resolve(resource.url, against: playlist)
    if let url = initialization?.url {
      copy.initialization?.url = RelativeReference.resolve(url, against: playlist)
    }
    return copy
  }
}
