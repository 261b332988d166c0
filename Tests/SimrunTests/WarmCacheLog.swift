import Foundation
import SimEngine

/// The access log of a warm LRU cache, for a service that is drawn from a seed.
struct WarmCacheLog {
  let days: Int
  let bufferS: Double
  let diskBytes: Int
  let description: String
  private(set) var text = ""
  private(set) var bytes = 0.0
  private(set) var hitBytes = 0.0

  private struct Request {
    let time: Double
    let session: Int
    /// Twice the title, plus 1 for DASH.
    let file: Int
    let segment: Int

    var object: Int { file * 1_000 + segment }
    var bytes: Int { 1_200_000 + (file * 71 + segment * 137) % 300 * 2_000 }
  }

  init(seed: UInt64) {
    var stream = RandomStream(StreamKey(seed: seed, replication: 0, entity: "test", purpose: "draw"))
    days = [1, 1, 2, 3, 5, 7, 9, 14][stream.below(8)]
    bufferS = Double(5 + stream.below(56))
    let hasFilms = stream.chance(0.5)
    let dashShare = [0, 0.5, 1][stream.below(3)]
    let segmentS = hasFilms ? 6.0 : 4
    let sessions = hasFilms ? 1_200 : 3_000
    let titles = sessions / [3, 8, 20][stream.below(3)]
    let lengths = (0..<titles).map { _ in hasFilms ? 150 + stream.below(150) : 15 + stream.below(30) }
    let exponent = stream.uniform(from: 0.7, to: 1.1)
    let popularity = AliasTable(weights: (0..<titles).map { pow(Double($0 + 3), -exponent) })
    diskBytes = Int(Double(lengths.reduce(0, +)) * 1.5 * stream.uniform(from: 0.05, to: 0.3)) * 1_000_000
    description =
      "seed \(seed): \(days) d, \(titles) \(hasFilms ? "films" : "clips"), DASH \(dashShare), buffer \(bufferS) s"
    let lengthS = Double(days) * 86_400
    var requests: [Request] = []
    // The first third of the sessions warms the cache.
    for session in 0..<sessions * 3 / 2 {
      let title = popularity.sample(&stream)
      let file = 2 * title + (stream.chance(dashShare) ? 1 : 0)
      let start = stream.uniform(from: -lengthS / 2, to: lengthS)
      let watchS = segmentS * Double(lengths[title]) * (stream.chance(0.3) ? 1 : stream.uniform(from: 0.03, to: 0.5))
      for segment in 0..<lengths[title] {
        let offset = max(0.2 * Double(segment), segmentS * Double(segment + 1) - max(bufferS, segmentS))
        guard offset <= watchS, start + offset < lengthS else { break }
        requests.append(Request(time: start + offset, session: session, file: file, segment: segment))
      }
    }
    serve(requests.sorted { $0.time < $1.time }, segmentS: segmentS)
  }

  private mutating func serve(_ requests: [Request], segmentS: Double) {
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
      bytes += Double(request.bytes)
      if isHit { hitBytes += Double(request.bytes) }
      let path =
        request.file.isMultiple(of: 2)
        ? "/hls/t\(request.file / 2)/720p/seg-\(request.segment + 1).ts"
        : "/dash/t\(request.file / 2)/720p/seg-\(request.segment * Int(segmentS) * 90_000).m4s"
      let milliseconds = "\(1_772_409_600_150 + Int(request.time * 1_000))"
      text +=
        "\(milliseconds.dropLast(3)).\(milliseconds.suffix(3)) 10.0.\(request.session / 250).\(request.session % 250 + 1) "
      text += "\"GET \(path) HTTP/1.1\" 200 \(request.bytes) 0.150 \(isHit ? "HIT" : "MISS")\n"
    }
  }
}
