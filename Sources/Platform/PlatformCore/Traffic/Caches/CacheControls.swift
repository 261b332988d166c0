import CDNModel
import Scenarios
import SimEngine

/// How a cache treats expired copies, and concurrent requests for one segment.
struct CacheControls {
  let staleWhileRevalidate: SimDuration
  let staleIfError: SimDuration
  let coalesces: Bool
  let lockTimeout: SimDuration?
  let sessionKeyShare: Double
  /// Whether it is an nginx with `min-uses`, whose lock covers only the fetches that it stores.
  let hasMinUses: Bool

  init(_ settings: CacheSettings) {
    sessionKeyShare = settings.sessionKeys.share
    hasMinUses = settings.hasMinUses && settings.admission == "none"
    (staleWhileRevalidate, staleIfError) = (settings.staleWhileRevalidate, settings.staleIfError)
    (coalesces, lockTimeout) = (settings.coalesces, settings.lockTimeout.map { SimDuration(nanoseconds: $0) })
  }

  /// Whether coalesced requests wait as at the lock of nginx: for the whole segment, and for an error each of their own.
  var locks: Bool { lockTimeout != nil }

  /// Whether a request waits for one that is in flight; a lock covers only missing segments, as that of nginx does.
  func coalesces(revalidation: Bool) -> Bool { coalesces && !(revalidation && lockTimeout != nil) }
}

extension CacheContent {
  /// Random bits for a request that has a cache key of its own; `nil` for any other.
  ///
  /// Request logs have no sessions, so each request is drawn by itself, which gives each segment the same hits.
  @inline(always)
  func keyVariant(of key: SegmentKey, at now: SimTime) -> UInt64? {
    guard controls.sessionKeyShare > 0 else { return nil }
    let bits = StreamKey.mixed(StreamKey.mixed(UInt64(bitPattern: now.nanoseconds)) &+ key.rawValue)
    return Double(bits >> 11) * 0x1p-53 < controls.sessionKeyShare ? bits : nil
  }

  /// Whether an expired copy is served while it is revalidated in the background.
  func revalidatesInBackground(_ key: SegmentKey, at now: SimTime) -> Bool {
    controls.staleWhileRevalidate > .zero && age(pastExpiryOf: key, at: now) < controls.staleWhileRevalidate
  }

  /// Whether there is a copy that may be served although its revalidation has failed.
  func servesOnError(_ key: SegmentKey, at now: SimTime) -> Bool {
    guard controls.staleIfError > .zero else { return false }
    let standIn = sample.standIn(for: key, segments: catalog.segments(ofTitle: key.title)).0
    return servers.isStored(standIn) && age(pastExpiryOf: standIn, at: now) < controls.staleIfError
  }

  /// Whether that copy also comes soon enough to sustain playback: behind a dead link each waits for the timeout.
  func sustainsPlaybackOnError(_ key: SegmentKey, at now: SimTime) -> Bool {
    servesOnError(key, at: now) && originSilence.wait(at: now) <= catalog.segmentDuration(ofTitle: key.title)
  }

  /// Whether this cache or one above it may serve expired copies when the origin fails.
  var hasStaleIfError: Bool { controls.staleIfError > .zero || parent?.hasStaleIfError == true }

  private func age(pastExpiryOf key: SegmentKey, at now: SimTime) -> SimDuration {
    .nanoseconds(now.nanoseconds - min(now.nanoseconds, servers.expiry(of: key)))
  }
}
