package import PlatformCore
import PlayerModel
import SimEngine

/// Sessions that were played again frame by frame: what decoder and renderer made of the segments.
package struct FrameMetrics: MetricGroup {
  package typealias Subject = [FrameRecord]

  package let sessions = Measure<[FrameRecord]>("frame_sessions", "sessions replayed at frame level") {
    Double($0.count)
  }
  package let demuxed = Measure<[FrameRecord]>("frames_demuxed", "frames demuxed in these sessions") {
    Double($0.reduce(0) { $0 + $1.video.demuxed })
  }
  package let dropRatio = Measure<[FrameRecord]>(
    "frame_drop_ratio", "share of dropped frames", better: .less, in: [.summary, .devices],
    .chart(.frameDrops)
  ) { records in
    let dropped = records.reduce(0) { $0 + $1.video.droppedLate + $1.video.droppedBeforeDecode }
    return Double(dropped) / Double(records.reduce(0) { $0 + $1.video.demuxed })
  }
  package let firstFrameExtra = Measure<[FrameRecord]>(
    "first_frame_extra_ms", "decoder delay from buffered data to the first frame", unit: "ms", better: .less,
    in: [.summary, .devices],
    .chart(.firstFrame)
  ) { records in
    let extra = records.compactMap { record in
      record.startup.flatMap { startup in record.firstFrame.map { ($0 - startup).milliseconds } }
    }
    return extra.reduce(0, +) / Double(extra.count)
  }
}
