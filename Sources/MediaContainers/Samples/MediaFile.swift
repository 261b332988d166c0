/// A media file or segment, read: its boxes, tracks with samples, fragments, indexes, events, and what is odd.
///
/// Reading visits headers and tables once and never the payload, so it takes time in proportion to the number of
/// boxes and samples, not to the size of the file.
public struct MediaFile: Sendable {
  /// How faults are treated that many tolerant players swallow.
  public enum Mode: Sendable {
    /// They are listed in `diagnostics`.
    case lenient
    /// They are refused.
    case strict
  }

  /// The bytes that were read.
  package let bytes: MediaBytes
  /// All boxes.
  package let tree: BoxTree
  /// The movie of this file, or of the initialisation segment; `nil` for a lone segment.
  package private(set) var movie: MediaMovie?
  /// Tracks of the movie, then tracks known only from fragments.
  public private(set) var tracks: [MediaTrack] = []
  /// Fragments in file order.
  package private(set) var fragments: [MovieFragment] = []
  /// Segment indexes in file order.
  package private(set) var indexes: [SegmentIndex] = []
  /// Event messages in file order.
  private(set) var events: [EventMessage] = []
  /// Random access points that the file lists at its end (`mfra`), in file order.
  private(set) var randomAccessPoints: [RandomAccessPoint] = []
  /// Findings in file order of their discovery.
  package private(set) var diagnostics: [MediaDiagnostic] = []

  /// Reads a file or a part of one, with the help of whoever knows the header of a movie.
  ///
  /// - Parameters:
  ///   - fieldTypes: makes the lookup of descriptions for the boxes that were found.
  ///   - readMovie: reads the `moov` box at an index of the tree, and adds its findings to the log.
  /// - Throws: `MediaError` where reading cannot go on.
  package init(
    _ bytes: MediaBytes, range: Range<Int>?, initialization: MediaFile?, fieldTypes: (BoxTree) -> FieldTypeLookup,
    readMovie: (BoxTree, _ root: Int, inout DiagnosticLog) throws(MediaError) -> (MediaMovie, [MediaTrack])
  ) throws(MediaError) {
    self.bytes = bytes
    let range = (range ?? 0..<bytes.count).clamped(to: 0..<bytes.count)
    guard !range.isEmpty else { throw MediaError(.notMedia, at: range.lowerBound, "there are no bytes") }
    var scanner = BoxScanner(bytes)
    try scanner.scan(range)
    tree = scanner.tree
    guard !tree.records.isEmpty else { throw MediaError(.notMedia, at: range.lowerBound, "there is no box") }
    guard tree.roots.contains(where: { BoxCatalog.tellsOfMedia(tree.records[$0].type) }) else {
      throw MediaError(
        .notMedia, at: range.lowerBound, "the file has no media: there is neither moov nor moof, nor an index")
    }
    var validator = BoxValidator(source: bytes, tree: tree, fieldType: fieldTypes(tree), log: scanner.log)
    try validator.validate()
    var log = validator.log

    movie = initialization?.movie
    tracks = initialization?.tracks ?? []
    for index in tracks.indices {
      tracks[index].samples = SampleTable()
      tracks[index].movieSampleCount = 0
    }
    // One walk over the top level; only fragments and payload are many.
    let special = tree.roots(where: { $0 != "moof" && $0 != "mdat" })
    let movies = special.filter { tree.records[$0].type == "moov" }
    if let root = movies.first {
      (movie, tracks) = try readMovie(tree, root, &log)
    }
    for root in movies.dropFirst() {
      log.violation(at: tree.records[root].offset, path: "moov", "a second moov; the first one counts")
    }
    var reader = FragmentReader(bytes, tree, tracks: tracks, hasMovie: movie != nil, log: log)
    tracks = []
    try reader.read()
    tracks = reader.tracks
    fragments = reader.fragments
    log = reader.log
    for root in special {
      switch tree.records[root].type {
      case "sidx": indexes.append(try SegmentIndex(bytes, tree, root))
      case "emsg": events.append(try EventMessage(bytes, tree, root))
      case "mfra": randomAccessPoints += RandomAccessPoint.all(bytes, tree, root)
      default: break
      }
    }
    if !randomAccessPoints.isEmpty {
      let starts = Set(fragments.map(\.offset))
      for point in randomAccessPoints where !starts.contains(Int(clamping: point.fragmentOffset)) {
        log.report(.remark, at: point.entryOffset, path: "mfra/tfra", "no moof begins at byte \(point.fragmentOffset)")
      }
    }
    try SegmentIndex.check(indexes, fileSize: bytes.count, &log)
    diagnostics = log.all
  }

}
