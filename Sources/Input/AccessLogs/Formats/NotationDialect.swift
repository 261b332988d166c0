/// The ways in which server configurations write the variables of a log format.
enum NotationDialect {
  /// `$status`, and the percent signs of Apache, Varnish, Fastly (`%>s`) and Traffic Server (`%<pssc>`).
  case common
  /// `%ST`.
  case haproxy
  /// `%RESPONSE_CODE%`.
  case envoy

  /// A variable in a format.
  struct Variable {
    var text: String
    var role: FieldRole
    /// What the server writes around the value.
    var opening = ""
    var closing = ""
    /// Blanks in the value.
    var blanks = 0
  }

  init(of text: String) {
    if ["%START_TIME", "%REQ(", "%REQUEST_HEADER(", "%REQ_WITHOUT_QUERY(", "%RESPONSE_CODE%"].contains(where: text.has)
    {
      self = .envoy
    } else {
      self = ["%ci", "%ST", "%{+Q}", "%HU", "%HP", "%["].contains(where: text.has) ? .haproxy : .common
    }
  }

  /// The variable at the beginning of a text, if one stands there.
  func variable(at rest: ArraySlice<UInt8>) -> Variable? {
    guard let length = length(of: rest), length > 1, length <= rest.count else { return nil }
    let text = String(decoding: rest.prefix(length), as: UTF8.self)
    switch self {
    case .envoy: return Variable(text: text, role: Self.envoyRole(text))
    case .haproxy:
      let name = String(text.dropFirst().split(separator: "}").last ?? "")
      let header = name.split { $0 == "(" || $0 == ")" }.dropFirst().first.flatMap { FieldNames.role(of: String($0)) }
      // A sample fetch may have arguments and converters: `[capture.req.uri,json(utf8s)]`.
      let fetch = name.first == "[" ? Self.haproxyFetches[String(name.dropFirst().prefix { !"(,]".contains($0) })] : nil
      var variable = Variable(text: text, role: Self.haproxyRoles[name] ?? fetch ?? header ?? .ignored)
      if text.hasPrefix("%{+Q") { (variable.opening, variable.closing) = ("\"", "\"") }
      variable.blanks = ["T", "Tl", "trg", "trl"].contains(name) ? 1 : 0
      return variable
    case .common: return Self.commonVariable(text)
    }
  }

  private func length(of rest: ArraySlice<UInt8>) -> Int? {
    let bytes = Array(rest.prefix(200))
    func isLetter(_ byte: UInt8) -> Bool { (byte | 0x20) &- 0x61 < 26 }
    func isName(_ byte: UInt8) -> Bool { isLetter(byte) || byte &- 0x30 < 10 || byte == 0x5F }
    /// The position behind the bracket that closes the one at `start`.
    func behind(_ start: Int, _ pair: String) -> Int? {
      guard start < bytes.count, bytes[start] == pair.utf8.first else { return nil }
      var depth = 0
      for index in start..<bytes.count {
        depth += bytes[index] == pair.utf8.first ? 1 : bytes[index] == pair.utf8.last ? -1 : 0
        if depth == 0 { return index + 1 }
      }
      return nil
    }
    if self == .common && bytes.first == UInt8(ascii: "$") {
      return behind(1, "{}") ?? 1 + bytes.dropFirst().prefix(while: isName).count
    }
    guard bytes.first == UInt8(ascii: "%") else { return nil }
    switch self {
    case .envoy:
      let name = 1 + bytes.dropFirst().prefix(while: isName).count
      return name == 1 ? nil : bytes[(behind(name, "()") ?? name)...].firstIndex(of: UInt8(ascii: "%")).map { $0 + 1 }
    case .haproxy:
      let start = behind(1, "{}") ?? 1
      return behind(start, "[]") ?? start + bytes[start...].prefix(while: isLetter).count
    case .common:
      if let end = behind(1, "<>"), !bytes[..<end].contains(0x20) { return end }
      let start = 1 + bytes.dropFirst().prefix { "<>!,0123456789".utf8.contains($0) }.count
      let letter = behind(start, "{}") ?? start
      return letter < bytes.count && isLetter(bytes[letter]) ? letter + 1 : nil
    }
  }

  private static func commonVariable(_ text: String) -> Variable {
    if text.hasPrefix("$") {
      let name = text.filter { !"${}".contains($0) }
      let role = name == "is_args" ? .query : FieldNames.role(of: name) ?? .ignored
      return Variable(text: text, role: role == .clock ? .time : role, blanks: name == "time_local" ? 1 : 0)
    }
    if text.hasPrefix("%<") && text.hasSuffix(">") {
      let name = String(text.dropFirst(2).dropLast())
      let header = name.split { $0 == "{" || $0 == "}" }
      let named =
        header.count == 2 && ["cqh", "psh"].contains(header[1]) ? FieldNames.role(of: String(header[0])) : nil
      return Variable(text: text, role: trafficServerRoles[name] ?? named ?? .ignored, blanks: name == "cqtn" ? 1 : 0)
    }
    guard let open = text.firstIndex(of: "{"), let close = text.lastIndex(of: "}") else {
      var variable = Variable(text: text, role: apacheRoles[text.last ?? " "] ?? .ignored)
      if text.last == "t" { (variable.opening, variable.closing) = ("[", "]") }
      return variable
    }
    let inner = text[text.index(after: open)..<close].lowercased()
    switch text.last {
    case "a", "h": return Variable(text: text, role: .client)
    case "t": return Variable(text: text, role: .time, blanks: inner.count { $0 == " " })
    case "T": return Variable(text: text, role: ["ms": .milliseconds, "us": .microseconds][inner] ?? .seconds)
    case "x":
      return Variable(text: text, role: ["varnish:handling", "varnish:hitmiss"].contains(inner) ? .cache : .ignored)
    case "V":
      // Fastly's variables may stand in functions: `json.escape(req.url)`.
      let words = inner.split { !($0.isLetter || $0.isNumber || "._-".contains($0)) }.map(String.init)
      let roles = words.compactMap { word in
        fastlyRoles[word]
          ?? (word.has(".http.") ? word.split(separator: ".").last : nil).flatMap {
            FieldNames.role(of: String($0))
          }
      }
      return Variable(text: text, role: roles.first ?? .ignored)
    default: return Variable(text: text, role: FieldNames.role(of: inner) ?? .ignored)
    }
  }

  private static func envoyRole(_ text: String) -> FieldRole {
    let words = text.split { "%():?".contains($0) }.map(String.init)
    let headers = ["REQ", "RESP", "REQUEST_HEADER", "RESPONSE_HEADER", "REQ_WITHOUT_QUERY"]
    guard headers.contains(words.first ?? "") else { return envoyRoles[words.first ?? ""] ?? .ignored }
    return words.dropFirst().lazy.compactMap(FieldNames.role).first ?? .ignored
  }

  private static let apacheRoles: [Character: FieldRole] = [
    "h": .client, "a": .client, "t": .time, "r": .requestLine, "s": .status, "b": .bytes, "B": .bytes,
    "O": .bytesWithHeaders, "D": .microseconds, "T": .seconds, "U": .url, "q": .query, "m": .method, "v": .virtualHost,
    "V": .host,
  ]

  private static let trafficServerRoles: [String: FieldRole] = [
    "cqtq": .time, "cqts": .time, "cqtn": .time, "cqtd": .date, "cqtt": .clock, "ttms": .milliseconds, "tts": .seconds,
    "ttmsf": .seconds, "chi": .client, "crc": .cache, "pssc": .status, "psql": .bytesWithHeaders, "pscl": .bytes,
    "cqhm": .method, "cquc": .url, "cqu": .url, "cqup": .url, "cquuc": .url, "cquup": .url, "pquc": .url, "pqu": .url,
    "pqup": .url, "cqtx": .requestLine, "phr": .route,
  ]

  private static let fastlyRoles: [String: FieldRole] = [
    "time.start": .time, "time.start.sec": .time, "time.start.msec": .time, "time.start.usec": .time,
    "time.start.msec_frac": .timeFraction,
    "time.elapsed.usec": .microseconds, "time.elapsed.msec": .milliseconds, "time.elapsed": .seconds,
    "client.ip": .client, "req.http.fastly-client-ip": .client, "req.url": .url, "req.url.path": .url,
    "req.url.qs": .query, "req.method": .method, "req.request": .method, "resp.status": .status,
    "resp.body_bytes_written": .bytes, "resp.bytes_written": .bytesWithHeaders, "fastly_info.state": .cache,
    "server.datacenter": .site, "server.pop": .site, "server.identity": .site,
  ]

  private static let haproxyRoles: [String: FieldRole] = [
    "ci": .client, "tr": .time, "t": .time, "T": .time, "Tl": .time, "trg": .time, "trl": .time, "Ts": .time,
    "Ta": .milliseconds, "Tt": .milliseconds, "ST": .status, "B": .bytesWithHeaders, "r": .requestLine, "HM": .method,
    "HU": .url, "HP": .url, "HPO": .url, "HQ": .query, "s": .backend, "ms": .timeFraction,
  ]

  private static let haproxyFetches: [String: FieldRole] = [
    "capture.req.uri": .url, "url": .url, "path": .url, "pathq": .url, "base": .hostAndPath, "baseq": .hostAndPath,
    "query": .query, "capture.req.method": .method, "method": .method, "src": .client, "status": .status,
    "txn.status": .status, "date": .time, "accept_date": .time, "request_date": .time, "res.cache_hit": .cache,
    "bytes_out": .bytesWithHeaders, "res.body_size": .bytes, "txn.timer.total": .milliseconds,
  ]

  private static let envoyRoles: [String: FieldRole] = [
    "START_TIME": .time, "RESPONSE_CODE": .status, "BYTES_SENT": .bytes, "DURATION": .milliseconds, "PATH": .url,
    "DOWNSTREAM_REMOTE_ADDRESS": .clientWithPort, "DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT": .client,
    "DOWNSTREAM_DIRECT_REMOTE_ADDRESS": .clientWithPort, "DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT": .client,
  ]
}
