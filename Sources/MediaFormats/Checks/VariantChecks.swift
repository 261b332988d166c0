// The part of the cross-check for what the playlists of an HLS title must share (RFC 8216 section 6.2.4).

extension MediaCheck {
  /// Compares target durations, discontinuities and first timestamps.
  mutating func compareVariants(_ renditions: [RenditionTimeline]) {
    guard renditions.count > 1 else { return }
    let variants = renditions.compactMap { timeline in
      playlists[timeline.representation.id].map { Variant(timeline, $0, firstTimestamp: firstTimestamp(timeline)) }
    }
    compare(variants, .manifest) { $0.targetDifference(from: $1) }
    let filled = variants.filter { !$0.playlist.segments.isEmpty }
    if filled.contains(where: { !$0.startsTogether(with: filled[0]) }) {
      coverage.skip("the discontinuities and timestamps of different live windows")
    }
    compare(filled, .manifest) { $0.discontinuityDifference(from: $1) }
    compare(filled.filter { $0.firstTimestamp != nil }, .start) { $0.timestampDifference(from: $1) }
  }

  /// The variants that are tried as the reference, so that the work stays linear.
  private static let referenceCandidates = 8

  /// Reports the variants that differ from the one that most others match.
  private mutating func compare(
    _ variants: [Variant], _ check: MediaFinding.Check, difference: (Variant, Variant) -> Variant.Difference?
  ) {
    let video = variants.filter { $0.timeline.track.kind == .video }
    let scored = (video.isEmpty ? variants : video).prefix(Self.referenceCandidates).map { candidate in
      (
        variant: candidate,
        matches: variants.count { $0.startsTogether(with: candidate) && difference($0, candidate) == nil }
      )
    }
    guard let reference = scored.max(by: { $0.matches < $1.matches })?.variant else { return }
    for variant in variants {
      guard let (severity, message) = difference(variant, reference) else { continue }
      report(severity, check, variant.timeline.representation, nil, variant.id, message)
    }
  }

  private func firstTimestamp(_ timeline: RenditionTimeline) -> Double? {
    if let seconds = timeline.firstSampleTime { return seconds }
    guard let segment = timeline.representation.segments.first, !segment.isGap, !segment.isEncrypted,
      let bytes = try? folder.map(segment.resource.url),
      let extent = try? folder.extent(of: segment.resource, in: bytes)
    else { return nil }
    return TransportStream.firstTimestamp(in: bytes.copy(extent.prefix(TransportStream.searchedBytes)))
  }
}

/// A media playlist of video or audio, with its times in seconds.
private struct Variant {
  typealias Difference = (severity: MediaFinding.Severity, message: String)

  /// The delays of reordered frames and of audio encoders stay below this.
  private static let encoderDelay = 0.25

  let timeline: RenditionTimeline
  let playlist: HLSMediaPlaylist
  let firstTimestamp: Double?
  /// The discontinuity sequence number of the first segment, and the times of later discontinuities.
  private let firstSequence: UInt64
  private let discontinuities: [Double]

  var id: String { timeline.representation.id }
  private var isSliding: Bool { timeline.representation.expiredSegments > 0 }

  init(_ timeline: RenditionTimeline, _ playlist: HLSMediaPlaylist, firstTimestamp: Double?) {
    self.timeline = timeline
    self.playlist = playlist
    self.firstTimestamp = firstTimestamp
    firstSequence = playlist.discontinuitySequence &+ (playlist.segments.first?.isDiscontinuity == true ? 1 : 0)
    discontinuities = playlist.segments.dropFirst().filter(\.isDiscontinuity).map(\.start.seconds)
  }

  /// Whether both playlists should begin with the same content.
  func startsTogether(with other: Variant) -> Bool {
    let isWindow = [self, other].contains { $0.isSliding || $0.playlist.isLive && $0.playlist.playlistType.isEmpty }
    guard isWindow else { return true }
    return playlist.mediaSequence == other.playlist.mediaSequence
      && (!isSliding || timeline.track.kind == other.timeline.track.kind)
  }

  func targetDifference(from other: Variant) -> Difference? {
    let (own, others) = (playlist.targetDuration, other.playlist.targetDuration)
    guard own != others else { return nil }
    return (
      .warning, "EXT-X-TARGETDURATION is \(own), but \(others) in \(other.id); HLS requires the same target duration"
    )
  }

  func discontinuityDifference(from other: Variant) -> Difference? {
    guard startsTogether(with: other) else { return nil }
    guard firstSequence == other.firstSequence else {
      return (
        .warning, "the discontinuity sequence begins at \(firstSequence), but at \(other.firstSequence) in \(other.id)"
      )
    }
    let tolerance = graveOffset(from: other)
    let matched = zip(discontinuities, other.discontinuities).prefix { abs($0 - $1) <= tolerance }.count
    let own = discontinuities.dropFirst(matched).first ?? .infinity
    let others = other.discontinuities.dropFirst(matched).first ?? .infinity
    // A shorter playlist lacks the later ones anyway.
    guard min(own, others) < min(timeline.end, other.timeline.end) - tolerance else { return nil }
    let (having, lacking) = own < others ? (id, other.id) : (other.id, id)
    return (
      graveSeverity,
      "\(having) has a discontinuity at \(MediaCheck.text(min(own, others))), but \(lacking) has none there"
    )
  }

  func timestampDifference(from other: Variant) -> Difference? {
    guard startsTogether(with: other), let own = firstTimestamp, let others = other.firstTimestamp else { return nil }
    let offset = abs((own - others).remainder(dividingBy: TransportStream.wrapSeconds))
    let isGrave = offset > graveOffset(from: other)
    // The audio of a source may begin a little before or after its video.
    let isSameKind = timeline.track.kind == other.timeline.track.kind
    guard isGrave || isSameKind && offset > Self.encoderDelay else { return nil }
    return (
      isGrave && isSameKind ? graveSeverity : .warning,
      "the first timestamp is \(MediaCheck.text(own)), but \(MediaCheck.text(others)) in \(other.id)"
    )
  }

  /// Equal sequence numbers of sliding windows usually mean the same content, but HLS does not promise it.
  private var graveSeverity: MediaFinding.Severity { isSliding ? .warning : .error }

  private func graveOffset(from other: Variant) -> Double {
    MediaCheck.graveOffset(segmentSeconds: min(timeline.longestSegment, other.timeline.longestSegment))
  }
}
