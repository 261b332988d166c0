import TextFormats

/// One known log, written in a layout that a seed chooses: syntax, names and order of the fields, decoys, proxies and tokens.
struct RandomLayout {
  struct Request {
    var viewer: Int
    var path: String
    var bytes: Int
    /// In milliseconds.
    var begin: Int
    var took: Int
    var isHit = false
    /// A number that differs from request to request.
    var noise: Int
  }

  struct Field {
    var name: String
    var value: (Request) -> String
  }

  /// SplitMix64.
  struct Random: RandomNumberGenerator {
    var state: UInt64

    mutating func next() -> UInt64 {
      state &+= 0x9E37_79B9_7F4A_7C15
      let mixed = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
      let twice = (mixed ^ mixed >> 27) &* 0x94D0_49BB_1331_11EB
      return twice ^ twice >> 31
    }

    mutating func below(_ count: Int) -> Int { Int(next() % UInt64(count)) }
    mutating func chance(_ percent: Int) -> Bool { below(100) < percent }
    mutating func pick<Item>(_ items: Item...) -> Item { items[below(items.count)] }
  }

  static let viewers = 30

  /// One viewing for each viewer, with switches and a few seeks, through a cache that drops what is idle for five minutes.
  static let requests: [Request] = {
    var (random, all) = (Random(state: 7), [Request]())
    for viewer in 0..<viewers {
      let title = viewer < 6 ? viewer : min(random.below(6), random.below(6))
      var (now, rung, segment) = (1_797_102_000_000 + random.below(400_000), random.below(3), 1)
      for step in 0..<30 + random.below(20) {
        if random.chance(4) { rung = random.below(3) }
        if viewer % 10 == 3 && step == 15 { segment += 20 }
        var sizes = Random(state: UInt64(title * 1000 + segment))
        let bytes = [1100, 2400, 4600][rung] * (400 + sizes.below(200)) + sizes.below(900)
        let took = 1 + bytes * 8 / (12_000 + 500 * viewer + random.below(4000))
        let name = ["aurora", "bridges", "canyon", "driftwood", "ember", "fjord"][title]
        let path = "/vod/\(name)/\([480, 720, 1080][rung])p/seg-\(segment).ts"
        all.append(
          Request(viewer: viewer, path: path, bytes: bytes, begin: now, took: took, noise: random.below(1 << 30)))
        (now, segment) = (now + (step < 3 ? took + 2 : 4000), segment + 1)
      }
    }
    all.sort { $0.begin < $1.begin }
    var lastUses: [String: Int] = [:]
    for (index, request) in all.enumerated() {
      all[index].isHit = request.begin - (lastUses.updateValue(request.begin, forKey: request.path) ?? 0) < 300_000
    }
    return all.sorted { $0.begin + $0.took < $1.begin + $1.took }
  }()

  static let hitRatio = Double(requests.count(where: \.isHit)) / Double(requests.count)

  private var random: Random
  private var fields: [Field] = []
  private let syntax: String

  init(seed: Int) {
    random = Random(state: UInt64(seed) &* 0x1234_5679)
    syntax = random.pick("json", "json", "csv", "tsv", "blanks", "blanks", "pairs", "w3c")
    addRequest()
    addViewer()
    addDecoys()
    for index in fields.indices { fields.swapAt(index, index + random.below(fields.count - index)) }
  }

  /// The syntax and the names of the fields.
  var summary: String { "\(syntax): " + fields.map(\.name).joined(separator: " ") }

  /// Adds a field under one of some names that is still free.
  private mutating func add(_ names: String, _ value: @escaping (Request) -> String) {
    let free = names.split(separator: " ").map(String.init).filter { name in !fields.contains { $0.name == name } }
    fields.append(Field(name: free[random.below(free.count)], value: value))
  }

  private static func hexadecimal(_ number: Int, digits: Int) -> String {
    var random = Random(state: UInt64(number))
    return (0..<digits).map { _ in String(random.below(16), radix: 16) }.joined()
  }

  private mutating func addRequest() {
    let isISO = random.chance(50)
    add("time timestamp ts when logged_at") { request in
      let end = request.begin + request.took
      return isISO ? DateText.isoText(microseconds: Int64(end) * 1000) : "\(end / 1000).\("00\(end % 1000)".suffix(3))"
    }
    let (token, digits) = (random.below(8), random.pick(8, 10, 32))
    let url = { (request: Request) in
      let text = Self.hexadecimal(request.viewer, digits: digits)
      return ["/s/\(text)\(request.path)", "/\(text)\(request.path)", "\(request.path)?k=\(text)", request.path][
        min(token, 3)]
    }
    if random.chance(40) && syntax != "w3c" {
      add("request first_line what") { "GET \(url($0)) HTTP/1.1" }
    } else {
      add("url uri target asset", url)
      if random.chance(60) { add("method verb how") { _ in "GET" } }
    }
    add("status code rc outcome") { _ in "200" }
    add("bytes body_bytes_sent octets tx payload") { "\($0.bytes)" }
    if random.chance(70) {
      add("request_time duration spent") { "\($0.took / 1000).\("00\($0.took % 1000)".suffix(3))" }
    }
    let (hit, miss) = random.pick(("HIT", "MISS"), ("TCP_HIT", "TCP_MISS"), ("hit", "miss"), ("true", "false"))
    add("cache cache_status disposition served_as") { $0.isHit ? hit : miss }
  }

  private mutating func addViewer() {
    let (proxy, form) = (random.below(6), random.below(5))
    func address(_ request: Request) -> String { "198.51.100.\(request.viewer + 1)" }
    func balancer(_ request: Request) -> String {
      "203.0.113.\(1 + (proxy == 0 ? request.noise % 24 : request.viewer % 11))"
    }
    if proxy < 2 {
      add("remote_addr client_ip peer", balancer)
      add("x_forwarded_for true_client origin_of_request") {
        form < 2 ? "\(address($0)), \(balancer($0))" : address($0)
      }
    } else {
      add("remote_addr client_ip visitor who") {
        form == 0 ? "\(address($0)):\(40_000 + $0.viewer)" : form == 1 ? "2001:db8::\($0.viewer + 1)" : address($0)
      }
    }
    if random.chance(75) {
      add("user_agent agent software device") {
        $0.viewer % 2 == 0 ? "Mozilla/5.0 (X11; Linux x86_64) Firefox/145.0" : "ExampleTV/2.1 (Linux; Android 13)"
      }
    }
  }

  private mutating func addDecoys() {
    let decoys: [(String, (Request) -> String)] = [
      ("ip server_addr local", { _ in "192.0.2.10" }),
      ("ua upstream_addr via", { $0.isHit ? "-" : "10.2.0.\(1 + $0.noise % 3):8080" }),
      ("addr next_hop node_ip", { "10.9.0.\(1 + $0.noise % 5)" }),
      ("size request_length rx", { "\(380 + $0.viewer)" }),
      ("length upstream_bytes fetched", { $0.isHit ? "0" : "\($0.bytes + 310)" }),
      ("port source_port sport", { "\(32_768 + $0.viewer * 811)" }),
      ("connection serial offset", { "\(100_000 + $0.noise % 3_000_000)" }),
      ("server backend worker", { "web\(1 + $0.noise % 2)" }),
      ("pop edge location", { _ in "FRA" }),
      ("x_cache parent_result tier_two", { $0.isHit ? "-" : $0.noise % 3 == 0 ? "HIT" : "MISS" }),
      ("reused tls gzip", { $0.noise % 5 == 0 ? "false" : "true" }),
      ("referer page came_from", { _ in "https://www.example.org/watch" }),
      ("request_id trace rid", { Self.hexadecimal($0.noise, digits: 16) }),
    ]
    for (names, value) in decoys where random.chance(35) { add(names, value) }
  }

  var text: String {
    func quoted(_ value: String) -> String { value.contains(" ") ? "\"\(value)\"" : value }
    let names = fields.map(\.name)
    let header =
      ["csv": [names.joined(separator: ",")], "w3c": ["#Fields: " + names.joined(separator: " ")]][syntax] ?? []
    let lines = Self.requests.map { request in
      let values = fields.map { $0.value(request) }
      return switch syntax {
      case "json": "{" + zip(names, values).map { "\"\($0)\":\"\($1)\"" }.joined(separator: ",") + "}"
      case "csv": values.map(quoted).joined(separator: ",")
      case "blanks": values.map(quoted).joined(separator: " ")
      case "pairs": zip(names, values).map { "\($0)=\(quoted($1))" }.joined(separator: " ")
      default: values.joined(separator: "\t")
      }
    }
    return (header + lines).joined(separator: "\n") + "\n"
  }
}
