package import TextFormats

/// What a manifest states about the delay of live players, and about low-latency delivery.
package struct LiveHints: Sendable {
  /// Whether the manifest is that of a stream that is still growing.
  package var isLive = false
  /// The target latency in seconds: `Latency@target` or `HOLD-BACK`.
  package var targetSeconds: Double?
  /// `PART-HOLD-BACK`, which replaces it for a player that loads parts.
  package var partTargetSeconds: Double?
  /// `suggestedPresentationDelay` in seconds.
  package var suggestedDelaySeconds: Double?
  /// `minBufferTime` in seconds.
  package var minBufferSeconds: Double?
  /// `EXT-X-TARGETDURATION`.
  package var targetDurationSeconds: Double?
  /// `timeShiftBufferDepth`, or the duration of a playlist, in seconds and up to the longest delay.
  package var windowSeconds: Double?
  /// Whether it is an `EVENT` playlist, from which no segment is removed.
  var isEvent = false
  /// The `TIME-OFFSET` of `EXT-X-START` in the media and in the master playlist; a negative one counts from the end.
  package var startSeconds: Double?
  package var masterStartSeconds: Double?
  /// Whether the segment in production is available: `availabilityTimeComplete="false"` or `EXT-X-PART`.
  package var hasChunks = false
  /// `PART-TARGET` in seconds.
  package var partSeconds: Double?
  /// `availabilityTimeOffset` in seconds: how much earlier than the whole segment its first chunk is ready.
  package var earlySeconds: Double?
  /// The values that could not be read; they matter only to live playback, so the manifest is not refused for them.
  package var faults: [InputDiagnostic] = []

  package init() {}

  package static let delays = 0.1...3_600.0

  /// For how long a live stream keeps its segments, in seconds; `infinity` without a limit, and `nil` on demand.
  package var keptSeconds: Double? {
    guard isLive else { return nil }
    guard let windowSeconds, windowSeconds < Self.delays.upperBound, !isEvent else { return .infinity }
    return windowSeconds
  }

  /// The delay that most players take; a service description precedes the suggested delay, as in dash.js and Media3.
  package func statedDelaySeconds(isLowLatency: Bool) -> Double? {
    (isLowLatency ? partTargetSeconds : nil) ?? targetSeconds ?? suggestedDelaySeconds
  }

  /// Reads an MPD.
  init(mpd root: XMLNode) {
    isLive = root["type"] == "dynamic"
    if let text = root["suggestedPresentationDelay"] {
      suggestedDelaySeconds = delay(
        DASHDuration.parse(text)?.seconds, "suggestedPresentationDelay", text, at: root.place)
    }
    if isLive, let text = root["minBufferTime"] {
      minBufferSeconds = delay(DASHDuration.parse(text)?.seconds, "minBufferTime", text, at: root.place)
    }
    windowSeconds = root["timeShiftBufferDepth"].flatMap { DASHDuration.parse($0)?.seconds }.flatMap(Self.window)
    let latencies = ([root] + root.all("Period")).flatMap { $0.all("ServiceDescription") }.flatMap { $0.all("Latency") }
    if let latency = latencies.first(where: { $0["target"] != nil }), let text = latency["target"] {
      let seconds = RationalTime(decimal: text.trimmed).map { $0.seconds / 1000 }
      targetSeconds = delay(seconds, "Latency@target", text, at: latency.place)
    }
    var nodes = [root]
    while let node = nodes.popLast() {
      guard ["false", "0"].contains(node["availabilityTimeComplete"]?.trimmed) else {
        nodes += node.children.reversed().filter { !$0.children.isEmpty || $0["availabilityTimeComplete"] != nil }
        continue
      }
      hasChunks = true
      earlySeconds = node["availabilityTimeOffset"].flatMap { RationalTime(decimal: $0.trimmed)?.seconds }
      break
    }
  }

  /// Reads a tag of a media playlist, and ignores all but `EXT-X-START` and those of low-latency HLS.
  mutating func read(tag name: String, _ value: Substring, _ line: HLSLine) {
    if name == "EXT-X-PART" { hasChunks = true }
    guard ["EXT-X-SERVER-CONTROL", "EXT-X-PART-INF", "EXT-X-START"].contains(name) else { return }
    let attributes: HLSAttributes
    do throws(InputError) { attributes = try HLSAttributes(value, line) } catch { return faults += error.diagnostics }
    if let text = attributes["HOLD-BACK"] {
      targetSeconds = delay(RationalTime(decimal: text.trimmed)?.seconds, "HOLD-BACK", text, at: line.place)
    }
    if let text = attributes["PART-HOLD-BACK"] {
      partTargetSeconds = delay(RationalTime(decimal: text.trimmed)?.seconds, "PART-HOLD-BACK", text, at: line.place)
    }
    if let text = attributes["PART-TARGET"] { partSeconds = RationalTime(decimal: text.trimmed)?.seconds }
    guard name == "EXT-X-START" else { return }
    let text = (attributes["TIME-OFFSET"] ?? "").trimmed
    let isFromEnd = text.hasPrefix("-")
    startSeconds = RationalTime(decimal: String(text.dropFirst(isFromEnd ? 1 : 0))).map {
      isFromEnd ? -$0.seconds : $0.seconds
    }
    if startSeconds == nil {
      faults.append(
        InputDiagnostic(place: line.place, message: "TIME-OFFSET = \"\(text.prefix(40))\" is not a number of seconds"))
    }
  }

  /// Takes what is known once a media playlist has been read.
  mutating func finish(isLive: Bool, targetDuration: Int, seconds: Double) {
    (self.isLive, targetDurationSeconds, windowSeconds) = (isLive, Double(targetDuration), Self.window(seconds))
  }

  /// The hints of a media playlist, with what its master playlist adds.
  func below(master: LiveHints?) -> LiveHints {
    var hints = self
    hints.masterStartSeconds = master?.startSeconds
    hints.faults += master?.faults ?? []
    return hints
  }

  private static func window(_ seconds: Double) -> Double? { seconds > 0 ? min(seconds, delays.upperBound) : nil }

  /// A delay that is usable; 0 stands for none, and any other value is recorded as a fault.
  private mutating func delay(_ seconds: Double?, _ name: String, _ text: String, at place: InputPlace) -> Double? {
    if let seconds, seconds == 0 || Self.delays.contains(seconds) { return seconds > 0 ? seconds : nil }
    faults.append(
      InputDiagnostic(place: place, message: "\(name) = \"\(text.prefix(40))\" is not a delay from 0.1 s to an hour"))
    return nil
  }
}
