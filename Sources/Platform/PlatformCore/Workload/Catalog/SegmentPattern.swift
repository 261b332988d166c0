package import IngestModel
package import MediaFormats
package import PlayerModel
package import SimEngine

/// The real ladder as the catalog uses it: sizes of whole segments by rendition, measured from the fragments.
///
/// All renditions must cut at the same times, so that a player may change rendition at any segment.
public struct SegmentPattern: Sendable, Equatable {
  /// Media time of one segment.
  package let segmentDuration: SimDuration
  /// Segments in the pattern.
  package let patternLength: Int
  /// Bytes of each video rendition's segments, lowest rendition first.
  package let videoBytes: [[Int64]]
  /// Bytes of the audio segments; zeros where the ladder has no audio.
  package let audioBytes: [Int64]
  /// Pixels of each video rendition, width and height; zeros where they are not known.
  package let pictures: [PictureSize]
  /// How the manifest packages it, as players that know several tell the CDN.
  package var packaging = CMCD.Format.dash
  /// The rendition that an HLS master playlist lists first.
  var firstVariant: Int?
  /// The bit rates that the manifest declares, in bit/s; empty if players see the means.
  package var declaredRates: [Double] = []
  /// The averages that an HLS master playlist declares, in bit/s; empty if it has none.
  package var declaredAverages: [Double] = []
  /// Whether the sizes come from a title file instead of a manifest.
  package var isTitleFile = false
  /// `nil` if `audioBytes` come within the video segments.
  package var separateAudio: SeparateAudio?
  /// The bit/s of each rendition's audio, where HLS variants have different audio groups; else empty.
  package var variantAudioRates: [Double] = []
  /// The tags of the manifest's audio tracks.
  package var languages: [LanguageTag] = []
  /// The languages that were asked for and that the title has, in files of their own or within the video.
  package var foundLanguages: Set<String> = []
  /// The further encodes of a catalog, each with its own ladder.
  package var others: [SegmentPattern] = []
  /// How many of the first encodes are taken in turn by titles that have none of their own.
  package var sharedEncodes = 1
  /// Keyframes of the media that ingest cuts its titles like; `nil` where they are drawn.
  package var keyframes: KeyframeSource?
  /// Pictures of a segment, for sessions that are played frame by frame; `nil` where none are.
  package var frames: FramePattern?

  /// Most files that a title may have: renditions times codecs.
  package static let mostRepresentations = 63

  /// A pattern from explicit sizes, for tests and for ladders without files.
  ///
  /// - Precondition: every rendition has the same, positive number of segments.
  package init(
    segmentDuration: SimDuration, videoBytes: [[Int64]], audioBytes: [Int64], pictures: [PictureSize] = []
  ) {
    precondition(!videoBytes.isEmpty && !videoBytes[0].isEmpty, "a pattern has at least one rendition and one segment")
    precondition(videoBytes.allSatisfy { $0.count == videoBytes[0].count }, "renditions have equally many segments")
    precondition(audioBytes.count == videoBytes[0].count, "audio has as many segments as video")
    self.segmentDuration = segmentDuration
    self.patternLength = videoBytes[0].count
    self.videoBytes = videoBytes
    self.audioBytes = audioBytes
    self.pictures = pictures.isEmpty ? videoBytes.map { _ in PictureSize(width: 0, height: 0) } : pictures
    precondition(self.pictures.count == videoBytes.count, "every rendition has a picture size")
  }

  /// One rendition of one byte a second: what a run without viewers has.
  package static var none: SegmentPattern {
    SegmentPattern(segmentDuration: .seconds(1), videoBytes: [[1]], audioBytes: [0])
  }

  package var length: SimDuration { segmentDuration * Int64(patternLength) }

  /// The mean bit rate of each video rendition, in bit/s.
  package var meanRates: [Double] {
    videoBytes.map { Double($0.reduce(0, +)) * 8 / (segmentDuration.seconds * Double(patternLength)) }
  }

  /// The bit rates that players see; a scenario's rungs replace the manifest's.
  package func nominalRates(rungs: [Int64]) -> [Double] {
    !rungs.isEmpty ? rungs.map { Double($0) } : declaredRates.isEmpty ? meanRates : declaredRates
  }

  /// The declared averages that players see; empty if there are none, or if a scenario's rungs replace them.
  package func averageRates(rungs: [Int64]) -> [Double] { rungs.isEmpty ? declaredAverages : [] }

  /// Whether it is too short to have the long scenes of a film.
  package var isShortSample: Bool { length < .seconds(600) }

  /// What is wrong with a scenario's heights for this pattern, if anything is.
  package func objection(toHeights heights: [Int]) -> String? {
    if !heights.isEmpty, heights.count != videoBytes.count {
      return "\(heights.count) heights for \(videoBytes.count) video renditions"
    }
    for (lower, higher) in zip(heights, heights.dropFirst()) where lower > higher {
      return "heights must not fall, but \(lower) comes before \(higher)"
    }
    return nil
  }

  /// What is wrong with a scenario's rungs for this pattern, if anything is.
  package func objection(toRungs rungs: [Int64]) -> String? {
    if !rungs.isEmpty, rungs.count != videoBytes.count {
      return "\(rungs.count) rungs for \(videoBytes.count) video renditions"
    }
    let rates = nominalRates(rungs: rungs)
    for (lower, higher) in zip(rates, rates.dropFirst()) where lower >= higher {
      return "rungs must ascend, but \(Int64(lower)) bit/s comes before \(Int64(higher)) bit/s"
    }
    return nil
  }
}

extension [SegmentPattern] {
  /// Whether the manifests name several languages, or one of them offers several variants of a language.
  package var areMultilingual: Bool {
    contains { $0.languages.count > 1 } || Set(flatMap { $0.languages.map(\.primary) }).count > 1
  }
}

/// The audio of a packaged title that has files of its own, cut like the video.
package struct SeparateAudio: Sendable, Equatable {
  package struct Track: Sendable, Equatable {
    var id: String
    package var bytes: [Int64]
    /// Whether the video segments hold this track, so that its own sizes are zero.
    var isMuxed = false
  }

  var standard: Track
  /// The tracks of the languages that were asked for and found.
  package var byLanguage: [String: Track]
  /// Its real segments for each video segment.
  var segmentsPerVideo: Double
}

/// Size of a picture in pixels.
package struct PictureSize: Sendable, Hashable {
  /// Pixels of a line.
  var width: Int
  /// Lines.
  package var height: Int

  /// Millions of pixels.
  var megapixels: Double { Double(width) * Double(height) / 1e6 }
}
