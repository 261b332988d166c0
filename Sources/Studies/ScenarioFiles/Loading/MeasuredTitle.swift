import MediaFormats
import Platform
import PlayerModel
import Reporting
import Scenarios
import SimEngine
import TextFormats

/// The segment sizes of one manifest or title file.
struct MeasuredTitle: Sendable {
  let path: String
  let pattern: SegmentPattern
  /// What was left out or assumed.
  let notes: [String]
  /// Whether the sizes are those of media files, and not derived from bit rates.
  let hasRealSizes: Bool
  /// A hash of the sizes, because the checksum of a media file covers only its ends.
  let sizesSHA256: String

  init(path: String, pattern: SegmentPattern, notes: [String] = [], hasRealSizes: Bool = false) {
    self.path = path
    self.pattern = pattern
    self.notes = notes
    self.hasRealSizes = hasRealSizes
    let dubs = pattern.separateAudio?.byLanguage.sorted { $0.key < $1.key }.map(\.value.bytes) ?? []
    var hash = SHA256()
    hash.update("\(pattern.segmentDuration.nanoseconds) \(pattern.patternLength)".utf8)
    for sizes in pattern.videoBytes + [pattern.audioBytes] + dubs { hash.update(sizes.withUnsafeBytes { [UInt8]($0) }) }
    hash.update(pattern.variantAudioRates.withUnsafeBytes { [UInt8]($0) })
    sizesSHA256 = hash.hexadecimal()
  }

  /// - Parameter isWholeTitle: whether every segment is kept, and not only a pattern to repeat.
  init(reading path: String, audio: AudioSettings, isWholeTitle: Bool) throws {
    let text = try Presentation.text(ofManifest: path)
    guard Presentation.isManifest(head: text) else {
      self.init(path: path, pattern: try SegmentPattern(title: PlayTitle(text: text, path: path)))
      return
    }
    let ladder = try MediaLadder(
      text: text, manifest: path, audio: AudioPreference(channels: audio.channels),
      languages: audio.languages.map(\.name))
    let own = [ladder.isMeasured ? nil : ladder.sizeNote, P1203Session.codecNote(for: ladder)].compactMap(\.self)
    self.init(
      path: path,
      pattern: try SegmentPattern(ladder: ladder, source: path, keepsOrder: true, isWholeTitle: isWholeTitle),
      notes: own + ladder.notes,
      hasRealSizes: ladder.video.allSatisfy { $0.segments.allSatisfy { $0.source != .bandwidth } })
  }

  var rungCount: Int { pattern.videoBytes.count }

  var hasHeights: Bool { pattern.pictures.allSatisfy { $0.height > 0 } }
}
