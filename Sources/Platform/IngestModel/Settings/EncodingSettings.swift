import SimEngine
package import TextFormats

/// How a source is cut into chunks, and how many chunks one task takes.
package struct ChunkSettings: SettingsGroup, Equatable {
  /// No chunk may be longer than this, whatever the keyframes say.
  static let limit = SimDuration.milliseconds(10_000)

  /// Length from which on the next keyframe ends a chunk.
  var shortest = SimDuration.milliseconds(4_000)
  /// Length that a chunk should not exceed.
  var longest = SimDuration.milliseconds(7_000)
  /// Mean distance of keyframes, where they are drawn.
  var keyframeDistance = SimDuration.milliseconds(2_000)
  /// Coefficient of variation of that distance (lognormal).
  var keyframeDistanceCV = 0.5
  /// A real media file or manifest whose keyframes all titles have; empty where they are drawn.
  package var media = ""
  /// Chunks that one task encodes.
  var perTask = 15
  /// Share of the tasks that hold the highlights of a title, which go first.
  package var highlights = 0.05

  /// Chunks of 4 to 7 s.
  package init() {}

  /// The table of `ingest.chunks`.
  package static var settings: SettingsTable<ChunkSettings> {
    SettingsTable<ChunkSettings>("How a source is cut into chunks, and how many chunks one task takes.")
      .duration(
        "shortest", \.shortest.nanoseconds, 500_000_000...3_600_000_000_000,
        "Minimum chunk length; the next keyframe ends the chunk."
      )
      .duration(
        "longest", \.longest.nanoseconds, 500_000_000...3_600_000_000_000, "Length that a chunk should not exceed."
      )
      .duration(
        "keyframe_distance", \.keyframeDistance.nanoseconds, 10_000_000...600_000_000_000,
        "Mean keyframe interval, when no media is given."
      )
      .number("keyframe_distance_cv", \.keyframeDistanceCV, 0...3, "Spread of that interval (lognormal).")
      .text(
        "media", \.media,
        "Media file or manifest, relative to the scenario file, that gives the keyframes of all titles; empty: "
          + "random keyframes."
      )
      .integer("per_task", \.perTask, 1...100_000, "Chunks that one task encodes.")
      .fraction("highlights", \.highlights, 0...1, "Share of a title's tasks that hold its highlights and go first.")
      .check { chunks, places in
        var findings: [InputDiagnostic] = []
        for (key, length) in [("shortest", chunks.shortest), ("longest", chunks.longest)] where length > limit {
          findings.append(
            places.finding(
              key, "a chunk of \(length) is longer than \(limit), the most that a chunk may last",
              suggestion: "chunks of 4 to 7 s are usual"))
        }
        if findings.isEmpty, chunks.shortest > chunks.longest {
          findings.append(places.finding("shortest", "more than 'longest', \(chunks.longest)"))
        }
        return findings
      }
  }
}

/// What is made of every chunk: each rendition in each codec.
package struct EncodingSettings: SettingsGroup, Equatable {
  /// Renditions.
  package var renditions: [RenditionSettings] = [RenditionSettings()]
  /// Codecs, each with all renditions.
  package var codecs: [CodecSettings] = [CodecSettings()]
  /// Processor time to join the chunks of one rendition, over the length of the title.
  var assembleCPU = 0.01
  /// Processor time to package all renditions, over the length of the title.
  var packageCPU = 0.02
  /// Time from a write to the object store to its first byte.
  var storeLatency = SimDuration.milliseconds(30)
  /// Rate at which one worker writes to the object store.
  var storeBitsPerSecond: Int64 = 1_000_000_000

  /// One rendition, one codec.
  package init() {}

  /// The table of `ingest.encoding`.
  package static var settings: SettingsTable<EncodingSettings> {
    SettingsTable<EncodingSettings>("Encoding outputs: each rendition in each codec.")
      .list("renditions", \.renditions, 1...32, "Renditions.")
      .list("codecs", \.codecs, 1...16, "Codecs, each with all renditions.")
      .number(
        "assemble_cpu", \.assembleCPU, 0...100,
        "CPU time to join the chunks of one rendition, relative to the title's length."
      )
      .number(
        "package_cpu", \.packageCPU, 0...100,
        "CPU time to package all renditions, relative to the title's length."
      )
      .duration(
        "store_latency", \.storeLatency.nanoseconds, 0...60_000_000_000, "Latency of one write to the object store."
      )
      .bitRate(
        "store_rate", \.storeBitsPerSecond, 100_000...1_000_000_000_000,
        "Rate at which one worker writes to the object store.")
  }
}

/// One rendition: its rate and what it takes to make it.
package struct RenditionSettings: SettingsGroup, Equatable {
  /// Mean bit rate.
  var bitsPerSecond: Int64 = 3_000_000
  /// Processor seconds of one core for a second of media, with a codec of cost 1.
  package var cpu = 6.0

  /// 3 Mbit/s.
  package init() {}

  /// The table of an element of `ingest.encoding.renditions`.
  package static var settings: SettingsTable<RenditionSettings> {
    SettingsTable<RenditionSettings>("One rendition: its bit rate and encoding cost.")
      .bitRate("rate", \.bitsPerSecond, 1_000...1_000_000_000, "Mean bit rate with a codec of rate 1.")
      .number("cpu", \.cpu, 0.001...1_000, "CPU seconds per second of media, with a codec of cost 1.")
      .required("rate", "cpu")
  }
}

/// One codec, compared with the one that the renditions are described with.
package struct CodecSettings: SettingsGroup, Equatable {
  /// Name.
  var name = "h264"
  /// Factor on the processor time.
  package var cost = 1.0
  /// Factor on the bit rate.
  var rate = 1.0

  /// The codec that others are compared with.
  package init() {}

  /// The table of an element of `ingest.encoding.codecs`.
  package static var settings: SettingsTable<CodecSettings> {
    SettingsTable<CodecSettings>("One codec, relative to the reference codec of the renditions.")
      .text("name", \.name, "Name.")
      .number("cost", \.cost, 0.001...1_000, "Factor on the processor time.")
      .number("rate", \.rate, 0.001...10, "Factor on the bit rate.")
      .required("name")
  }
}

/// From the last task to the catalog.
package struct PublishingSettings: SettingsGroup, Equatable {
  /// Checks and the entry into catalog and search.
  var delay = SimDuration.milliseconds(30_000)
  /// Share of the viewers of an unpublished title who watch its highlights instead.
  package var watchHighlights = 0.0

  /// Half a minute.
  package init() {}

  /// The table of `ingest.publishing`.
  package static var settings: SettingsTable<PublishingSettings> {
    SettingsTable<PublishingSettings>("Publication after the last task.")
      .duration(
        "delay", \.delay.nanoseconds, 0...86_400_000_000_000,
        "Time for final checks and for the entry into catalog and search."
      )
      .fraction(
        "watch_highlights", \.watchHighlights,
        """
        Share of the viewers who watch a title's highlights if these are encoded and the title is not yet published. \
        They are a clip without seeks, which shares the title's cache objects.
        """
      )
      .marked(.assumption)
  }
}
