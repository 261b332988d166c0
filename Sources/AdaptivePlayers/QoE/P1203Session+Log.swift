// Between the two ways of describing a session: what the viewer saw in order of time, and what P.1203 asks for.

import SimEngine

extension P1203Session {
  /// The session as its viewer saw it: stalls at media time 0 are the startup.
  package var log: [SessionRecord] {
    var log = [SessionRecord(.playRequested, at: .zero)]
    var clock = SimTime.zero
    var media = 0.0
    var pending = stalls[...]
    func stallsDue(_ limit: Double) -> [Stall] {
      let due = pending.prefix { $0.positionSeconds <= limit }
      pending = pending.dropFirst(due.count)
      return Array(due)
    }
    for stall in stallsDue(0) { clock += .seconds(stall.lengthSeconds) }
    log.append(SessionRecord(.firstFrame, at: clock))
    for segment in video {
      log.append(SessionRecord(.segmentStarted(kbps: segment.kbps), at: clock))
      let end = media + segment.durationSeconds
      for stall in stallsDue(end) {
        clock += .seconds(max(0, stall.positionSeconds - media))
        media = max(media, stall.positionSeconds)
        log.append(SessionRecord(.stallBegan, at: clock))
        clock += .seconds(stall.lengthSeconds)
        log.append(SessionRecord(.stallEnded, at: clock))
      }
      clock += .seconds(end - media)
      media = end
    }
    log.append(SessionRecord(.ended, at: clock))
    return log
  }

  /// The session that a log tells of.
  ///
  /// Waits after jumps are no stalls, and what a jump leaves out was not seen.
  ///
  /// - Parameters:
  ///   - pixels: pixels of a picture at a bitrate in kbit/s.
  ///   - audioKbps: bitrate of the sound, taken as AAC; 0 where nothing is known of it.
  init(_ log: [SessionRecord], pixels: (_ kbps: Double) -> Double, audioKbps: Double) {
    var video: [VideoSegment] = []
    var stalls: [Stall] = []
    var (kbps, media) = (0.0, 0.0)
    var (isPlaying, waitsSince) = (false, nil as SimTime?)
    var since = SimTime.zero
    for record in log {
      if isPlaying, record.time > since, kbps > 0 {
        let seconds = (record.time - since).seconds
        media += seconds
        if let last = video.last, last.kbps == kbps {
          video[video.count - 1].durationSeconds += seconds
        } else {
          video.append(
            VideoSegment(
              durationSeconds: seconds, kbps: kbps, pixels: pixels(kbps),
              framesPerSecond: PictureScore.framesPerSecond))
        }
      }
      since = record.time
      switch record.event {
      case .playRequested, .stallBegan: (isPlaying, waitsSince) = (false, record.time)
      case .firstFrame, .stallEnded:
        if let began = waitsSince {
          stalls.append(Stall(positionSeconds: media, lengthSeconds: (record.time - began).seconds))
        }
        (isPlaying, waitsSince) = (true, nil)
      case .segmentStarted(let next): kbps = next
      case .seekBegan, .paused, .failed, .left, .ended: isPlaying = false
      case .seekEnded, .resumed: isPlaying = true
      }
    }
    self.init(
      audio: audioKbps > 0 ? [AudioSegment(durationSeconds: media, codec: .aaclc, kbps: audioKbps)] : [], video: video,
      stalls: stalls, displayPixels: PictureScore.displayPixels, isHandheld: false)
  }
}
