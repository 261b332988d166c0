internal import SimEngine
internal import TextFormats

extension PlayedSession {
  static let columns = [
    "abr", "segments", "requests", "abandoned", "replaced", "startup_s", "play_s", "rebuffer_s", "rebuffer_ratio",
    "rebuffer_count", "seek_wait_s", "mean_bitrate_kbps", "switches", "received_bytes", "end_s", "qoe_lin", "qoe_log",
    "qoe_hd", "engagement_loss", "mos", "picture_quality", "outcome", "qualities",
  ]

  var fields: [String] {
    let outcomes = outcomes
    let qualities = playedQualities(outcomes)
    let startup = qoe.startup?.seconds ?? 0
    let loss = EngagementLoss().totalLoss(startupSeconds: startup, rebufferRatio: qoe.rebufferRatio)
    func count(_ outcome: Outcome) -> String { "\(outcome.count(in: outcomes))" }
    let number = NumberText.shortest
    return [
      abr, "\(qualities.count)", "\(requests.count)", count(.abandoned), count(.replaced), number(startup),
      number(qoe.playTime.seconds), number(qoe.stallTime.seconds), number(qoe.rebufferRatio), "\(qoe.stallCount)",
      number(qoe.seekTime.seconds), number(qoe.meanBitrateKbps), "\(qoe.switches)", "\(receivedBytes)",
      number(end.seconds), number(qoe.score(.linear)), number(qoe.score(.logarithmic)), number(qoe.score(.hd)),
      number(loss), opinion.map { number(min(max($0.scoreWithoutForest, 1), 5)) } ?? "",
      pictureQuality.map(number) ?? "",
      qoe.outcome.rawValue, QualityDigits.text(qualities),
    ]
  }

  /// The session as a log of its requests.
  var log: PlayerLog {
    PlayerLog(
      source: abr,
      requests: zip(requests, outcomes).map { request, outcome in
        PlayerLog.Request(
          segment: request.segment, quality: request.quality, bytes: request.receivedBytes,
          sentSeconds: request.sentAt.seconds, firstByteSeconds: request.firstByteAt.seconds,
          endSeconds: request.endedAt.seconds, levelSeconds: request.level.seconds, outcome: outcome)
      })
  }
}

extension TraceRequest {
  static let columns = [
    "segment", "quality", "request_s", "first_byte_s", "end_s", "buffer_s", "size_bytes", "received_bytes",
    "abandon_to", "cmcd",
  ]

  var fields: [String] {
    let number = NumberText.shortest
    return [
      "\(segment)", "\(quality)", number(sentAt.seconds), number(firstByteAt.seconds), number(endedAt.seconds),
      number(level.seconds), "\(sizeBytes)", "\(receivedBytes)", abandonTo.map { "\($0)" } ?? "", cmcd.text,
    ]
  }
}

extension LivePlaces {
  static let columns = ["latency_start_s", "latency_median_s", "latency_end_s", "jumps", "rate_max"]

  static let requestColumns = ["latency_s", "rate"]

  var fields: [String] {
    let number = NumberText.shortest
    func text(_ value: Double?) -> String { value.map { number(($0 * 1000).rounded() / 1000) } ?? "" }
    return [text(start), text(median), text(end), "\(jumps)", number(fastest)]
  }

  func requestFields(_ index: Int) -> [String] {
    let number = NumberText.shortest
    return [number(atRequests[index].latency), number(atRequests[index].rate)]
  }
}
