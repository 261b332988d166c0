internal import TextFormats

extension LineFormat {
  /// A line of the table of formats.
  private struct Entry: Sendable {
    var name: String
    var notation: String
    var stampsEnd: Bool?
    /// Whether the vendor appends fields in new versions or on request.
    var allowsMore = false
    var isPadded = false
  }

  private static let combined =
    #"$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent""#
  private static let envoyRequest =
    #"[%START_TIME%] "%REQ(:METHOD)% %REQ(:PATH)% %PROTOCOL%" %RESPONSE_CODE% %RESPONSE_FLAGS% "#
  private static let envoyResponse =
    #"%BYTES_RECEIVED% %BYTES_SENT% %DURATION% %RESP(X-ENVOY-UPSTREAM-SERVICE-TIME)% "%REQ(X-FORWARDED-FOR)%" "#
    + #""%REQ(USER-AGENT)%" "%REQ(X-REQUEST-ID)%" "%REQ(:AUTHORITY)%" "%UPSTREAM_HOST%""#
  /// The three processing times end before the body is sent, so none of them is a duration.
  private static let loadBalancer =
    "$timestamp $elb $client:$port $target $request_processing_time $target_processing_time $response_processing_time "
    + "$elb_status_code $target_status_code $received_bytes "

  /// Formats that are known by name: a new one is a line here.
  ///
  /// Those with named fields are in `NamedFormat`.
  private static let entries: [Entry] = [
    // https://nginx.org/en/docs/http/ngx_http_log_module.html; the second one is that of its packages.
    Entry(name: "combined", notation: combined),
    Entry(name: "main", notation: combined + #" "$http_x_forwarded_for""#),
    // https://httpd.apache.org/docs/current/mod/mod_log_config.html; the second one is that of Debian's package.
    Entry(name: "common", notation: #"%h %l %u %t "%r" %>s %b"#),
    Entry(name: "vhost_combined", notation: #"%V:%p %h %l %u %t "%r" %>s %O "%{Referer}i" "%{User-Agent}i""#),
    // https://varnish-cache.org/docs/trunk/reference/varnishncsa.html, with duration and handling.
    Entry(
      name: "varnishncsa",
      notation: #"%h %l %u %t "%r" %s %b "%{Referer}i" "%{User-agent}i" %D %{Varnish:handling}x"#),
    // https://docs.trafficserver.apache.org/admin-guide/logging/examples.en.html
    Entry(
      name: "squid",
      notation: "%<cqtq> %<ttms> %<chi> %<crc>/%<pssc> %<psql> %<cqhm> %<cquc> %<caun> %<phr>/%<pqsn> %<psct>",
      isPadded: true),
    Entry(
      name: "extended2",
      notation:
        #"%<chi> - %<caun> [%<cqtn>] "%<cqtx>" %<pssc> %<pscl> %<sssc> %<sscl> %<cqcl> %<pqcl> %<cqhl> %<pshl> %<pqhl> %<sshl> %<tts> %<phr> %<cfsc> %<pfsc> %<crc>"#
    ),
    // https://doc.traefik.io/traefik/observability/access-logs
    Entry(name: "traefik", notation: combined + #" $count "$router" "$server_url" ${duration_ms}ms"#, stampsEnd: false),
    // `option httplog`; `option httpslog` appends fields.
    Entry(
      name: "haproxy",
      notation:
        "%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %CC %CS %tsc %ac/%fc/%bc/%sc/%rc %sq/%bq %hr %hs %{+Q}r",
      allowsMore: true),
    // https://www.envoyproxy.io/docs/envoy/latest/configuration/observability/access_log/usage
    Entry(name: "envoy", notation: envoyRequest + envoyResponse, allowsMore: true),
    Entry(
      name: "istio",
      notation: envoyRequest
        + #"%RESPONSE_CODE_DETAILS% %CONNECTION_TERMINATION_DETAILS% "%UPSTREAM_TRANSPORT_FAILURE_REASON%" "#
        + envoyResponse
        + " %UPSTREAM_CLUSTER% %UPSTREAM_LOCAL_ADDRESS% %DOWNSTREAM_LOCAL_ADDRESS% %DOWNSTREAM_REMOTE_ADDRESS%",
      allowsMore: true),
    // AWS's Application and Classic Load Balancers; only the first counts the headers, and stamps the response.
    Entry(name: "alb", notation: "$type " + loadBalancer + #"$bytes_sent "$request" "$user_agent""#, allowsMore: true),
    Entry(
      name: "elb", notation: loadBalancer + #"$sent_bytes "$request" "$user_agent""#, stampsEnd: false, allowsMore: true
    ),
    // https://docs.bunny.net/docs/cdn-log-format
    Entry(
      name: "bunny",
      notation:
        "$cache_status|$status|$timestamp|$bytes_sent|$zone|$remote_ip|$referer|$url|$pop|$user_agent|$id|$country"
    ),
  ]

  /// The formats by name, in the order in which they are tried.
  static let known: [LineFormat] = entries.compactMap { entry in
    var format = try? LineFormat(notation: entry.notation, name: entry.name, stampsEnd: entry.stampsEnd)
    format?.allowsMore = entry.allowsMore
    format?.isPadded = entry.isPadded
    return format
  }

  /// What `--format` may say for access logs.
  package static var names: [String] { entries.map(\.name) + ["w3c", "json", "ltsv"] }

  /// A format by its name; `w3c`, `json` and `ltsv` are found out from the lines themselves.
  package static func named(_ name: String) -> LineFormat? { known.first { $0.name == name } }
}
