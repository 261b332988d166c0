import PlatformCore
import PlayerModel
import Scenarios
import SimEngine

// Sessions at frame level: what the decoder and the renderer made of the segments.

extension PlatformResults {
  private var frameRecords: [FrameRecord] { playedSites.flatMap(\.replays.records) }

  /// Rows of summary.csv about the sessions that were played again.
  var frameRows: [MetricRow] {
    let records = frameRecords
    guard scenario.player.frameSample > 0 else { return [] }
    var rows = Metrics.frames.rows(of: records, in: .summary)
    if deviceNames.count > 1 {
      for device in deviceNames {
        let mine = records.filter { $0.device == device }
        rows += Metrics.frames.rows(of: mine, entity: "device-\(device)", in: .devices)
      }
    }
    return rows
  }

  /// frames.csv, a row a session, and frame_stages.csv, the stages of the first session of each site.
  var frameTables: [ComponentTable] {
    guard !frameRecords.isEmpty else { return [] }
    var frames = ComponentTable(.frames)
    let weights = weights(ofShare: scenario.player.frameSample)
    for record in frameRecords {
      let counts = [
        record.video.demuxed, record.video.droppedBeforeDecode, record.video.decoded, record.video.rendered,
        record.video.droppedLate, record.video.skipped, record.video.flushedInput + record.video.flushedOutput,
      ]
      let session: [ComponentTable.Field] = [
        .text(siteNames[record.site]), .text(record.process), .integer(Int64(clamping: record.number)),
        .text(record.device), .text(record.codec), .number(record.startup?.seconds),
        .number(record.firstFrame?.seconds), .number(record.stalled.seconds), .number(record.buffering.seconds),
      ]
      let weight = ComponentTable.Field.number(weights[record.site])
      frames.rows.append(session + counts.map { ComponentTable.Field.integer(Int64($0)) } + [weight])
    }
    var stages = ComponentTable(.frameStages)
    for site in playedSites {
      guard let record = site.replays.records.first else { continue }
      for stage in site.replays.stages {
        stages.rows.append([
          .text(site.name), .text(record.process), .integer(Int64(clamping: record.number)),
          .number(Double(stage.time.nanoseconds) / 1e6), .text(stage.component), .text(stage.stage),
          .text(stage.detail),
        ])
      }
    }
    return [frames, stages]
  }
}
