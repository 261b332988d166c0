internal import TextFormats

/// Finds the addresses of a log that are used again for new content, as a live packager does when it restarts.
///
/// After a silence, such an address has another size. An aborted response has another size too, so a size has to be
/// confirmed: by a second response, by changes of the neighbouring segments, or by exceeding a size that is confirmed.
package struct ContentVersions {
  /// The time is in microseconds, and `bytes` is 0 if the response says nothing about the size.
  package typealias Response = (object: Int, begin: Int64, bytes: Int64, answer: LoggedAnswer)

  /// The first request for each version of the addresses that have several, in order, with its size.
  package private(set) var starts: [(request: Int, bytes: Int64)] = []
  private(set) var changes = 0

  /// For the report of how the log was read.
  package var note: String? {
    changes > 0 ? "an address got new content \(changes) times; each is a new object" : nil
  }

  /// The responses of an address between two silences.
  private struct Stretch {
    var first = -1
    var lastBegin: Int64 = 0
    var bytes: Int64 = 0
    /// Whether several responses have its largest size.
    var isConfirmed = false
    var firstAnswer = LoggedAnswer.unknown
  }

  static let silence: Int64 = 60_000_000
  /// So many segments have to change together if no other address lies between them, and so many in any case suffice.
  private static let neighbours = 3...8
  /// Some logs count the headers of a response, whose length varies.
  package static let headerBytes: Int64 = 1_000

  /// - Parameter response: that of each request, in time order.
  package init(objects: Int, requests: Int, response: (Int) -> Response) {
    var open = [Stretch](repeating: Stretch(), count: objects)
    // The stretches at which the size of an address changes, after its first one.
    var closed: [Int: [Stretch]] = [:]
    var (last, keptSize) = (open, [Bool](repeating: false, count: objects))
    func close(_ object: Int) {
      let (stretch, before) = (open[object], last[object])
      guard stretch.first >= 0 else { return }
      if before.first >= 0, Self.differ(before.bytes, stretch.bytes) {
        closed[object, default: [before]].append(stretch)
      } else if before.first >= 0 {
        (last[object].isConfirmed, keptSize[object]) = (true, true)
        if let count = closed[object]?.count { closed[object]?[count - 1].isConfirmed = true }
        return
      }
      last[object] = stretch
    }
    for index in 0..<requests {
      let response = response(index)
      guard response.bytes > Self.headerBytes else { continue }
      let object = response.object
      if open[object].first < 0 || response.begin - open[object].lastBegin > Self.silence {
        close(object)
        open[object] = Stretch(first: index, bytes: response.bytes, firstAnswer: response.answer)
      } else if !Self.differ(open[object].bytes, response.bytes) {
        open[object].isConfirmed = true
      } else if response.bytes > open[object].bytes {
        (open[object].bytes, open[object].isConfirmed) = (response.bytes, false)
      }
      open[object].lastBegin = response.begin
    }
    for object in 0..<objects { close(object) }
    Self.confirmByNeighbours(&closed, keptSize: keptSize)
    for object in closed.keys.sortedOutOfLine() {
      // An address that keeps returning to its largest size had aborted responses in between.
      let own = closed[object] ?? []
      let largest = own.map(\.bytes).max() ?? 0
      let shorter = own.filter { Self.differ($0.bytes, largest) }
      if own.count - shorter.count > 1, shorter.count(where: \.isConfirmed) * 2 <= shorter.count { continue }
      var versions: [Stretch] = []
      guard let least = shorter.filter(\.isConfirmed).map(\.bytes).min() else { continue }
      for stretch in own where stretch.isConfirmed || stretch.bytes > least && stretch.firstAnswer != .hit {
        if versions.last.map({ Self.differ($0.bytes, stretch.bytes) }) ?? true { versions.append(stretch) }
      }
      guard versions.count > 1 else { continue }
      starts += versions.map { ($0.first, $0.bytes) }
      changes += versions.count - 1
    }
    starts = starts.sortedOutOfLine { $0.request < $1.request }
  }

  /// Confirms the changes that only one viewer saw: after a restart, successive segments all change after the same time.
  ///
  /// - Parameter keptSize: by object, whether it came back unchanged, as the segments between aborted ones do.
  private static func confirmByNeighbours(_ stretches: inout [Int: [Stretch]], keptSize: [Bool]) {
    var changes: [(object: Int, index: Int, time: Int64, age: Int64)] = []
    for (object, own) in stretches.sortedOutOfLine(by: { $0.key < $1.key }) {
      for index in 1..<own.count where own[index].firstAnswer != .hit {
        changes.append((object, index, own[index].lastBegin, own[index].lastBegin - own[index - 1].lastBegin))
      }
    }
    changes = changes.sortedOutOfLine { $0.time < $1.time }
    for (place, change) in changes.enumerated() {
      let alike = changes[max(0, place - 24)...].prefix(49).filter {
        abs($0.time - change.time) <= 2 * silence && abs($0.age - change.age) <= silence / 6
          && abs($0.object - change.object) <= 500
      }.map(\.object)
      guard alike.count >= neighbours.lowerBound, let first = alike.min(), let last = alike.max(),
        alike.count >= min(neighbours.upperBound, neighbours.lowerBound + keptSize[first...last].count { $0 })
      else { continue }
      stretches[change.object]?[change.index - 1].isConfirmed = true
      stretches[change.object]?[change.index].isConfirmed = true
    }
  }

  private static func differ(_ one: Int64, _ other: Int64) -> Bool { abs(one - other) > headerBytes }
}

extension ViewingLog.Content {
  /// Makes an object of each later version of an address.
  mutating func separateVersions() {
    let versions = ContentVersions(objects: objects.count, requests: requests.count) { index in
      let request = requests[index]
      return (Int(request.object), request.begin, request.isWhole ? request.bytes : 0, request.answer)
    }
    guard let note = versions.note else { return }
    report.notes.append(note)
    var starts = versions.starts[...]
    var current: [Int: Int] = [:]
    for index in requests.indices {
      let object = Int(requests[index].object)
      if starts.first?.request == index {
        let version = current[object] == nil ? object : objects.addVersion(of: object)
        if version != object { addresses.addVersion(of: object) }
        objects.setBytes(starts.removeFirst().bytes, of: version)
        current[object] = version
      }
      requests[index].object = Int32(current[object] ?? object)
    }
  }
}
