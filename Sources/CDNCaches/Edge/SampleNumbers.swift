/// Numbers the sampled segments of a catalog consecutively, so that a cache can keep a bitmap of them.
package struct SampleNumbers: Sendable {
  /// For each title, the samples of one file of each earlier title; a last entry has those of all titles.
  private let starts: [UInt32]
  private let files: Int

  /// `nil` for a catalog with more than 2^32 samples.
  ///
  /// - Parameter segments: the length of each title.
  package init?(segments: [Int], filesPerTitle: Int, sampleRate: Int) {
    // A sampled file also has a probe, which is its number 0.
    let counts = segments.map { sampleRate > 1 ? ($0 - 1) / sampleRate + 2 : $0 }
    guard counts.reduce(0, +) * filesPerTitle <= UInt32.max else { return nil }
    starts = counts.reduce(into: [0]) { $0.append($0[$0.count - 1] + UInt32($1)) }
    files = filesPerTitle
  }

  /// Numbers nothing.
  package init() { (starts, files) = ([0], 0) }

  var count: Int { Int(starts[starts.count - 1]) * files }

  /// Gives requests their numbers.
  package func assign(to requests: inout [NumberedRequest], sampleRate: Int) {
    requests.withUnsafeMutableBufferPointer { requests in
      for index in requests.indices {
        let dense = EdgeCache.dense(requests[index].key, sampleRate: Int64(sampleRate))
        requests[index].numberInFile = UInt32(dense.segment)
        requests[index].number = number(of: dense).map { UInt32($0) } ?? NumberedRequest.unnumbered
      }
    }
  }

  /// The number of a key as `EdgeCache.dense` returns it; `nil` if it lies outside the catalog.
  @inline(__always)
  func number(of key: SegmentKey) -> Int? {
    guard key.title + 1 < starts.count, key.representation < files else { return nil }
    let (start, sample) = (Int(starts[key.title]), Int(key.rawValue & 0xFF_FFFF))
    let samples = Int(starts[key.title + 1]) - start
    return sample < samples ? start * files + key.representation * samples + sample : nil
  }
}
