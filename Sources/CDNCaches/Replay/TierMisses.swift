internal import TextFormats

/// The requests that one tier of caches passes on to the next, by their indices in the whole trace.
package struct TierMisses {
  package private(set) var indices: [Int32] = []
  private var passedRanges: Set<Int> = []

  package init() {}

  /// Adds what a cache missed of its `part` of the requests.
  package mutating func add(_ recorder: MissRecorder?, of part: [Int32]) {
    indices += recorder?.indices.map { part[Int($0)] } ?? []
    passedRanges.formUnion(recorder?.passedRanges.map { Int(part[$0]) } ?? [])
  }

  /// Restores the order of the trace among the misses of several caches.
  package mutating func sort() { indices.sort() }

  /// Turns ranges into requests for whole objects, except those that were passed on.
  package func widenRanges(in trace: inout RequestTrace) {
    trace.parts.removeAll { !passedRanges.contains($0.request) }
  }
}

extension RequestTrace {
  /// Some of the requests as a trace of their own, in their order, the objects numbered anew.
  package func selecting(_ indices: [Int32]) -> RequestTrace {
    var selected = RequestTrace(name: name)
    var numbers = [Int32](repeating: -1, count: objectCount)
    selected.ids.reserveCapacity(indices.count)
    for index in indices {
      let id = Int(ids[Int(index)])
      if numbers[id] < 0 {
        numbers[id] = Int32(selected.keys.count)
        selected.keys.append(keys[id])
        if !videos.isEmpty { selected.videos.append(videos[id]) }
      }
      selected.ids.append(numbers[id])
      selected.bytes.append(bytes[Int(index)])
      selected.copyPart(of: Int(index), from: self)
      if !times.isEmpty { selected.times.append(times[Int(index)]) }
      if Int(index) < warmUpCount { selected.warmUpCount += 1 }
      selected.unsampledBytes += bytes[Int(index)]
    }
    selected.unsampledCount = indices.count
    return selected
  }

  /// The indices of all requests.
  package var requestIndices: [Int32] { Array(0..<Int32(truncatingIfNeeded: count)) }

  /// Spreads requests over caches; each keeps their order.
  package static func parts(_ arriving: [Int32], _ caches: Int, seed: UInt64) -> [[Int32]] {
    if caches == 1 { return [arriving] }
    var parts = [[Int32]](repeating: [], count: caches)
    for index in arriving { parts[Int(XXH64.hash(UInt64(index), seed: seed) % UInt64(caches))].append(index) }
    return parts
  }
}

extension ReplayCounts {
  /// Adds the counts of another run.
  package mutating func add(_ other: ReplayCounts) {
    requests += other.requests
    misses += other.misses
    requestBytes += other.requestBytes
    missBytes += other.missBytes
    admittedBytes += other.admittedBytes
    overheadBytes += other.overheadBytes
    keyZoneUse = .total([keyZoneUse, other.keyZoneUse].compactMap(\.self))
  }
}
