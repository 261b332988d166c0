import CommandSupport
import Fitting
import Glibc
import Platform
import PlatformCore
import Reporting
import ScenarioFiles
import Scenarios
import SimEngine
import TextFormats

/// `simrun network fit-line` and `draw-line`: the Markov model of access lines.
enum LineVerbs {
  static let fitVerb = Verb(
    "fit-line", "Fit the Markov model of access links to a folder of throughput traces.",
    discussion: "Prints an element of viewers.access. The traces may have any format that 'play --network' reads.",
    operands: [Operand("FOLDER", "The traces, one a file.", completion: .file)],
    options: [
      .value("outage-below", "RATE", standard: "200kbit/s", "A link that stays below this rate for over 4 s is down."),
      .value("units", "UNITS", "Units of time and rate in the traces, such as ms,kbit/s; detected by default."),
    ],
    examples: [Example("simrun network fit-line traces/", "An access class like the recorded links.")], action: fit)

  static let drawVerb = Verb(
    "draw-line", "Print one access link of the Markov model as a trace for 'play --network'.",
    options: [
      .value("line", "LINE", standard: "fixed", "A preset (fixed, mobile), or a file that 'fit-line' printed."),
      .value("rate", "RATE", "The link's mean rate; by default 25Mbit/s, or drawn as the file says."),
      .value("duration", "TIME", standard: "1h", "Length of the trace, at most 7d."),
      .value("rtt", "TIME", standard: "40ms", "Round-trip time to write into the trace."),
      .value("seed", "S", standard: "1", "Seed of all random choices."),
    ],
    examples: [Example("simrun network draw-line --line mobile --rate 8Mbit/s", "An hour of a mobile link.")],
    action: draw)

  @Sendable static func fit(_ invocation: Invocation) throws -> ExitStatus {
    let folder = invocation.required("FOLDER")
    let units: TraceUnits
    do { units = try TraceUnits(invocation.text("units") ?? "") } catch { throw invocation.error("units", "\(error)") }
    let threshold = Double(try invocation.quantity("outage-below", .bitRate) ?? 200_000)
    guard let access = LineFit.accessClass(like: try TraceFolder.read(folder, units: units), outageBelow: threshold)
    else {
      throw InputError(
        InputPlace(source: folder), "no trace has 24 s outside outages, which is the least that a fit needs",
        suggestion: "longer traces, or a lower --outage-below")
    }
    printData(AccessSettings.settings.resolved(access).text(indented: true))
    return .success
  }

  @Sendable static func draw(_ invocation: Invocation) throws -> ExitStatus {
    let name = invocation.text("line") ?? "fixed"
    var access = AccessSettings()
    if let preset = LineSettings.Preset(rawValue: name) {
      access.line = LineSettings(preset)
    } else if Glibc.access(name, F_OK) != 0, name != "-" {
      throw invocation.error("line", "'\(name)' is neither a preset (fixed, mobile) nor a file")
    } else {
      access = try SettingsDecoder.decode(
        AccessSettings.self, from: JSONText(readingFile: name, limit: InputLimits.scenarioBytes))
      guard access.traces.isEmpty else { throw invocation.error("line", "'\(name)' names traces, not a Markov model") }
    }
    if let rate = try invocation.quantity("rate", .bitRate) {
      guard (1_000...1_000_000_000_000).contains(rate) else {
        throw invocation.error("rate", "must be between 1kbit/s and 1Tbit/s")
      }
      (access.bitsPerSecond, access.rateCV) = (rate, 0)
    }
    let length = SimDuration(nanoseconds: try invocation.quantity("duration", .duration) ?? 3_600_000_000_000)
    guard length >= .seconds(1), length <= .seconds(7 * 86_400) else {
      throw invocation.error("duration", "must be between 1s and 7d")
    }
    let roundTripMs = Double(try invocation.quantity("rtt", .duration) ?? 40_000_000) / 1e6
    let seed = UInt64(try invocation.integer("seed", in: 0...Int64.max) ?? 1)
    let key = StreamKey(seed: seed, replication: 0, entity: "line", purpose: "draw")
    var writer = JSONWriter()
    writer.open("[")
    for period in access.drawLine(length: length, key: key) {
      let row: JSONValue = [
        "duration_ms": .number(period.length.milliseconds),
        "bandwidth_kbps": .number(period.bitsPerSecond.rounded() / 1_000), "latency_ms": .number(roundTripMs),
      ]
      writer.separate()
      writer.space("\n")
      writer.write(row, indent: nil)
    }
    writer.space("\n")
    writer.close("]")
    printData(writer.text)
    return .success
  }
}
