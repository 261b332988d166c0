// Logs as tables with a row a request: what a player told of itself, or what a server wrote down with the player's CMCD keys.

internal import TextFormats

extension PlayerLog {
  /// Reads one run from a table.
  ///
  /// Columns: `number` of the segment, from 1 (or 0 where there is a segment 0), else the last number in `url`; `rung` and
  /// `buffer_at_request_s`, else `br` and `bl` in `cmcd` (CTA-5004, percent-encoded or not); `bytes`, `request_s`,
  /// `first_byte_s`, `end_s`; `outcome`, else every segment counts as played that is not fetched again. `first_byte_s`,
  /// and `bytes` of a request that was given up, may be empty. Others are ignored, but `player`, `trace` and `run` tell
  /// runs apart. Requests for sound, manifests and initialisation segments are left out where CMCD names them.
  ///
  /// Of a live stream there are also `seconds`, the playing time of what was asked for, `part` from 0 where that is a part,
  /// and `made_before_request_s`, for how long all of it had been ready, less than zero for a segment under production.
  /// Numbers count from the first segment of the stream, 0. What was not found is left out.
  /// - Throws: `FileError`, or `InputError` with the place.
  package init(path: String, title: PlayTitle) throws {
    try self.init(try TextInput(path: path), title: title)
  }

  /// Reads one run from the bytes of a table; see `init(path:title:)`.
  /// - Throws: `InputError` with the place.
  init(csv bytes: [UInt8], source: String, title: PlayTitle) throws {
    try self.init(TextInput(bytes: bytes, source: source), title: title)
  }

  private init(_ input: TextInput, title: PlayTitle) throws {
    let source = input.source
    let reader = try TableReader(
      input, columns: ["bytes", "request_s", "end_s", "first_byte_s", "buffer_at_request_s", "made_before_request_s"])
    let columns = try LogColumns(reader.header)
    var run: [String]?
    var requests: [Request] = []
    var objects: [LiveObject] = []
    while let row = try reader.next() {
      let name = columns.run.map { row[$0] }
      guard run == nil || run == name else {
        throw InputError(
          row.place(columns.run[0]), "another run, \(name.joined(separator: " ")), begins here",
          suggestion: "keep the rows of one run")
      }
      run = name
      guard let request = try columns.request(row, title: title, after: requests.last) else { continue }
      requests.append(request)
      if let object = try columns.object(row) { objects.append(object) }
    }
    guard !requests.isEmpty else { throw InputError(InputPlace(source: source, line: 1), "the log has no requests") }
    let stream = columns.live == nil ? nil : Stream(requests, objects)
    if stream == nil, !requests.contains(where: { $0.segment == 0 }) {
      for index in requests.indices { requests[index].segment -= 1 }
    }
    if columns.outcome == nil {
      var later: Set<Int> = []
      for index in requests.indices.reversed() where !later.insert(requests[index].segment).inserted {
        requests[index].outcome = .replaced
      }
    }
    self.init(source: source, requests: requests)
    self.stream = stream
  }
}

/// What a row tells of the object that was asked for on a live stream.
private struct LiveObject {
  /// Its playing time in seconds.
  var seconds: Double
  /// For how long it had been ready, in seconds.
  var madeBefore: Double
}

extension PlayerLog.Stream {
  /// The stream that requests for its objects tell of.
  fileprivate init(_ requests: [PlayerLog.Request], _ objects: [LiveObject]) {
    let parts = zip(requests, objects).filter { $0.0.part != nil }
    let wholes = zip(requests, objects).filter { $0.0.part == nil }
    let longest = Double(1 + (parts.compactMap(\.0.part).max() ?? 0)) * (parts.first?.1.seconds ?? 0)
    segmentSeconds = wholes.first?.1.seconds ?? longest
    partSeconds = parts.first?.1.seconds ?? segmentSeconds
    // Players ask for a whole segment up to some hundredths of a second too early.
    isLowLatency = !parts.isEmpty || objects.contains { $0.madeBefore < -0.2 }
    let (request, object) = (requests[0], objects[0])
    let end = Double(request.segment) * segmentSeconds + (Double(request.part ?? 0) + 1) * object.seconds
    onAirSeconds = end + object.madeBefore - request.sentSeconds
  }
}

/// Where a table has what a request needs.
private struct LogColumns {
  let number: Int?
  let url: Int?
  let rung: Int?
  let level: Int?
  let cmcd: Int?
  let bytes: Int
  let sent: Int
  let firstByte: Int?
  let end: Int
  let outcome: Int?
  let run: [Int]
  /// Where the columns of a live log are.
  let live: (seconds: Int, part: Int?, made: Int)?

  init(_ header: TableHeader) throws(InputError) {
    func position(_ name: String) -> Int? { header.column(name) }
    func needed(_ name: String, or other: Int? = nil) throws(InputError) -> Int {
      guard let position = position(name) ?? other else {
        throw InputError(
          header.place(0), "the log has no column '\(name)'",
          suggestion:
            "a row a request: number, rung, bytes, request_s, first_byte_s, end_s, buffer_at_request_s, outcome")
      }
      return position
    }
    (number, url, cmcd) = (position("number"), position("url"), position("cmcd"))
    (rung, level) = (position("rung"), position("buffer_at_request_s"))
    (firstByte, outcome) = (position("first_byte_s"), position("outcome"))
    _ = try needed("number", or: url)
    _ = try needed("rung", or: cmcd)
    _ = try needed("buffer_at_request_s", or: cmcd)
    bytes = try needed("bytes")
    sent = try needed("request_s")
    end = try needed("end_s")
    run = ["player", "mode", "trace", "run"].compactMap(position)
    live = position("seconds").flatMap { seconds in
      position("made_before_request_s").map { (seconds, position("part"), $0) }
    }
  }

  /// What a row tells of a live stream's object; `nil` in the log of a title on demand.
  func object(_ row: CSVRow) throws(InputError) -> LiveObject? {
    guard let live else { return nil }
    let object = LiveObject(seconds: try row.double(live.seconds), madeBefore: try row.double(live.made))
    guard object.seconds >= 0.01, object.seconds <= 60, abs(object.madeBefore) < 1e9 else {
      throw InputError(row.place(live.seconds), "\(row[live.seconds]) s is not a valid segment duration")
    }
    return object
  }

  /// The request of a row; `nil` if it is not for video.
  func request(
    _ row: CSVRow, title: PlayTitle, after previous: PlayerLog.Request?
  ) throws(InputError) -> PlayerLog.Request? {
    let last = previous?.sentSeconds ?? 0
    if live != nil, let outcome, row[outcome] == "not found" { return nil }
    let keys = cmcd.map { CMCDKeys(row[$0]) }
    if let type = keys?["ot"], type != "v", type != "av" { return nil }
    func seconds(_ column: Int, from least: Double) throws(InputError) -> Double {
      let value = try row.double(column)
      // Clocks of browsers are rounded, so that neighbours may change places by a millisecond.
      guard value >= least - 0.005, value < 1e9 else {
        throw InputError(row.place(column), "\(value) s is earlier than \(least) s, which must precede it")
      }
      return max(value, least)
    }
    func told(_ key: String) throws(InputError) -> Double {
      guard let value = keys?[key].flatMap({ Double($0) }), value >= 0, value.isFinite else {
        throw InputError(row.place(cmcd ?? 0), "the log does not give '\(key)'")
      }
      return value
    }
    var outcome = PlayerLog.Outcome.played
    if let column = self.outcome {
      guard let known = PlayerLog.Outcome(rawValue: row[column].lowercased()) else {
        throw InputError(
          row.place(column), "'\(row[column])' is not a request outcome",
          suggestion: "one of \(PlayerLog.Outcome.allCases.map(\.rawValue).joined(separator: ", "))")
      }
      outcome = known
    }
    func whole(_ column: Int, below limit: Int, _ meaning: String) throws(InputError) -> Int {
      let value = try row.integer(column)
      guard value >= 0, value < limit else { throw InputError(row.place(column), "\(value) is no \(meaning)") }
      return Int(value)
    }
    let quality: Int
    if let rung {
      quality = try whole(
        rung, below: title.bitratesKbps.count, "rung of the title, which has 0 to \(title.bitratesKbps.count - 1)")
    } else {
      let kbps = try told("br")
      quality =
        title.bitratesKbps.indices.min { abs(title.bitratesKbps[$0] - kbps) < abs(title.bitratesKbps[$1] - kbps) } ?? 0
    }
    let sentSeconds = try seconds(sent, from: last)
    var firstByteSeconds: Double?
    if let firstByte, !row[firstByte].isEmpty { firstByteSeconds = try seconds(firstByte, from: sentSeconds) }
    let levelSeconds: Double
    if let level, let live, row[level].isEmpty {
      // Players tell it once for parts that follow each other at once: what came since is there, what was played is not.
      let came = previous?.outcome == .abandoned ? 0 : try row.double(live.seconds)
      levelSeconds = max(0, (previous?.levelSeconds ?? 0) + came - (sentSeconds - last))
    } else if let level {
      levelSeconds = try seconds(level, from: 0)
    } else {
      levelSeconds = try told("bl") / 1000
    }
    var request = PlayerLog.Request(
      segment: try segment(row), quality: quality,
      bytes: outcome == .abandoned && row[bytes].isEmpty
        ? 0 : Int64(try whole(bytes, below: 1 << 40, "size of a segment")),
      sentSeconds: sentSeconds, firstByteSeconds: firstByteSeconds,
      endSeconds: try seconds(end, from: firstByteSeconds ?? sentSeconds),
      levelSeconds: levelSeconds,
      outcome: outcome)
    if let part = live?.part, !row[part].isEmpty { request.part = try whole(part, below: 1000, "part of a segment") }
    return request
  }

  private func segment(_ row: CSVRow) throws(InputError) -> Int {
    if let number {
      let value = try row.integer(number)
      let most = live == nil ? PlayTitle.mostSegments : LiveStream.endless
      if (0..<Int64(most)).contains(value) { return Int(value) }
      throw InputError(row.place(number), "\(value) is not a segment number")
    }
    let column = url ?? 0
    let path = row[column].split(separator: "?").first ?? ""
    // An extension may hold a digit: .m4s, .mp4.
    let stem = path.lastIndex(of: ".").map { path[..<$0] } ?? path
    guard let last = stem.split(whereSeparator: { !("0"..."9").contains($0) }).last, let value = Int(last),
      value < PlayTitle.mostSegments
    else { throw InputError(row.place(column), "the address '\(row[column])' does not end in a segment's number") }
    return value
  }
}

/// The keys that a player told with a request.
struct CMCDKeys {
  private var values: [String: String] = [:]

  /// Reads `br=300,ot=v,su` and the same with percent-encoding; a key without a value is `true`.
  init(_ text: String) {
    let text = text.hasPrefix("CMCD=") ? String(text.dropFirst(5)) : text
    for pair in PercentEncoding.decoded(text).split(separator: ",") {
      let parts = pair.split(separator: "=", maxSplits: 1)
      guard let key = parts.first else { continue }
      let value = parts.count > 1 ? Self.videoItem(parts[1].drop(while: \.isWhitespace)) : "true"
      values[String(key.filter { !$0.isWhitespace })] = String(value.filter { $0 != "\"" && !$0.isWhitespace })
    }
  }

  /// A value of version 1, or from a list of version 2 like `(3000;v 128;a)` the item for video, else the first.
  private static func videoItem(_ value: Substring) -> Substring {
    guard value.first == "(" else { return value }
    let items = value.dropFirst().prefix { $0 != ")" }.split { $0 == " " || $0 == "+" }.map { $0.split(separator: ";") }
    return (items.first { $0.contains("v") || $0.contains("av") } ?? items.first)?.first ?? ""
  }

  subscript(key: String) -> String? { values[key] }
}
