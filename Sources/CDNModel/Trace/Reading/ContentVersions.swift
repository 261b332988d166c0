/// Finds the addresses of a log that are used again for new content, as a live packager does when it restarts.
///
/// After a silence, such an address has another size. An aborted response has another size
/// too, so one of the two has to be confirmed by a second response, and many addresses of the log have to change.
struct ContentVersions {
  struct Response {
    let object: Int
    /// In microseconds.
    let begin: Int64
    /// 0 if it says nothing about the size.
    let bytes: Int64
    let isMiss: Bool
  }

  /// The first request for each version of the addresses that have several, in order, with its size.
  private(set) var starts: [(request: Int, bytes: Int64)] = []
  private(set) var changes = 0

  /// The responses of an address between two silences.
  private struct Stretch {
    var first = -1
    var lastBegin: Int64 = 0
    var bytes: Int64 = 0
    /// Whether several responses have its largest size.
    var isConfirmed = false
    var beginsWithMiss = false
  }

  private static let silence: Int64 = 60_000_000
  /// Some logs count the headers of a response, whose length varies.
  private static let headerBytes: Int64 = 1_000

  /// - Parameter response: that of each request, in time order.
  init(objects: Int, requests: Int, response: (Int) -> Response) {
    var open = [Stretch](repeating: Stretch(), count: objects)
    // The stretches at which the size of an address changes, after its first one.
    var closed: [Int: [Stretch]] = [:]
    var last = open
    func close(_ object: Int) {
      let (stretch, before) = (open[object], last[object])
      guard stretch.first >= 0 else { return }
      if before.first >= 0, Self.differ(before.bytes, stretch.bytes) {
        closed[object, default: [before]].append(stretch)
      } else if before.first >= 0 {
        last[object].isConfirmed = true
        if let count = closed[object]?.count { closed[object]?[count - 1].isConfirmed = true }
        return
      }
      last[object] = stretch
    }
    for index in 0..<requests {
      let response = response(index)
      guard response.bytes > 0 else { continue }
      let object = response.object
      if open[object].first < 0 || response.begin - open[object].lastBegin > Self.silence {
        close(object)
        open[object] = Stretch(first: index, bytes: response.bytes, beginsWithMiss: response.isMiss)
      } else if !Self.differ(open[object].bytes, response.bytes) {
        open[object].isConfirmed = true
      } else if response.bytes > open[object].bytes {
        (open[object].bytes, open[object].isConfirmed) = (response.bytes, false)
      }
      open[object].lastBegin = response.begin
    }
    for object in 0..<objects { close(object) }
    var certain = 0
    for object in closed.keys.sorted() {
      var versions: [Stretch] = []
      for stretch in closed[object] ?? [] where stretch.isConfirmed || stretch.beginsWithMiss {
        if versions.last.map({ Self.differ($0.bytes, stretch.bytes) }) ?? true { versions.append(stretch) }
      }
      guard versions.count > 1, versions.contains(where: \.isConfirmed) else { continue }
      if versions.count(where: \.isConfirmed) > 1 { certain += 1 }
      starts += versions.map { ($0.first, $0.bytes) }
      changes += versions.count - 1
    }
    starts.sort { $0.request < $1.request }
    if certain < 10 || certain * 200 < objects { (starts, changes) = ([], 0) }
  }

  private static func differ(_ one: Int64, _ other: Int64) -> Bool { abs(one - other) > headerBytes }
}
