/// The objects of a log: their addresses, and how large they are as far as the log shows.
package struct LoggedObjects: Sendable {
  /// Paths with their queries, without the tokens of viewers, by number.
  package private(set) var names = NameTable(keepsNames: true)
  /// Largest size seen, in bytes: transfers that were broken off, and parts, are smaller.
  package private(set) var bytes: [Int64] = []
  /// First byte of the part of a file that the object is, -1 for whole files.
  package private(set) var starts: [Int64] = []
  /// Last byte of the part, as far as requests told.
  private(set) var ends: [Int64] = []
  /// Number of each object's host in `hostNames`; 0 where the log has none.
  private(set) var hosts: [Int32] = []
  var hostNames = NameTable(keepsNames: true)
  /// Whether each range is an object of its own: players that fetch segments as ranges of one file.
  package var rangesAreObjects = false
  /// If so, the size of each object's file as Content-Range gives it; 0 where it does not.
  private(set) var fileBytes: [Int64] = []

  /// Number of objects.
  package var count: Int { bytes.count }

  /// Read from the table ahead of the look-ups; kept so that the reads are not left out.
  private var touched: UInt64 = 0

  /// Gives requests the numbers of what they asked for, and notes the sizes.
  mutating func number(_ waiting: borrowing WaitingRequests) {
    for index in 0..<waiting.count {
      let request = waiting.at(index).pointee.request
      let isPart = rangesAreObjects && request.rangeStart >= 0
      let seed = isPart ? UInt64(truncatingIfNeeded: request.rangeStart + 1) &* 0x9E37_79B9_7F4A_7C15 : 0
      let host = Self.seed(host: waiting.at(index).pointee.host)
      waiting.at(index).pointee.hash = NameTable.hash(waiting.at(index).pointee.name, seed: seed) ^ host
      touched ^= names.touch(hash: waiting.at(index).pointee.hash)
    }
    for index in 0..<waiting.count {
      let number = names.number(hash: waiting.at(index).pointee.hash, name: waiting.at(index).pointee.name)
      waiting.at(index).pointee.request.object = number
      if Int(number) == bytes.count {
        let start = waiting.at(index).pointee.request.rangeStart
        bytes.append(0)
        starts.append(rangesAreObjects ? max(-1, start) : -1)
        ends.append(-1)
        if rangesAreObjects { fileBytes.append(0) }
        hosts.append(waiting.at(index).pointee.host)
      }
    }
    for index in 0..<waiting.count { noteSize(waiting.at(index).pointee) }
  }

  static func seed(host: Int32) -> UInt64 { UInt64(truncatingIfNeeded: host) &* 0xD6E8_FEB8_6659_FD93 }

  /// A hash of an object's cache key, which sampling and the choice of a server go by.
  package func key(of object: Int) -> UInt64 {
    NameTable.hash(of: names.name(object), part: starts[object]) ^ Self.seed(host: hosts[object])
  }

  @inline(__always)
  private mutating func noteSize(_ entry: WaitingRequests.Entry) {
    let (request, wholeBytes) = (entry.request, entry.wholeBytes)
    // An error's text says nothing about the size of the object.
    if request.status >= 400 && request.status != 499 { return }
    let index = Int(request.object)
    let isPart = rangesAreObjects && request.rangeStart >= 0
    var size = isPart ? request.bytes : max(request.rangeStart, 0) + request.bytes
    if isPart && request.rangeEnd >= 0 {
      let asked = request.rangeEnd - request.rangeStart + 1
      // Fewer bytes than were asked for are an aborted transfer, or the end of the file. Players know the length of a
      // segment; only a client that asks for round numbers of bytes can ask beyond the end.
      let isRound = [asked, asked - 1].contains { $0.isMultiple(of: 1024) || $0.isMultiple(of: 10_000) }
      size =
        wholeBytes > 0
        ? min(asked, wholeBytes) : isRound && entry.fileBytes < 0 && request.status != 499 ? min(asked, size) : asked
      ends[index] = max(ends[index], request.rangeEnd)
    } else if request.rangeStart < 0 {
      size = max(size, wholeBytes)
    } else if !isPart {
      size = max(size, entry.fileBytes)
    }
    if isPart { fileBytes[index] = max(fileBytes[index], entry.fileBytes) }
    if size > bytes[index] { bytes[index] = size }
  }

  mutating func setBytes(_ size: Int64, of object: Int) { bytes[object] = size }

  /// Adds an object with the address of another, and returns its number.
  mutating func addVersion(of object: Int) -> Int {
    names.appendUnlisted(Array(names.name(object)))
    bytes.append(bytes[object])
    starts.append(starts[object])
    ends.append(ends[object])
    hosts.append(hosts[object])
    if rangesAreObjects { fileBytes.append(fileBytes[object]) }
    return count - 1
  }

  /// The number of a range of a file as an object of its own, in a log whose few ranges were read as their files.
  package mutating func number(ofRange range: Range<Int64>, in file: Int) -> Int32 {
    let name = Array(names.name(file))
    let hash = NameTable.hash(of: name[...], part: range.lowerBound) ^ Self.seed(host: hosts[file])
    let number = Int(name.withUnsafeBytes { names.number(hash: hash, name: $0) })
    if number == count {
      bytes.append(0)
      starts.append(range.lowerBound)
      ends.append(-1)
      hosts.append(hosts[file])
    }
    bytes[number] = max(bytes[number], Int64(range.count))
    return Int32(number)
  }

  /// For each object the one that it is a part of, itself for most.
  ///
  /// Where segments are ranges of a file, a client may ask for half of one: it lies within the range of another client.
  ///
  /// - Complexity: O(n log n).
  package func wholes() -> [Int32] {
    var owners = (0..<Int32(count)).map { $0 }
    if !rangesAreObjects { return owners }
    let parts = (0..<count).filter { starts[$0] >= 0 }.map {
      (path: fileKey(of: $0), object: $0)
    }
    let sorted = parts.sorted { left, right in
      if left.path != right.path { return left.path < right.path }
      return (starts[left.object], -ends[left.object]) < (starts[right.object], -ends[right.object])
    }
    var whole: (path: UInt64, object: Int)?
    for part in sorted {
      if let whole, whole.path == part.path, starts[part.object] <= ends[whole.object] {
        owners[part.object] = Int32(whole.object)
      } else {
        whole = part
      }
    }
    return owners
  }

  /// The same objects under the names that address patterns describe: `//host/path?query`, or a part of that.
  func named(withHost: Bool, withQuery: Bool) -> LoggedObjects {
    let withHost = withHost && hostNames.count > 0
    if !withHost && (withQuery || !names.contains(UInt8(ascii: "?"))) { return self }
    var copy = self
    copy.names = NameTable(keepsNames: true)
    for object in 0..<count {
      let slash: [UInt8] = names.name(object).first == 0x2F ? [] : [0x2F]
      let host = withHost ? [0x2F, 0x2F] + Array(hostNames.name(Int(hosts[object]))) + slash : []
      let name = host + (withQuery ? names.name(object) : names.name(object).withoutQuery)
      copy.names.appendUnlisted(name)
    }
    return copy
  }

  /// Whether the host, and whether the query, says which media an object is: addresses that differ only in it differ in size.
  var namingParts: (host: Bool, query: Bool) {
    func distinguishes(_ key: (Int) -> UInt64) -> Bool {
      var sizes: [UInt64: Int64] = [:]
      var (same, other) = (0, 0)
      for object in 0..<min(count, 200_000) where bytes[object] > 0 {
        guard let before = sizes.updateValue(bytes[object], forKey: key(object)) else { continue }
        if abs(before - bytes[object]) <= 200 { same += 1 } else { other += 1 }
      }
      return other * 2 > same && other * 20 > sizes.count || same + other > 12 * sizes.count
    }
    return (
      hostNames.count > 1 && distinguishes { NameTable.hash(of: names.name($0), part: starts[$0]) },
      names.contains(UInt8(ascii: "?"))
        && distinguishes {
          NameTable.hash(of: names.name($0).withoutQuery, part: starts[$0]) ^ Self.seed(host: hosts[$0])
        }
    )
  }
}

extension ArraySlice<UInt8> {
  package var withoutQuery: ArraySlice<UInt8> { prefix { $0 != UInt8(ascii: "?") } }
}

extension NameTable {
  /// The hash of a stored name, and of the part of a file that an object is.
  package static func hash(of name: ArraySlice<UInt8>, part start: Int64 = -1) -> UInt64 {
    name.withUnsafeBytes { hash($0, seed: UInt64(bitPattern: start + 1)) }
  }
}
