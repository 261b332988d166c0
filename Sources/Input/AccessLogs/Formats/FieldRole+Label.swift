extension FieldRole {
  /// The name in reports, and the unit or form of the value.
  var label: (name: String, unit: String) {
    switch self {
    case .seconds: ("duration", "seconds")
    case .milliseconds: ("duration", "milliseconds")
    case .moreMilliseconds: ("duration", "milliseconds, added")
    case .microseconds: ("duration", "microseconds")
    case .nanoseconds: ("duration", "nanoseconds")
    case .endTime: ("duration", "end time minus start time")
    case .bytes: ("bytes", "bytes of the body")
    case .bytesWithHeaders: ("bytes", "bytes with headers")
    case .wholeBytes: ("length", "bytes of the whole response")
    case .clock: ("time", "time of day")
    case .timeFraction: ("time", "milliseconds, added")
    case .isEdge, .isShield: ("tier", "lines of a shield are skipped")
    case .requestLine: ("request", "")
    case .hostAndPath: ("url", "")
    case .clientWithPort: ("client", "without the port")
    case .forwardedFor: ("client", "first address of the list")
    case .virtualHost: ("host", "also the site")
    case .backend: ("cache", "<CACHE> is a hit")
    case .route: ("cache", "where the status is missing")
    case .contentRange, .range: ("range", "")
    case .rangeStart: ("range_start", "")
    case .rangeEnd: ("range_end", "")
    case .cmcdObject, .cmcdRequest, .cmcdSession, .cmcdStatus: ("cmcd", "")
    default: ("\(self)", "")
    }
  }
}
