internal import TextFormats

/// The names that fields have in JSON, CSV and W3C logs and in nginx's variables.
package enum FieldNames {
  /// By role, the best name first.
  ///
  /// A name may stand under several roles; the values decide between them.
  static let table: [(role: FieldRole, names: [String])] = [
    (.date, "date"),
    (.clock, "time"),
    (
      .time,
      "msec timestampms timeiso8601 timelocal timestamp ts datetime time date times xtimestamp unixtime starttime "
        + "timestart begins epoch eventtime timegenerated requesttimestamp"
    ),
    (
      .client,
      "remoteaddr client clientip cip ip cliip remoteip httpxrealip realipremoteaddr remote addr xrealip remotehost "
        + "clientaddress clienthost clientaddr remoteaddress requestip sourceip srcip ipaddress csip"
    ),
    (.forwardedFor, "httpxforwardedfor xforwardedfor csxforwardedfor xff forwardedfor"),
    (.requestLine, "request requestline httprequest req"),
    (.method, "requestmethod method csmethod reqmethod httpmethod requestverb verb request"),
    (
      .url,
      "requesturi url requesturl pathandquery uri csuristem csuri path reqpath requestpath documenturi httpurl urlpath "
        + "urloriginal request object resource"
    ),
    (.query, "args querystring csuriquery querystr query urlquery"),
    (.host, "cshost host httphost reqhost requesthost authority xhostheader hostheader vhost servername domain"),
    (
      .status,
      "status scstatus statuscode responsestatus responsecode httpstatus httpstatuscode elbstatuscode code response"
    ),
    (
      .bytes,
      "bodybytessent httpresponsebodybytes responsebodysize bodybytes bytes size responsebytes bytesout length sentbytes responsesize "
        + "responsebodybytes objectsize sizebytes"
    ),
    (.bytesWithHeaders, "bytessent scbytes totalbytes httpresponsebytes"),
    (.wholeBytes, "sccontentlen objsize senthttpcontentlength contentlength"),
    (.milliseconds, "durationms elapsedms timetakenms responsetimems requesttimems latencyms durationmsec"),
    (
      .microseconds,
      "durationus elapsedus timeelapsedusec timetakenus responsetimeus durationusec timeelapsed reqtimemicrosec"
    ),
    (.nanoseconds, "durationns eventduration"),
    (.seconds, "requesttime durations seconds timetaken duration responsetime reqtime rt latency elapsed"),
    (
      .cache,
      "upstreamcachestatus cachestatus responsestate xedgeresponseresulttype xedgeresulttype cache xcache cacheresult "
        + "senthttpxcache fastlyinfostate senthttpxcachestatus xcachestatus cfcachestatus cachehit hitmiss cs ucs status"
    ),
    (.contentRange, "senthttpcontentrange contentrange"),
    (.range, "httprange range requestrange csrange"),
    (.rangeStart, "scrangestart rangestart"),
    (.rangeEnd, "scrangeend rangeend"),
    (.agent, "httpuseragent useragent ua csuseragent requestuseragent agent useragentoriginal"),
    (.site, "hostname xedgelocation fastlyserver edgecolocode pop site edge server"),
    (.isEdge, "fastlyisedge isedge isreceivedfromclient"),
    (.isShield, "fastlyisshield isshield"),
    (.cmcdObject, "httpcmcdobject cmcdobject"),
    (.cmcdRequest, "httpcmcdrequest cmcdrequest"),
    (.cmcdSession, "httpcmcdsession cmcdsession"),
    (.cmcdStatus, "httpcmcdstatus cmcdstatus"),
  ].map { (role: FieldRole, names: String) in (role, names.split(separator: " ").map(String.init)) }

  /// The names of a title, a view and a viewer in traces and in viewing data, separated by blanks, the best first.
  package static let titles = """
    videoid contentid titleid assetid mediaid movieid episodeid itemid ratingkey video content asset fulltitle \
    title videotitle assetname contenttitle contentname videoname titlename mediatitle itemname episodetitle episodename \
    movie film programme program
    """
  package static let views = "viewid convivasessionid playsessionid playbacksessionid playid impressionid sessionid"
  package static let viewers = "vieweruserid viewerid userid muxviewerid subscriberid accountid customerid viewer user"

  package static func names(of roles: FieldRole...) -> [String] {
    table.filter { roles.contains($0.role) }.flatMap(\.names)
  }

  /// Words in the name of a field that holds a site.
  static let placeWords: Set<String> = ["pop", "colo", "site", "edge", "datacenter", "dc", "location", "hostname"]

  /// Names of durations that do not state their unit.
  static let unitless: Set<String> = [
    "requesttime", "timetaken", "duration", "responsetime", "reqtime", "rt", "latency", "elapsed", "timeelapsed",
  ]

  /// A name as the table spells it, which for a size or a duration in another unit is the name without that unit.
  static func key(_ name: String) -> String {
    let key = TableLayout.key(name)
    guard roles[key] == nil else { return key }
    if let stem = StatedUnit.heading(name, of: .duration)?.stem, unitless.contains(stem), duration(named: name) != nil {
      return stem
    }
    guard let stem = StatedUnit.heading(name, of: .byteSize)?.stem else { return key }
    return [stem, "bytes" + stem, stem + "bytes"].first(where: sizes.contains) ?? key
  }

  /// The role of a duration whose name states its unit.
  static func duration(named name: String) -> FieldRole? {
    let size = StatedUnit.heading(name, of: .duration)?.unit.size
    return FieldRole.durations.first { 1e9 / LogDuration.perSecond($0) == size }
  }

  private static let sizes = Set(names(of: .bytes, .bytesWithHeaders, .wholeBytes))

  /// The first role that has a name.
  static func role(of name: String) -> FieldRole? { roles[TableLayout.key(name)] }

  private static let roles = Dictionary(
    table.flatMap { role, names in names.map { ($0, role) } } + NamedFormat.all.flatMap(\.fields),
    uniquingKeysWith: { first, _ in first })
}
