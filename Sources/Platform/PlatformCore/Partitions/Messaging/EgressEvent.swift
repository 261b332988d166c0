import CDNModel
import SimEngine

/// What happens at a tier above the edge.
///
/// One type for caches and origin, so that their clock and link are compiled once, and look no types up while they run.
enum EgressEvent: PartitionEvent {
  // At every tier.

  /// A request of the tier below arrives.
  case asked(SegmentRequest, by: PartitionIndex)
  /// A slow tier has held such a request for long enough.
  case held(SegmentRequest, by: PartitionIndex)
  /// The capacity of the egress link changes.
  case linkChange
  /// A window of the time series ends.
  case snapshot

  // At a cache.

  /// The tier above answers.
  case answered(SegmentReply)
  /// The first byte of a segment has been read from disk, for a request.
  case read(UInt32)
  /// A request that arrived a lock timeout ago may still wait for the fetch of another.
  case lockExpires(UInt32)
  /// The cache is lost, or back again.
  case cacheChanges(CacheChange)

  // At the origin.

  /// The store has found the segment and starts to send it.
  case firstByte(SegmentKey, for: PartitionIndex)
  /// The store told the origin to slow down, and the pause is over.
  case slowedDown(SegmentKey, for: PartitionIndex, askedAt: SimTime)
  /// The next chunk of a live segment is ready, for who has those before it.
  case made(SegmentKey, after: UInt8, for: PartitionIndex)

  /// Numbers need to differ within a partition only: those of a cache and of the origin both begin at 6.
  var mark: EventMark {
    switch self {
    case .asked(_, let asker): EventMark(1, "asked", target: UInt32(asker.rawValue))
    case .held(_, let asker): EventMark(11, "held", target: UInt32(asker.rawValue))
    case .linkChange: EventMark(2, "linkChange")
    case .snapshot: EventMark(3, "snapshot")
    case .answered(let reply): EventMark(6, "answered", target: UInt32(truncatingIfNeeded: reply.request.key.rawValue))
    case .read(let request): EventMark(7, "read", target: request)
    case .cacheChanges(.fail): EventMark(8, "fails")
    case .cacheChanges: EventMark(9, "returns")
    case .lockExpires(let request): EventMark(10, "lockExpires", target: request)
    case .firstByte(_, let asker): EventMark(6, "firstByte", target: UInt32(asker.rawValue))
    case .slowedDown(_, let asker, _): EventMark(7, "slowedDown", target: UInt32(asker.rawValue))
    case .made(_, _, let asker): EventMark(8, "made", target: UInt32(asker.rawValue))
    }
  }

  /// A segment has left.
  static func sent(to asker: PartitionIndex) -> EventMark { EventMark(4, "sent", target: UInt32(asker.rawValue)) }
  /// So many fetches were answered that tiers below had worked out.
  static func predicted(_ count: Int) -> EventMark {
    EventMark(5, "predicted", target: UInt32(truncatingIfNeeded: count))
  }
}
