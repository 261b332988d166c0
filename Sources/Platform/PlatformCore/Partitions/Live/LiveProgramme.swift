import BackendModel
import CDNModel
import PlayerModel
import Scenarios
import SimEngine
import TextFormats

/// What is on live during a run, and when each part of it exists: the same for players, caches and the origin.
///
/// Channels are the last titles of the catalog, in the order of the scenario; behind them come the films of those that have
/// advertising.
struct LiveProgramme: Sendable {
  /// Of all titles from the first channel on: channels and films, their manifests, and their parts as if these were segments.
  private let streams: [LiveStream]
  /// Title of the first channel.
  let firstTitle: Int
  /// Where the names of manifests begin: behind all titles.
  let firstManifest: Int
  /// Where those of parts begin that are objects of their own: behind the manifests.
  let firstPart: Int
  /// The channel of each title from the first channel on: its own, or the one that its ads interrupt.
  private let channelOfTitle: [Int]
  /// For how long caches above the edge answer with the same one: at least until they could have another.
  let manifestLife: SimDuration
  /// The advertising of each channel; empty where there is none at all.
  private let advertising: [LiveAdvertising?]
  let channels: [LiveChannelSettings]
  let replacements: Replacements
  /// By channel: the first segment after each failure of its encoder.
  private let gapEnds: [[Int]]
  /// By channel: how long after a segment exists its first visit requests it in an exact window.
  private let lagsOfVisits: [SimDuration]
  /// The root of what viewers do in the time-shift window.
  private let rewinds: StreamKey

  /// `nil` where nothing is live.
  init?(scenario: Scenario, catalog: Catalog, identity: RunIdentity) {
    guard catalog.firstLiveTitle < catalog.titleCount else { return nil }
    let titles = scenario.liveTitles
    streams = titles + titles + titles.map(\.inChunks)
    firstTitle = catalog.firstLiveTitle
    firstManifest = catalog.titleCount
    firstPart = firstTitle + titles.count * 2
    manifestLife = max(
      .milliseconds(10),
      scenario.cdn.edge.live.playlistLife + scenario.network.backhaulLatency * 2 + scenario.cdn.origin.service)
    let advertising = scenario.liveAdvertising
    self.advertising = advertising.contains { $0 != nil } ? advertising : []
    channels = scenario.live
    gapEnds = scenario.live.indices.map { number in
      let stream = titles[number]
      guard stream.missing(before: stream.start(ofSegment: stream.segmentCount - 1)) > .zero else { return [] }
      return (0..<stream.segmentCount).filter { stream.pause(before: $0) > .zero }
    }
    lagsOfVisits = scenario.live.map { scenario.lagOfFirstRequest(for: $0) }
    replacements = Replacements(scenario: scenario, firstTitle: firstTitle)
    channelOfTitle = Array(advertising.indices) + advertising.indices.filter { advertising[$0] != nil }
    rewinds = identity.key(entity: "live", purpose: "rewinds")
  }

  /// Whether a segment belongs to a live channel.
  @inline(__always)
  func holds(_ key: SegmentKey) -> Bool { key.title >= firstTitle }

  /// The stream of a title.
  ///
  /// - Precondition: it is live.
  @inline(__always)
  func stream(ofTitle title: Int) -> LiveStream { streams[title - firstTitle] }

  /// The part of that number of a segment, or the segment where parts are ranges of it.
  func part(_ number: Int, of key: SegmentKey) -> SegmentKey {
    guard channels[channelOfTitle[key.title - firstTitle]].parts == .objects else { return key }
    return SegmentKey(
      title: key.title - firstTitle + firstPart, representation: key.representation,
      segment: key.segment * stream(ofTitle: key.title).chunksPerSegment + number)
  }

  /// Whether an object is a segment that is made in one piece, which caches pass on as they fetch it.
  func isStreamed(_ key: SegmentKey) -> Bool {
    key.title < firstPart && stream(ofTitle: key.title).chunksPerSegment == 1
  }

  /// The segment to which a part belongs; any other object is its own.
  func whole(_ key: SegmentKey) -> SegmentKey {
    guard key.title >= firstPart else { return key }
    let title = key.title - firstPart + firstTitle
    return SegmentKey(
      title: title, representation: key.representation,
      segment: key.segment / stream(ofTitle: title).chunksPerSegment)
  }

  /// Bytes of an object: a segment, a part, or a manifest.
  func bytes(of key: SegmentKey, _ catalog: Catalog) -> Int64 {
    if key.title < firstManifest { return catalog.bytes(of: key) }
    if key.title < firstPart { return bytes(ofManifest: key) }
    let segment = whole(key)
    let stream = stream(ofTitle: segment.title)
    let number = key.segment % stream.chunksPerSegment
    return max(1, stream.bytes(ofChunks: number, upTo: number + 1, segment: catalog.bytes(of: segment)))
  }

  func segmentsAfterGaps(of title: Int) -> [Int] { gapEnds[title - firstTitle] }

  /// The file of the channel for which an object stands, be it a part or a film.
  func channelFile(of key: SegmentKey) -> SegmentKey {
    let title = firstTitle + channelOfTitle[whole(key).title - firstTitle]
    return SegmentKey(title: title, representation: key.representation, segment: 0).file
  }

  func lagOfVisits(_ key: SegmentKey) -> SimDuration { lagsOfVisits[channelOfTitle[whole(key).title - firstTitle]] }

  /// Whether the origin refuses requests that come too early, instead of holding them.
  func refusesEarly(_ key: SegmentKey) -> Bool {
    let number = whole(key).title - firstTitle
    return number < channels.count && channels[number].tooEarly == .refused
  }

  /// What a viewer asks for: the segment of the channel, or in a break that of a film.
  func object(for viewer: ViewerHandle, _ catalog: Catalog) -> SegmentKey {
    let key = viewer.key(catalog)
    guard !advertising.isEmpty else { return key }
    return film(insteadOf: key, for: Self.number(of: viewer.state)) ?? key
  }

  /// The segment of a film that a viewer gets in place of one of the channel; `nil` outside breaks.
  func film(insteadOf key: SegmentKey, for viewer: UInt64) -> SegmentKey? {
    advertising[key.title - firstTitle]?.film(insteadOf: key, for: viewer, behind: firstTitle)
  }

  /// Whether an ad break replaces any of some successive segments of a channel.
  func hasBreak(from key: SegmentKey, count: Int) -> Bool {
    !advertising.isEmpty && advertising[key.title - firstTitle]?.interrupts(key.segment..<key.segment + count) == true
  }

  /// Size of the manifest or playlist in which a segment stands.
  func manifestBytes(_ key: SegmentKey) -> Int64 { channels[channelOfTitle[key.title - firstTitle]].manifestBytes }

  /// Whether a segment is one of a film.
  func isAdvertising(_ key: SegmentKey) -> Bool { whole(key).title >= firstTitle + channels.count }

  /// Where in the stream a viewer begins.
  func entry(of viewer: Viewer) -> LiveFollower.Entry {
    let draw = Double(StreamKey.mixed(~Self.number(of: viewer)) >> 11) * 0x1p-53
    return draw < channel(of: viewer).audience.fromBeginning ? .beginning : .edge
  }

  /// What a viewer does next in the time-shift window; `nil` for who never goes back.
  func nextRewind(of viewer: Viewer) -> LiveRewind? {
    channel(of: viewer).audience.rewinds.map {
      LiveRewind($0, RandomStream(rewinds.child(Self.number(of: viewer)).child(UInt64(viewer.seeks))))
    }
  }

  /// How much a viewer's clock is ahead of the origin's.
  func clockError(of viewer: Viewer) -> SimDuration {
    let deviation = channel(of: viewer).clockError
    guard deviation > .zero else { return .zero }
    // In the middle of one of 2^52 equal parts: neither 0 nor 1.
    let draw = (Double(StreamKey.mixed(Self.number(of: viewer) ^ 0x5DEE_CE66_D5A5_A5A5) >> 12) + 0.5) * 0x1p-52
    return .seconds(deviation.seconds * DeterministicMath.normalQuantile(draw))
  }

  private func channel(of viewer: Viewer) -> LiveChannelSettings { channels[Int(viewer.choice.title) - firstTitle] }

  private static func number(of viewer: Viewer) -> UInt64 {
    UInt64(viewer.name.home) << 32 ^ UInt64(viewer.name.process) << 56 ^ viewer.name.number
  }
}

extension LiveStream {
  /// Chunks of a segment that are ready at a time.
  func chunksReady(ofSegment segment: Int, at time: SimTime) -> Int {
    let made = readyMedia(at: time) - start(ofSegment: segment)
    return made > .zero ? min(chunksPerSegment, Int(made.nanoseconds / chunkDuration.nanoseconds)) : 0
  }

  /// When so many chunks of a segment are ready.
  func ready(chunks: Int, ofSegment segment: Int) -> SimTime {
    ready(through: start(ofSegment: segment) + chunkDuration * Int64(chunks))
  }

  /// Bytes of the chunks from `first` up to `last`, without that, of a segment of so many bytes: chunks are equal.
  func bytes(ofChunks first: Int, upTo last: Int, segment bytes: Int64) -> Int64 {
    let count = Int64(chunksPerSegment)
    return bytes * Int64(last) / count - bytes * Int64(first) / count
  }
}
