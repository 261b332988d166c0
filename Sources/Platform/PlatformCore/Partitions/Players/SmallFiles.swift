import CDNModel
import PlayerModel
import SimEngine

/// The manifest, playlists and initialisation segments that a viewer loads before the first segment of a rendition.
///
/// Caches do not store them as objects. Those of a rendition are taken to miss if its first request does, and the edge
/// lacks the start of its file too. Each of them then waits as long as the first byte of that segment, which takes the
/// same way. The segment is fetched at once, and its response is held back for their time.
///
/// Trouble at the place itself hits them as requests of their own; see EdgeSite+Trouble.swift.
struct SmallFiles: BitwiseCopyable {
  /// In the order in which a player loads them; the values are bits.
  enum File: UInt8, BitwiseCopyable, CaseIterable {
    case manifest = 1
    case playlist = 2
    case initialisation = 4

    var kind: RequestKind { self == .manifest ? .manifest : self == .playlist ? .playlist : .segment }
  }

  struct Files: OptionSet, BitwiseCopyable {
    let rawValue: UInt8
    static var manifest: Files { Files(rawValue: File.manifest.rawValue) }
    static var playlist: Files { Files(rawValue: File.playlist.rawValue) }
    static var initialisation: Files { Files(rawValue: File.initialisation.rawValue) }
    /// Two flags share the byte: the manifest is among the `misses`, and the last attempt has timed out.
    fileprivate static var missesManifest: Files { Files(rawValue: 8) }
    fileprivate static var hasTimedOut: Files { Files(rawValue: 16) }
  }

  /// The renditions whose files the player has, a bit each.
  private var loaded: UInt32 = 0
  /// Before the response, the longest wait of one file; then the time of all of them.
  ///
  /// In milliseconds.
  private var milliseconds: Float = 0
  /// The files that miss before the present request.
  private var misses: UInt8 = 0
  /// The files that a place in trouble has delivered for the present rendition, and the two flags.
  private var notes: Files = []

  init() {}

  /// Those of a player that has requested these renditions before.
  init(loaded: UInt32) { self.loaded = loaded }

  @inline(__always)
  func areLoaded(ofQuality quality: Int) -> Bool { loaded & 1 &<< UInt32(truncatingIfNeeded: quality) != 0 }

  @inline(__always)
  mutating func markLoaded(ofQuality quality: Int) { loaded |= 1 &<< UInt32(truncatingIfNeeded: quality) }

  /// Whether the present request is preceded by files that have to be fetched.
  var areMissing: Bool { misses > 0 }

  /// The kind of the first of those files.
  func firstMissing(for player: PlayerSettings) -> RequestKind {
    notes.contains(.missesManifest) ? .manifest : player.loadsPlaylists ? .playlist : .segment
  }

  /// Whether the last attempt has timed out, so that the next one joins its fetch.
  var hasTimedOut: Bool { notes.contains(.hasTimedOut) }

  /// The time by which they have delayed the present request.
  var delay: SimDuration { misses > 0 || milliseconds == 0 ? .zero : .seconds(Double(milliseconds) / 1000) }

  mutating func beginRequest() {
    (misses, milliseconds) = (0, 0)
    notes.subtract([.missesManifest, .hasTimedOut])
  }

  mutating func noteFailure(_ failure: RequestFailure) {
    if failure == .timeout { notes.insert(.hasTimedOut) } else { notes.remove(.hasTimedOut) }
  }

  /// The first of some files that the player does not have.
  func firstAwaited(of needed: Files, quality: Int) -> File? {
    guard !areLoaded(ofQuality: quality) else { return nil }
    let awaited = needed.subtracting(notes).subtracting(loaded == 0 ? [] : .manifest)
    return File.allCases.first { awaited.contains(Files(rawValue: $0.rawValue)) }
  }

  mutating func noteArrival(of file: File) { notes.insert(Files(rawValue: file.rawValue)) }

  /// The player turns to another rendition, which has files of its own.
  @inline(always)
  mutating func leaveRendition() { notes.formIntersection(.manifest) }

  /// A request has missed at a cache; notes the small files that miss before it.
  ///
  /// - Parameters:
  ///   - files: the requests that the player makes one after the other for a new rendition.
  ///   - renditions: the number of those that the viewer may request.
  ///   - delay: what slow tiers add to a fetch now.
  mutating func noteMiss(
    of key: SegmentKey, quality: Int, files: Int, renditions: Int, at cache: CacheContent, delay: SimDuration,
    _ now: SimTime
  ) {
    guard !areLoaded(ofQuality: quality), !cache.hasStart(ofFile: key, at: now) else { return }
    let lowest = key.representation - quality
    let missesManifest =
      loaded == 0 && !(0..<renditions).contains { cache.hasStart(ofFile: key.inFile(UInt8(lowest + $0)), at: now) }
    misses = UInt8(clamping: files + (missesManifest ? 1 : 0))
    if missesManifest { notes.insert(.missesManifest) }
    guard misses > 0 else { return }
    // A small file waits neither for the body of a segment, nor for the end of an outage.
    milliseconds = Float((cache.path.times(.fetch, key, bytes: 0, UpstreamAnswers()).firstByte + delay).milliseconds)
  }

  /// The edge begins to respond; returns how long the files took that were missing.
  ///
  /// - Parameter segmentWait: how long the segment has waited at the edge for its first byte.
  mutating func load(ofQuality quality: Int, segmentWait: SimDuration) -> SimDuration {
    markLoaded(ofQuality: quality)
    guard misses > 0 else { return .zero }
    (misses, milliseconds) = (0, Float(misses) * min(milliseconds, Float(max(0, segmentWait.milliseconds))))
    return delay
  }
}

extension CacheContent {
  /// Whether it has the first segment of a file, fresh or not, for a session that has missed; changes nothing.
  func hasStart(ofFile key: SegmentKey, at now: SimTime) -> Bool {
    let first = key.at(0)
    let standIn = sample.standIn(for: first, segments: catalog.segments(ofTitle: key.title)).key
    return peek(first, standIn: standIn, vendor: .miss, at: now).outcome.isHit
  }
}
