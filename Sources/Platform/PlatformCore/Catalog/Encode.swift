import PlayerModel
import Scenarios
import SimEngine

/// The media that one or many titles are made of: a packaged ladder, with the rates, codecs and audio of a scenario.
package final class Encode: Sendable {
  nonisolated(unsafe) let table: SizeTable
  let ladder: QualityLadder
  /// The mean rate of each video rendition, and the one that players see, in bit/s at complexity 1.
  package let meanRates: [Double]
  package let nominalRates: [Double]
  let pictures: [PictureSize]
  let packaging: CMCD.Format
  /// The rendition that an HLS master playlist lists first.
  let firstVariant: Int?
  let hasScenes: Bool

  /// The audio track for the viewers of each language, and the share of the viewers of each track; both empty if the audio
  /// has no files of its own.
  let trackOfLanguage: [Int]
  let trackShares: [Double]
  package let audioBitsPerSecond: Double
  /// Real audio segments for each video segment.
  let audioPerVideo: Double
  /// The opinion score of the audio, taken as AAC.
  let audioScore: Double
  /// What P.1203 takes where nothing is known of the audio.
  private static let scoreWithoutAudio = 5.0

  /// The encodes of the titles on demand, then that of live channels, which have no scenes and no separate audio.
  static func all(_ media: SegmentPattern, _ settings: CatalogSettings) -> [Encode] {
    let patterns = [media] + media.others
    let isMultilingual = Set(patterns.flatMap { $0.separateAudio?.languages ?? [] }).count > 1
    // Primes above every automatic sampling rate; one encode alone needs hours of scenes.
    let sceneRows = patterns.count <= 16 ? 4_093 : 1_009
    return patterns.enumerated().map { number, pattern in
      let scenes =
        settings.hasScenes && pattern.isShortSample
        ? SceneModel.factors(count: sceneRows, segment: pattern.segmentDuration, encode: number) : nil
      return Encode(pattern, settings, scenes: scenes, isMultilingual: isMultilingual, isLive: false)
    } + [Encode(media, settings, scenes: nil, isMultilingual: isMultilingual, isLive: true)]
  }

  private init(
    _ media: SegmentPattern, _ settings: CatalogSettings, scenes: [Double]?, isMultilingual: Bool, isLive: Bool
  ) {
    let seconds = media.segmentDuration.seconds
    let rungs = settings.rungsBitsPerSecond
    let ownRates = media.meanRates
    let means = rungs.isEmpty ? ownRates : rungs.map { Double($0) }
    let pictures = Self.pictures(of: media, heights: settings.heights)
    meanRates = means
    nominalRates = media.nominalRates(rungs: rungs)
    self.pictures = pictures
    packaging = media.packaging
    firstVariant = media.firstVariant
    hasScenes = scenes != nil

    let (tracks, numbers) = Self.audioTracks(of: media, settings.audio, isMultilingual: isMultilingual)
    let shares = tracks.indices.map { track in
      zip(numbers, settings.audio.languageShares).reduce(0.0) { $0 + ($1.0 == track ? $1.1 : 0) }
    }
    let isSeparate = media.separateAudio != nil || settings.audio.bitsPerSecond != nil
    let isMuxed = isLive || !isSeparate
    let audioBytes = zip(tracks, shares).reduce(0.0) { $0 + Double($1.0.reduce(0, +)) * $1.1 }
    let audioKbps = audioBytes * 8e-3 / media.length.seconds
    trackOfLanguage = isMuxed ? [] : numbers
    trackShares = isMuxed ? [] : shares
    audioBitsPerSecond = audioKbps * 1_000
    audioPerVideo =
      settings.audio.segmentNs.map { seconds * 1e9 / Double($0) } ?? media.separateAudio?.segmentsPerVideo ?? 1
    audioScore = audioKbps > 0 ? P1203Curves.audio(.aaclc, kbps: audioKbps) : Self.scoreWithoutAudio

    // Other codecs look the same: `codecs` gives the bit rates at which they do.
    let scores = means.indices.map { rung -> Double in
      if !rungs.isEmpty, let quality = settings.rungs[rung].quality { return PictureScore.opinion(quality: quality) }
      return PictureScore.expected(
        kbps: means[rung] / 1_000, pixels: pictures[rung].height > 0 ? pictures[rung].megapixels * 1e6 : nil)
    }
    let ratesIncludeAudio = !isSeparate || media.packaging == .hls && rungs.isEmpty
    ladder = QualityLadder(
      bitratesKbps: nominalRates.map { $0 / 1_000 }, audioKbps: ratesIncludeAudio ? 0 : audioKbps, scores: scores,
      segmentDuration: media.segmentDuration)
    let bytes = means.indices.map { rung -> [Double] in
      if let scenes { return scenes.map { $0 * means[rung] * seconds / 8 } }
      return media.videoBytes[rung].map { Double($0) * (means[rung] / ownRates[rung]) }
    }
    let video = settings.allCodecs.flatMap { codec in bytes.map { sizes in sizes.map { $0 * codec.rate * 8 } } }
    let least: Int64 = isMuxed ? 0 : 1
    let audio = tracks.map { track in bytes[0].indices.map { Double(max(least, track[$0 % track.count])) * 8 } }
    table = SizeTable(ladder: ladder.view(), video: video, audio: audio, isMuxed: isMuxed)
  }

  deinit { table.deallocate() }

  /// The bytes of each track's segments, and the track of each language.
  ///
  /// - Parameter isMultilingual: whether the manifests have several languages. A title that lacks one then plays its default
  ///   track; otherwise every language is a copy of that track.
  private static func audioTracks(of media: SegmentPattern, _ settings: AudioSettings, isMultilingual: Bool) -> (
    tracks: [[Int64]], numbers: [Int]
  ) {
    let constant = settings.bitsPerSecond.map { rate in
      [Int64](repeating: Int64(nearest: Double(rate) * media.segmentDuration.seconds / 8), count: media.patternLength)
    }
    guard isMultilingual, !settings.languages.isEmpty, let audio = media.separateAudio else {
      let numbers = Array(settings.languageShares.indices)
      return (numbers.map { _ in constant ?? media.audioBytes }, numbers)
    }
    var tracks: [SeparateAudio.Track] = []
    let numbers = settings.languages.map { language in
      let track = audio.byLanguage[language.name] ?? audio.standard
      if let known = tracks.firstIndex(of: track) { return known }
      tracks.append(track)
      return tracks.count - 1
    }
    return (tracks.map { constant ?? $0.bytes }, numbers)
  }

  private static func pictures(of media: SegmentPattern, heights: [Int]) -> [PictureSize] {
    guard !heights.isEmpty else { return media.pictures }
    return zip(media.pictures, heights).map { size, height in
      let shape = size.height > 0 ? Double(size.width) / Double(size.height) : 16 / 9
      return PictureSize(width: Int((Double(height) * shape).rounded()), height: height)
    }
  }
}

extension CatalogSettings {
  var allCodecs: [CodecSettings] { codecs.isEmpty ? [CodecSettings()] : codecs }
}

extension AudioSettings {
  /// They add up to 1; without languages there is one.
  var languageShares: [Double] {
    let total = languages.reduce(0) { $0 + $1.share }
    return languages.isEmpty ? [1] : languages.map { $0.share / total }
  }
}
