// A media player frame by frame, after NuPlayer: messages with generations, named stages, every frame accounted for.
//
//   setDataSource -> sniff -> prepare -> start -> scanSources -> codec Loaded -> Idle -> Executing
//     -> fill input / empty output -> renderer (audio clock, late frames) -> end of stream -> codec released
//   seek: flush both codecs -> source to the previous sync frame -> resume, frames before the target are skipped

internal import SimEngine

/// Plays files through the stages of a media player.
package enum MediaPipeline {
  /// Plays the segments of a streaming session again, frame by frame, until its viewer leaves.
  ///
  /// - Complexity: O(units log units) time.
  package static func play(_ media: StreamedMedia, settings: PipelineSettings = PipelineSettings()) -> PipelineReport {
    var run = PipelineRun(settings: settings)
    return run.play(media)
  }

  /// Plays the source that `read` makes of a file.
  package static func play(
    path: String, initialization: String?, settings: PipelineSettings,
    read: () throws(PipelineFailure) -> PipelineSource
  ) -> PipelineReport {
    var run = PipelineRun(settings: settings)
    return run.play(path: path, initialization: initialization, read: read)
  }
}
