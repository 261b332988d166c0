import NetModel
import SimEngine

// In exact execution a transfer over a varying line is carried twice: by the edge link, capped a little above the line's
// peak rate, and by the line itself. The later of the two ends it, so a link with headroom changes no time.
extension SiteAudience {
  /// The rate class on the edge link for the transfer that begins now.
  func linkClass(of viewer: ViewerHandle, at now: SimTime) -> UInt8 {
    guard viewer.viewerEvents.link.rate.varies else { return viewer.choice.accessClass }
    // Slow start can hold the transfer back for some round trips.
    let (bytes, margin) = (profile.tcp.wireBytes(payload: viewer.download.bytes), viewer.roundTrip * 10)
    return profile.lines.linkClass(peak: viewer.viewerEvents.link.rate.peak(sending: bytes, from: now, margin: margin))
  }

  /// Whether a transfer that the edge link has sent must still wait for the viewer's line; plans its end if so.
  @inline(__always)
  mutating func awaitsLine(_ viewer: ViewerHandle, at now: SimTime) -> Bool {
    guard viewer.viewerEvents.link.isBusy, viewer.download.transfer?.isReleased == true else {
      return false
    }
    let end = viewer.viewerEvents.link.completion
    guard end > now else {
      viewer.viewerEvents.link.finish()
      return false
    }
    viewer.download.linkSent()
    plan(.lineSent(viewer.ref, number: viewer.download.number), for: viewer, at: end)
    return true
  }

  /// The most payload of the present transfer that can have been fetched, and have passed the viewer's line.
  @inline(always)  // Otherwise the whole audience is copied for it.
  func payloadOverLine(of viewer: ViewerHandle, at now: SimTime) -> Int64 {
    let wire = viewer.download.releasedBytes - viewer.viewerEvents.link.undelivered(at: now)
    return min(viewer.download.payload(wire: wire, profile.tcp), viewer.download.fetchedBytes(at: now))
  }
}
