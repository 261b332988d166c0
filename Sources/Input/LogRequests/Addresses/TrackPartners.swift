internal import TextFormats

/// Tells audio from video by the renditions that players request side by side.
///
/// A player reads one video rung and one language at a time. Renditions therefore fall into two sides, with partners only
/// across them, and the side with the smaller segments is the audio.
struct TrackPartners {
  /// How often two renditions were partners; the lower number comes first.
  private typealias Counts = [SIMD2<Int>: Int]

  /// Successive requests of a client for the same position.
  private var samePosition = Counts()
  /// Successive requests that return to another series of numbers, as with segments of different lengths.
  private var interleaved = Counts()
  private var lastOfClient: [Int32: MediaAddresses.Entry] = [:]
  /// By client, title and rendition.
  private var lastSegments: [SIMD3<Int32>: Int32] = [:]
  private var requests: [Int]
  private var bytes: [Double]

  init(renditions: Int) {
    requests = Array(repeating: 0, count: renditions)
    bytes = Array(repeating: 0, count: renditions)
  }

  mutating func note(_ entry: MediaAddresses.Entry, bytes size: Int64, client: Int32) {
    guard entry.kind == .video, entry.rendition >= 0 else { return }
    requests[Int(entry.rendition)] += 1
    bytes[Int(entry.rendition)] += Double(size)
    let previous = lastSegments.updateValue(entry.segment, forKey: SIMD3(client, entry.title, entry.rendition))
    guard let before = lastOfClient.updateValue(entry, forKey: client), before.title == entry.title,
      before.rendition != entry.rendition
    else { return }
    let pair = SIMD2(Int(min(before.rendition, entry.rendition)), Int(max(before.rendition, entry.rendition)))
    if before.segment == entry.segment { samePosition[pair, default: 0] += 1 }
    if previous == entry.segment - 1 { interleaved[pair, default: 0] += 1 }
  }

  /// Empty if audio and video share their segments.
  var audioRenditions: [Int32] { audio(by: samePosition) ?? audio(by: interleaved) ?? [] }

  private func audio(by counts: Counts) -> [Int32]? {
    let pairs = counts.sortedOutOfLine { ($1.value, $0.key.x, $0.key.y) < ($0.value, $1.key.x, $1.key.y) }
    let total = pairs.reduce(0) { $0 + $1.value }
    guard total * 4 >= requests.reduce(0, +) else { return nil }
    let sides = sides(of: pairs.map(\.key))
    var partners = requests.map { _ in 0 }
    for (pair, count) in pairs where sides[pair.x] != sides[pair.y] {
      partners[pair.x] += count
      partners[pair.y] += count
    }
    // Viewers who share an address interleave all rungs with each other.
    guard Double(partners.reduce(0, +) / 2) >= 0.9 * Double(total) else { return nil }
    var sums = [SIMD2<Double>](repeating: .zero, count: 2 * sides.count)
    for (rendition, side) in sides.enumerated() { sums[side] += SIMD2(bytes[rendition], Double(requests[rendition])) }
    let meanBytes = sums.map { $0.x / max(1, $0.y) }
    return sides.indices.filter { meanBytes[sides[$0]] < meanBytes[sides[$0] ^ 1] && partners[$0] * 4 >= requests[$0] }
      .map(Int32.init)
  }

  /// Puts partners on opposite sides, whose numbers differ in the lowest bit; earlier pairs prevail.
  private func sides(of pairs: [SIMD2<Int>]) -> [Int] {
    var sides = requests.indices.map { 2 * $0 }
    var members = requests.indices.map { [$0] }
    for pair in pairs where sides[pair.x] / 2 != sides[pair.y] / 2 {
      let isFirstLarger = members[sides[pair.x] / 2].count >= members[sides[pair.y] / 2].count
      let kept = sides[isFirstLarger ? pair.x : pair.y]
      let moved = sides[isFirstLarger ? pair.y : pair.x]
      for rendition in members[moved / 2] { sides[rendition] = sides[rendition] == moved ? kept ^ 1 : kept }
      members[kept / 2] += members[moved / 2]
    }
    return sides
  }
}
