package import IngestModel
import SimEngine
package import TextFormats

extension ChunkSettings: SettingsGroup {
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

extension EncodingSettings: SettingsGroup {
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

extension RenditionSettings: SettingsGroup {
  /// The table of an element of `ingest.encoding.renditions`.
  package static var settings: SettingsTable<RenditionSettings> {
    SettingsTable<RenditionSettings>("One rendition: its bit rate and encoding cost.")
      .bitRate("rate", \.bitsPerSecond, 1_000...1_000_000_000, "Mean bit rate with a codec of rate 1.")
      .number("cpu", \.cpu, 0.001...1_000, "CPU seconds per second of media, with a codec of cost 1.")
      .required("rate", "cpu")
  }
}

extension IngestModel.CodecSettings: SettingsGroup {
  /// The table of an element of `ingest.encoding.codecs`.
  package static var settings: SettingsTable<IngestModel.CodecSettings> {
    SettingsTable<IngestModel.CodecSettings>("One codec, relative to the reference codec of the renditions.")
      .text("name", \.name, "Name.")
      .number("cost", \.cost, 0.001...1_000, "Factor on the processor time.")
      .number("rate", \.rate, 0.001...10, "Factor on the bit rate.")
      .required("name")
  }
}

extension PublishingSettings: SettingsGroup {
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
