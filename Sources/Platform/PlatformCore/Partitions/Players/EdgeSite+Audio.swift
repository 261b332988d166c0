// While the origin fails requests, a viewer waits for the fetch of separate audio too, so that its errors reach the player.
//
// An attempt ends when both tracks are answered. If only the audio has failed, the retry asks for the audio alone.

import CDNModel
import PlayerModel
import Scenarios
import SimEngine

/// The responses for the video and the audio of the segment that a viewer loads.
struct TrackResponses {
  enum Response { case awaited, arrived, failed }

  let segment: Int
  var video = Response.awaited
  var audio = Response.awaited
  /// Consecutive errors of the audio.
  var audioErrors = 0
}

extension EdgeSiteState {
  private func audioKey(of viewer: ViewerHandle) -> SegmentKey? {
    let (viewer, catalog) = (viewer, audience.profile.catalog)
    return viewer.choice.audioFile(catalog).map(viewer.key(catalog).inFile)
  }

  /// Handles a request for which the player has the video already; returns `false` for any other.
  mutating func repeatsAudio(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard let tracks = audience.tracks[viewer.slot] else { return false }
    guard tracks.segment == viewer.player.segment, let key = audioKey(of: viewer) else {
      audience.tracks[viewer.slot] = nil
      return false
    }
    guard tracks.video == .arrived else { return false }
    let finding = requests.requestAudio(key, beside: viewer.key(audience.profile.catalog), at: now, &outbox)
    audience.observer.listsRequest(viewer, finding, at: now)
    if awaitsAudio(viewer, isFetched: finding.readyAfter == nil, hasVideo: true, at: now) {
      scheduleTimeout(for: viewer, at: now)
    } else {
      audience.respond(to: viewer, at: now)
    }
    return true
  }

  /// Makes a request that has reached the cache wait for its audio, if that is being fetched and may fail.
  mutating func awaitsAudio(_ viewer: ViewerHandle, isFetched: Bool, hasVideo: Bool, at now: SimTime) -> Bool {
    let earlier = audience.tracks.removeValue(forKey: viewer.slot)
    var tracks = earlier ?? TrackResponses(segment: viewer.player.segment)
    let mayFail = earlier != nil || audience.health.upstream.hinders(during: now...now)
    guard isFetched, mayFail, tracks.audio != .arrived, let key = audioKey(of: viewer) else {
      // Audio that has arrived cannot fail in a retry of the video.
      if earlier != nil, !hasVideo {
        audience.tracks[viewer.slot] = TrackResponses(segment: tracks.segment, audio: .arrived)
      }
      return false
    }
    (tracks.video, tracks.audio) = (hasVideo ? .arrived : .awaited, .awaited)
    audience.tracks[viewer.slot] = tracks
    node.waitForAudio(key, waiter: viewer.slot)
    return true
  }

  /// The cache answers a viewer who has waited for the fetch of a key.
  mutating func fetchEnds(
    _ key: SegmentKey, _ response: TrackResponses.Response, for viewer: ViewerHandle, at now: SimTime
  ) {
    guard !audience.tracks.isEmpty, var tracks = audience.tracks[viewer.slot] else {
      return response == .arrived ? deliver(to: viewer, at: now) : fetchFails(viewer, at: now)
    }
    if audience.profile.catalog.isAudio(key) {
      tracks.audio = response
      tracks.audioErrors = response == .failed ? tracks.audioErrors + 1 : 0
    } else {
      tracks.video = response
    }
    let isComplete = tracks.video == .arrived && tracks.audio == .arrived
    audience.tracks[viewer.slot] = isComplete ? nil : tracks
    if isComplete { return deliver(to: viewer, at: now) }
    if tracks.video == .awaited { joinStream(of: viewer.key(audience.profile.catalog), viewer, at: now) }
    guard tracks.video != .awaited, tracks.audio != .awaited else { return }
    fetchFails(viewer, hasVideo: tracks.video == .arrived, audioErrors: tracks.audioErrors, at: now)
  }

  /// A viewer no longer waits for audio.
  func leaveAudio(_ viewer: ViewerHandle) {
    if audience.tracks[viewer.slot]?.audio == .awaited, let key = audioKey(of: viewer) {
      node.leave(key, waiter: viewer.slot)
    }
  }
}
