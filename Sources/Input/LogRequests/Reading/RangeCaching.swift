/// Whether the cache that wrote a log stores byte ranges, slices or whole files.
///
/// The evidence is its answer to new ranges: bytes that nobody has requested, of a file that it has just fetched.
/// If some hit and some miss, the reading that predicts the most answers is taken.
package struct RangeCaching: Sendable {
  /// The first requests of a log that have a range.
  struct Sample {
    fileprivate var requests: [(begin: Int64, object: Int32, bytes: Range<Int64>, answer: LoggedAnswer)] = []

    @inline(__always)
    mutating func note(_ request: LoggedRequest) {
      guard request.rangeStart >= 0, request.status < 400, requests.count < RangeCaching.sampledRequests else { return }
      let bytes = request.rangeStart..<request.rangeStart + request.bytes
      requests.append((request.begin, request.object, bytes, request.cache))
    }
  }

  private typealias Request = (bytes: Range<Int64>, isNew: Bool, answer: LoggedAnswer)

  private static let sampledRequests = 30_000
  /// After a longer pause, in microseconds, a miss may be due to eviction, as by nginx's default of `inactive`.
  private static let longestPause: Int64 = 600_000_000
  /// A cache may store a file only after several requests, so up to this many misses before its first hit do not count.
  private static let admissionMisses = 4
  /// The slices that are tried, in KiB; of those that fit equally well, the first is taken.
  private static let usualSlices: [Int64] = [1_024, 2_048, 512, 4_096, 5_120, 256, 8_192, 10_240, 16_384, 128]

  /// Whether each range is an object of the cache.
  package let keepsRangesApart: Bool
  /// The size of the slices, if the answers show that the cache stores some.
  package let sliceBytes: Int64?
  /// The share of the new ranges that hit; `nil` if none has a cache status.
  package let hitShare: Double?
  /// Whether new ranges miss more often than the repeated ones, which miss only after an eviction.
  package let missesNewRanges: Bool
  package let isSliced: Bool
  package let lacksFileSizes: Bool

  /// `nil` if all ranges begin at byte 0.
  ///
  /// - Parameter isSliced: whether the user has said that the cache stores slices.
  init?(_ sample: Sample, objects: LoggedObjects, isCloudFront: Bool, isSliced: Bool) {
    guard sample.requests.contains(where: { $0.bytes.lowerBound > 0 }) else { return nil }
    let files = isSliced ? [] : Self.files(of: sample, objects: objects)
    func missShare(ofNew isNew: Bool) -> Double? {
      let answers = files.joined().filter { $0.isNew == isNew && $0.answer != .unknown }
      return answers.isEmpty ? nil : Double(answers.count { $0.answer == .miss }) / Double(answers.count)
    }
    let missed = missShare(ofNew: true)
    // 1 stands for ranges, and the largest size for whole files.
    var unit: Int64 = (missed.map { $0 > 0 } ?? (isCloudFront && !isSliced)) ? 1 : .max
    if let missed, missed > 0, missed < 1, !isCloudFront {
      let units = [1, .max] + Self.usualSlices.map { $0 << 10 }
      unit = units.map { ($0, Self.wrongAnswers(in: files, unit: $0)) }.min { $0.1 < $1.1 }?.0 ?? unit
    }
    (keepsRangesApart, sliceBytes) = (unit == 1, unit == 1 || unit == .max ? nil : unit)
    (hitShare, missesNewRanges) = (missed.map { 1 - $0 }, missed ?? 0 > missShare(ofNew: false) ?? 0)
    self.isSliced = isSliced
    lacksFileSizes = objects.rangesAreObjects && !objects.fileBytes.contains { $0 > 0 }
  }

  /// The requests for each file in order; those that are no evidence have no answer.
  private static func files(of sample: Sample, objects: LoggedObjects) -> [[Request]] {
    var states: [UInt64: (number: Int, requested: RangeSet<Int64>, lastBegin: Int64, isFetched: Bool)] = [:]
    var files: [[Request]] = []
    // The files that hit before they missed; only their misses are evidence, because any part may have been stored earlier.
    var storedEarlier: Set<Int> = []
    for request in sample.requests.sorted(by: { $0.begin < $1.begin }) where !request.bytes.isEmpty {
      let key = objects.fileKey(of: Int(request.object))
      var file = states.removeValue(forKey: key) ?? (files.count, RangeSet(), 0, false)
      if file.number == files.count { files.append([]) }
      // Logged headers make a range reach into the next one, so its middle decides.
      let isNew = !file.requested.contains(request.bytes.lowerBound + Int64(request.bytes.count / 2))
      if !file.isFetched, request.answer == .hit { storedEarlier.insert(file.number) }
      let isKnown = file.isFetched || request.answer == .miss && storedEarlier.contains(file.number)
      let isEvidence = isKnown && request.begin - file.lastBegin <= longestPause
      files[file.number].append((request.bytes, isNew, isEvidence ? request.answer : .unknown))
      file.requested.insert(contentsOf: request.bytes)
      (file.lastBegin, file.isFetched) = (request.begin, file.isFetched || request.answer == .miss)
      states[key] = file
    }
    // A file that never hits may have had fewer requests than any other needed to be stored.
    let delays = files.map { $0.filter { $0.isNew && $0.answer != .unknown }.firstIndex { $0.answer == .hit } }
    let shortest = delays.compactMap(\.self).min()
    for (file, delay) in delays.enumerated() where !storedEarlier.contains(file) {
      guard let delay = delay ?? shortest, delay <= admissionMisses else { continue }
      let early = files[file].indices.filter { files[file][$0].isNew && files[file][$0].answer == .miss }.prefix(delay)
      for request in early { files[file][request].answer = .unknown }
    }
    return files
  }

  /// The new ranges that a cache of slices would answer otherwise; nginx logs the status of a response's first slice.
  private static func wrongAnswers(in files: [[Request]], unit: Int64) -> Int {
    files.reduce(0) { sum, requests in
      var stored = RangeSet<Int64>()
      return sum
        + requests.count { bytes, isNew, answer in
          let isStored = unit > 1 && stored.contains(bytes.lowerBound / unit)
          let last = max(bytes.lowerBound, bytes.upperBound - ContentVersions.headerBytes)
          stored.insert(contentsOf: bytes.lowerBound / unit..<last / unit + 1)
          return isNew && answer == (isStored ? .miss : .hit)
        }
    }
  }
}
