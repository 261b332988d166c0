// What a real player did in one session, request by request, whatever the log that told it.

import TextFormats

/// A session of a real player: its requests for media segments in the order in which they were sent.
package struct PlayerLog: Sendable, Equatable {
  typealias Outcome = PlayedSession.Outcome

  /// A request for a media segment; times in seconds since play was asked for.
  struct Request: Sendable, Equatable {
    /// Index of the segment, from 0.
    var segment: Int
    /// Index of the part, from 0, if only that was asked for, as players of live HLS do.
    var part: Int?
    /// Index of the quality, the lowest is 0.
    var quality: Int
    /// Bytes of the body that arrived.
    var bytes: Int64
    /// When it was sent.
    var sentSeconds: Double
    /// When its first byte came; `nil` if none did.
    var firstByteSeconds: Double?
    /// When its last byte came, or it was given up.
    var endSeconds: Double
    /// Media in the buffer when it was sent, in seconds.
    var levelSeconds: Double
    /// What became of it.
    var outcome: Outcome

    /// A request; units as in the properties.
    init(
      segment: Int, quality: Int, bytes: Int64, sentSeconds: Double, firstByteSeconds: Double?, endSeconds: Double,
      levelSeconds: Double, outcome: Outcome
    ) {
      self.segment = segment
      self.quality = quality
      self.bytes = bytes
      self.sentSeconds = sentSeconds
      self.firstByteSeconds = firstByteSeconds
      self.endSeconds = endSeconds
      self.levelSeconds = levelSeconds
      self.outcome = outcome
    }

    /// Wait for the first byte in seconds; where none came, all of the request's time.
    var waitSeconds: Double { (firstByteSeconds ?? endSeconds) - sentSeconds }
  }

  /// What a log tells of a live stream.
  struct Stream: Sendable, Equatable {
    /// Playing time of a segment, in seconds.
    var segmentSeconds: Double
    /// Playing time of a part, in seconds; of a segment where there are no parts.
    var partSeconds: Double
    /// Whether segments were asked for before they were complete.
    var isLowLatency: Bool
    /// Media that had been made when play was asked for, in seconds.
    var onAirSeconds: Double
  }

  /// Where it came from, for messages.
  var source: String
  /// The requests, at least one.
  var requests: [Request]
  /// The stream, if it was a live one.
  var stream: Stream?

  /// A log of requests in the order in which they were sent.
  /// - Precondition: there is a request.
  init(source: String, requests: [Request]) {
    precondition(!requests.isEmpty, "a session has a request")
    self.source = source
    self.requests = requests
  }
}

extension PlayerLog {
  /// What a session comes to, counted the same way for real and simulated ones.
  struct Summary: Sendable, Equatable {
    /// The quality in which each segment stayed in the buffer at last, in the order of the title.
    var qualities: [Int]
    /// Changes between neighbours among them.
    var switches: Int
    /// Bytes that were received, kept or not.
    var receivedBytes: Int64
  }

  /// The quality in which each segment stayed in the buffer at last, by index.
  var lastQualities: [Int: Int] {
    var last: [Int: Int] = [:]
    for request in requests where request.outcome != .abandoned { last[request.segment] = request.quality }
    return last
  }

  /// The summary of the session.
  var summary: Summary {
    let last = lastQualities
    let qualities = last.keys.sorted().compactMap { last[$0] }
    return Summary(
      qualities: qualities, switches: zip(qualities, qualities.dropFirst()).count { $0 != $1 },
      receivedBytes: requests.reduce(0) { $0 + $1.bytes })
  }

  /// Shortest time without a picture that counts as a stall, in seconds; what the log rounds stays below.
  private static let leastStallSeconds = 0.25

  /// The first picture and the stalls, as far as the buffer tells them: what it lacks has been played.
  ///
  /// Between two requests there can be one stall, which ends with what the first of them brings. `stalls` is `nil` for a
  /// low-latency stream: there a player may stall with every chunk, for less time than requests tell, and jumps besides.
  /// `startupSeconds` is `nil` if no request follows the first picture.
  /// - Parameter segmentSeconds: playing time of a segment.
  func playback(segmentSeconds: Double) -> (startupSeconds: Double?, stalls: Int?) {
    var bufferedSeconds = 0.0
    var startup: Double?
    var last: (time: Double, playhead: Double)?
    var stalls = 0
    let offset = Double(requests[0].segment) * segmentSeconds
    for request in requests {
      let playhead = bufferedSeconds - request.levelSeconds
      if let known = last {
        if request.sentSeconds - known.time - (playhead - known.playhead) > Self.leastStallSeconds { stalls += 1 }
        last = (request.sentSeconds, playhead)
      } else if bufferedSeconds > 0 {
        startup = request.sentSeconds - max(0, playhead)
        last = (request.sentSeconds, playhead)
      }
      if request.outcome != .abandoned {
        bufferedSeconds = max(bufferedSeconds, mediaEnd(of: request, segmentSeconds) - offset)
      }
    }
    return (startup, stream?.isLowLatency == true ? nil : stalls)
  }

  /// Media time at which a request's object ends, in seconds.
  private func mediaEnd(of request: Request, _ segmentSeconds: Double) -> Double {
    guard let part = request.part, let stream else { return Double(request.segment + 1) * segmentSeconds }
    return Double(request.segment) * segmentSeconds + Double(part + 1) * stream.partSeconds
  }

  /// How far the viewer of a live stream was behind the live edge when requests left, in seconds; as far as the buffer tells.
  func latencies(_ stream: Stream) -> [(time: Double, latency: Double)] {
    var buffered: Double?
    var latencies: [(time: Double, latency: Double)] = []
    for request in requests {
      if let buffered {
        let latency = stream.onAirSeconds + request.sentSeconds - (buffered - request.levelSeconds)
        latencies.append((request.sentSeconds, latency))
      }
      if request.outcome != .abandoned {
        buffered = max(buffered ?? 0, mediaEnd(of: request, stream.segmentSeconds))
      }
    }
    return latencies
  }
}
