import CDNModel
import PlayerModel
import Scenarios
package import SimEngine
import ViewingData

/// Joins titles (`TitleList`), encodes (`Encode`) and popularity (`CatalogPopularity`); shared and never changed.
///
/// A title repeats the pattern of its `Encode`, scaled by its complexity. Catalog+Files.swift gives the sizes.
package final class Catalog: Sendable {
  /// Titles, a premiere last.
  package var titleCount: Int { titles.count }
  /// Titles that viewers choose among at some time; premieres and live channels follow.
  package let regularCount: Int
  /// The replication that the titles were drawn for; 0 unless they are redrawn.
  let replication: UInt64
  package let popularity: CatalogPopularity
  /// For each title beyond those of a table, the listed one that it is a copy of.
  private let originals: [Int]
  /// The next episode of each title that has one.
  private let nextEpisodes: [Int?]
  /// The share of each regular title in the viewing time that is expected at the start of the run.
  package let viewingShares: [Double]
  /// The title released by the premiere, if there is one.
  let premiereTitle: Int?
  let titles: [CatalogTitle]
  let encodes: [Encode]
  /// Their sizes, which requests read without counting references.
  nonisolated(unsafe) let tables: UnsafeMutablePointer<SizeTable>
  /// Names of the codecs, the one that every title has first.
  package let codecNames: [String]
  /// Bit rate of each codec at the same quality, relative to the ladder's.
  package let codecRates: [Double]
  /// How many of the most popular titles are there in each codec; `nil` if not even new ones are.
  private let titlesInCodec: [Int?]
  let languageShares: [Double]

  /// Video renditions of one codec in the longest ladder; other titles leave the highest numbers unused.
  let renditionCount: Int
  /// Video files of a title that has that ladder in every codec.
  let representationCount: Int
  /// The same with the audio files, which come last.
  package let fileCount: Int
  /// The segments of all video files on demand; only the initialiser sets it.
  package private(set) nonisolated(unsafe) var segmentCount = 0

  /// Number of the file of a rendition in a codec: codec by codec, renditions ascending.
  @inline(__always)
  func representation(rendition: Int, codec: Int) -> Int { codec * renditionCount + rendition }

  /// Video renditions of one codec in a title's own ladder.
  package func renditionCount(ofTitle title: Int) -> Int { encode(ofTitle: title).renditionCount }

  /// The opinion score of a file's video, which is the same in every codec.
  @inline(__always)
  func score(of key: SegmentKey) -> Double {
    let rendition = key.representation < renditionCount ? key.representation : key.representation % renditionCount
    return tables[encodes.count == 1 ? 0 : Int(titles[key.title].encode)].ladder.score(rendition)
  }

  /// The bit rate of each video file of a title with these rungs; 0 for the files that it lacks.
  package func ratesByRepresentation(rungs: [Double]) -> [Double] {
    codecRates.flatMap { rate in (0..<renditionCount).map { $0 < rungs.count ? rungs[$0] * rate : 0 } }
  }

  /// Whether a title is there in a codec.
  package func isEncoded(title: Int, codec: Int) -> Bool {
    guard let count = titlesInCodec[codec] else { return false }
    return isPremiere(title) || (popularity.succession == nil ? title : original(of: title)) < count
      || popularity.timeline?.isRelease(title) == true || count == popularity.rankWeights.count
  }

  /// The title of the table that a title is a copy of, or the title itself.
  func original(of title: Int) -> Int {
    let index = title - (regularCount - originals.count)
    return originals.indices.contains(index) ? originals[index] : title
  }

  /// The title that follows an episode of a series.
  func nextEpisode(of title: Int) -> Int? { title < nextEpisodes.count ? nextEpisodes[title] : nil }

  @inline(__always)
  func preloadNextEpisode(of title: Int) { nextEpisodes.preload(title) }

  /// The first of the live channels, which come last; `titleCount` where there are none.
  package let firstLiveTitle: Int

  /// Whether a title is released during the run.
  @inline(__always)
  package func isPremiere(_ title: Int) -> Bool { title >= regularCount }

  /// Whether a title is a premiere, or has been released when the run starts; live channels are neither.
  package func isKnownAtStart(_ title: Int) -> Bool {
    isPremiere(title) ? title < firstLiveTitle : popularity.isAvailable(title, at: .zero)
  }

  /// Runs and estimates call `shared` instead.
  init(_ inputs: CatalogInputs) {
    let settings = inputs.settings
    let media = inputs.media
    let encodes = Encode.all(media, settings)
    popularity = CatalogPopularity(inputs)
    let list = TitleList(inputs, encodes: encodes, popularity: popularity)
    replication = inputs.replication
    regularCount = popularity.titleCount
    premiereTitle = inputs.premiere == nil ? nil : regularCount
    firstLiveTitle = list.titles.count - inputs.live.count
    titles = list.titles
    originals = list.originals
    nextEpisodes = list.nextEpisodes
    viewingShares = list.viewingShares
    self.encodes = encodes
    tables = .allocate(capacity: encodes.count)
    tables.initialize(from: encodes.map(\.table), count: encodes.count)
    codecNames = settings.allCodecs.map(\.name)
    codecRates = settings.allCodecs.map(\.rate)
    titlesInCodec = settings.allCodecs.map {
      $0.titles > 0 ? Int(($0.titles * Double(settings.titles)).rounded()) : nil
    }
    languageShares = settings.audio.languageShares
    renditionCount = encodes.reduce(0) { max($0, $1.renditionCount) }
    representationCount = renditionCount * codecRates.count
    fileCount = representationCount + (encodes.map(\.trackShares.count).max() ?? 0)
    segmentCount = countSegments(of: 0..<firstLiveTitle)
  }

  deinit { tables.deallocate() }

  package func encode(ofTitle title: Int) -> Encode { encodes[Int(titles[title].encode)] }

  /// Segments of a title, at least 1.
  @inline(__always)
  package func segments(ofTitle title: Int) -> Int { Int(titles[title].segments) }

  /// Factor on a title's video bit rates, mean 1.
  package func complexity(ofTitle title: Int) -> Double { titles[title].complexity }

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
  @inline(__always)
  package func length(of title: Int) -> (segments: Int32, segmentSeconds: Float) {
    (titles[title].segments, Float(titles[title].segmentDuration.seconds))
  }
}
