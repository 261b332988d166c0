/// What a field of a log line tells.
///
/// Units belong to the field, so a format is only an order of fields.
public enum LogField: UInt8, Sendable, CaseIterable, BitwiseCopyable {
  /// Nothing that is used.
  case ignored
  /// A moment, written in any of the ways that `LogTime` reads.
  case time
  /// A day (`2026-12-11`), whose time of day stands in `clock`.
  case date
  /// A time of day (`20:05:01`).
  case clock
  /// Address of the client.
  case client
  /// `GET /path HTTP/1.1`.
  case requestLine
  /// Method alone.
  case method
  /// Address of what was asked for, with or without host and query.
  case url
  /// The query where it stands apart from the address.
  case query
  /// Status of the answer.
  case status
  /// Bytes sent without headers.
  case bytes
  /// Bytes sent with headers: used where `bytes` is missing.
  case bytesWithHeaders
  /// Size of the whole answer that the server meant to send.
  case wholeBytes
  /// Duration in seconds.
  case seconds
  /// Duration in milliseconds.
  case milliseconds
  /// A second part of the duration, in milliseconds.
  case moreMilliseconds
  /// Duration in microseconds.
  case microseconds
  /// What the cache said: `HIT`, `TCP_MISS`, `1`, ...
  case cache
  /// Where the answer came from, which tells hit from miss where `cache` does not: `NONE`, `DIRECT`.
  case route
  /// Range header: `bytes=0-1023`.
  case range
  /// First byte of the range.
  case rangeStart
  /// Last byte of the range.
  case rangeEnd
  /// User agent.
  case agent
  /// Place or server that answered.
  case site
  /// One of the four CMCD headers.
  case cmcdObject
  /// One of the four CMCD headers.
  case cmcdRequest
  /// One of the four CMCD headers.
  case cmcdSession
  /// One of the four CMCD headers.
  case cmcdStatus

  /// The field of a name: a variable of nginx, a column of W3C logs, a key of a delivery log.
  ///
  /// Names are compared without case and punctuation.
  public init?(name: String) {
    guard let field = FieldNames.role(of: name)?.field, field != .ignored else { return nil }
    self = field
  }
}
