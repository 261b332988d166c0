import CDNModel
import SimEngine

/// What happens at a site.
///
/// Completions on the edge link are not events of the queue: the link reports its next one.
enum SiteEvent: PartitionEvent {
  /// The next viewer of an arrival process arrives.
  case arrival(process: UInt8)
  /// A viewer starts the next episode.
  case nextEpisode(UInt32)
  /// A varying line has carried a transfer that the edge link has sent already.
  case lineSent(ViewerRef, number: UInt32)
  /// A viewer comes from a lost site.
  case moved(UnsafeMutablePointer<Traveller>)
  /// A segment request reaches the edge.
  case request(ViewerRef, number: UInt32)
  /// The player takes the `RetryAction` that it has decided on.
  case retry(ViewerRef, number: UInt32)
  /// The first byte of a segment leaves: it has been read from disk, and has stood in the queue of the link.
  case firstByte(ViewerRef, number: UInt32)
  /// The edge gets the last byte of a segment that it is sending, at a time that was known before.
  case lastByte(ViewerRef, number: UInt32)
  /// Acknowledgements open the window of a transfer.
  case windowOpens(ViewerRef, number: UInt32)
  /// Time to ask the rule whether a download in flight should go on.
  case progress(ViewerRef, number: UInt32)
  /// The viewer may have seen enough, or waited for too long.
  case timer(ViewerRef, number: UInt32)
  /// The viewer seeks within the title.
  case seek(ViewerRef)

  /// The edge has the next chunk of a live segment, at its predicted time.
  case chunkComes(ViewerRef, number: UInt32)
  /// A viewer has waited long enough for the answer to somebody else's request.
  case lockExpires(ViewerRef, number: UInt32)

  /// A player may have waited long enough for a first byte, or for a whole download.
  case timesOut(ViewerRef, number: UInt32)

  /// The tier above answers.
  case response(SegmentReply)
  /// An answer of the tier above reaches a backhaul that has a capacity.
  case reachesBackhaul(SegmentReply)
  /// The backhaul may have carried a response.
  case backhaulSent
  /// The first visit requests a live object.
  case visitsRequest(SegmentKey)
  /// Time to ask again for what the origin failed to give.
  case askAgain(SegmentRequest)
  /// A failure, a recovery, a forecast or a fill.
  case cacheChanges(CacheChange)

  /// The services answer a start request.
  case servicesAnswer(reply: UInt32)
  /// The services tell where a start request stands that is about to be given up.
  case startIsOverdue(reply: UInt32)
  /// The player has waited long enough for the services.
  case servicesTimeOut(ViewerRef, attempt: UInt8)
  /// Time to ask the services again.
  case retryStart(ViewerRef, attempt: UInt8)
  /// The cluster answers a command about where a viewer is.
  case positionReply(ViewerRef, isWrite: Bool, isServed: Bool)
  /// Time to write back where a viewer is.
  case positionIsDue(ViewerRef)
  /// A title that was announced can be watched.
  case released

  /// The capacity of the edge link changes.
  case linkChange
  /// The whole site is lost, or back again.
  case siteFails
  case siteReturns
  /// The operator caps the bit rate, or lifts the cap.
  case capChanges
  /// A window of the time series ends.
  case snapshot

  var mark: EventMark {
    switch self {
    case .arrival(let process): EventMark(1, "arrival", target: UInt32(process))
    case .moved: EventMark(2, "moved")
    case .request(let viewer, _): EventMark(3, "request", target: viewer.slot)
    case .firstByte(let viewer, _): EventMark(4, "firstByte", target: viewer.slot)
    case .windowOpens(let viewer, _): EventMark(5, "windowOpens", target: viewer.slot)
    case .progress(let viewer, _): EventMark(6, "progress", target: viewer.slot)
    case .timer(let viewer, _): EventMark(7, "look", target: viewer.slot)
    case .seek(let viewer): EventMark(8, "jump", target: viewer.slot)
    case .response(let reply):
      EventMark(9, "answered", target: UInt32(truncatingIfNeeded: reply.request.key.rawValue))
    case .askAgain(let request): EventMark(10, "askAgain", target: UInt32(truncatingIfNeeded: request.key.rawValue))
    case .cacheChanges(.fill): EventMark(12, "fillStep")
    case .servicesAnswer(let reply): EventMark(13, "servicesAnswer", target: reply)
    case .startIsOverdue(let reply): EventMark(14, "startIsOverdue", target: reply)
    case .servicesTimeOut(let viewer, _): EventMark(15, "servicesTimeOut", target: viewer.slot)
    case .retryStart(let viewer, _): EventMark(16, "retryStart", target: viewer.slot)
    case .positionReply(let viewer, _, _): EventMark(17, "positionReply", target: viewer.slot)
    case .positionIsDue(let viewer): EventMark(18, "positionIsDue", target: viewer.slot)
    case .released: EventMark(19, "released")
    case .linkChange: EventMark(20, "linkChange")
    case .cacheChanges(.workingShare): EventMark(21, "serversChange")
    case .cacheChanges(.fail(let outage)): EventMark(22, "serversFail", target: UInt32(outage))
    case .cacheChanges(.restore(let outage)): EventMark(23, "serversReturn", target: UInt32(outage))
    case .siteFails: EventMark(24, "siteFails")
    case .siteReturns: EventMark(25, "siteReturns")
    case .capChanges: EventMark(40, "capChanges")
    case .snapshot: EventMark(26, "snapshot")
    case .lockExpires(let viewer, _): EventMark(29, "lockExpires", target: viewer.slot)
    case .chunkComes(let viewer, _): EventMark(31, "chunkComes", target: viewer.slot)
    case .nextEpisode(let number): EventMark(32, "nextEpisode", target: number)
    case .lineSent(let viewer, _): EventMark(33, "lineSent", target: viewer.slot)
    case .timesOut(let viewer, _): EventMark(35, "timesOut", target: viewer.slot)
    case .lastByte(let viewer, _): EventMark(36, "lastByte", target: viewer.slot)
    case .reachesBackhaul(let reply):
      EventMark(37, "reachesBackhaul", target: UInt32(truncatingIfNeeded: reply.request.key.rawValue))
    case .backhaulSent: EventMark(38, "backhaulSent")
    case .visitsRequest(let key): EventMark(39, "visitsRequest", target: UInt32(truncatingIfNeeded: key.rawValue))
    case .retry(let viewer, _): EventMark(34, "retry", target: viewer.slot)
    }
  }

  /// Whether another place has a part in it: a tier above, or the site that a viewer comes from.
  var comesFromElsewhere: Bool {
    switch self {
    case .response, .reachesBackhaul, .backhaulSent, .askAgain, .moved, .timesOut, .lockExpires: true
    default: false
    }
  }

  /// The link has sent what it was given of a transfer.
  static func sent(slot: UInt32) -> EventMark { EventMark(27, "sent", target: slot) }
  /// A viewer has requested so many segments in one go.
  static func segments(_ count: UInt32, slot: UInt32) -> EventMark {
    EventMark(28, "segments", target: slot ^ count << 24)
  }

  /// The viewer whose event list the event belongs to, if it is one of those who watch.
  var watcher: ViewerRef? {
    switch self {
    case .request(let viewer, _), .firstByte(let viewer, _), .windowOpens(let viewer, _), .progress(let viewer, _),
      .seek(let viewer), .positionIsDue(let viewer), .chunkComes(let viewer, _), .lastByte(let viewer, _),
      .retry(let viewer, _):
      viewer
    default: nil
    }
  }
}
