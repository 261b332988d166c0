import TextFormats

/// The requests for media segments in some lines, in order of time, with the text of every field at hand.
package struct SampledSegments {
  package struct Request {
    var begin: Int64
    var cache: LoggedAnswer
    /// Whether the response is a whole object or a known range of one.
    var hasSize: Bool
    /// Hashes of the cache key, of the path alone, and of its first directories; the path's hash is their sum and more.
    var key: UInt64
    var path: UInt64
    /// For a range, a hash of its file; else `key`.
    var file: UInt64
    var directories = SIMD8<UInt64>()
    /// The last numbers of the file name, the last one first; the first byte for a range.
    var numbers = SIMD4<Int64>(repeating: -1)
    /// A hash of the address without the segment's number, that number, and its rank among those of the track.
    var track: UInt64 = 0
    var number: Int64 = -1
    var rank: Int32 = -1
    /// Index in the order of the lines.
    var line: Int
  }

  package private(set) var requests: [Request] = []
  /// Whether players name their sessions (CMCD `sid`), so that clients need not be told apart.
  package private(set) var hasSessionNames = false
  /// The requests with a token or CMCD in their URL.
  package private(set) var withVariants = 0
  /// The texts of the kept fields, line by line, and where each ends.
  private var texts: [UInt8] = []
  private var ends: [UInt32] = [0]
  private let fields: [Int]

  /// - Parameter fields: the fields whose texts are kept.
  package init(_ format: LineFormat, lines: [[UInt8]], fields: [Int], key choice: CacheKeyChoice?) {
    self.fields = fields
    let (cutter, fieldCutter) = (LineCutter(format), LineCutter(format, slotsBySource: true))
    var (interpreter, logged, keys) = (LineInterpreter(), LoggedRequest(), CacheKeys(choice: choice))
    keys.hasSessionSuffixes = true
    var name = [UInt8](repeating: 0, count: LineInterpreter.addressBytes + 1)
    var named = 0
    requests.reserveCapacity(lines.count)
    ends.reserveCapacity(1 + lines.count * fields.count)
    for line in lines {
      line.withUnsafeBytes { line in
        guard cutter.cut(line), interpreter.request(cutter, into: &logged) == nil, (200...206).contains(logged.status),
          !logged.isProgram, fields.isEmpty || fieldCutter.cut(line)
        else { return }
        let count = name.withUnsafeMutableBytes { keys.write(interpreter.address, into: $0) }
        let host = keys.number(ofHost: interpreter.address.host)
        guard let request = Request(logged, name: name[..<count], host: host, line: requests.count) else { return }
        requests.append(request)
        withVariants += keys.variant.bits == 0 ? 0 : 1
        named += logged.player.session >= 0 ? 1 : 0
        for field in fields {
          texts += fieldCutter.slices[slot: field].assumingMemoryBound(to: UInt8.self).prefix(400)
          ends.append(UInt32(truncatingIfNeeded: texts.count))
        }
      }
    }
    hasSessionNames = named * 10 > requests.count * 9
    if RequestOrder(count: requests.count, time: { requests[$0].begin }) == .descending { requests.reverse() }
    let order = requests.indices.sortedOutOfLine { (requests[$0].begin, $0) < (requests[$1].begin, $1) }
    requests = order.map { requests[$0] }
    findTracks()
  }

  /// A value for each request, made from the text of a kept field.
  func column<Value>(_ field: Int, _ value: (UnsafeRawBufferPointer) -> Value) -> [Value] {
    guard let slot = fields.firstIndex(of: field) else { preconditionFailure("field \(field) was not kept") }
    return texts.withUnsafeBytes { texts in
      requests.map { request in
        let index = request.line * fields.count + slot
        return value(UnsafeRawBufferPointer(rebasing: texts[Int(ends[index])..<Int(ends[index + 1])]))
      }
    }
  }

  /// The same for a field of few values, each of which is converted once.
  func column<Value>(_ field: Int, converting value: (String) -> Value) -> [Value] {
    var (table, values) = (NameTable(keepsNames: false), [Value]())
    return column(field) { text in
      let number = Int(table.number(hash: NameTable.hash(text), name: text))
      if number == values.count { values.append(value(String(decoding: text, as: UTF8.self))) }
      return values[number]
    }
  }

  /// For each request the previous one with the same hash; -1 for the first.
  package static func previous(_ hashes: [UInt64]) -> [Int] {
    var last: [Int] = []
    return NameTable.numbers(of: hashes).enumerated().map { index, number in
      if number == last.count { last.append(-1) }
      defer { last[number] = index }
      return last[number]
    }
  }

  /// The segment's number is the one without which the fewest tracks are left.
  private mutating func findTracks() {
    func tracks(_ place: Int) -> [UInt64] { requests.map { $0.path &- NameTable.mix($0.numbers[place], place) } }
    let places = (0..<4).filter { place in requests.count { $0.numbers[place] >= 0 } * 4 > requests.count }
    let counts = places.map { places.count > 1 ? NameTable.numbers(of: tracks($0)).max() ?? 0 : 0 }
    guard let place = counts.min().flatMap(counts.firstIndex).map({ places[$0] }) else { return }
    for (index, track) in tracks(place).enumerated() {
      (requests[index].track, requests[index].number) = (track, requests[index].numbers[place])
    }
    let positions = requests.indices.map { (track: requests[$0].track, number: requests[$0].number, index: $0) }
      .sortedOutOfLine { ($0.track, $0.number) < ($1.track, $1.number) }
    var rank: Int32 = 0
    for (place, position) in positions.enumerated() {
      if place > 0 && positions[place - 1].number != position.number { rank += 1 }
      requests[position.index].rank = rank
    }
  }
}

extension SampledSegments.Request {
  /// Nil for what is no media segment.
  fileprivate init?(_ logged: LoggedRequest, name: ArraySlice<UInt8>, host: Int32, line: Int) {
    let address = name.withoutQuery
    let slash = address.lastIndex(of: 0x2F).map { $0 + 1 } ?? 0
    var file = address[slash...]
    if FileEnding.others.contains(FileEnding(file)) { return nil }
    if let point = file.lastIndex(of: 0x2E), file.endIndex - point <= 5 { file = file[..<point] }
    let key = NameTable.hash(of: name, part: logged.rangeStart) &+ NameTable.mix(logged.rangeEnd, Int(host))
    self.init(
      begin: logged.begin, cache: logged.cache,
      hasSize: logged.status != 206 || min(logged.rangeStart, logged.rangeEnd) >= 0,
      key: key, path: 0, file: logged.rangeStart < 0 ? key : NameTable.hash(of: name) &+ NameTable.mix(-1, Int(host)),
      line: line)
    var (start, count) = (0, 0)
    for end in 0..<slash where address[end] == 0x2F {
      defer { start = end + 1 }
      if end == start { continue }
      let hash = NameTable.hash(of: address[start..<end], part: Int64(count))
      if count < directories.scalarCount { directories[count] = hash }
      (path, count) = (path &+ hash, count + 1)
    }
    count = 0
    if logged.rangeStart >= 0 { (numbers[0], count) = (logged.rangeStart, 1) }
    var letters: UInt64 = 0
    while let byte = file.last {
      let start = (file.lastIndex { $0 &- 0x30 > 9 } ?? file.startIndex - 1) + 1
      if count < numbers.scalarCount, let number = file[start...].withUnsafeBytes(DecimalText.whole) {
        (numbers[count], count, file) = (number, count + 1, file[..<start])
      } else {
        (letters, file) = (letters &* 257 &+ UInt64(byte), file.dropLast())
      }
    }
    if count == 0 { return nil }
    path &+= NameTable.mix(Int64(bitPattern: letters), -1)
    for place in 0..<numbers.scalarCount { path &+= NameTable.mix(numbers[place], place) }
  }
}

extension NameTable {
  /// A hash of a number in a place.
  static func mix(_ number: Int64, _ place: Int) -> UInt64 {
    withUnsafeBytes(of: number) { hash($0, seed: UInt64(truncatingIfNeeded: place) &* 0x9E37_79B9_7F4A_7C15) }
  }

  /// Numbers from 0 for some hashes, in order of first appearance.
  static func numbers(of hashes: [UInt64]) -> [Int] {
    var table = NameTable(keepsNames: false)
    return hashes.map { Int(table.number(hash: $0, name: UnsafeRawBufferPointer(start: nil, count: 0))) }
  }
}
