import Foundation
import SimEngine

/// The access log of a warm LRU cache, for a service that is drawn from a seed.
struct WarmCacheLog {
  let days: Int
  let bufferS: Double
  let diskBytes: Int
  let segmentS: Double
  let description: String
  /// The viewings that were sent media in the time of the log; a pre-roll is one of its own.
  private(set) var viewings: Set<[Int]> = []
  private let traits: Set<Trait>
  private(set) var text = ""
  private(set) var bytes = 0.0
  private(set) var hitBytes = 0.0

  /// The mean size of a segment of the top rung.
  static let segmentBytes = 1_500_000.0
  private static let firstAdFile = 100_000

  private enum Trait: CaseIterable {
    case wholeSeconds, notModified, heads, aborts, preRolls, rateFolders
  }

  private enum Answer {
    case whole, aborted, notModified, head
  }

  private struct Request {
    var time: Double
    var session: Int
    /// Twice the title, plus 1 for DASH.
    let file: Int
    let segment: Int
    var isLowRung = false
    var answer = Answer.whole

    var object: Int { file * 1_000 + segment }
    var bytes: Int { (1_200_000 + (file * 71 + segment * 137) % 300 * 2_000) / (isLowRung ? 2 : 1) }
    var sent: Int { answer == .whole ? bytes : answer == .aborted ? bytes / 100 * (5 + session % 90) : 0 }
  }

  /// - Parameter hasTraits: whether it may have whole seconds, responses without a body, pre-rolls and the like.
  init(seed: UInt64, hasTraits: Bool) {
    var stream = RandomStream(StreamKey(seed: seed, replication: 0, entity: "test", purpose: "draw"))
    days = [1, 1, 2, 3, 5, 7, 9, 14][stream.below(8)]
    bufferS = Double(5 + stream.below(56))
    let hasFilms = stream.chance(0.5)
    let dashShare = [0, 0.5, 1][stream.below(3)]
    segmentS = hasFilms ? 6 : 4
    var details = RandomStream(StreamKey(seed: seed, replication: 0, entity: "test", purpose: "traits"))
    let drawn = Trait.allCases.filter { _ in hasTraits && details.chance(0.5) }
    traits = Set(drawn)
    let sessions = hasFilms ? 1_200 : 3_000
    let titles = sessions / [3, 8, 20][stream.below(3)]
    let lengths = (0..<titles).map { _ in hasFilms ? 150 + stream.below(150) : 15 + stream.below(30) }
    let exponent = stream.uniform(from: 0.7, to: 1.1)
    let popularity = AliasTable(weights: (0..<titles).map { pow(Double($0 + 3), -exponent) })
    diskBytes = Int(Double(lengths.reduce(0, +)) * 1.5 * stream.uniform(from: 0.05, to: 0.3)) * 1_000_000
    description =
      "seed \(seed): \(days) d, \(titles) \(hasFilms ? "films" : "clips"), DASH \(dashShare), buffer \(bufferS) s"
      + drawn.map { ", \($0)" }.joined()
    let lengthS = Double(days) * 86_400
    var requests: [Request] = []
    // The first third of the sessions warms the cache.
    for session in 0..<sessions * 3 / 2 {
      let title = popularity.sample(&stream)
      let file = 2 * title + (stream.chance(dashShare) ? 1 : 0)
      let start = stream.uniform(from: -lengthS / 2, to: lengthS)
      let watchS = segmentS * Double(lengths[title]) * (stream.chance(0.3) ? 1 : stream.uniform(from: 0.03, to: 0.5))
      let downloadS = traits.contains(.wholeSeconds) ? details.uniform(from: 0.2, to: 1.2) : 0.2
      let leadS = max(bufferS, segmentS)
      let offsets = (0..<lengths[title]).map { [segmentS] in
        max(downloadS * Double($0), segmentS * Double($0 + 1) - leadS)
      }
      var own = offsets.prefix { $0 <= watchS }.enumerated().map { segment, offset in
        Request(time: start + offset, session: session, file: file, segment: segment)
      }
      own[0].isLowRung = traits.contains(.rateFolders)
      func repeating(_ some: ArraySlice<Request>, afterS: Double, as answer: Answer) -> [Request] {
        some.map { request in
          var again = request
          (again.time, again.answer) = (request.time + afterS, answer)
          if answer == .head { again.session += 2 * sessions }
          return again
        }
      }
      if traits.contains(.notModified), details.chance(0.2) {
        requests += repeating(own[...], afterS: 5_000, as: .notModified)
      }
      if traits.contains(.heads), details.chance(0.2) { requests += repeating(own.prefix(1), afterS: 60, as: .head) }
      if traits.contains(.aborts), own.count < lengths[title] { own[own.count - 1].answer = .aborted }
      if traits.contains(.preRolls) {
        let ad = Self.firstAdFile + 2 * details.below(4)
        for segment in 0..<4 {
          own.append(
            Request(time: start - 4 * segmentS + offsets[segment], session: session, file: ad, segment: segment))
        }
      }
      requests += own
    }
    serve(requests.filter { $0.time < lengthS }.sorted { $0.time < $1.time })
  }

  private mutating func serve(_ requests: [Request]) {
    var lastUses: [Int: Int] = [:]
    var oldest = 0
    var used = 0
    for (number, request) in requests.enumerated() {
      let isHit = lastUses.updateValue(number, forKey: request.object) != nil
      if !isHit { used += request.bytes }
      while used > diskBytes {
        if lastUses[requests[oldest].object] == oldest {
          lastUses[requests[oldest].object] = nil
          used -= requests[oldest].bytes
        }
        oldest += 1
      }
      guard request.time >= 0 else { continue }
      bytes += Double(request.sent)
      if isHit { hitBytes += Double(request.sent) }
      if request.sent > 0 { viewings.insert([request.session, request.file]) }
      let milliseconds = "\(1_772_409_600_150 + Int(request.time * 1_000))"
      text += milliseconds.dropLast(3) + (traits.contains(.wholeSeconds) ? "" : ".\(milliseconds.suffix(3))")
      text += " 10.0.\(request.session / 250).\(request.session % 250 + 1) "
      text += "\"\(request.answer == .head ? "HEAD" : "GET") \(path(of: request)) HTTP/1.1\" "
      text += "\(request.answer == .notModified ? 304 : 200) \(request.sent) 0.150 \(isHit ? "HIT" : "MISS")\n"
    }
  }

  private func path(of request: Request) -> String {
    let title = request.file / 2
    let rate = Int(8 * Self.segmentBytes / segmentS) / (request.isLowRung ? 2 : 1) + title % 97 * 400
    let folders = traits.contains(.rateFolders) ? "video/t\(title)/index_\(rate)" : "t\(title)/720p"
    if request.file >= Self.firstAdFile { return "/ads/spring/\(folders)/ad_\(request.segment + 1).ts" }
    return request.file.isMultiple(of: 2)
      ? "/hls/\(folders)/seg-\(request.segment + 1).ts"
      : "/dash/\(folders)/seg-\(request.segment * Int(segmentS) * 90_000).m4s"
  }
}
