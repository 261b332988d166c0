internal import TextFormats

extension ViewingLog.Content {
  /// Turns the parts of low-latency HLS into their segments, and a viewer's requests for them into one request.
  mutating func joinParts() {
    guard !addresses.parts.isEmpty else { return }
    let entries = addresses.entries
    func key(_ object: Int) -> SIMD3<Int32> {
      SIMD3(entries[object].title, entries[object].rendition, entries[object].segment)
    }
    let segments = Dictionary(grouping: addresses.parts.filter { entries[$0].segment >= 0 }, by: key).values
      .sortedOutOfLine {
        $0[0] < $1[0]
      }
    let usual = Dictionary(grouping: segments) { entries[$0[0]].title }.mapValues {
      $0.map(\.count).sortedOutOfLine()[$0.count / 2]
    }
    var owners = [Int32](repeating: -1, count: entries.count)
    // determinism: the segments are sorted.
    for parts in segments {
      // Nobody may have requested some parts.
      let count = max(parts.count, usual[entries[parts[0]].title] ?? 0)
      objects.setBytes(parts.reduce(0) { $0 + objects.bytes[$1] } / Int64(parts.count) * Int64(count), of: parts[0])
      for part in parts.dropFirst() { objects.setBytes(0, of: part) }
      for part in parts { owners[part] = Int32(parts[0]) }
    }
    // By client, title and rendition: the joined request, and its last part.
    var open: [SIMD3<Int32>: (index: Int, part: Int32)] = [:]
    var joined: [ViewingLog.Request] = []
    for var request in requests {
      let (part, entry) = (request.object, entries[Int(request.object)])
      if owners[Int(part)] >= 0 {
        // A part is sent as it is produced, so its duration says nothing about the line.
        (request.object, request.duration) = (owners[Int(part)], -1)
        request.isWhole = false
        let track = SIMD3(request.client, entry.title, entry.rendition)
        if let last = open[track], joined[last.index].object == request.object, last.part != part {
          joined[last.index].bytes += request.bytes
          open[track] = (last.index, part)
          continue
        }
        open[track] = (joined.count, part)
      }
      joined.append(request)
    }
    requests = joined
  }
}
