// Manifests and playlists above the edge: requests of their own, of a few hundred bytes, for which no event waits.
//
//   the edge has none that is good --with the next segment's request--> regional cache --> shield --> origin
//                                                                        '-- asks on if its own is old, and answers

import CDNModel
import PlayerModel
import SimEngine

extension LiveProgramme {
  /// Whether a request is for a manifest or a playlist, which are named like titles behind the catalog's.
  @inline(__always)
  func isManifest(_ key: SegmentKey) -> Bool { key.title >= firstManifest && key.title < firstPart }

  /// The manifest that lists an object, as it is when a player loads it; the playlist of a quality where `representation` is one.
  ///
  /// - Parameter life: for how long a cache answers with the same one.
  func manifest(listing object: SegmentKey, representation: Int, life: SimDuration, at time: SimTime) -> SegmentKey {
    SegmentKey(
      title: firstManifest + object.title - firstTitle, representation: representation,
      segment: Int(max(.zero, time).nanoseconds / life.nanoseconds) % SegmentKey.segmentLimit)
  }

  /// Bytes of a manifest with its header; a link has no use for less than one.
  func bytes(ofManifest key: SegmentKey) -> Int64 { max(1, manifestBytes(listed(by: key))) }

  /// Whether nobody else gets the same manifest, as in an ad break.
  func isPersonal(_ key: SegmentKey) -> Bool { isAdvertising(listed(by: key)) }

  private func listed(by manifest: SegmentKey) -> SegmentKey {
    SegmentKey(title: manifest.title - firstManifest + firstTitle, representation: 0, segment: 0)
  }
}

/// The manifests that a cache of any tier has.
struct LiveManifests {
  /// Which of the latest versions of one manifest have been requested.
  ///
  /// They are not requested in their order, because what a waiting player will load is known in advance.
  private struct Versions {
    private static let kept = 4_096
    private var latest: Int
    private var isRequested = [Bool](repeating: false, count: kept)

    init(latest: Int) { self.latest = latest }

    /// Returns whether this is the first request for a version; one that is long past counts as requested.
    mutating func request(_ version: Int) -> Bool {
      // The numbers wrap around.
      if latest - version > SegmentKey.segmentLimit / 2 { self = Versions(latest: version) }
      if version > latest {
        for skipped in max(latest + 1, version - Self.kept)...version { isRequested[skipped % Self.kept] = false }
        latest = version
      }
      guard latest - version < Self.kept, !isRequested[version % Self.kept] else { return false }
      isRequested[version % Self.kept] = true
      return true
    }
  }

  private var versions: [SegmentKey: Versions] = [:]

  /// Somebody asks; returns whether the cache has to ask in turn.
  mutating func asked(for key: SegmentKey, _ programme: LiveProgramme) -> Bool {
    programme.isPersonal(key) || versions[key.at(0), default: Versions(latest: key.segment)].request(key.segment)
  }
}
