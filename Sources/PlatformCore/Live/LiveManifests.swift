// Manifests and playlists above the edge: requests of their own, of a few hundred bytes, for which nobody waits by itself.
//
//   the edge has none that is good --with the next segment's request--> regional cache --> shield --> origin
//                                                                        '-- asks on if its own is old, and answers

import CDNModel
import PlayerModel
import SimEngine

extension LiveProgramme {
  /// Whether a request is for a manifest or a playlist, which are named like titles behind the catalog's.
  @inline(__always)
  func isManifest(_ key: SegmentKey) -> Bool { key.title >= firstManifest && key.title <= firstPersonalManifest }

  /// The manifest that lists an object, as it is when a player loads it; the playlist of a quality where `representation` is one.
  ///
  /// Those of advertising breaks are made for one viewer: they stand behind the others.
  func manifest(listing object: SegmentKey, representation: Int, at time: SimTime) -> SegmentKey {
    SegmentKey(
      title: isAdvertising(object) ? firstPersonalManifest : firstManifest + object.title - firstTitle,
      representation: representation,
      segment: Int(max(.zero, time).nanoseconds / manifestLife.nanoseconds) % SegmentKey.segmentLimit)
  }

  /// Bytes of a manifest with its header; a link has no use for less than one.
  func bytes(ofManifest key: SegmentKey) -> Int64 {
    max(1, manifestBytes(SegmentKey(title: key.title - firstManifest + firstTitle, representation: 0, segment: 0)))
  }

  /// Whether nobody else gets the same manifest.
  fileprivate func isPersonal(_ key: SegmentKey) -> Bool { key.title >= firstPersonalManifest }

  private var firstPersonalManifest: Int { firstManifest + firstManifest - firstTitle }
}

/// The manifests that a cache between edge sites and origin has.
struct LiveManifests {
  /// Of each the latest life that was asked for, and which of the 64 up to that: they are not asked for in their order,
  /// because what a waiting player will load is known in advance.
  private var lives: [SegmentKey: (latest: Int, asked: UInt64)] = [:]

  /// Somebody asks; answers whether the cache has to ask in turn.
  mutating func asked(for key: SegmentKey, _ programme: LiveProgramme) -> Bool {
    if programme.isPersonal(key) { return true }
    let name = SegmentKey(title: key.title, representation: key.representation, segment: 0)
    var known = lives[name] ?? (key.segment, 0)
    if key.segment > known.latest { known = (key.segment, known.asked << UInt64(key.segment - known.latest)) }
    let life = UInt64(1) << UInt64(known.latest - key.segment)
    // A life that is long over was asked for.
    guard life > 0, known.asked & life == 0 else { return false }
    lives[name] = (known.latest, known.asked | life)
    return true
  }
}
