import PlayerModel
package import Scenarios
import SimEngine

/// The media that one or many titles are made of: a packaged ladder, with the rates, codecs and audio of a scenario.
package final class Encode: Sendable {
  nonisolated(unsafe) let table: SizeTable
  let ladder: QualityLadder
  /// The mean rate of each video rendition, and the one that players see, in bit/s at complexity 1.
  package let meanRates: [Double]
  package let nominalRates: [Double]
  /// The declared averages, which some players see instead; empty if there are none.
  let averageRates: [Double]
  let pictures: [PictureSize]
  let packaging: CMCD.Format
  /// The rendition that an HLS master playlist lists first.
  let firstVariant: Int?
  let sizeSequence: SizeSequence
  /// The video renditions of one codec.
  var renditionCount: Int { meanRates.count }
  /// Those renditions, and the ones that `catalog.max_rate` drops.
  let packagedRenditionCount: Int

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
    let isMultilingual = patterns.areMultilingual
    let columns = patterns.reduce(0) { max($0, $1.keptRungs(in: settings)) }
    // Primes above every automatic sampling rate; one encode alone needs hours of scenes.
    let sceneRows = patterns.count <= 16 ? 4_093 : 1_009
    return patterns.enumerated().map { number, pattern in
      let scenes =
        settings.hasScenes && pattern.isShortSample
        ? SceneModel(count: sceneRows, segment: pattern.segmentDuration, encode: number) : nil
      return Encode(pattern, settings, columns: columns, scenes: scenes, isMultilingual: isMultilingual, isLive: false)
    } + [Encode(media, settings, columns: columns, scenes: nil, isMultilingual: isMultilingual, isLive: true)]
  }

  /// - Parameter columns: the renditions of the catalog's longest ladder.
  private init(
    _ media: SegmentPattern, _ settings: CatalogSettings, columns: Int, scenes: SceneModel?, isMultilingual: Bool,
    isLive: Bool
  ) {
    let seconds = media.segmentDuration.seconds
    let rungs = settings.rungsBitsPerSecond
    let ownRates = media.meanRates
    let kept = media.keptRungs(in: settings)
    func adjusted(_ rates: [Double]) -> [Double] { rates.prefix(kept).map { $0 * settings.rateFactor } }
    let means = media.meanRates(in: settings)
    let pictures = Array(Self.pictures(of: media, heights: settings.heights).prefix(kept))
    meanRates = means
    nominalRates = adjusted(media.nominalRates(rungs: rungs))
    averageRates = adjusted(media.averageRates(rungs: rungs))
    packagedRenditionCount = ownRates.count
    self.pictures = pictures
    packaging = media.packaging
    firstVariant = media.firstVariant.map { min($0, kept - 1) }
    sizeSequence = SizeSequence(media, hasScenes: scenes != nil)

    let (tracks, numbers) = Self.audioTracks(of: media, settings.audio, isMultilingual: isMultilingual)
    let shares = tracks.indices.map { track in
      zip(numbers, settings.audio.languageShares).reduce(0.0) { $0 + ($1.0 == track ? $1.1 : 0) }
    }
    let isSeparate = media.separateAudio != nil || settings.audio.bitsPerSecond != nil
    let isMuxed = isLive || !isSeparate
    let audioBytes = zip(tracks, shares).reduce(0.0) { $0 + Double($1.0.bytes.reduce(0, +)) * $1.1 }
    let audioKbps = audioBytes * 8e-3 / media.length.seconds
    trackOfLanguage = isMuxed ? [] : numbers
    trackShares = isMuxed ? [] : shares
    audioBitsPerSecond = audioKbps * 1_000
    audioPerVideo =
      settings.audio.segmentNs.map { seconds * 1e9 / Double($0) } ?? media.separateAudio?.segmentsPerVideo ?? 1
    // The rate of a track within the video is not known, so it is taken to sound like the others.
    let trackInVideo = tracks.firstIndex(where: \.isMuxed)
    let knownShare = 1 - (trackInVideo.map { shares[$0] } ?? 0)
    audioScore = audioKbps > 0 ? P1203Curves.audio(.aaclc, kbps: audioKbps / knownShare) : Self.scoreWithoutAudio

    // Other codecs look the same: `codecs` gives the bit rates at which they do.
    let scores = means.indices.map { rung -> Double in
      let quality = PictureScore.quality(
        kbps: (rungs.isEmpty ? ownRates[rung] : Double(rungs[rung])) / 1_000,
        pixels: pictures[rung].height > 0 ? pictures[rung].megapixels * 1e6 : nil,
        stated: rungs.isEmpty ? nil : settings.rungs[rung].quality, rateFactor: settings.rateFactor)
      return PictureScore.opinion(quality: quality)
    }
    let ratesIncludeAudio = !isSeparate || media.packaging == .hls && rungs.isEmpty
    ladder = QualityLadder(
      bitratesKbps: nominalRates.map { $0 / 1_000 }, averagesKbps: averageRates.map { $0 / 1_000 },
      audioKbps: ratesIncludeAudio ? 0 : audioKbps, scores: scores,
      segmentDuration: media.segmentDuration)
    let factors = sizeSequence == .generated ? scenes?.factors : nil
    let reordered = sizeSequence == .reordered ? scenes?.sequence(ofSizes: media.videoBytes[ownRates.count - 1]) : nil
    let sequence = reordered ?? Array(0..<(factors?.count ?? media.patternLength))
    let bytes = means.indices.map { rung -> [Double] in
      if let factors { return factors.map { $0 * means[rung] * seconds / 8 } }
      return sequence.map { Double(media.videoBytes[rung][$0]) * (means[rung] / ownRates[rung]) }
    }
    let groups = AudioGroups(media, settings.audio)
    let columnRungs: [Int] = (0..<columns).map { min($0, bytes.count - 1) }
    let video: [[Double]] = settings.allCodecs.flatMap { codec in
      columnRungs.map { rung -> [Double] in
        bytes[rung].map { (size: Double) in groups.bits(ofVideo: size * codec.rate * 8, rung: rung) }
      }
    }
    let audio = tracks.map { track in
      let least: Int64 = isMuxed || track.isMuxed ? 0 : 1
      return sequence.map {
        max(Double(least), Double(track.bytes[$0 % track.bytes.count]) * groups.sharedPart) * 8
      }
    }
    table = SizeTable(ladder: ladder.view(), video: video, audio: audio, isMuxed: isMuxed, trackInVideo: trackInVideo)
  }

  deinit { table.deallocate() }

  /// The tracks, and the number of the track of each language.
  ///
  /// - Parameter isMultilingual: whether the manifests have several languages. A title that lacks one then plays its default
  ///   track; otherwise that language is a copy of the track.
  private static func audioTracks(of media: SegmentPattern, _ settings: AudioSettings, isMultilingual: Bool) -> (
    tracks: [SeparateAudio.Track], numbers: [Int]
  ) {
    let audio = media.separateAudio
    let standard = audio?.standard ?? SeparateAudio.Track(id: "", bytes: media.audioBytes)
    let sharesDefault = audio != nil && isMultilingual || standard.isMuxed
    var tracks: [SeparateAudio.Track] = []
    let numbers = (settings.languages.isEmpty ? [""] : settings.languages.map(\.name)).map { language in
      let copy = SeparateAudio.Track(id: "copy for \(language)", bytes: standard.bytes)
      let track = audio?.byLanguage[language] ?? (sharesDefault ? standard : copy)
      if let known = tracks.firstIndex(of: track) { return known }
      tracks.append(track)
      return tracks.count - 1
    }
    guard let rate = settings.bitsPerSecond else { return (tracks, numbers) }
    let size = Int64(nearest: Double(rate) * media.segmentDuration.seconds / 8)
    let constant = [Int64](repeating: size, count: media.patternLength)
    return (tracks.map { SeparateAudio.Track(id: $0.id, bytes: constant) }, numbers)
  }

  private static func pictures(of media: SegmentPattern, heights: [Int]) -> [PictureSize] {
    guard !heights.isEmpty else { return media.pictures }
    return zip(media.pictures, heights).map { size, height in
      let shape = size.height > 0 ? Double(size.width) / Double(size.height) : 16 / 9
      return PictureSize(width: Int((Double(height) * shape).rounded()), height: height)
    }
  }
}

extension SegmentPattern {
  /// The number of its rungs that a catalog uses.
  package func keptRungs(in settings: CatalogSettings) -> Int {
    settings.keptRungs(of: nominalRates(rungs: settings.rungsBitsPerSecond))
  }

  /// The mean bit rates of those rungs in the catalog.
  package func meanRates(in settings: CatalogSettings) -> [Double] {
    let rates = settings.rungs.isEmpty ? meanRates : settings.rungsBitsPerSecond.map { Double($0) }
    return rates.prefix(keptRungs(in: settings)).map { $0 * settings.rateFactor }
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
