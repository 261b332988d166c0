// Common Media Client Data (CTA-5004): what a player tells the CDN with every request.

package import SimEngine

/// The CMCD keys of one request: version 1, or version 2 where there is a latency, for which version 1 has no key.
///
/// Throughputs are rounded to 100 kbit/s, buffer lengths and deadlines to 100 ms, as the specification asks; keys are sorted,
/// joined by commas; true flags stand bare and false ones are left out; strings are quoted.
package struct CMCD: Sendable, Equatable {
  /// What kind of object is requested (`ot`).
  package enum ObjectType: String, Sendable {
    /// A manifest.
    case manifest = "m"
    /// Audio.
    case audio = "a"
    /// Video.
    case video = "v"
    /// Audio and video in one.
    case muxed = "av"
    /// An initialisation segment.
    case initialization = "i"
  }
  /// How the title is packaged (`sf`).
  package enum Format: String, Sendable {
    /// MPEG-DASH.
    case dash = "d"
    /// HTTP Live Streaming.
    case hls = "h"
    /// Smooth Streaming.
    case smooth = "s"
    /// Something else.
    case other = "o"
  }

  /// Bitrate of the object in kbit/s (`br`).
  var bitrateKbps: Double?
  /// Playing time of the object in milliseconds (`d`).
  var durationMs: Double?
  /// Kind of object (`ot`).
  package var objectType: ObjectType?
  /// Highest bitrate of the ladder in kbit/s (`tb`).
  var topBitrateKbps: Double?
  /// Media in the buffer in milliseconds (`bl`).
  var bufferMs: Double?
  /// Time until the buffer runs dry, divided by the playback rate, in milliseconds (`dl`).
  var deadlineMs: Double?
  /// Measured throughput in kbit/s (`mtp`).
  var throughputKbps: Double?
  /// Path of the next object, relative to this one (`nor`).
  package var nextObject: String?
  /// Byte range of the next request (`nrr`), for example `0-4095`.
  var nextRange: String?
  /// Whether the object is needed for startup, after a jump or a stall (`su`).
  var isStartup = false
  /// Whether the player stalled since the last request (`bs`).
  var hasStarved = false
  /// Throughput that the player asks for, in kbit/s (`rtp`).
  var requestedKbps: Double?
  /// Identifier of the title, at most 64 characters (`cid`).
  package var contentID: String?
  /// Playback rate (`pr`), left out if 1.
  var playbackRate = 1.0
  /// Packaging (`sf`).
  package var format: Format?
  /// Identifier of the session, a UUID (`sid`).
  package var sessionID: String?
  /// Whether the title is live (`st`); `nil` to say nothing.
  var isLive: Bool?
  /// How far the picture on the screen is behind the live edge, in milliseconds (`ltc`, version 2).
  var latencyMs: Double?

  /// How many times the current bitrate a player asks for, unless told otherwise; dash.js uses 5.
  static let requestedThroughputFactor = 5.0

  /// Where the keys travel: the four header fields of the specification.
  enum Field: String, CaseIterable, Sendable {
    /// Keys that change with the object.
    case object = "CMCD-Object"
    /// Keys that change with the request.
    case request = "CMCD-Request"
    /// Keys that change over time.
    case status = "CMCD-Status"
    /// Keys that stay.
    case session = "CMCD-Session"
  }

  /// All keys as one text, the value of the query argument `CMCD` before percent-encoding.
  package var text: String { text { _ in true } }

  /// The keys of one header field, empty if there are none.
  func text(of field: Field) -> String { text { $0 == field } }

  /// The values of some keys as cells of a table, and then the whole text.
  ///
  /// A flag that is absent is 0; any other absent key is empty.
  package func cells(of keys: [String]) -> [String] {
    var cells = keys.map { $0 == "bs" || $0 == "su" ? "0" : "" }
    var text = ""
    text.reserveCapacity(128)
    forEachPair { key, value, _ in
      Self.append(key, value, to: &text)
      guard let column = keys.firstIndex(of: key) else { return }
      cells[column] = value.map { $0.utf8.first == UInt8(ascii: "\"") ? String($0.dropFirst().dropLast()) : $0 } ?? "1"
    }
    cells.append(text)
    return cells
  }

  /// Written piece by piece: there is such a text for every request of a log.
  private func text(where belongs: (Field) -> Bool) -> String {
    var text = ""
    text.reserveCapacity(128)
    forEachPair { key, value, field in
      if belongs(field) { Self.append(key, value, to: &text) }
    }
    return text
  }

  private static func append(_ key: String, _ value: String?, to text: inout String) {
    if !text.isEmpty { text += "," }
    text += key
    guard let value else { return }
    text += "="
    text += value
  }

  /// Calls `body` for each key that is told, sorted; flags have no value.
  private func forEachPair(_ body: (_ key: String, _ value: String?, _ field: Field) -> Void) {
    func add(_ key: String, _ value: String?, _ field: Field) {
      if let value { body(key, value, field) }
    }
    // Version 2 has a list, one item a media type, where version 1 has one value.
    let isVersion2 = latencyMs != nil
    func list(_ item: String) -> String { isVersion2 ? "(\(item))" : item }
    add("bl", bufferMs.map { list(Self.hundreds($0)) }, .request)
    add("br", bitrateKbps.map { list(Self.whole($0)) }, .object)
    if hasStarved { body("bs", nil, .status) }
    add("cid", contentID.map { Self.quoted(String($0.prefix(64))) }, .session)
    add("d", durationMs.map { Self.whole($0) }, .object)
    add("dl", deadlineMs.map { Self.hundreds($0) }, .request)
    add("ltc", latencyMs.map { Self.whole($0) }, .request)
    add("mtp", throughputKbps.map { list(Self.hundreds($0)) }, .request)
    if isVersion2 {
      let range = nextRange.map { ";r=" + Self.quoted($0) } ?? ""
      add("nor", nextObject.map { list(Self.quoted($0) + range) }, .request)
    } else {
      add("nor", nextObject.map { Self.quoted(Self.percentEncoded($0)) }, .request)
      add("nrr", nextRange.map { Self.quoted($0) }, .request)
    }
    add("ot", objectType?.rawValue, .object)
    // A decimal has at most three places (RFC 8941 section 3.3.2).
    let rate = (playbackRate * 1000).rounded() / 1000
    add("pr", rate == 1 ? nil : "\(rate)", isVersion2 ? .status : .session)
    add("rtp", requestedKbps.map { Self.hundreds($0) }, .status)
    add("sf", format?.rawValue, .session)
    add("sid", sessionID.map { Self.quoted($0) }, .session)
    add("st", isLive.map { $0 ? "l" : "v" }, .session)
    if isStartup { body("su", nil, .request) }
    add("tb", topBitrateKbps.map { list(Self.whole($0)) }, .object)
    if isVersion2 { body("v", "2", .session) }
  }

  private static func whole(_ value: Double) -> String { String(Int64(min(max(value, 0), 1e15).rounded())) }

  private static func hundreds(_ value: Double) -> String {
    String(Int64((min(max(value, 0), 1e15) / 100).rounded()) * 100)
  }

  private static func quoted(_ text: String) -> String {
    guard text.utf8.contains(where: { $0 == UInt8(ascii: "\"") || $0 == UInt8(ascii: "\\") }) else {
      return "\"" + text + "\""
    }
    var quoted = "\""
    for character in text {
      if character == "\"" || character == "\\" { quoted.append("\\") }
      quoted.append(character)
    }
    return quoted + "\""
  }

  /// RFC 3986 section 2.1, everything but unreserved characters encoded.
  private static func percentEncoded(_ text: String) -> String {
    let hex = Array("0123456789ABCDEF")
    var encoded = ""
    for byte in text.utf8 {
      let isPlain =
        (byte >= 0x30 && byte <= 0x39) || (byte | 0x20 >= 0x61 && byte | 0x20 <= 0x7A) || byte == 0x2D || byte == 0x2E
        || byte == 0x5F || byte == 0x7E
      if isPlain {
        encoded.unicodeScalars.append(Unicode.Scalar(byte))
      } else {
        encoded.append("%")
        encoded.append(hex[Int(byte >> 4)])
        encoded.append(hex[Int(byte & 15)])
      }
    }
    return encoded
  }
}

extension CMCD {
  /// The keys of a player on a live stream, so far behind the live edge and at that playback rate.
  package mutating func follows(latency: SimDuration, rate: Double) {
    isLive = true
    latencyMs = latency.milliseconds
    playbackRate = rate
    deadlineMs = deadlineMs.map { $0 / rate }
  }
}

extension SegmentPlayer {
  /// The CMCD keys of a request for a segment of this session.
  ///
  /// - Parameters:
  ///   - hasStarved: whether the session stalled since the last request.
  func cmcd(
    segment: Int, quality: Int, at now: SimTime, hasStarved: Bool, title: TitleView
  ) -> CMCD {
    var keys = CMCD(
      state: PlayerTelemetry(
        buffer: buffer, estimator: estimator, bitrateKbps: title.ladder.bitrateKbps(quality),
        topBitrateKbps: title.ladder.bitrateKbps(title.ladder.top), hasStarved: hasStarved, at: now),
      segmentDuration: title.duration(ofSegment: segment))
    keys.objectType = .video
    return keys
  }
}

/// What a player knows when it sends a request, as plain numbers: the part of the keys that changes with every request.
///
/// Kept in place of `CMCD` where there are millions of requests; 40 bytes.
@frozen package struct PlayerTelemetry: BitwiseCopyable, Sendable, Equatable {
  /// Media in the buffer.
  let level: SimDuration
  /// Bitrate of the requested quality in kbit/s.
  let bitrateKbps: Double
  /// Highest bitrate that the player could choose, in kbit/s.
  let topBitrateKbps: Double
  /// Measured throughput in kbit/s; `nil` before the first download.
  var throughputKbps: Double? { measuredKbps < 0 ? nil : measuredKbps }
  /// Negative for none: an optional would take eight bytes more, and with NaN no value would equal itself.
  private let measuredKbps: Double
  /// Whether no media is playing at that moment.
  let isStartup: Bool
  /// Whether the player stalled since the last request.
  let hasStarved: Bool

  /// The state of a player at `time`, which no part of it has been brought past.
  package init(
    buffer: PlaybackBuffer, estimator: ThroughputEstimator, bitrateKbps: Double, topBitrateKbps: Double,
    hasStarved: Bool, at time: SimTime
  ) {
    level = buffer.level(at: time)
    self.bitrateKbps = bitrateKbps
    self.topBitrateKbps = topBitrateKbps
    measuredKbps = estimator.throughputKbps ?? -1
    isStartup = buffer.phase(at: time) != .playing
    self.hasStarved = hasStarved
  }
}

extension CMCD {
  /// The keys of a request for a segment of a title on demand; what the player does not know is left out.
  ///
  /// At playback rate 1 the deadline is the level of the buffer.
  package init(state: PlayerTelemetry, segmentDuration: SimDuration) {
    bitrateKbps = state.bitrateKbps
    durationMs = segmentDuration.milliseconds
    topBitrateKbps = state.topBitrateKbps
    bufferMs = state.level.milliseconds
    deadlineMs = state.level.milliseconds
    throughputKbps = state.throughputKbps
    requestedKbps = state.bitrateKbps * Self.requestedThroughputFactor
    isStartup = state.isStartup
    hasStarved = state.hasStarved
    isLive = false
  }
}
