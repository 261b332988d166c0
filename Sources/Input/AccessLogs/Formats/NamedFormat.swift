internal import TextFormats

/// A vendor's log whose fields have names: JSON lines, W3C, or CSV with a header.
///
/// A new one is an entry in `all`.
struct NamedFormat: Sendable {
  var name: String
  /// The log has one of these fields.
  var signature: [String]
  var stampsEnd: Bool
  /// Whether its users choose the names, so that these are no declaration.
  var hasFreeNames = false
  /// Fields that differ from `FieldNames` or are missing there, the best of a role first, as `TableLayout.key` spells them.
  var fields: [(String, FieldRole)] = []
  /// Keys of JSON that only some lines have, so that the first lines may lack them.
  var rareKeys: [(path: [String], role: FieldRole)] = []

  /// `time-taken` is in milliseconds, unlike in other W3C logs.
  ///
  /// It is recognised by its `#Software` line, too.
  static let iis = NamedFormat(
    name: "IIS", signature: ["scwin32status", "scsubstatus", "ssitename"], stampsEnd: true,
    fields: [("timetaken", .milliseconds)])

  static let all: [NamedFormat] = [
    iis,
    // Amazon CloudFront Developer Guide, "Standard log file fields".
    NamedFormat(
      name: "CloudFront",
      signature: ["xedgelocation", "xedgeresulttype", "xedgeresponseresulttype", "xedgerequestid"], stampsEnd: true,
      fields: [("timetaken", .seconds)]),
    NamedFormat(
      name: "CloudFront from Athena", signature: ["responseresulttype", "resulttype"], stampsEnd: true,
      fields: [
        ("timetaken", .seconds), ("bytes", .bytesWithHeaders), ("responseresulttype", .cache), ("resulttype", .cache),
        ("location", .site),
      ]),
    // Logpush, data set `http_requests`. `EdgeTimeToFirstByteMs` ends with the first byte, so it is no duration.
    NamedFormat(
      name: "Cloudflare", signature: ["edgestarttimestamp", "clientrequesturi", "clientrequestpath"], stampsEnd: false,
      fields: [
        ("edgestarttimestamp", .time), ("edgeendtimestamp", .endTime), ("clientrequestmethod", .method),
        ("clientrequesturi", .url), ("clientrequestpath", .url), ("clientrequesthost", .host),
        ("clientrequestuseragent", .agent), ("edgeresponsestatus", .status), ("edgeresponsebodybytes", .bytes),
        ("edgeresponsebytes", .bytesWithHeaders), ("cachecachestatus", .cache),
      ]),
    // "Data set parameters"; a field without a value is left out of the line.
    NamedFormat(
      name: "Akamai DataStream 2", signature: ["reqtimesec"], stampsEnd: false,
      fields: [("reqtimesec", .time), ("turnaroundtimemsec", .milliseconds), ("transfertimemsec", .moreMilliseconds)],
      rareKeys: [(["range"], .range), (["queryStr"], .query)]),
    // Customers choose the keys; these are the names in Fastly's examples.
    NamedFormat(
      name: "Fastly", signature: ["fastlyserver", "responsestate", "fastlyinfostate", "fastlyisedge"], stampsEnd: false,
      hasFreeNames: true),
    // google.logging.type.HttpRequest, in whose JSON a flag that is false is left out.
    NamedFormat(
      name: "Google Cloud CDN", signature: ["httprequestrequesturl"], stampsEnd: false,
      fields: [
        ("httprequestrequesturl", .url), ("httprequestresponsesize", .bytesWithHeaders),
        ("httprequestlatency", .seconds), ("httprequestcachehit", .cache), ("httprequestcachelookup", .route),
      ], rareKeys: [(["httpRequest", "cacheHit"], .cache), (["httpRequest", "cacheLookup"], .route)]),
    NamedFormat(
      name: "Caddy", signature: ["requestremoteip", "requestremoteaddr"], stampsEnd: true,
      fields: [("requestclientip", .client), ("duration", .seconds), ("size", .bytes)],
      rareKeys: [(["request", "headers", "Range"], .range)]),
    NamedFormat(
      name: "Traefik", signature: ["downstreamstatus", "downstreamcontentsize"], stampsEnd: false,
      fields: [
        ("startutc", .time), ("startlocal", .time), ("duration", .nanoseconds), ("downstreamstatus", .status),
        ("downstreamcontentsize", .bytes), ("downstreamxcache", .cache), ("downstreamcachestatus", .cache),
        ("requestxforwardedfor", .forwardedFor),
      ], rareKeys: [(["request_Range"], .range)]),
    // The keys of Istio and Envoy Gateway, which are Envoy's command operators in lower case.
    NamedFormat(
      name: "Envoy", signature: ["responseflags"], stampsEnd: false,
      fields: [
        ("starttime", .time), ("duration", .milliseconds), ("bytessent", .bytes), ("xenvoyoriginpath", .url),
        ("downstreamremoteaddress", .clientWithPort),
      ]),
    // nginx writes a line, and takes its time, when the response has ended.
    NamedFormat(
      name: "nginx", signature: ["msec", "timelocal", "timeiso8601", "bodybytessent", "upstreamcachestatus"],
      stampsEnd: true, hasFreeNames: true),
  ]

  /// Parents in JSON whose members are not about the client's request.
  private static let otherParents = ["upstream", "origin", "backend", "tls", "labels", "kubernetes", "geo", "agent"]

  /// Gives the fields of a format their roles by name, where the values of the first lines agree.
  static func assignRoles(_ format: inout LineFormat, values: [[String]], vendor stated: NamedFormat? = nil) {
    let keys = format.sources.map { FieldNames.key($0.name) }
    // `request.uri` and the column `httpRequest.status` are also known by their last part.
    let leaves = format.sources.map { source -> String in
      let parts = source.name.split(separator: ".").map { FieldNames.key(String($0)) }
      return parts.dropLast().contains(where: otherParents.contains) ? "" : parts.last ?? ""
    }
    let vendor = stated ?? all.first { $0.signature.contains(where: keys.contains) }
    func isTaken(_ role: FieldRole) -> Bool {
      let isExclusive = role.alternatives.contains(.seconds)
      return format.has(isExclusive ? role.alternatives : role == .client ? [.client, .clientWithPort] : [role])
    }
    func assign(_ role: FieldRole, among indices: [Int], isDeclared: Bool) {
      if isTaken(role) || role == .clock && !format.has([.date]) { return }
      let free = indices.filter { format.sources[$0].role == .ignored && role.fits(values[$0]) }
      guard let index = free.first(where: { !values[$0].isEmpty }) ?? free.first else { return }
      format.sources[index].role = role
      format.sources[index].isUnitAssumed = !isDeclared && FieldNames.unitless.contains(leaves[index])
    }
    for (name, role) in vendor?.fields ?? [] {
      assign(role, among: keys.indices.filter { keys[$0] == name }, isDeclared: true)
    }
    for (role, names) in FieldNames.table {
      var indices = names.flatMap { name in keys.indices.filter { keys[$0] == name } }
      if role == .site {
        indices.sort()
      } else {
        indices += names.flatMap { name in leaves.indices.filter { leaves[$0] == name } }
      }
      // `status` is a cache status only where it has words.
      if role == .cache { indices.removeAll { leaves[$0] == "status" && values[$0].allSatisfy { Double($0) != nil } } }
      if FieldRole.sizes.contains(role) { indices.removeAll { keys[$0].hasSuffix("request" + leaves[$0]) } }
      assign(role, among: indices, isDeclared: false)
    }
    // `date` is only a part of a time where `time` has the rest.
    if format.has([.time]) { format.ignore([.date, .clock]) }
    if !format.has(FieldRole.clients), let host = format.index(of: [.host]), FieldRole.forwardedFor.fits(values[host]) {
      format.sources[host].role = .client
    }
    guard let vendor else { return }
    for (path, role) in vendor.rareKeys where format.syntax == .json && !format.has([role]) {
      format.sources.append(FieldSource(role, path: path))
    }
    for index in format.sources.indices { format.sources[index].isDeclared = !vendor.hasFreeNames }
    format.name += " (\(vendor.name))"
    format.stampsEnd = vendor.stampsEnd && !(format.index(of: [.time]).map { keys[$0].contains("start") } ?? false)
    format.isStampGuessed = false
  }
}
