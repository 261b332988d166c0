package import TextFormats

/// What a manifest states about the delay of live players, and about low-latency delivery.
package struct LiveHints: Sendable {
  /// Whether the manifest is that of a stream that is still growing.
  package var isLive = false
  /// The distance to the live edge in seconds: `Latency@target`, `suggestedPresentationDelay` or `HOLD-BACK`.
  package var delaySeconds: Double?
  /// `PART-HOLD-BACK`, which replaces it for a player that loads parts.
  package var partDelaySeconds: Double?
  /// Whether the segment in production is available: `availabilityTimeComplete="false"` or `EXT-X-PART`.
  package var hasChunks = false
  /// `PART-TARGET` in seconds.
  package var partSeconds: Double?
  /// `availabilityTimeOffset` in seconds: how much earlier than the whole segment its first chunk is ready.
  package var earlySeconds: Double?
  /// The values that could not be read; they matter only to live playback, so the manifest is not refused for them.
  package var faults: [InputDiagnostic] = []

  package init() {}

  private static let delays = 0.1...3_600.0

  /// Reads an MPD.
  init(mpd root: XMLNode) {
    isLive = root["type"] == "dynamic"
    if let text = root["suggestedPresentationDelay"] {
      delaySeconds = delay(DASHDuration.parse(text)?.seconds, "suggestedPresentationDelay", text, at: root.place)
    }
    // A service description takes precedence, as in dash.js and Media3.
    let latencies = ([root] + root.all("Period")).flatMap { $0.all("ServiceDescription") }.flatMap { $0.all("Latency") }
    if let latency = latencies.first(where: { $0["target"] != nil }), let text = latency["target"] {
      let seconds = RationalTime(decimal: text.trimmed).map { $0.seconds / 1000 }
      delaySeconds = delay(seconds, "Latency@target", text, at: latency.place) ?? delaySeconds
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

  /// Reads a tag of a media playlist, and ignores all but those of low-latency HLS.
  mutating func read(tag name: String, _ value: Substring, _ line: HLSLine) {
    if name == "EXT-X-PART" { hasChunks = true }
    guard name == "EXT-X-SERVER-CONTROL" || name == "EXT-X-PART-INF" else { return }
    let attributes: HLSAttributes
    do throws(InputError) { attributes = try HLSAttributes(value, line) } catch { return faults += error.diagnostics }
    if let text = attributes["HOLD-BACK"] {
      delaySeconds = delay(RationalTime(decimal: text.trimmed)?.seconds, "HOLD-BACK", text, at: line.place)
    }
    if let text = attributes["PART-HOLD-BACK"] {
      partDelaySeconds = delay(RationalTime(decimal: text.trimmed)?.seconds, "PART-HOLD-BACK", text, at: line.place)
    }
    if let text = attributes["PART-TARGET"] { partSeconds = RationalTime(decimal: text.trimmed)?.seconds }
  }

  /// A delay that is usable; 0 stands for none, and any other value is recorded as a fault.
  private mutating func delay(_ seconds: Double?, _ name: String, _ text: String, at place: InputPlace) -> Double? {
    if let seconds, seconds == 0 || Self.delays.contains(seconds) { return seconds > 0 ? seconds : nil }
    faults.append(
      InputDiagnostic(place: place, message: "\(name) = \"\(text.prefix(40))\" is not a delay from 0.1 s to an hour"))
    return nil
  }
}
