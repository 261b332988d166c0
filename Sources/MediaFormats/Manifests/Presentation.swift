import TextFormats

/// A presentation as a manifest describes it: tracks that play together, representations to choose from, and segments
/// with exact times.
///
/// DASH, HLS and Smooth Streaming all read into this one shape.
package struct Presentation: Sendable {
  /// The manifest format.
  package enum Format: String, Sendable {
    /// MPEG-DASH (ISO/IEC 23009-1).
    case dash
    /// HTTP Live Streaming (RFC 8216).
    case hls
    /// Smooth Streaming ([MS-SSTR]).
    case smooth
  }

  /// The manifest format.
  package var format: Format
  /// True if the presentation still grows.
  var isLive = false
  /// Length; `nil` where it is unknown.
  var duration: RationalTime?
  /// Tracks in the order of the manifest; a DASH period starts new ones.
  package var tracks: [PresentationTrack] = []
  /// HLS: the audio renditions that have no playlist, because the segments of the variants hold them.
  var muxedAudio: [PresentationTrack] = []
  /// Parts of the manifest that did not become tracks.
  var omissions = Omissions()
  /// HLS: the master playlist, if there is one.
  var master: HLSMasterPlaylist?
  /// HLS: the variables that media playlists may import.
  var variables: [String: String] = [:]
  /// How far back a live presentation can be played, where the manifest says so.
  var timeShiftDepth: RationalTime?
  /// Duration of the longest segment, where the manifest says so.
  var longestSegment: RationalTime?
  /// In HLS, those of a master playlist stay empty, because its media playlists have them.
  var liveHints = LiveHints()

  /// Length of a title of which the manifest gives none.
  static let assumedLength = RationalTime(seconds: 600)

  /// How much of a live stream without a list of segments stands for all of it.
  var liveWindow: RationalTime { min(timeShiftDepth ?? Self.assumedLength, Self.assumedLength) }

  /// An empty presentation.
  init(format: Format) { self.format = format }
}

/// Representations of the same content, of which a player plays one at a time.
package struct PresentationTrack: Sendable {
  /// What the track holds.
  var kind: MediaKind
  /// Name in the manifest: the id of an AdaptationSet, a Smooth stream name, or an HLS group.
  var name = ""
  /// Where the manifest describes it; `nil` where nothing but the whole manifest can be told.
  var place: InputPlace?
  /// Schemes that a player must know to show the track, and that are unknown here (DASH `EssentialProperty`).
  var unknownProperties: [String] = []
  /// Of several tracks of a kind players take one with the highest (DASH).
  var selectionPriority: UInt64 = 1
  /// Names of the tracks to whose representations players may switch from this one (DASH).
  var switchesTo: [String] = []
  /// Language tag; empty where none is given.
  var language = ""
  /// Start of the enclosing period.
  var periodStart = RationalTime.zero
  /// Number of segments that the manifest states beside the timeline (Smooth Streaming `Chunks`).
  var declaredSegmentCount: Int?
  /// The choices, in the order of the manifest.
  package var representations: [Representation] = []
  /// What the track is for.
  var role = Role.none
  /// HLS: whether it is audio within the video segments, and so has no representations.
  var isMuxed = false

  enum Role: Equatable {
    case main
    case none
    case other(String)

    /// Higher for the role that players take first.
    var precedence: Int {
      switch self {
      case .main: 4
      case .none: 3
      case .other("dub"): 2
      case .other("alternate"): 1
      case .other: 0
      }
    }

    /// Whether it is the programme itself, and not a description, a commentary or the like.
    var isGeneral: Bool { precedence > 0 }
  }

  /// A track without representations.
  init(kind: MediaKind) { self.kind = kind }
}

/// Bytes that a URL names, relative to the manifest: all of a resource, or a range of it.
package struct ResourceRange: Hashable, Sendable {
  /// Reference relative to the manifest, or absolute.
  package var url: String
  /// Byte range, end excluded; `nil` means all of it.
  var range: Range<UInt64>?

  /// A resource or a part of one.
  init(url: String, range: Range<UInt64>? = nil) {
    self.url = url
    self.range = range
  }
}

/// One encoding of a track.
package struct Representation: Sendable {
  /// Identifier in the manifest.
  package var id: String
  /// Declared bits a second: a mean in most DASH manifests, a peak in HLS, nominal in Smooth.
  package var bandwidth: Int
  /// Declared mean bits a second, where the manifest tells it apart (HLS).
  var averageBandwidth: Int?
  /// Codec names (RFC 6381), or the FourCC of Smooth Streaming.
  var codecs: String
  /// Pixels; `nil` where unknown.
  package var width: Int?
  /// Pixels; `nil` where unknown.
  package var height: Int?
  /// Frames a second as the manifest writes it.
  var frameRate = ""
  /// Initialisation segment; `nil` for self-initialising media and for Smooth Streaming.
  var initialization: ResourceRange?
  /// Smooth Streaming: what the initialisation segment is made from.
  package var smooth: SmoothQuality?
  /// HLS: the playlist that lists the segments, where a master playlist named it.
  var playlist: HLSChild?
  /// Bytes of a segment index that is still to be read (DASH `indexRange`).
  var index: ResourceRange?
  /// Segments in order of time.
  package var segments: SegmentSequence
  /// Audio channels, where the manifest gives them.
  var channels: Int?
  /// Where the manifest describes it.
  var place: InputPlace?
  /// Why players do not use it for regular playback; `nil` if they may.
  var exclusion: String?
  /// Why `segments` is empty although the representation has segments.
  var unlisted: String?
  /// Duration of each of the segments that are not listed, where the manifest gives one.
  var nominalDuration: RationalTime?
  /// Whether the last segment ends with the Period, whatever its listed duration: a `SegmentList` with `@duration`.
  var endsWithPeriod = false
  /// DASH: the period that cuts the segments.
  var window: PeriodWindow?
  /// DASH: whether segments outside the period were dropped.
  var isClipped = false
  /// DASH: presentation time of media time 0 in `index`.
  var origin = RationalTime.zero
  /// DASH: whether the only segment stands for a whole file, which players fetch in parts.
  var isWholeFile = false
  /// DASH: the declared media type; empty where there is none.
  var mimeType = ""
  /// DASH: whether the segments are thumbnail images.
  var isImage = false
  /// DASH: whether the AdaptationSet declares that these segments are aligned with those of its other representations.
  var declaresAlignment = false
  /// DASH: whether segments are encrypted as a whole (ISO/IEC 23009-4).
  var hasEncryptedSegments = false
  /// HLS: whether no segment will be added to the playlist.
  var isPlaylistEnded = false
  /// HLS: how many segments a sliding window has removed from the playlist.
  var expiredSegments: UInt64 = 0

  /// A representation without segments.
  package init(id: String, bandwidth: Int, codecs: String = "") {
    self.id = id
    self.bandwidth = bandwidth
    self.codecs = codecs
    segments = SegmentSequence([])
  }
}

/// One segment.
package struct Segment: Hashable, Sendable {
  /// Its bytes.
  package var resource: ResourceRange
  /// Start on the presentation timeline.
  var start: RationalTime
  /// Length as the manifest declares it.
  package var duration: RationalTime
  /// Its initialisation segment where it differs from the representation's (HLS).
  var initialization: ResourceRange?
  /// True if timestamps or encoding may jump here (HLS).
  var isDiscontinuity = false
  /// HLS: whether it has no media, so that players do not load it (EXT-X-GAP).
  var isGap = false
  /// HLS: whether it is encrypted as a whole, container included.
  var isEncrypted = false
  /// HLS: approximate bits a second (EXT-X-BITRATE).
  var bitrate: Int?

  /// A segment.
  init(resource: ResourceRange, start: RationalTime, duration: RationalTime) {
    self.resource = resource
    self.start = start
    self.duration = duration
  }
}
