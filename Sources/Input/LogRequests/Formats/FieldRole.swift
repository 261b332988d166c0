internal import TextFormats

/// What a field of a log line is used for.
///
/// The first cases are those of the released `LogField`, in its order.
package enum FieldRole: UInt8, Sendable, CaseIterable, BitwiseCopyable {
  case ignored, time, date, clock, client, requestLine, method, url, query, status, bytes, bytesWithHeaders, wholeBytes
  case seconds, milliseconds, moreMilliseconds, microseconds, cache, route, range, rangeStart, rangeEnd, agent, site
  case cmcdObject, cmcdRequest, cmcdSession, cmcdStatus
  case nanoseconds
  /// When the response ended, in a log that also has its start.
  case endTime
  case host
  /// Apache's `%v`, which is the host and also names the site.
  case virtualHost
  /// `example.com/path`.
  case hostAndPath
  /// `192.0.2.1:50412`.
  case clientWithPort
  /// A list of addresses whose first is the client.
  case forwardedFor
  /// `bytes 0-1023/4096`.
  case contentRange
  /// HAProxy's server, which is `<CACHE>` for a hit.
  case backend
  /// Milliseconds to add to a time in whole seconds.
  case timeFraction
  /// Whether the line is an edge's, or a shield's, in a log that has both.
  case isEdge, isShield
  /// The rest of the field before it, which holds a blank.
  case continuation

  package static let durations: [FieldRole] = [.seconds, .milliseconds, .microseconds, .nanoseconds]
  package static let addresses: [FieldRole] = [.requestLine, .url, .hostAndPath]
  package static let clients: [FieldRole] = [.client, .clientWithPort, .forwardedFor]
  package static let sizes: [FieldRole] = [.bytes, .bytesWithHeaders]

  /// The roles that tell the same as this one, itself included.
  package var alternatives: [FieldRole] {
    let groups = [Self.durations + [.endTime], Self.addresses, Self.clients, Self.sizes, [.cache, .backend]]
    return groups.first { $0.contains(self) } ?? [self]
  }

  /// Whether most of some values, none of them empty, look like this role's.
  package func fits(_ values: [String]) -> Bool {
    // Many requests may bypass the cache.
    self == .cache
      ? values.isEmpty || Set(values).sortedOutOfLine().prefix(40).contains(where: CacheWords.isKnown)
      : values.mostly(accepts)
  }

  private func accepts(_ value: String) -> Bool {
    switch self {
    case .time, .endTime:
      return value.withBytes { LogTime.isTime($0) }
    case .date:
      return !value.utf8.contains(UInt8(ascii: ":")) && value.withBytes { DateText.read($0) != .invalid }
    case .clock:
      return value.withBytes { DateText.readTimeOfDay($0) != nil }
    case .client, .clientWithPort:
      return !value.utf8.contains(0x20) || Self.forwardedFor.accepts(value)
    case .forwardedFor:
      return NetworkAddress.isOne(value.prefix { $0 != "," }) || NetworkAddress.hasPort(value)
    case .requestLine:
      return value.withBytes { LineInterpreter.address(in: $0) != nil }
    case .method:
      return ["GET", "HEAD", "POST", "PUT", "OPTIONS", "DELETE", "PATCH", "PURGE"].contains(value.uppercased())
    case .url:
      return value.utf8.contains(UInt8(ascii: "/")) && !Self.requestLine.accepts(value)
    case .status:
      return Double(value).map { $0 == 0 || $0 >= 100 && $0 < 1000 } ?? false
    case .bytes, .bytesWithHeaders, .wholeBytes, .rangeStart, .rangeEnd:
      return UInt64(value) != nil || DecimalMarks.isNumber(value)
        || StatedUnit.bytes.amount(in: value.replacing(",", with: ".")) != nil
    case .seconds, .milliseconds, .moreMilliseconds, .microseconds, .nanoseconds:
      return value.withBytes { LogDuration.microseconds($0, unit: .seconds) != nil } || DecimalMarks.isNumber(value)
    case .agent: return !Self.forwardedFor.accepts(value)
    case .isEdge, .isShield: return ["true", "false", "0", "1"].contains(value.lowercased())
    default: return true
    }
  }
}

/// IP addresses as logs write them.
package enum NetworkAddress {
  package static func isOne(_ text: Substring) -> Bool {
    if text.utf8.count > 45 { return false }
    let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    if parts.count == 4 && parts.allSatisfy({ UInt8(Substring($0)) != nil }) { return true }
    let isLong = text.utf8.count { $0 == UInt8(ascii: ":") } > 2 || String(text).has("::")
    return isLong && text.allSatisfy { $0.isHexDigit || $0 == ":" || $0 == "." }
  }

  /// Whether an address has had its last part zeroed: `192.0.2.0`, `2001:db8::`.
  package static func isTruncated(_ text: String) -> Bool { text.hasSuffix(".0") || text.hasSuffix("::") }

  /// `192.0.2.1:50412` or `[2001:db8::1]:50412`, which needs no brackets if the port has five digits.
  package static func hasPort(_ text: String) -> Bool {
    guard text.utf8.contains(0x3A), let colon = text.lastIndex(of: ":"), UInt16(text[colon...].dropFirst()) != nil
    else { return false }
    let host = text[..<colon]
    return host.first == "["
      ? isOne(host.dropFirst().dropLast()) : isOne(host) && (!host.contains(":") || text[colon...].count == 6)
  }
}
