// A session as ITU-T P.1203 describes it: what was heard, what was seen, and where it stalled.

/// The input of P.1203: audio (I.11), video (I.13), stalls (I.23) and the viewing device (I.GEN).
package struct P1203Session: Sendable, Equatable {
  /// A stretch of audio.
  package struct AudioSegment: Sendable, Equatable {
    /// Playing time in seconds.
    package var durationSeconds: Double
    /// Codec.
    var codec: P1203Curves.AudioCodec
    /// Bitrate in kbit/s.
    var kbps: Double

    package init(durationSeconds: Double, codec: P1203Curves.AudioCodec, kbps: Double) {
      self.durationSeconds = durationSeconds
      self.codec = codec
      self.kbps = kbps
    }
  }

  /// A stretch of video.
  package struct VideoSegment: Sendable, Equatable {
    /// Playing time in seconds.
    package var durationSeconds: Double
    /// Bitrate in kbit/s.
    package var kbps: Double
    /// Pixels of a coded frame.
    var pixels: Double
    /// Frames a second.
    package var framesPerSecond: Double
    /// Identifier of the representation; segments that tell it average their bitrate over 20 s.
    var representation: String?

    /// A stretch; units as in the properties.
    package init(
      durationSeconds: Double, kbps: Double, pixels: Double, framesPerSecond: Double, representation: String? = nil
    ) {
      self.durationSeconds = durationSeconds
      self.kbps = kbps
      self.pixels = pixels
      self.framesPerSecond = framesPerSecond
      self.representation = representation
    }
  }

  /// A stall.
  package struct Stall: Sendable, Equatable {
    /// Media time at which it happened, in seconds; 0 is the initial loading.
    var positionSeconds: Double
    /// Length in seconds.
    var lengthSeconds: Double

    package init(positionSeconds: Double, lengthSeconds: Double) {
      self.positionSeconds = positionSeconds
      self.lengthSeconds = lengthSeconds
    }
  }

  /// What was heard; may be empty.
  package var audio: [AudioSegment]
  /// What was seen.
  package var video: [VideoSegment]
  /// Where it stalled, in order.
  package var stalls: [Stall]
  /// Pixels of the display.
  var displayPixels: Double
  /// Whether the display is held in the hand.
  var isHandheld: Bool

  package init(audio: [AudioSegment], video: [VideoSegment], stalls: [Stall], displayPixels: Double, isHandheld: Bool) {
    self.audio = audio
    self.video = video
    self.stalls = stalls
    self.displayPixels = displayPixels
    self.isHandheld = isHandheld
  }
}

extension P1203Session {
  /// Scores of every second of audio (O.21).
  func audioScores(fast: Bool = false) -> [Double] {
    perSecond(audio.map { (duration: $0.durationSeconds, rate: 100.0) }, fast: fast) { index, _ in
      P1203Curves.audio(audio[index].codec, kbps: audio[index].kbps)
    }
  }

  /// Scores of every second of video (O.22).
  func videoScores(fast: Bool = false) -> [Double] {
    let frames = video.map { (duration: $0.durationSeconds, rate: $0.framesPerSecond) }
    // The seconds of a segment mostly have one score.
    var last = (index: -1, kbps: 0.0, score: 0.0)
    return perSecond(frames, fast: fast) { index, time in
      let segment = video[index]
      let kbps = time.map { meanKbps(of: index, at: $0) } ?? segment.kbps
      guard index != last.index || kbps != last.kbps else { return last.score }
      let score = P1203Curves.video(
        kbps: kbps, pixels: segment.pixels, displayPixels: displayPixels, framesPerSecond: segment.framesPerSecond)
      last = (index, kbps, isHandheld && !fast ? P1203Curves.handheld(score) : score)
      return last.score
    }
  }

  /// Bitrate around a time within one representation, for segments that name it.
  private func meanKbps(of index: Int, at time: Double) -> Double {
    guard let representation = video[index].representation else { return video[index].kbps }
    var first = index
    while first > 0, video[first - 1].representation == representation { first -= 1 }
    var last = index
    while last + 1 < video.count, video[last + 1].representation == representation { last += 1 }
    var start = video[..<first].reduce(0) { $0 + $1.durationSeconds }
    var kbit = 0.0
    var seconds = 0.0
    for segment in video[first...last] {
      let overlap = min(start + segment.durationSeconds, time + 10) - max(start, time - 10)
      if overlap > 0 {
        kbit += segment.kbps * overlap
        seconds += overlap
      }
      start += segment.durationSeconds
    }
    return seconds > 0 ? kbit / seconds : video[index].kbps
  }

  /// One score a second: the score of the last frame that begins before the second is over.
  ///
  /// Frame times are sums of rounded frame durations, as the reference software has them; it decides which segment a
  /// second near a border belongs to. `fast` repeats each segment's score for its whole seconds instead.
  private func perSecond(
    _ segments: [(duration: Double, rate: Double)], fast: Bool, score: (Int, Double?) -> Double
  ) -> [Double] {
    if fast {
      return segments.indices.flatMap { index in
        [Double](repeating: score(index, nil), count: Int(segments[index].duration.rounded(.down)))
      }
    }
    var scores: [Double] = []
    var dts = 0.0
    var current = -1
    var currentDts = 0.0
    // The end of the second that has no score yet.
    var end = 1.0
    for (index, segment) in segments.enumerated() {
      let frame = 1 / segment.rate
      for _ in 0..<Int((segment.duration * segment.rate).rounded(.down)) {
        // The frame before this one is the last of every second that ends at or before it.
        while dts >= end, current >= 0 {
          scores.append(score(current, currentDts))
          end += 1
        }
        current = index
        currentDts = dts
        dts += frame
      }
    }
    // The end of the last frame; a sum of rounded frame durations may fall just short of a whole second.
    let whole = dts.rounded(.down)
    let seconds = dts - whole > 0.99 ? Int(whole) + 1 : Int(whole)
    while current >= 0, scores.count < seconds { scores.append(score(current, currentDts)) }
    return scores
  }
}
