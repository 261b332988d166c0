package import SimEngine

/// What a page draws of a session of `simrun play`.
package struct PlayedTimeline: Sendable {
  package typealias Level = (at: SimTime, level: SimDuration)

  package struct Request: Sendable {
    package let quality: Int
    package let sentAt: SimTime
    package let firstByteAt: SimTime
    package let endedAt: SimTime
    package let receivedBytes: Int64
    package let isAborted: Bool
    /// Whether it fetched a buffered segment again.
    package let isReplacement: Bool
    /// The distance from the live edge when it was sent; `nil` for a title on demand.
    package let latencySeconds: Double?
  }

  package let events: [SessionRecord]
  package let levels: [Level]
  package let requests: [Request]

  package init(_ session: PlayedSession) {
    (events, levels) = (session.events, session.levels)
    var received = Set<Int>()
    requests = session.requests.enumerated().map { index, request in
      if index == session.requestsBeforeSeek { received.removeAll() }
      let isReplacement = received.contains(request.segment)
      if request.abandonTo == nil { received.insert(request.segment) }
      return Request(
        quality: request.quality, sentAt: request.sentAt, firstByteAt: request.firstByteAt, endedAt: request.endedAt,
        receivedBytes: request.receivedBytes, isAborted: request.abandonTo != nil, isReplacement: isReplacement,
        latencySeconds: session.live?.atRequests[index].latency)
    }
  }
}
