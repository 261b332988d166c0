internal import SimEngine
internal import TextFormats

extension PipelineReport {
  /// Columns of `stageRows`.
  package static let stageColumns = ["t_ms", "component", "stage", "detail"]

  /// The stages as text.
  package var stageRows: [[String]] {
    stages.map {
      [NumberText.shortest(Double($0.time.nanoseconds) / 1e6), $0.component, $0.stage, $0.detail]
    }
  }

  /// Columns of `counterRows`.
  package static let counterColumns = [
    "track", "codec", "demuxed", "dropped_before_decode", "flushed_input", "decoded", "rendered", "dropped",
    "dropped_late", "skipped", "flushed_output",
  ]

  /// The counters as text.
  package var counterRows: [[String]] {
    counters.map {
      [
        $0.track, $0.codec, "\($0.demuxed)", "\($0.droppedBeforeDecode)", "\($0.flushedInput)", "\($0.decoded)",
        "\($0.rendered)", "\($0.dropped)", "\($0.droppedLate)", "\($0.skipped)", "\($0.flushedOutput)",
      ]
    }
  }
}
