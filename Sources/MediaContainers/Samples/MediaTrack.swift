/// What a track holds.
public enum MediaKind: String, Sendable, Hashable {
  /// Pictures.
  case video
  /// Sound.
  case audio
  /// Subtitles and captions.
  case subtitles
  /// Anything else.
  case metadata

  /// The kind that a handler stands for (ISO/IEC 14496-12 section 8.4.3).
  package init(handler: FourCC) {
    switch handler {
    case "vide": self = .video
    case "soun": self = .audio
    case "subt", "sbtl", "text", "clcp": self = .subtitles
    default: self = .metadata
    }
  }
}

/// One edit: a stretch of movie time and the media that fills it (ISO/IEC 14496-12 section 8.6.6).
package struct MediaEdit: Equatable, Sendable {
  /// Length, movie ticks; 0 in fragmented files means all of the media.
  package var segmentDuration: UInt64
  /// First media tick, or -1 for an empty stretch.
  package var mediaTime: Int64
  /// Playback rate, 16.16 fixed point; 0 holds one picture.
  package var rate: Int32

  package init(segmentDuration: UInt64, mediaTime: Int64, rate: Int32) {
    self.segmentDuration = segmentDuration
    self.mediaTime = mediaTime
    self.rate = rate
  }
}

/// Defaults for the fragments of a track (`trex`).
package struct FragmentDefaults: Sendable {
  package var description = 0
  package var duration: UInt32 = 0
  package var size: UInt32 = 0
  package var flags: UInt32 = 0

  package init(description: Int = 0, duration: UInt32 = 0, size: UInt32 = 0, flags: UInt32 = 0) {
    self.description = description
    self.duration = duration
    self.size = size
    self.flags = flags
  }
}

/// One track: its description, and the samples found in the file that was read.
public struct MediaTrack: Sendable {
  /// track_ID.
  public package(set) var id: UInt32
  /// What it holds.
  public package(set) var kind: MediaKind
  /// Codec name (RFC 6381) of the first sample entry; protection removed.
  public package(set) var codec: String
  /// Type of the first sample entry as it stands, `encv` where it is protected.
  package var sampleEntry: FourCC
  /// Media ticks a second; `nil` where no initialisation segment was given.
  public package(set) var timescale: UInt32?
  /// Declared length, media ticks; all ones means unknown.
  package var declaredDuration: UInt64
  /// Declared length in the movie, movie ticks; all ones means unknown.
  package var movieDuration: UInt64
  /// ISO 639-2/T code.
  public package(set) var language: String
  /// Coded width and height, pixels; video only.
  public package(set) var size: (width: Int, height: Int)?
  /// Channels, hertz, and bits a sample as the sample entry declares them; audio only.
  package var audio: (channels: Int, sampleRate: Int, sampleBits: Int)?
  /// The channels that a decoder gives, which the sample entry may misstate; audio only.
  package var decodedChannels: Int?
  /// The volume of the track header, where 1 is full; `nil` without that header.
  package var volume: Double?
  /// Edit list; empty where there is none.
  package var edits: [MediaEdit]
  /// Bytes of a per-sample encryption vector, where the track is protected.
  package var vectorSize: Int?
  /// Samples in file order.
  public package(set) var samples = SampleTable()
  /// Number of samples that the `moov` itself lists.
  package var movieSampleCount = 0
  package var defaults = FragmentDefaults()

  /// A track known only from its fragments.
  package init(id: UInt32) {
    self.id = id
    kind = .metadata
    codec = ""
    sampleEntry = FourCC(0)
    declaredDuration = 0
    movieDuration = 0
    language = "und"
    edits = []
  }

  /// Sum of the sample durations in seconds; `nil` without a usable timescale.
  package var duration: RationalTime? {
    guard let timescale, timescale > 0 else { return nil }
    return RationalTime(ticks: samples.totalDuration, timescale: Int64(timescale))
  }
}

/// The movie-wide facts of an initialisation segment or a progressive file.
package struct MediaMovie: Sendable {
  /// Ticks a second of movie time; 0 if the header is missing or broken.
  package var timescale: UInt32 = 0
  /// Declared length, movie ticks.
  package var duration: UInt64 = 0
  /// Length that `mehd` declares for all fragments, movie ticks.
  package var fragmentDuration: UInt64?
  /// True if `mvex` announces fragments.
  package var isFragmented = false

  package init() {}
}
