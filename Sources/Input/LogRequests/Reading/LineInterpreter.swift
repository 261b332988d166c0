internal import Glibc
internal import TextFormats

/// Turns the fields of a line into a request: numbers for names, one unit for times and sizes.
package struct LineInterpreter {
  /// The longest address that is read.
  ///
  /// Servers refuse requests of half this length by default.
  static let addressBytes = 1 << 14

  private var time = LogTime()
  private var agents = NameTable(keepsNames: false)
  private var agentIsProgram: [Bool] = []
  private var clients = NameTable(keepsNames: false)
  /// What each word of a cache, with the route beside it, stands for.
  private var cacheWords = NameTable(keepsNames: false)
  private var answers: [LoggedAnswer] = []
  private var showsExpiry: [Bool] = []
  private var sessions = NameTable(keepsNames: false)
  var sites = NameTable(keepsNames: true)
  /// The first user agent that was taken for a program's.
  private(set) var firstProgram = ""
  /// Whether a line of HAProxy has had the server `<CACHE>`.
  private(set) var hasCacheServer = false
  /// Durations that were there and could not be read.
  private(set) var unreadableDurations = 0
  /// The parts of the last request's address, valid as long as its line.
  package private(set) var address = RequestAddress()
  /// Size of the last request's whole response, and of the whole file; -1 where the log does not say.
  private(set) var (wholeBytes, fileBytes): (Int64, Int64) = (-1, -1)

  /// The date for whose sake the last line was unreadable, if its day and month could be either way round.
  mutating func takeAmbiguousDate() -> String? { time.ambiguousDate.take() }

  /// The request of the line that was cut last but for the number of its object, or why there is none.
  ///
  /// The line of a shield is `.notCached`.
  @inline(__always)
  mutating func request(_ cutter: LineCutter, into request: inout LoggedRequest) -> LeftOutReason? {
    let slices = cutter.slices
    let stamp = slices[.time]
    let moment =
      stamp.isEmpty
      ? time.read(day: slices[.date], clock: slices[.clock], order: cutter.dateOrder)
      : cutter.hasSerialDates ? LogTime.serialDate(stamp) : time.read(stamp, order: cutter.dateOrder)
    guard var moment else { return .unreadable }
    if cutter.hasRareFields {
      if moment % 1_000_000 == 0 { moment += (DecimalText.whole(slices[.timeFraction]) ?? 0) % 1000 * 1000 }
      if Self.flag(slices[.isEdge]) == false || Self.flag(slices[.isShield]) == true { return .notCached }
    }
    var (method, url) = (slices[.method], slices[.url])
    let asked = slices[.requestLine]
    if !asked.isEmpty {
      guard let parts = LineInterpreter.address(in: asked) else { return .noAddress }
      (method, url) = parts
    }
    let startsWithHost = url.isEmpty
    if startsWithHost { url = slices[.hostAndPath] }
    if url.isEmpty { return .noAddress }
    if let first = method.first, first | 0x20 != UInt8(ascii: "g"), first | 0x20 != UInt8(ascii: "h") {
      return .otherMethod
    }
    let status = slices[.status]
    let hasBody = !slices[.bytes].isEmpty
    let sent = hasBody ? slices[.bytes] : slices[.bytesWithHeaders]
    guard let code = status.isEmpty ? 200 : DecimalText.count(status), code < 1000,
      let bytes = sent.isEmpty
        ? 0 : DecimalText.size(sent, unit: hasBody ? cutter.sizeUnits.body : cutter.sizeUnits.withHeaders)
    else { return .unreadable }
    request.status = UInt16(truncatingIfNeeded: code)
    request.bytes = bytes
    request.duration = duration(cutter, start: moment)
    request.begin = cutter.stampsEnd && request.duration > 0 ? moment - request.duration : moment
    wholeBytes = DecimalText.size(slices[.wholeBytes], unit: cutter.sizeUnits.whole) ?? -1
    // A server that answers 200 has ignored the range (RFC 9110, section 14.2).
    readRange(slices, isIgnored: code == 200 && !status.isEmpty, &request)
    readClient(slices, &request)
    let site = slices[.site].isEmpty ? slices[.virtualHost] : slices[.site]
    request.site = site.isEmpty ? -1 : sites.number(hash: NameTable.hash(site), name: site)
    request.wasExpired = false
    request.cache = answer(slices, wasExpired: &request.wasExpired)
    request.missesIfCached = cutter.awaitsCache && request.cache == .miss && !hasCacheServer
    if request.missesIfCached { request.cache = .unknown }
    address = RequestAddress(url, startsWithHost: startsWithHost)
    if address.host.isEmpty { address.host = slices[.host].isEmpty ? slices[.virtualHost] : slices[.host] }
    if address.query.isEmpty { address.query = slices[.query] }
    if address.path.count + address.query.count + address.host.count > Self.addressBytes { return .unreadable }
    request.player = PlayerReport()
    if !address.query.isEmpty { CMCDReader.read(query: address.query, &sessions, &request.player) }
    for slot in Int(FieldRole.cmcdObject.rawValue)...Int(FieldRole.cmcdStatus.rawValue)
    where !slices[slot: slot].isEmpty {
      CMCDReader.read(header: slices[slot: slot], &sessions, &request.player)
    }
    return nil
  }

  @inline(__always)
  private mutating func readClient(_ slices: LineSlices, _ request: inout LoggedRequest) {
    let agent = slices[.agent]
    let agentHash = NameTable.hash(agent)
    let agentNumber = Int(agents.number(hash: agentHash, name: agent))
    if agentNumber == agentIsProgram.count { addAgent(String(decoding: agent, as: UTF8.self)) }
    request.isProgram = agentIsProgram[agentNumber]
    var address = slices[.client]
    if !slices[.forwardedFor].isEmpty {
      address = UnsafeRawBufferPointer(rebasing: slices[.forwardedFor].prefix { $0 != UInt8(ascii: ",") })
    } else if address.isEmpty {
      let text = slices[.clientWithPort]
      address = UnsafeRawBufferPointer(rebasing: text[..<(text.lastIndex(of: UInt8(ascii: ":")) ?? text.count)])
    }
    request.client = clients.number(hash: NameTable.hash(address, seed: agentHash), name: address)
  }

  private static func flag(_ text: UnsafeRawBufferPointer) -> Bool? {
    text.first.map { $0 | 0x20 == UInt8(ascii: "t") || $0 == UInt8(ascii: "1") }
  }

  private mutating func addAgent(_ agent: String) {
    agentIsProgram.append(ProgramNames.isProgram(agent))
    if agentIsProgram.last == true && firstProgram.isEmpty { firstProgram = agent }
  }

  /// Hit or miss; a log has few words for it, so each is understood once.
  @inline(__always)
  private mutating func answer(_ slices: LineSlices, wasExpired: inout Bool) -> LoggedAnswer {
    let (word, route) = (slices[.cache], slices[.route])
    if word.count == 3 && word[0] == UInt8(ascii: "H") { return .hit }
    if word.count == 4 && word[0] == UInt8(ascii: "M") { return .miss }
    if word.isEmpty && route.isEmpty {
      guard slices[.backend].elementsEqual("<CACHE>".utf8) else { return slices[.backend].isEmpty ? .unknown : .miss }
      hasCacheServer = true
      return .hit
    }
    let number = Int(cacheWords.number(hash: NameTable.hash(word, seed: NameTable.hash(route)), name: word))
    if number == answers.count {
      showsExpiry.append(CacheWords.showsExpiry(String(decoding: word.prefix(400), as: UTF8.self)))
      answers.append(
        CacheWords.answer(
          String(decoding: word.prefix(400), as: UTF8.self), route: String(decoding: route, as: UTF8.self)))
    }
    wasExpired = showsExpiry[number]
    return answers[number]
  }

  /// Method and address of `GET /path HTTP/1.1`; the protocol may be missing.
  @inline(__always)
  static func address(in text: UnsafeRawBufferPointer) -> (method: UnsafeRawBufferPointer, url: UnsafeRawBufferPointer)?
  {
    guard let base = text.baseAddress, let blank = memchr(base, 0x20, min(text.count, 12)) else { return nil }
    let start = blank - UnsafeMutableRawPointer(mutating: base) + 1
    var end = text.count
    // ` HTTP/1.1`, ` HTTP/2.0`, ` HTTP/2`: the last blank is near the end.
    var position = text.count - 1
    while position > max(start, text.count - 12) {
      if text[position] == 0x20 {
        end = position
        break
      }
      position -= 1
    }
    if end <= start { return nil }
    let url = UnsafeRawBufferPointer(rebasing: text[start..<end])
    if url[0] != UInt8(ascii: "/") && url[0] != UInt8(ascii: "h") && url[0] != UInt8(ascii: "*") { return nil }
    return (UnsafeRawBufferPointer(rebasing: text[..<(start - 1)]), url)
  }

  /// In microseconds, -1 where the line has none.
  @inline(__always)
  private mutating func duration(_ cutter: LineCutter, start: Int64) -> Int64 {
    let unit = cutter.durationRole
    if unit == .ignored { return -1 }
    let text = cutter.slices[unit]
    if text.isEmpty { return -1 }
    let value =
      unit == .endTime
      ? time.read(text, order: cutter.dateOrder).flatMap { $0 >= start ? $0 - start : nil }
      : LogDuration.microseconds(text, unit: unit)
    guard let value else {
      unreadableDurations += 1
      return -1
    }
    return value + (LogDuration.microseconds(cutter.slices[.moreMilliseconds], unit: .milliseconds) ?? 0)
  }

  @inline(__always)
  private mutating func readRange(_ slices: LineSlices, isIgnored: Bool, _ request: inout LoggedRequest) {
    (request.rangeStart, request.rangeEnd, fileBytes) = (-1, -1, -1)
    if isIgnored { return }
    let range = slices[.contentRange].isEmpty ? slices[.range] : slices[.contentRange]
    if range.isEmpty {
      request.rangeStart = DecimalText.count(slices[.rangeStart]) ?? -1
      request.rangeEnd = DecimalText.count(slices[.rangeEnd]) ?? -1
      return
    }
    // `bytes=0-1023`, `0-1023`, `bytes 0-1023/4096`; of several ranges the first.
    guard let dash = range.firstIndex(of: UInt8(ascii: "-")) else { return }
    func number(_ digits: Slice<UnsafeRawBufferPointer>) -> Int64 {
      DecimalText.count(UnsafeRawBufferPointer(rebasing: digits)) ?? -1
    }
    let first = range[..<dash].lastIndex { $0 &- 0x30 > 9 }.map { $0 + 1 } ?? 0

    request.rangeStart = number(range[first..<dash])
    request.rangeEnd = number(range[(dash + 1)...].prefix { $0 &- 0x30 <= 9 })
    if let slash = range.lastIndex(of: UInt8(ascii: "/")) { fileBytes = number(range[(slash + 1)...]) }
  }
}

/// The parts of a URL.
package struct RequestAddress {
  var host = UnsafeRawBufferPointer(start: nil, count: 0)
  var path = UnsafeRawBufferPointer(start: nil, count: 0)
  var query = UnsafeRawBufferPointer(start: nil, count: 0)

  init() {}

  /// - Parameter startsWithHost: whether a URL without a scheme begins with its host.
  @inline(__always)
  init(_ url: UnsafeRawBufferPointer, startsWithHost: Bool) {
    path = url
    if let mark = LineCutter.index(of: UInt8(ascii: "?"), in: url, from: 0) {
      path = UnsafeRawBufferPointer(rebasing: url[..<mark])
      query = UnsafeRawBufferPointer(rebasing: url[(mark + 1)...])
    }
    if path.first == UInt8(ascii: "/") { return }
    let scheme = path.prefix(8).firstIndex(of: UInt8(ascii: ":")).flatMap { colon in
      colon + 2 < path.count && path[colon + 1] == UInt8(ascii: "/") && path[colon + 2] == UInt8(ascii: "/")
        ? colon + 3 : nil
    }
    guard let start = scheme ?? (startsWithHost ? 0 : nil) else { return }
    let end = path[start...].firstIndex(of: UInt8(ascii: "/")) ?? path.count
    host = UnsafeRawBufferPointer(rebasing: path[start..<end])
    path = UnsafeRawBufferPointer(rebasing: path[end...])
  }
}

extension RequestAddress {
  /// The host, the path and the query.
  package var whole: [UInt8] { Array(host) + path + (query.isEmpty ? [] : [UInt8(ascii: "?")] + query) }
}
