/// One viewing of one title, put together from the requests of a player.
package struct ViewingSession: Sendable {
  /// Number of the site.
  package var site: Int
  /// Number of the title.
  package var title: Int
  /// First request, in microseconds since 1970.
  package var begin: Int64
  /// Begin of the last request.
  package var end: Int64
  /// Position of the first segment, as the platform counts.
  package var firstSegment: Int32 = -1
  /// Rendition of the first segment with pictures; -1 where there was none.
  package var firstRendition: Int32 = -1
  /// Position of the last segment.
  package var lastSegment: Int32 = -1
  /// Different positions one after another: what was fetched, repetitions after a jump back included.
  package var fetchedSegments = 0
  /// Segments fetched by rendition.
  package var segmentsByRendition: [Int32]
  /// Jumps: position asked for last, and the one asked for next.
  package var jumps: [(from: Int32, to: Int32, at: Int64)] = []
  /// Times without a request between two neighbouring segments, in microseconds, beginning after the answer to segment
  /// `after`; short ones are left out.
  package var gaps: [(after: Int32, at: Int64, length: Int64)] = []
  /// Bytes of large answers from the cache, and the time that they took in microseconds: the access rate.
  package var timedBytes: Int64 = 0
  /// See `timedBytes`.
  package var timedMicroseconds: Int64 = 0
  /// Times between one segment and the next, in milliseconds: when the buffer is full they last as long as the segment.
  var intervals: [Int32] = []
  /// Responses with media, unlike those to HEAD and those with status 304.
  fileprivate var bodies = 0
  /// When the last answer ended.
  fileprivate var answered: Int64 = 0
  /// When the last new position was asked for, in microseconds since 1970.
  package internal(set) var lastNewSegment: Int64 = 0

  init(site: Int, title: Int, begin: Int64, renditions: Int) {
    self.site = site
    self.title = title
    self.begin = begin
    end = begin
    segmentsByRendition = [Int32](repeating: 0, count: max(renditions, 1))
  }

  /// Whether its buffer had stopped growing: its last requests, or the later half, came at the pace of playback.
  package func hasSettled(segmentS: Double) -> Bool {
    [2, max(2, intervals.count / 2)].contains { (count: Int) -> Bool in
      let sumMs: Double = intervals.suffix(count).reduce(0) { $0 + Double($1) }
      let leastMs: Double = 850 * segmentS * Double(count)
      return intervals.count >= count && sumMs >= leastMs
    }
  }
}

/// Finds the sessions of a log.
///
/// A player begins with the manifest, so that a manifest begins a session; later ones of the same client and title are
/// told apart by position: a request belongs to the session that it continues. Where players tell their session
/// (CMCD `sid`), that decides.
package struct ViewingSessions: Sendable {
  /// The sessions that fetched at least one segment, by their beginning.
  package private(set) var sessions: [ViewingSession] = []
  /// Length of the segments of each title, in seconds.
  package private(set) var segmentSeconds: [Double] = []
  /// Whether nothing in the log shows these lengths.
  package private(set) var assumesSegmentSeconds = false

  /// Audio segments for each video segment; `nil` where both are numbered alike, or there is no separate audio.
  package let audioPerVideo: Double?

  /// The longest pause within a session, in microseconds: shorter where no manifest tells where the next one begins.
  private static let longestPause: Int64 = 3_600_000_000
  private static let longestPauseWithoutManifest: Int64 = 900_000_000
  private static let shortestGap: Int64 = 5_000_000
  /// Within this time after its manifest a player asks for its first segment.
  private static let longestStart: Int64 = 60_000_000

  /// Puts the requests of viewers together.
  ///
  /// - Complexity: O(requests).
  package init(_ log: ViewingLog.Content) {
    audioPerVideo = SegmentRhythm.audioPerVideo(in: log)
    let entries = log.addresses.entries
    let isMaster = log.addresses.masterManifests(log.objects)
    let pause = isMaster.contains(true) ? Self.longestPause : Self.longestPauseWithoutManifest
    let renditions = log.addresses.renditions.count
    var open: [Key: [Int]] = [:]
    var told: [Int32: [Int]] = [:]
    let hasSentBytes = log.requests.contains { $0.bytes > 0 }
    for request in log.requests where request.isViewer {
      let object = Int(request.object)
      let entry = entries[object]
      if entry.title < 0 { continue }
      let isSegment = givesPosition(entry)
      if !isSegment && !isMaster[object] { continue }
      let key = Key(site: request.site, client: request.client, title: entry.title)
      var number: Int?
      if request.session >= 0 {
        number = told[request.session]?.first { sessions[$0].title == Int(entry.title) }
      } else if isSegment {
        number = session(among: open[key] ?? [], for: entry.segment, at: request.begin, pause)
      }
      if number == nil {
        let new = sessions.count
        sessions.append(
          ViewingSession(site: Int(request.site), title: Int(entry.title), begin: request.begin, renditions: renditions)
        )
        if request.session >= 0 { told[request.session, default: []].append(new) }
        // Those that ended long ago cannot be continued.
        var others = open[key] ?? []
        others.removeAll { request.begin - sessions[$0].end > pause }
        open[key] = others + [new]
        number = new
      }
      guard let number else { continue }
      sessions[number].end = max(sessions[number].end, request.begin)
      let isEmpty = request.isSuccess && request.bytes < min(ContentVersions.headerBytes, log.objects.bytes[object] / 2)
      if isSegment { add(request, entry, hasBody: !hasSentBytes || !isEmpty, to: number) }
    }
    // Probes, and viewings from the browser's cache, cause no traffic.
    sessions.removeAll { $0.fetchedSegments == 0 || $0.bodies * 2 < $0.fetchedSegments }
    sessions.sort { $0.begin < $1.begin }
    (segmentSeconds, assumesSegmentSeconds) = SegmentRhythm.seconds(of: log, self)
  }

  /// Whether an object is a segment whose number counts video segments.
  package func givesPosition(_ entry: MediaAddresses.Entry) -> Bool {
    entry.segment >= 0 && (entry.kind == .video || entry.kind == .audio && audioPerVideo == nil)
  }

  private struct Key: Hashable {
    var site: Int16
    var client: Int32
    var title: Int32
  }

  /// The session that a segment continues, else one that has only begun, else the latest: a jump.
  private func session(among numbers: [Int], for segment: Int32, at now: Int64, _ pause: Int64) -> Int? {
    var begun: Int?
    var latest: Int?
    for number in numbers where now - sessions[number].end <= pause {
      let last = sessions[number].lastSegment
      if last >= 0 && abs(segment - last) <= 1 { return number }
      if last < 0 && now - sessions[number].begin < Self.longestStart { begun = number }
      if latest.map({ sessions[$0].end <= sessions[number].end }) ?? true { latest = number }
    }
    return begun ?? latest
  }

  private mutating func add(
    _ request: ViewingLog.Request, _ entry: MediaAddresses.Entry, hasBody: Bool, to number: Int
  ) {
    func isNew(_ session: ViewingSession) -> Bool { session.lastSegment != entry.segment }
    if isNew(sessions[number]) {
      let last = sessions[number].lastSegment
      if last < 0 {
        sessions[number].firstSegment = entry.segment
      } else if entry.segment == last + 1 {
        let interval = (request.begin - sessions[number].lastNewSegment) / 1000
        if request.begin - sessions[number].answered > Self.shortestGap {
          sessions[number].gaps.append(
            (last, sessions[number].answered, request.begin - sessions[number].answered))
        }
        if interval < 60_000 { sessions[number].intervals.append(Int32(interval)) }
      } else if abs(entry.segment - last) > 1 {
        sessions[number].jumps.append((last, entry.segment, request.begin))
      }
      // A partner that lags by one position is no jump back.
      if last < 0 || entry.segment != last - 1 {
        sessions[number].fetchedSegments += 1
        sessions[number].lastSegment = entry.segment
        sessions[number].lastNewSegment = request.begin
      }
    }
    sessions[number].answered = max(sessions[number].answered, request.begin + Int64(max(0, request.duration)))
    guard hasBody else { return }
    sessions[number].bodies += 1
    if entry.kind == .video {
      if sessions[number].firstRendition < 0 { sessions[number].firstRendition = max(entry.rendition, 0) }
      sessions[number].segmentsByRendition[Int(max(entry.rendition, 0))] += 1
      // Small answers fit into the socket's buffer and seem to take no time; misses wait for the origin.
      if request.answer != .miss && request.duration > 0 && request.bytes > 200_000 {
        sessions[number].timedBytes += request.bytes
        sessions[number].timedMicroseconds += Int64(request.duration)
      }
    }
  }
}
