// What a pipeline run leaves behind: the stages it went through, and where every frame went.

package import SimEngine

/// A stage that a component reached.
package struct PipelineStage: Sendable, Equatable {
  /// When, from the moment the file was set.
  package var time: SimTime
  /// `player`, `source`, `video`, `audio` or `renderer`.
  package var component: String
  /// The stage, for example `Executing`.
  package var stage: String
  /// More about it, may be empty.
  package var detail: String
}

/// Where the frames of a track went.
package struct FrameCounters: Sendable, Equatable {
  /// `video` or `audio`.
  package var track: String
  /// Codec name (RFC 6381).
  package var codec: String
  /// Units read from the source.
  package var demuxed = 0
  /// Units dropped before decoding because the renderer was late and no other picture refers to them.
  package var droppedBeforeDecode = 0
  /// Units given up inside the codec by a flush.
  package var flushedInput = 0
  /// Units decoded.
  package var decoded = 0
  /// Frames shown or written to the audio sink.
  package var rendered = 0
  /// Frames that came too late.
  package var droppedLate = 0
  /// Frames before the target of a jump, or before the start of the presentation.
  package var skipped = 0
  /// Decoded frames given up by a flush.
  package var flushedOutput = 0

  /// Decoded frames that were not rendered.
  package var dropped: Int { droppedLate + skipped + flushedOutput }

  /// Whether every unit and every frame is accounted for.
  package var isConserved: Bool {
    decoded == rendered + dropped && demuxed == decoded + droppedBeforeDecode + flushedInput
  }
}

/// A pipeline run.
package struct PipelineReport: Sendable, Equatable {
  /// Every stage in order of time.
  package internal(set) var stages: [PipelineStage] = []
  /// A row a track.
  package internal(set) var counters: [FrameCounters] = []
  /// From starting playback to the first frame; `nil` if there was none.
  package internal(set) var firstFrame: SimDuration?
  /// When playback was started: everything was prepared; `nil` if it never was.
  package internal(set) var startedAt: SimTime?
  /// Time spent waiting for the network after playback began.
  package internal(set) var bufferingTime = SimDuration.zero
  /// The time that the decoder of each row of `counters` was busy.
  package internal(set) var decodingTimes: [SimDuration] = []
  /// Why the run failed; `nil` if it did not.
  package internal(set) var failure: String?

}
