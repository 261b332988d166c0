import CDNCore
import MediaFormats
package import PlayerModel
package import Scenarios
package import SimEngine
import ViewingData

/// Every title with its length, popularity and segment sizes; shared by all sites and never changed.
///
/// Segment sizes follow the real ladder: a title begins as the ladder does and repeats it, each rendition scaled to its
/// rung, all scaled by the title's complexity. Titles of a table have measured mean rates, which most viewers of a
/// beginning would never see if all began alike: these start anywhere in the ladder.
package final class Catalog: Sendable {
  /// Titles, a premiere last.
  package var titleCount: Int { titles.count }
  /// Titles that viewers choose among at some time; premieres and live channels follow.
  package let regularCount: Int
  /// The replication that the titles were drawn for; 0 unless they are redrawn.
  let replication: UInt64
  /// How their popularity changes; `nil` where it is fixed.
  let timeline: PopularityTimeline?
  /// The titles of a record's repetitions; `nil` where there are none.
  let succession: TitleSuccession?
  /// For each title beyond those of a table, the listed one that it is a copy of.
  private let originals: [Int]
  /// The weight of each rank of popularity.
  let rankWeights: [Double]
  /// The next episode of each title that has one.
  private let nextEpisodes: [Int?]
  /// The title released by the premiere, if there is one.
  let premiereTitle: Int?
  /// Media time of one segment of the ladder, and of every title that has no other.
  let segmentDuration: SimDuration
  /// Mean bit rate of each video rendition at complexity 1, lowest first, bits per second.
  package let rungBitsPerSecond: [Double]
  /// What differs from title to title, side by side, because every request looks at it.
  private struct Title {
    var segments: Int32
    /// Position in the ladder's pattern of the first segment.
    var patternStart: Int32
    /// Factor on the video bit rates, mean 1.
    var complexity: Double
    /// Media time of one segment.
    var segmentDuration: SimDuration
    /// The same relative to the ladder's segments: the factor on their sizes, sound and pictures alike.
    var stretch: Double

    init(segments: Int32, patternStart: Int32, complexity: Double, segment: SimDuration, ladder: SimDuration) {
      self.segments = segments
      self.patternStart = patternStart
      self.complexity = complexity
      segmentDuration = segment
      stretch = segment == ladder ? 1 : segment.seconds / ladder.seconds
    }
  }
  private let titles: [Title]
  /// The video renditions of one codec at complexity 1.
  let ladder: QualityLadder
  /// Relative request weight of each regular title; the premiere's is 0 here because it has its own arrivals.
  package let popularity: [Double]
  /// Draws ranks of popularity; where that is fixed, a rank is a title.
  let titleSampler: AliasTable

  /// Sizes at complexity 1 in bits: a row a position of the pattern, a column a representation; then the audio of each
  /// position.
  ///
  /// Written once, in `init`.
  private nonisolated(unsafe) let sizes: UnsafeMutablePointer<Double>
  /// Running sums of the same, with the audio as a last column: a row for each position, and one for the whole pattern.
  private let sums: [Double]
  /// Positions of the pattern that the sizes of segments repeat.
  let patternLength: Int
  /// How titles are packaged.
  let packaging: CMCD.Format
  /// The rendition that an HLS master playlist lists first.
  let firstVariant: Int?

  /// The audio of each position.
  private var audio: UnsafeMutablePointer<Double> {
    @inline(__always) get { sizes + patternLength * representationCount }
  }

  /// Names of the codecs, the one that every title has first.
  package let codecNames: [String]
  /// Bit rate of each codec at the same quality, relative to the ladder's.
  package let codecRates: [Double]
  /// How many of the most popular titles are there in each codec.
  private let titlesInCodec: [Int]
  /// Picture of each rendition.
  let pictures: [PictureSize]
  /// Opinion score of the sound beside the picture, taken as AAC.
  let audioScore: Double
  /// What P.1203 takes where nothing is known of the sound.
  private static let scoreWithoutAudio = 5.0

  /// Video renditions of one codec.
  let renditionCount: Int
  /// Video files of a title that is there in every codec.
  let representationCount: Int

  /// Number of the file of a rendition in a codec: codec by codec, renditions ascending.
  @inline(__always)
  func representation(rendition: Int, codec: Int) -> Int { codec * renditionCount + rendition }

  /// The opinion score of a representation's video, which is the same in every codec.
  func score(of representation: Int) -> Double {
    view(title: 0, codec: 0, qualities: renditionCount).ladder.score(representation % renditionCount)
  }

  /// Whether a title is there in a codec.
  package func isEncoded(title: Int, codec: Int) -> Bool {
    isPremiere(title) || (succession == nil ? title : original(of: title)) < titlesInCodec[codec]
      || timeline?.isRelease(title) == true
      || titlesInCodec[codec] == rankWeights.count
  }

  /// The title of the table that a title is a copy of, or the title itself.
  func original(of title: Int) -> Int {
    let index = title - (regularCount - originals.count)
    return originals.indices.contains(index) ? originals[index] : title
  }

  /// The title that follows an episode of a series.
  func nextEpisode(of title: Int) -> Int? { title < nextEpisodes.count ? nextEpisodes[title] : nil }

  /// The first of the live channels, which come last; `titleCount` where there are none.
  let firstLiveTitle: Int

  /// Whether a title is released during the run.
  @inline(__always)
  package func isPremiere(_ title: Int) -> Bool { title >= regularCount }

  /// Builds the titles of a scenario.
  ///
  /// - Parameters:
  ///   - own: premieres that only one region sees.
  ///   - live: live channels; they come last.
  ///   - replication: 0 where replications differ in their viewers only.
  ///   - period: the time for which changing popularity must be known.
  ///   - scenario: its table of sessions, if it has one, gives the popularity.
  package init(
    settings: CatalogSettings, premiere: PremiereSettings?, own: [PremiereSettings] = [], live: [LiveStream] = [],
    media: SegmentPattern, seed: UInt64, replication: UInt64 = 0, period: ClosedRange<SimTime> = SimTime.zero ... .zero,
    sessionsOf scenario: Scenario? = nil
  ) {
    let recorded = scenario.flatMap(RecordSchedule.init).map { RecordedTitles($0, titles: settings.listed) }
    let settings = recorded?.withChangesOfPopularity(settings) ?? settings
    let weights =
      recorded?.weights
      ?? (settings.listed.isEmpty ? settings.popularity.weights(ranks: settings.titles) : settings.listed.map(\.weight))
    self.replication = replication
    rankWeights = weights
    titleSampler = AliasTable(weights: weights)
    succession = recorded?.succession
    var originals = succession?.originals ?? []
    var stream = RandomStream(StreamKey(seed: seed, replication: replication, entity: "catalog", purpose: "titles"))
    let timeline = PopularityTimeline(
      settings, period: period,
      key: StreamKey(seed: seed, replication: replication, entity: "catalog", purpose: "releases"))
    self.timeline = timeline
    let regular = timeline?.titleCount ?? settings.titles + originals.count
    let premieres = (premiere.map { [$0] } ?? []) + own
    regularCount = regular
    let segmentDuration = media.segmentDuration
    let segmentNs = Double(segmentDuration.nanoseconds)
    let shares = settings.lengths.reduce(0) { $0 + $1.share }
    var titles: [Title] = []
    titles.reserveCapacity(regular + premieres.count)
    for listed in settings.listed {
      let segment = listed.segmentS.map { SimDuration.seconds($0) } ?? segmentDuration
      titles.append(
        Title(
          segments: Int32(max(1, min(1_000_000, (listed.lengthS / segment.seconds).rounded(.up)))),
          patternStart: Int32(stream.below(UInt64(media.patternLength))), complexity: listed.rate, segment: segment,
          ladder: segmentDuration))
    }
    // Releases are like random titles of a table; like played ones where sessions are recorded, to keep their traffic.
    while !settings.listed.isEmpty, titles.count + originals.count < regular {
      originals.append(recorded == nil ? stream.below(settings.listed.count) : titleSampler.sample(&stream))
    }
    titles += originals.map { titles[$0] }
    self.originals = originals
    var nextEpisodes = [Int?](repeating: nil, count: settings.titles)
    /// For each component of the lengths: its latest title, and how many it has had.
    var series = settings.lengths.map { _ in (last: 0, count: 0) }
    for title in titles.count..<regular {
      var (pick, index) = (stream.uniform() * shares, 0)
      while index + 1 < settings.lengths.count, pick >= settings.lengths[index].share {
        (pick, index) = (pick - settings.lengths[index].share, index + 1)
      }
      let component = settings.lengths[index]
      if title < settings.titles, series[index].count % component.episodes > 0 {
        nextEpisodes[series[index].last] = title
      }
      series[index] = (title, series[index].count + 1)
      let lengthNs = stream.lognormal(mean: Double(component.mean.nanoseconds), cv: component.cv)
      let segments = Int32(max(1, min(1_000_000, (lengthNs / segmentNs).rounded())))
      let complexity = stream.lognormal(mean: 1, cv: settings.complexityCV)
      titles.append(
        Title(
          segments: segments, patternStart: 0, complexity: complexity, segment: segmentDuration, ladder: segmentDuration
        ))
    }
    self.nextEpisodes = nextEpisodes
    for premiere in premieres {
      let segments = Int32(max(1, (Double(premiere.length.nanoseconds) / segmentNs).rounded()))
      titles.append(
        Title(segments: segments, patternStart: 0, complexity: 1, segment: segmentDuration, ladder: segmentDuration))
    }
    firstLiveTitle = titles.count
    for stream in live {
      titles.append(
        Title(
          segments: Int32(stream.segmentCount), patternStart: 0, complexity: 1, segment: stream.segmentDuration,
          ladder: segmentDuration))
    }
    premiereTitle = premiere == nil ? nil : regular
    self.segmentDuration = segmentDuration
    self.titles = titles
    (packaging, firstVariant) = (media.packaging, media.firstVariant)
    patternLength = media.patternLength
    let scaled = media.videoBytes(scaledTo: settings.rungsBitsPerSecond)
    rungBitsPerSecond = scaled.bitsPerSecond
    let codecs = settings.codecs.isEmpty ? [CodecSettings()] : settings.codecs
    codecNames = codecs.map(\.name)
    codecRates = codecs.map(\.rate)
    let (positions, renditions) = (media.patternLength, scaled.bitsPerSecond.count)
    let columns = renditions * codecs.count
    renditionCount = renditions
    representationCount = columns
    sizes = .allocate(capacity: positions * (columns + 1))
    for position in 0..<positions {
      for (codec, rate) in codecRates.enumerated() {
        for rendition in 0..<renditions {
          let bytes = scaled.bytes[rendition * positions + position] * rate
          (sizes + position * columns + codec * renditions + rendition).initialize(to: bytes * 8)
        }
      }
      (sizes + positions * columns + position).initialize(to: Double(media.audioBytes[position]) * 8)
    }
    var sums = [Double](repeating: 0, count: columns + 1)
    for position in 0..<positions {
      for column in 0...columns {
        let bits = column < columns ? sizes[position * columns + column] : sizes[positions * columns + position]
        sums.append(sums[position * (columns + 1) + column] + bits)
      }
    }
    self.sums = sums
    titlesInCodec = codecs.map { Int(($0.titles * Double(settings.titles)).rounded()) }
    pictures = media.pictures.enumerated().map { rendition, size in
      guard !settings.heights.isEmpty else { return size }
      let height = settings.heights[rendition]
      let shape = size.height > 0 ? Double(size.width) / Double(size.height) : 16 / 9
      return PictureSize(width: Int((Double(height) * shape).rounded()), height: height)
    }
    ladder = QualityLadder(
      bitratesKbps: scaled.bitsPerSecond.map { $0 / 1_000 },
      scores: zip(scaled.bitsPerSecond, pictures).enumerated().map { rendition, shape in
        let (rate, picture) = shape
        // Other codecs look the same: `codecs` tells at what bit rate they do.
        if !settings.rungs.isEmpty, let quality = settings.rungs[rendition].quality {
          return PictureScore.opinion(quality: quality)
        }
        return PictureScore.expected(
          kbps: rate / 1_000, pixels: picture.height > 0 ? picture.megapixels * 1e6 : nil)
      },
      segmentDuration: segmentDuration)
    let audioKbps = Double(media.audioBytes.reduce(0, +)) * 8e-3 / (segmentDuration.seconds * Double(positions))
    audioScore = audioKbps > 0 ? P1203Curves.audio(.aaclc, kbps: audioKbps) : Self.scoreWithoutAudio
    popularity =
      (timeline?.weights(ranks: weights, at: .zero) ?? weights) + premieres.map { _ in 0 } + live.map { _ in 0 }
  }

  /// The titles of a run.
  package convenience init(scenario: Scenario, pattern: SegmentPattern, identity: RunIdentity) {
    let isPlatform = scenario.kind == .platform
    self.init(
      settings: isPlatform ? scenario.catalog : .single, premiere: isPlatform ? scenario.viewers.premiere : nil,
      own: isPlatform ? scenario.ownPremieres : [],
      live: isPlatform && !scenario.runsCachesOnly ? scenario.liveTitles : [], media: pattern,
      seed: identity.seed, replication: scenario.catalog.isRedrawn ? identity.replication : 0,
      period: (.zero - scenario.popularityLookBack)...(.zero + scenario.duration), sessionsOf: scenario)
  }

  deinit { sizes.deallocate() }

  /// The mean size of a segment over all representations, at complexity 1.
  package var meanSegmentBytes: Double {
    let video = (0..<patternLength * representationCount).reduce(0) { $0 + sizes[$1] } / Double(representationCount)
    return max(1, (video + (0..<patternLength).reduce(0) { $0 + audio[$1] }) / 8 / Double(patternLength))
  }

  /// The segments of all files on demand.
  package var segmentCount: Int {
    (0..<firstLiveTitle).reduce(0) { sum, title in
      sum + segments(ofTitle: title) * renditionCount * codecRates.indices.count { isEncoded(title: title, codec: $0) }
    }
  }

  /// Segments of a title, at least 1.
  @inline(__always)
  package func segments(ofTitle title: Int) -> Int { Int(titles[title].segments) }

  /// Factor on a title's video bit rates, mean 1.
  package func complexity(ofTitle title: Int) -> Double { titles[title].complexity }

  /// A title as a player sees it: in one codec, up to the quality that its device shows.
  ///
  /// The view borrows the catalog's storage.
  @inline(__always)
  func view(title number: Int, codec: Int, qualities: Int) -> TitleView {
    let title = titles[number]
    return TitleView(
      ladder: ladder.view(
        bitrateScale: title.complexity * codecRates[codec], qualities: qualities,
        segmentDuration: title.segmentDuration),
      segmentDuration: title.segmentDuration, segmentCount: Int(title.segments),
      sizes: SegmentSizes(
        bits: sizes + codec * renditionCount, rows: patternLength, columns: qualities, stride: representationCount,
        firstRow: Int(title.patternStart), scale: title.complexity, common: audio, stretch: title.stretch))
  }

  /// The highest nominal video bit rate of any title, in kbit/s.
  package var topBitrateKbps: Double {
    let rates = (0..<titleCount).lazy.flatMap { title in
      self.codecRates.indices.map { self.view(title: title, codec: $0, qualities: self.renditionCount).ladder }
    }
    return rates.map { $0.bitrateKbps($0.top) }.max() ?? 0
  }

  /// Bytes of a segment: video of a representation and the audio that goes with it.
  @inline(__always)
  func bytes(title number: Int, representation: Int, segment: Int) -> Int64 {
    let title = titles[number]
    let position = Int(UInt32(Int(title.patternStart) + segment) % UInt32(truncatingIfNeeded: patternLength))
    // The sum and its rounding are those of `TitleView.bytes`.
    let bits = sizes[position * representationCount + representation] * title.complexity + audio[position]
    return Int64(nearest: bits * (title.stretch / 8))
  }

  /// Bytes of the segment that a key names.
  @inline(__always)
  func bytes(of key: SegmentKey) -> Int64 {
    bytes(title: key.title, representation: key.representation, segment: key.segment)
  }

  /// Bytes of so many segments from a key on; the sum of `bytes(of:)` but for rounding.
  @inline(__always)
  func bytes(from key: SegmentKey, count: Int) -> Int64 {
    let (title, length, width) = (titles[key.title], UInt32(truncatingIfNeeded: patternLength), representationCount + 1)
    let first = UInt32(truncatingIfNeeded: Int(title.patternStart) + key.segment) % length
    let (rounds, last) = (first &+ UInt32(truncatingIfNeeded: count)).quotientAndRemainder(dividingBy: length)
    @inline(__always)
    func bits(_ column: Int) -> Double {
      Double(rounds) * sums[patternLength * width + column] + sums[Int(last) * width + column]
        - sums[Int(first) * width + column]
    }
    return Int64(nearest: (bits(key.representation) * title.complexity + bits(width - 1)) * (title.stretch / 8))
  }

  /// Bytes of a whole file: every segment of a title in one representation.
  func fileBytes(title: Int, representation: Int) -> Int64 {
    let segments = segments(ofTitle: title)
    var pattern: Int64 = 0
    for segment in 0..<patternLength {
      pattern += bytes(title: title, representation: representation, segment: segment)
    }
    var total = pattern * Int64(segments / patternLength)
    for segment in 0..<(segments % patternLength) {
      total += bytes(title: title, representation: representation, segment: segment)
    }
    return total
  }

  /// Media time of one segment of a title.
  @inline(__always)
  func segmentDuration(ofTitle title: Int) -> SimDuration { titles[title].segmentDuration }

  /// Media time of so many segments of a title.
  func mediaTime(segments: Int, ofTitle title: Int) -> SimDuration { titles[title].segmentDuration * Int64(segments) }

  /// Media time of a whole title.
  package func length(ofTitle title: Int) -> SimDuration {
    mediaTime(segments: segments(ofTitle: title), ofTitle: title)
  }
}

extension Catalog: TitleLengths {
  package func length(of title: Int) -> (segments: Int32, segmentSeconds: Float) {
    (titles[title].segments, Float(titles[title].segmentDuration.seconds))
  }
}
