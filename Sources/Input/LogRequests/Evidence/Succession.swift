/// How well some labels of requests stand for viewers, who request one segment after another at the pace of playback.
package struct Succession {
  /// Requests that follow from an earlier one of the same label.
  package private(set) var continuing = 0
  package private(set) var requests = 0
  /// Different labels.
  package private(set) var labels = 0
  /// Continuing requests, each with the latest one of its label if that is at the same position.
  package private(set) var pairs: [(request: Int32, before: Int32)] = []

  /// The longest time between two segments during playback, in microseconds.
  private static let longestInterval: Int64 = 60_000_000

  /// Lower is better: the requests that continue nothing, of which the first of a label counts half.
  ///
  /// So labels that tell more viewers apart win, unless they also cut viewings in pieces.
  package var cost: Double { Double(requests - continuing) - Double(labels) / 2 }

  package var share: Double { requests > 0 ? Double(continuing) / Double(requests) : 0 }

  /// The pairs whose requests have different values.
  package func changes(of values: [UInt64]) -> Int { pairs.count { values[Int($0.request)] != values[Int($0.before)] } }

  package init(_ sample: SampledSegments, labels hashes: [UInt64]) {
    let all = sample.requests
    // A player reads up to three tracks at a time: video, audio and text. The latest request comes first.
    var recent: [SIMD3<Int32>] = []
    for (index, label) in NameTable.numbers(of: hashes).enumerated() {
      if label == recent.count { recent.append(SIMD3(repeating: -1)) }
      if all[index].number < 0 { continue }
      let (begin, track, number, rank) = (all[index].begin, all[index].track, all[index].number, all[index].rank)
      let earlier = recent[label]
      var (continues, repeats, replaced) = (false, false, 2)
      for slot in 0..<3 where earlier[slot] >= 0 {
        let other = Int(earlier[slot])
        if all[other].track == track { replaced = slot }
        if begin - all[other].begin > Self.longestInterval { continue }
        if all[other].track == track {
          (continues, repeats) = (continues || rank == all[other].rank + 1, rank == all[other].rank)
        } else if (0...1).contains(number - all[other].number) {
          continues = true
        }
      }
      requests += 1
      if continues && !repeats {
        continuing += 1
        let latest = Int(earlier[0])
        if all[latest].track == track || abs(number - all[latest].number) <= 1 {
          pairs.append((Int32(index), earlier[0]))
        }
      }
      recent[label] = SIMD3(
        Int32(index), replaced == 0 ? earlier[1] : earlier[0], replaced == 2 ? earlier[1] : earlier[2])
    }
    labels = recent.count
  }
}
