package import AccessLogs
import Scenarios
import TextFormats

/// The separate audio of a log: its rate, the length of its segments, and its languages.
package struct FittedAudio: Sendable {
  package let bitsPerSecond: Double
  /// The length of its segments relative to those of the video.
  package let relativeLength: Double
  /// The most requested first.
  package private(set) var languages: [(name: String, share: Double)] = []
  /// The language of each title and rendition.
  private var numbers: [SIMD2<Int32>: Int] = [:]
  package let segmentS: Double
  /// By title: whether it has no audio requests.
  private let isMuxed: [Bool]

  /// `nil` if audio is no separate request.
  ///
  /// - Parameter videoS: the usual length of a video segment.
  init?(_ log: ViewingLog.Content, _ found: ViewingSessions, videoS: Double) {
    let measured = videoS / (found.audioPerVideo ?? 1)
    let usual = (measured * 2).rounded() / 2
    // Encoders mostly cut at whole or half seconds.
    segmentS =
      found.audioPerVideo != nil && abs(usual - measured) < 0.03 * measured ? usual : min(600, max(0.1, measured))
    relativeLength = segmentS / videoS
    var requests: [Int32: Double] = [:]
    var tracks = [Set<Int32>](repeating: [], count: log.addresses.titles.count)
    var bits = 0.0
    var seconds = 0.0
    for request in log.requests where log.objects.bytes[Int(request.object)] > 0 {
      let entry = log.addresses.entries[Int(request.object)]
      guard entry.kind == .audio, entry.title >= 0, entry.segment >= 0 else { continue }
      requests[entry.rendition, default: 0] += 1
      tracks[Int(entry.title)].insert(entry.rendition)
      bits += Double(log.objects.bytes[Int(request.object)]) * 8
      seconds += found.segmentSeconds[Int(entry.title)] * relativeLength
    }
    guard seconds > 0 else { return nil }
    bitsPerSecond = min(6_144_000, max(1e3, bits / seconds))
    isMuxed = tracks.map(\.isEmpty)
    findLanguages(tracks, requests: requests, names: log.addresses.renditions)
  }

  /// Where each title names its tracks differently, their ranks within the title are the languages.
  private mutating func findLanguages(_ tracks: [Set<Int32>], requests: [Int32: Double], names: [String]) {
    func ranked(_ renditions: some Sequence<Int32>) -> [Int32] {
      renditions.sortedOutOfLine { (requests[$1] ?? 0, $0) < (requests[$0] ?? 0, $1) }
    }
    let all = ranked(requests.keys)
    let most = tracks.map(\.count).max() ?? 1
    let areNamedAlike = all.count == most
    languages = (0..<min(most, AudioSettings.mostLanguages)).map { number in
      (areNamedAlike && all[number] >= 0 ? names[Int(all[number])] : "track \(number + 1)", 0)
    }
    var left = requests
    let total = all.reduce(0) { $0 + (requests[$1] ?? 0) }
    for (title, own) in tracks.enumerated() {
      for (rank, rendition) in (areNamedAlike ? all : ranked(own)).enumerated() {
        let language = min(rank, languages.count - 1)
        numbers[SIMD2(Int32(title), rendition)] = language
        languages[language].share += (left.removeValue(forKey: rendition) ?? 0) / total
      }
    }
  }

  /// The audio within the video segments of a title; a scenario requests it separately for all titles.
  func muxedBitsPerSecond(ofTitle title: Int) -> Double { isMuxed[title] ? bitsPerSecond : 0 }

  package func language(of entry: MediaAddresses.Entry) -> Int? { numbers[SIMD2(entry.title, entry.rendition)] }
}
