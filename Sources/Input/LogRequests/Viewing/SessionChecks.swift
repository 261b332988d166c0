internal import TextFormats

/// Tests the sessions of a whole log for signs that viewers were merged, split or logged twice.
package struct SessionChecks {
  package let sessions: Int
  package let segments: Int
  /// Sessions that go back and forth between two positions, or fetch everything twice.
  package let interleaved: Int
  /// Sessions that return to the title's first segment.
  package let restarted: Int
  package let jumps: Int
  /// Sessions that begin where another has just ended, beyond those that do so by chance.
  package let continuations: Int
  /// Segments that a client got twice at the same moment.
  package let duplicates: Int
  /// Whether over two thirds of the viewing time are in sessions at another pace than their segments' length.
  package let isOffPace: Bool

  /// Counts the signs.
  package init(_ log: ViewingLog.Content, _ found: ViewingSessions) {
    let all = found.sessions
    sessions = all.count
    segments = all.reduce(0) { $0 + $1.fetchedSegments }
    jumps = all.reduce(0) { $0 + $1.jumps.count }
    interleaved = all.count { session in
      let returns = zip(session.jumps, session.jumps.dropFirst()).count { (0...1).contains($1.to - $0.from) }
      return returns >= 4 || session.segmentsByRendition.reduce(0, +) > session.fetchedSegments * 3 / 2 + 8
    }
    restarted = all.count { $0.jumps.contains { $0.to <= 1 && $0.from > 5 } }
    // On a live stream sessions begin where others end all the time; three standard deviations are allowed for.
    let chance = Double(Self.continuations(found, behind: 4))
    continuations = max(0, Self.continuations(found, behind: 1) - Int(chance + 3 * (2 * chance).squareRoot()))
    duplicates = Self.duplicates(log)
    let paces = all.filter { $0.intervals.count > 5 }.map { (SessionPace($0), found.segmentSeconds[$0.title]) }
    let balance: Double = paces.reduce(0) { $0 + $1.0.spanS * ($1.0.keeps(to: $1.1) ? 2 : -1) }
    isOffPace = paces.count >= 10 && balance < 0 && !log.requests.contains { $0.segmentMilliseconds > 0 }
  }

  /// Sessions that begin so many segments behind the end of another, and about as much later.
  private static func continuations(_ found: ViewingSessions, behind distance: Int32) -> Int {
    func key(_ title: Int, _ segment: Int32) -> Int { title << 32 | Int(segment) }
    var ends: [Int: [Int64]] = [:]
    for session in found.sessions.sortedOutOfLine(by: { $0.lastNewSegment < $1.lastNewSegment }) {
      ends[key(session.title, session.lastSegment), default: []].append(session.lastNewSegment)
    }
    return found.sessions.count { session in
      guard session.firstSegment > distance, let times = ends[key(session.title, session.firstSegment - distance)]
      else {
        return false
      }
      let length = Int64(found.segmentSeconds[session.title] * 1e6)
      let earliest = session.begin - Int64(distance + 1) * length
      var (low, high) = (0, times.count)
      while low < high {
        let middle = (low + high) / 2
        if times[middle] < earliest { low = middle + 1 } else { high = middle }
      }
      return low < times.count && times[low] <= earliest + 2 * length
    }
  }

  private static func duplicates(_ log: ViewingLog.Content) -> Int {
    var last: [SIMD2<Int32>] = []
    var count = 0
    for (index, request) in log.requests.enumerated() where request.isViewer && request.session < 0 {
      let (client, object) = (Int(request.client), Int(request.object))
      guard log.addresses.entries[object].kind == .video, request.bytes * 10 >= log.objects.bytes[object] * 9 else {
        continue
      }
      while last.count <= client { last.append(SIMD2(repeating: -1)) }
      for slot in 0..<2 where last[client][slot] >= 0 {
        let before = log.requests[Int(last[client][slot])]
        if before.object == request.object && request.begin - before.begin <= 1_000_002 { count += 1 }
      }
      last[client] = SIMD2(Int32(clamping: index), last[client][0])
    }
    return count
  }
}
