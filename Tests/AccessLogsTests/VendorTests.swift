@testable import AccessLogs
@testable import LogRequests
import Testing

private typealias Log = MadeUpLog

/// One way of writing the made-up log.
struct Spelling: Sendable, CustomTestStringConvertible {
  enum Fact { case duration, cache, exactBegin }

  let testDescription: String
  /// What the lines tell beyond time, client, address and size.
  let facts: [Fact]
  let header: String?
  let line: @Sendable (MadeUpLog.Request) -> String

  init(_ name: String, _ facts: [Fact], header: String? = nil, line: @escaping @Sendable (MadeUpLog.Request) -> String)
  {
    (testDescription, self.facts, self.header, self.line) = (name, facts, header, line)
  }

  func check(_ options: LogOptions = LogOptions()) throws {
    let read = try Log.read(Log.text(header: header, line), options)
    let told = Comment(rawValue: read.report.summary.joined(separator: "\n"))
    try #require(read.requests.count == Log.requests.count, "\(read.leftOut) \(told)")
    #expect(read.leftOut + read.warnings == [], told)
    #expect(read.objects.count == Log.objects && Set(read.requests.map(\.client)).count == 24, told)
    let wrong = zip(read.requests, Log.requests).first { request, truth in
      request.bytes != truth.bytes || request.duration != (facts.contains(.duration) ? truth.took * 1000 : -1)
        || request.cache != (facts.contains(.cache) ? truth.isHit ? .hit : .miss : .unknown)
        || abs(Int(request.begin) - truth.begin * 1000) > (facts.contains(.exactBegin) ? 0 : 1_000_000)
    }
    #expect(wrong == nil, told)
  }
}

@Suite("The same requests as each vendor writes them")
struct VendorTests {
  @Test("times, clients, objects, sizes, durations and cache statuses are detected", arguments: spellings)
  func detected(spelling: Spelling) throws { try spelling.check() }

  @Test(
    "a format may be given in its server's notation",
    arguments: [
      ("Varnish", #"%h %l %u %t "%m %U%q %H" %s %b "%{Referer}i" "%{User-agent}i" %D %{Varnish:hitmiss}x"#),
      ("Apache, microseconds", #"LogFormat "%a %l %u %t \"%r\" %>s %B \"%{Referer}i\" \"%{User-Agent}i\" %D" timed"#),
      (
        "RFC 5424",
        #"$msec $remote_addr "$request_method $uri$is_args$args $server_protocol" $status $bytes_sent $request_time $upstream_cache_status"#
      ),
      (
        "Caddy",
        #"{"ts":$msec,"request":{"remote_ip":"$remote_addr","uri":"$request_uri"},"duration":$request_time,"size":$bytes_sent}"#
      ),
      (
        "Fastly with a shield",
        #"{"timestamp":"%{strftime(\{"%Y"\}, time.start)}V","time_elapsed":%{time.elapsed.usec}V,"client_ip":"%h","url":"%{json.escape(req.url)}V","response_body_size":%B,"x_cache":"%{resp.http.X-Cache}V"}"#
      ),
    ])
  func given(name: String, notation: String) throws {
    try #require(Self.spellings.first { $0.testDescription == name }).check(try Log.options(format: notation))
  }

  @Test("Traffic Server 10 calls the URL pquc")
  func trafficServer() throws {
    let spelling = Spelling("", [.cache, .exactBegin]) { r in
      "\(Log.seconds(r.begin)) \(r.ip) TCP_\(r.word()) \(r.bytes) \(r.url)"
    }
    try spelling.check(try Log.options(format: "%<cqtq> %<chi> %<crc> %<psql> %<pquc>"))
  }

  static let spellings: [Spelling] = [
    Spelling("nginx, quoted cache status", [.cache]) { r in
      "\(Log.combined(r)) \"\(r.word())\""
    },
    Spelling("nginx, request time and cache status", [.duration, .cache]) { r in
      "\(Log.combined(r)) \(Log.seconds(r.took)) \(r.word())"
    },
    Spelling("nginx, upstream times", [.duration]) { r in
      "\(Log.combined(r)) \(Log.seconds(r.took)) \(r.word("-", "0.001, 0.002"))"
    },
    Spelling("nginx, named extras", [.duration, .cache]) { r in
      "\(Log.combined(r)) rt=\(Log.seconds(r.took)) uct=\"0.001\" cs=\(r.word())"
    },
    Spelling("nginx, request length first", [.duration, .cache]) { r in
      "\(r.ip) [\(Log.local(r.end))] \"\(r.line)\" 200 \(380 + r.viewer) \(r.bytes) "
        + "\(Log.seconds(r.took)) \(r.word())"
    },
    Spelling("nginx behind a load balancer", []) { r in
      "10.0.0.1 - - [\(Log.local(r.end))] \"\(r.line)\" 200 \(r.bytes) \"-\" "
        + "\"\(Log.agent)\" \"\(r.ip), 10.0.0.9\""
    },
    Spelling("nginx, date with blanks", [.duration, .cache]) { r in
      "2026-12-12 \(Log.clock(r.end)) +0000 \(r.ip) \"\(r.line)\" 200 \(r.bytes) "
        + "\(Log.seconds(r.took)) \(r.word())"
    },
    Spelling("nginx, JSON with escaped slashes", [.duration, .cache, .exactBegin]) { r in
      "{\"msec\":\"\(Log.seconds(r.end))\",\"remote_addr\":\"\(r.ip)\",\"request_uri\":\"\(r.url.replacing("/", with: "\\/"))\","
        + "\"status\":200,\"body_bytes_sent\":\(r.bytes),\"request_time\":\"\(Log.seconds(r.took))\","
        + "\"upstream_cache_status\":\"\(r.word())\"}"
    },
    Spelling("ingress-nginx", [.duration]) { r in
      "\(Log.combined(r)) \(380 + r.viewer) \(Log.seconds(r.took)) [default-vod-80] "
        + "[] 10.0.0.7:80 \(r.bytes) 0.001 200 \(r.token)"
    },
    Spelling("Apache, combinedio", []) { r in
      "\(Log.combined(r)) \(380 + r.viewer) \(r.bytes + 310)"
    },
    Spelling("Apache, microseconds", [.duration]) { r in
      "\(Log.combined(r, at: r.begin)) \(r.took * 1000)"
    },
    Spelling("Apache, mod_cache", [.cache]) { r in
      "\(Log.combined(r)) \(r.word("cache hit", "cache miss: attempting entity save"))"
    },
    Spelling("Apache, virtual hosts", []) { r in
      "cdn.example.com:443 \(Log.combined(r))"
    },
    Spelling("Varnish", [.duration, .cache]) { r in
      "\(Log.combined(r, at: r.begin)) \(r.took * 1000) \(r.word("hit", "miss"))"
    },
    Spelling(
      "IIS", [.duration],
      header:
        "#Software: Microsoft Internet Information Services 10.0\n#Fields: date time s-ip cs-uri-stem c-ip sc-status sc-bytes time-taken"
    ) { r in
      "2026-12-12 \(Log.clock(r.end)) 192.0.2.1 \(r.url) \(r.ip) 200 \(r.bytes) "
        + "\(r.took)"
    },
    Spelling("Traffic Server", [.duration, .cache, .exactBegin]) { r in
      "\(Log.seconds(r.begin))   \(r.took) \(r.ip) TCP_\(r.word())/200 \(r.bytes) "
        + "GET http://a.example\(r.url) - DIRECT/o video/mp4"
    },
    Spelling("HAProxy over syslog", [.duration, .cache, .exactBegin]) { r in
      "Dec 12 \(Log.clock(r.end)) edge1 haproxy[8]: 2001:db8::\(r.viewer):\(40000 + r.segment) "
        + "[12/Dec/2026:\(Log.iso(r.begin).dropFirst(11).dropLast())] v~ o/\(r.word("<CACHE>", "s1")) "
        + "0/0/0/1/\(r.took) 200 \(r.bytes) - - ---- 9/9/1/1/0 0/0 {a b|c} \"\(r.line)\""
    },
    Spelling("Envoy", [.duration, .exactBegin]) { r in
      "[\(Log.iso(r.begin))] \"\(r.line)\" 200 - 0 \(r.bytes) \(r.took) 1 \"\(r.ip)\" "
        + "\"\(Log.agent)\" \"id\" \"a.example\" \"10.0.0.7:80\""
    },
    Spelling("Istio", [.duration, .exactBegin]) { r in
      "[\(Log.iso(r.begin))] \"\(r.line)\" 200 - via_upstream - \"-\" 0 \(r.bytes) "
        + "\(r.took) 1 \"-\" \"\(Log.agent)\" \"id\" \"a.example\" \"10.0.0.7:80\" "
        + "out 10.0.0.1:1 10.0.0.2:80 \(r.ip):\(40000 + r.segment) - default"
    },
    Spelling("Envoy, JSON", [.duration, .exactBegin]) { r in
      "{\"start_time\":\"\(Log.iso(r.begin))\",\"path\":\"\(r.url)\",\"response_code\":200,"
        + "\"response_flags\":\"-\",\"bytes_sent\":\(r.bytes),\"duration\":\(r.took),"
        + "\"x_forwarded_for\":\"\(r.ip)\",\"upstream_host\":null}"
    },
    Spelling("Caddy", [.duration, .exactBegin]) { r in
      "{\"ts\":\(Log.seconds(r.end)),\"request\":{\"remote_ip\":\"\(r.ip)\","
        + "\"method\":\"GET\",\"uri\":\"\(r.url)\",\"headers\":{\"User-Agent\":[\"\(Log.agent)\"]}},"
        + "\"duration\":\(Log.seconds(r.took)),\"size\":\(r.bytes),\"status\":200}"
    },
    Spelling("Traefik", [.duration]) { r in
      "\(Log.combined(r, at: r.begin)) 7 \"vod@file\" \"http://10.0.0.7\" \(r.took)ms"
    },
    Spelling("Traefik, JSON", [.duration, .exactBegin]) { r in
      "{\"ClientHost\":\"\(r.ip)\",\"DownstreamContentSize\":\(r.bytes),\"DownstreamStatus\":200,"
        + "\"Duration\":\(r.took * 1_000_000),\"RequestPath\":\"\(r.url)\",\"StartUTC\":\"\(Log.iso(r.begin))\","
        + "\"time\":\"\(Log.iso(r.end))\"}"
    },
    Spelling(
      "CloudFront, chosen fields", [.duration, .cache],
      header: "#Fields: date time sc-bytes c-ip cs-uri-stem sc-status x-edge-result-type time-taken"
    ) { r in
      "2026-12-12\t\(Log.clock(r.end))\t\(r.bytes)\t\(r.ip)\t\(r.url)\t200\t"
        + "\(r.word("Hit", "Miss"))\t\(Log.seconds(r.took))"
    },
    Spelling("CloudFront, JSON", [.duration, .cache]) { r in
      "{\"date\":\"2026-12-12\",\"time\":\"\(Log.clock(r.end))\",\"sc-bytes\":\"\(r.bytes)\","
        + "\"c-ip\":\"\(r.ip)\",\"cs-uri-stem\":\"\(r.url)\",\"x-edge-result-type\":\"\(r.word("RefreshHit", "OriginShieldHit"))\","
        + "\"time-taken\":\"\(Log.seconds(r.took))\"}"
    },
    Spelling(
      "CloudFront from Athena", [.duration, .cache],
      header: "\"date\",\"time\",\"bytes\",\"request_ip\",\"uri\",\"status\",\"result_type\",\"time_taken\""
    ) { r in
      "\"2026-12-12\",\"\(Log.clock(r.end))\",\"\(r.bytes)\",\"\(r.ip)\",\"\(r.url)\","
        + "\"200\",\"\(r.word("Hit", "Miss"))\",\"\(Log.seconds(r.took))\""
    },
    Spelling("Application Load Balancer", []) { r in
      "h2 \(Log.iso(r.end)) app/v/5 \(r.ip):\(40000 + r.segment) 10.0.0.7:80 "
        + "0.000 0.001 0.000 200 200 134 \(r.bytes) \"GET https://a.example:443\(r.url) "
        + "HTTP/2.0\" \"\(Log.agent)\" - - \"x\""
    },
    Spelling("Classic Load Balancer", [.exactBegin]) { r in
      "\(Log.iso(r.begin)) v \(r.ip):\(40000 + r.segment) 10.0.0.7:80 0.000073 "
        + "0.001048 0.000057 200 200 0 \(r.bytes) \"GET http://a.example:80\(r.url) "
        + "HTTP/1.1\" \"\(Log.agent)\" - -"
    },
    Spelling("Cloudflare", [.duration, .cache, .exactBegin]) { r in
      "{\"CacheCacheStatus\":\"\(r.word("hit", "miss"))\",\"ClientIP\":\"\(r.ip)\","
        + "\"ClientRequestURI\":\"\(r.url)\",\"EdgeEndTimestamp\":\(r.end)000000,"
        + "\"EdgeResponseBytes\":\(r.bytes),\"EdgeResponseStatus\":200,\"EdgeStartTimestamp\":\(r.begin)000000,"
        + "\"EdgeTimeToFirstByteMs\":8}"
    },
    Spelling("Fastly with a shield", [.duration, .cache, .exactBegin]) { r in
      "{\"timestamp\":\"\(Log.iso(r.begin))\",\"time_elapsed\":\(r.took * 1000),"
        + "\"client_ip\":\"\(r.ip)\",\"request\":\"GET\",\"url\":\"\(r.url)\",\"status\":200,"
        + "\"response_body_size\":\(r.bytes),\"x_cache\":\"\(r.word("MISS, HIT", "HIT, MISS"))\"}"
    },
    Spelling("Fastly, classic", []) { r in
      "<134>\(Log.iso(r.end)) cache-fra19120 v[4]: \(Log.combined(r))"
    },
    Spelling("Akamai", [.duration, .cache, .exactBegin]) { r in
      "{\"reqTimeSec\":\"\(Log.seconds(r.begin))\",\"bytes\":\"\(r.bytes)\","
        + "\"cliIP\":\"\(r.ip)\",\"statusCode\":\"200\",\"reqPath\":\"\(r.url.dropFirst())\","
        + "\"cacheStatus\":\"\(r.word("1", "0"))\",\"turnAroundTimeMSec\":\"1\","
        + "\"transferTimeMSec\":\"\(r.took - 1)\"}"
    },
    Spelling("Google Cloud CDN", [.duration, .cache, .exactBegin]) { r in
      "{\"httpRequest\":{\(r.isHit ? "\"cacheHit\":true," : "")\"cacheLookup\":true,"
        + "\"latency\":\"\(Log.seconds(r.took))s\",\"remoteIp\":\"\(r.ip)\",\"requestUrl\":\"https://a.example\(r.url)\","
        + "\"responseSize\":\"\(r.bytes)\",\"status\":200},\"timestamp\":\"\(Log.iso(r.begin))\"}"
    },
    Spelling("an array of indented JSON", [.exactBegin], header: "[") { r in
      "  {\n    \"ts\": \(Log.seconds(r.begin)),\n    \"ip\": \"\(r.ip)\",\n "
        + "   \"url\": \"\(r.url)\",\n    \"bytes\": \(r.bytes)\n  },"
    },
    Spelling("Bunny", [.cache]) { r in
      "\(r.word())|200|\(r.end)|\(r.bytes)|1|\(r.ip)|-|https://a.example\(r.url)|"
        + "DE|\(Log.agent)|id|DE"
    },
    Spelling("RFC 3164", []) { r in
      "Dec 12 \(Log.clock(r.end)) edge1 nginx: \(Log.combined(r))"
    },
    Spelling("RFC 5424", [.duration, .cache, .exactBegin]) { r in
      "<190>1 \(Log.iso(r.end)) edge1 nginx 12 - [a b=\"c d\"] \(Log.seconds(r.end)) "
        + "\(r.ip) \"\(r.line)\" 200 \(r.bytes) \(Log.seconds(r.took)) \(r.word())"
    },
    Spelling("Kubernetes", []) { r in
      "\(Log.iso(r.end)) stdout F \(Log.combined(r))"
    },
    Spelling("Docker Compose", [.duration, .cache, .exactBegin]) { r in
      "web-1  | \(Log.seconds(r.end)) \(r.ip) \"\(r.line)\" 200 \(r.bytes) \(Log.seconds(r.took)) "
        + "\(r.word())"
    },
    Spelling("Docker's JSON file", []) { r in
      "{\"log\":\"\(Log.combined(r).replacing("\"", with: "\\\""))\\n\",\"stream\":\"stdout\","
        + "\"time\":\"\(Log.iso(r.end))\"}"
    },
    Spelling(
      "a spreadsheet", [.duration, .cache],
      header: "\u{FEFF}Edge log\n;;;\nClient IP;Timestamp;URL;Status;Bytes;Request Time;Cache Status"
    ) { r in
      "\(r.ip);12.12.2026 \(Log.clock(r.begin));\(r.url);200;\(r.bytes),0;\(Log.seconds(r.took).replacing(".", with: ","));"
        + "\(r.word("Hit from cloudfront", "Miss from cloudfront"))\r"
    },
    Spelling(
      "a duration of unknown unit", [.duration, .exactBegin], header: "timestamp,client,url,status,size,latency"
    ) { r in
      "\(Log.iso(r.begin)),\(r.ip),\(r.url),200,\(r.bytes),\(r.took)"
    },
    Spelling("tabs without a header", [.cache]) { r in
      "\(Log.iso(r.end))\t\(r.ip)\tGET\t\(r.url)\t200\t\(r.bytes)\t\(r.word())"
    },
  ]
}
