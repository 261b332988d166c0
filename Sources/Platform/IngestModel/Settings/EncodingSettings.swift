package import SimEngine
import TextFormats

/// How a source is cut into chunks, and how many chunks one task takes.
package struct ChunkSettings: Sendable, Equatable {
  /// No chunk may be longer than this, whatever the keyframes say.
  package static let limit = SimDuration.milliseconds(10_000)

  /// Length from which on the next keyframe ends a chunk.
  package var shortest = SimDuration.milliseconds(4_000)
  /// Length that a chunk should not exceed.
  package var longest = SimDuration.milliseconds(7_000)
  /// Mean distance of keyframes, where they are drawn.
  package var keyframeDistance = SimDuration.milliseconds(2_000)
  /// Coefficient of variation of that distance (lognormal).
  package var keyframeDistanceCV = 0.5
  /// A real media file or manifest whose keyframes all titles have; empty where they are drawn.
  package var media = ""
  /// Chunks that one task encodes.
  package var perTask = 15
  /// Share of the tasks that hold the highlights of a title, which go first.
  package var highlights = 0.05

  /// Chunks of 4 to 7 s.
  package init() {}
}

/// What is made of every chunk: each rendition in each codec.
package struct EncodingSettings: Sendable, Equatable {
  /// Renditions.
  package var renditions: [RenditionSettings] = [RenditionSettings()]
  /// Codecs, each with all renditions.
  package var codecs: [CodecSettings] = [CodecSettings()]
  /// Processor time to join the chunks of one rendition, over the length of the title.
  package var assembleCPU = 0.01
  /// Processor time to package all renditions, over the length of the title.
  package var packageCPU = 0.02
  /// Time from a write to the object store to its first byte.
  package var storeLatency = SimDuration.milliseconds(30)
  /// Rate at which one worker writes to the object store.
  package var storeBitsPerSecond: Int64 = 1_000_000_000

  /// One rendition, one codec.
  package init() {}
}

/// One rendition: its rate and what it takes to make it.
package struct RenditionSettings: Sendable, Equatable {
  /// Mean bit rate.
  package var bitsPerSecond: Int64 = 3_000_000
  /// Processor seconds of one core for a second of media, with a codec of cost 1.
  package var cpu = 6.0

  /// 3 Mbit/s.
  package init() {}
}

/// One codec, compared with the one that the renditions are described with.
package struct CodecSettings: Sendable, Equatable {
  /// Name.
  package var name = "h264"
  /// Factor on the processor time.
  package var cost = 1.0
  /// Factor on the bit rate.
  package var rate = 1.0

  /// The codec that others are compared with.
  package init() {}
}

/// From the last task to the catalog.
package struct PublishingSettings: Sendable, Equatable {
  /// Checks and the entry into catalog and search.
  package var delay = SimDuration.milliseconds(30_000)
  /// Share of the viewers of an unpublished title who watch its highlights instead.
  package var watchHighlights = 0.0

  /// Half a minute.
  package init() {}
}
