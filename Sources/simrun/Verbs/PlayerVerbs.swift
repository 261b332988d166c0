import CommandSupport
import Glibc
import MediaFormats
import PlayerModel
import Reporting
import TextFormats

/// `simrun play`: one player, one title, one network trace.
enum PlayVerb {
  static let verb = Verb(
    "play", "Play one title over one network trace with one ABR algorithm.",
    discussion: """
      On a terminal, prints a verdict with the start-up time, the stalls and the bit rate. A pipe or --format gets one \
      row with all figures.

      Profiles: platform is the simulator's own player; sabre and pensieve agree exactly with these reference \
      simulators, quirks included. Player presets are named with their version, for example dash.js@5.1, and \
      take parameters, for example shaka:first_estimate=5Mbit/s,buffer=30s. docs/reference/players.md names the real \
      setting behind each.

      A title file is JSON with three members: segment_duration_ms, bitrates_kbps (lowest first) and \
      segment_sizes_bits, one list per segment with one size per bit rate. scenarios/media/seven-rungs.json is one; a \
      scenario takes it as catalog.manifest.

      With --against the preset is compared with the log of a real player: a table with one row per request and the \
      columns number, rung, bytes, request_s, first_byte_s, end_s, buffer_at_request_s and outcome (played, replaced, \
      abandoned). First the ABR algorithm predicts each quality from the real history. Then, with --network, the \
      whole session is played over the real player's network. docs/reference/players.md shows how to record such a \
      log in a browser.

      With --live the title loops as a live stream. The viewer joins at the manifest's delay or --target behind the \
      live edge, and the table reports the latency. A live manifest also sets the time-shift window. A low-latency manifest, or a --target below three segments, selects \
      chunked delivery. docs/models/live.md \
      explains what each player does.
      """,
    options: [
      .value(
        "title", "T", completion: .file,
        "Title file, chunk-size CSV, or a DASH, HLS or Smooth manifest; the media files are optional."),
      .value(
        "network", "N", completion: .file,
        "A constant rate such as 5Mbit/s, or a throughput trace: Sabre, Pensieve, Mahimahi, Oboe, Norwegian HSDPA, "
          + "Belgian 4G, Irish 4G or 5G, or a table of times and rates."),
      .value(
        "network-units", "T,R", "Units of the trace's times and rates, for example ms,kbit/s; detected by default."),
      .value("against", "LOG", completion: .file, "Compare with this log of a real player."),
      .value(
        "abr", "A", standard: "bola",
        "ABR algorithm or player preset: \(AbrName.allCases.map(\.rawValue).joined(separator: ", ")); fixed:q=K; "
          + "neural:model=FILE[,precision=w8a8]; PRESET:NAME=VALUE,... with "
          + "\(PlayerParameters.Name.allCases.map(\.rawValue).joined(separator: ", "))."),
      .choice(
        "profile", PlayOptions.Profile.allCases.map(\.rawValue), standard: PlayOptions.Profile.platform.rawValue,
        "Simulator semantics to follow."),
      .value("segments", "FILE", completion: .file, "Write the log of requests to this CSV file."),
      .value("out", "DIR", short: "o", completion: .folder, "Also write a page that draws the session."),
      ForceOption.file,
      .value("buffer", "DURATION", "Buffer capacity, for example 25s."),
      .flag("abr-basic", "BOLA with a fixed control parameter and without abandonment."),
      .flag("abr-oscillation", "BOLA-O: never above the sustainable quality."),
      .value("gamma-p", "X", "BOLA's weight of a stall against utility."),
      .flag("no-insufficient-buffer-rule", "Disable the insufficient-buffer rule."),
      .flag("no-abandon", "Never abandon a download."),
      .choice("replace", SabreOptions.Replacement.allCases.map(\.rawValue), "Which buffered segments to replace."),
      .choice("estimator", ["ewma", "sliding"], "How throughput is estimated."),
      .value("half-life", "S1,S2", "Half lives of the averages in seconds."),
      .value("window", "N,...", "Windows of the sliding estimator, in segments."),
      .value("network-multiplier", "X", "Factor on the bandwidth of the trace."),
      .choice(
        "network-rate", PlayOptions.NetworkRate.allCases.map(\.rawValue),
        standard: PlayOptions.NetworkRate.wire.rawValue,
        "What the trace's rates count in the platform profile: whole Ethernet frames, as links and shapers do, or "
          + "payload only."),
      .value(
        "audio", "RATE", "Audio bit rate, for example 128kbit/s; the manifest's by default."),
      .value("language", "TAG", "Language of the audio, for example de; the manifest's default track by default."),
      .value("channels", "N", "Audio channels that the player prefers, for example 6 for 5.1; 2 by default."),
      .value("movie-length", "DURATION", "Length of the title; shorter tables repeat."),
      .flag("live", "Play the title as a live stream."),
      .value(
        "target", "DURATION",
        "Target live latency, for example 3s; by default the manifest's, or else the player's own."),
      .value("segment", "DURATION", "Live segment duration; by default chosen from the title and the target."),
      .value(
        "chunk", "DURATION",
        "Duration of a chunk, and of a row in a table of sizes; by default the manifest's, or 500ms."),
      .choice(
        "delivery", ["segments", "chunks"],
        "Deliver complete segments or low-latency chunks; by default chosen from the manifest and --target."),
      .value("duration", "DURATION", "Length of a live session; 95s by default."),
      .value("on-air", "DURATION", "Age of the stream when the viewer joins; 61s by default."),
      .value("join", "DURATION", "Join this far behind the live edge, or at the 'beginning', and stay time-shifted."),
      .value("seek", "W:T", "Seek to time T on reaching segment time W, for example 40s:120s."),
      OutputFormat.option,
    ],
    examples: [
      Example(
        "simrun play --title scenarios/media/manifest.mpd --network 5Mbit/s --abr bola-e",
        "Play real segments over a constant link."),
      Example(
        "simrun play --title title.json --network far.json --abr dash.js@5.1 --against run.csv",
        "Compare a preset with the log of a real player."),
      Example(
        "simrun play --live --target 3s --title title.json --network mobile.json --abr dash.js@5.1",
        "Measure the latency of a low-latency live session."),
    ], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    func needed(_ name: String) throws -> String {
      guard let text = invocation.text(name) else { throw invocation.error("--\(name) is missing") }
      return text
    }
    let options = try options(invocation)
    if invocation.isGiven("out"), options.profile != .platform || invocation.isGiven("against") {
      throw invocation.error("out", "only a session of the platform profile, without --against, has a page")
    }
    let path = try needed("title")
    let audio = AudioPreference(
      language: invocation.text("language"), channels: try invocation.integer("channels", in: 1...64).map { Int($0) })
    let chunkMs = options.live.map { ($0.chunkSeconds ?? LiveOptions.standardChunk) * 1000 }
    let title = try PlayTitle(path: path, segmentMs: chunkMs ?? PlayTitle.assumedSegmentMs, audio: audio)
      .ordered(for: options.abr.name)
    MediaVerbs.report(title.notes, about: path)
    if let path = invocation.text("against") {
      let log = try PlayerLog(path: path, title: title)
      let network = try invocation.text("network").map { try self.network($0, invocation) }
      let report = try AgainstReport(log, title: title, network: network, options: options)
      try write(Table(AgainstReport.requestColumns, texts: report.requests), invocation)
      if TerminalSummary.isWanted(invocation) {
        TerminalSummary.show(PlaySummary.screen(of: report))
      } else {
        try OutputFormat.show(Table(report.columns, texts: [report.row]), invocation)
      }
    } else {
      let network = try network(needed("network"), invocation)
      let report = try PlayReport(title: title, network: network, options: options)
      for note in report.notes { complain("simrun: \(note)") }
      try write(Table(report.segmentColumns, texts: report.segments), invocation)
      let folder = invocation.text("out")
      if let folder, let timeline = report.timeline {
        try PlayPage.write(
          timeline, failure: report.failure, title: title, network: network.trace, options: options,
          to: OutputDirectory(folder))
      }
      if TerminalSummary.isWanted(invocation) {
        TerminalSummary.show(PlaySummary.screen(of: report, title: title, options: options, folder: folder))
      } else {
        if let failure = report.failure { complain("simrun: playback ended with a fatal error: \(failure)") }
        try OutputFormat.show(Table(report.columns, texts: [report.row], named: ["qualities"]), invocation)
      }
    }
    return .success
  }

  /// Takes a constant rate, or reads a trace and says how it was read.
  private static func network(_ path: String, _ invocation: Invocation) throws -> RecordedNetwork {
    do throws(QuantityError) {
      if access(path, F_OK) != 0, let constant = try RecordedNetwork(constantRate: path) {
        if invocation.isGiven("network-units") { complain("simrun: --network-units has no effect on a constant rate") }
        return constant
      }
    } catch { throw invocation.error("network", error.message, suggestion: error.suggestion) }
    let units: TraceUnits
    do { units = try TraceUnits(invocation.text("network-units") ?? "") } catch {
      throw invocation.error("network-units", error.message, suggestion: error.suggestion)
    }
    let trace = try ThroughputTrace(path: path, units: units)
    MediaVerbs.report([trace.summary], about: path)
    trace.warnOfUnusedFirstRate()
    return try RecordedNetwork(trace)
  }

  /// Writes the log of requests, if one is asked for.
  private static func write(_ segments: @autoclosure () -> Table, _ invocation: Invocation) throws {
    if let path = invocation.text("segments") { try OutputFile.write(segments(), to: path) }
  }

  private static func options(_ invocation: Invocation) throws -> PlayOptions {
    var options = PlayOptions(abr: try AbrSpecification(parsing: invocation.text("abr") ?? "bola"))
    options.profile = invocation.text("profile").flatMap(PlayOptions.Profile.init(rawValue:)) ?? .platform
    func seconds(_ name: String) throws -> Double? {
      try invocation.quantity(name, .duration).map { Double($0) / 1e9 }
    }
    options.bufferSeconds = try seconds("buffer")
    options.movieSeconds = try seconds("movie-length")
    options.basic = invocation.flag("abr-basic")
    options.strictOscillationCap = invocation.flag("abr-oscillation")
    options.insufficientBufferRule = !invocation.flag("no-insufficient-buffer-rule")
    options.abandons = !invocation.flag("no-abandon")
    if let gamma = try invocation.number("gamma-p") { options.gammaP = gamma }
    if let factor = try invocation.number("network-multiplier") { options.networkMultiplier = factor }
    options.networkRate = invocation.text("network-rate").flatMap(PlayOptions.NetworkRate.init(rawValue:)) ?? .wire
    options.audioKbps = try invocation.quantity("audio", .bitRate).map { Double($0) / 1000 }
    options.replacement = invocation.text("replace").flatMap(SabreOptions.Replacement.init(rawValue:)) ?? .none
    let halfLives = try invocation.numbers("half-life", in: 1e-3...1e6)
    let windows = try invocation.numbers("window", in: 1...20).map { Int($0) }
    if invocation.text("estimator") == "sliding" {
      options.estimator = .sliding(windows.isEmpty ? [3] : windows)
    } else if invocation.text("estimator") == "ewma" || !halfLives.isEmpty {
      options.estimator = .ewma(halfLives.isEmpty ? [3, 8] : halfLives)
    }
    if let text = invocation.text("seek") {
      let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
      do throws(QuantityError) {
        guard parts.count == 2 else { throw QuantityError("'\(text)' is not a seek", suggestion: "40s:120s") }
        options.seek = SabreOptions.Seek(
          whenSeconds: Double(try Quantity.nanoseconds(parts[0])) / 1e9,
          toSeconds: Double(try Quantity.nanoseconds(parts[1])) / 1e9)
      } catch { throw invocation.error("seek", error.message, suggestion: error.suggestion) }
    }
    options.live = try liveOptions(invocation)
    return options
  }

  private static func liveOptions(_ invocation: Invocation) throws -> LiveOptions? {
    guard invocation.flag("live") else {
      for name in ["target", "segment", "chunk", "delivery", "duration", "on-air", "join"]
      where invocation.text(name) != nil {
        throw invocation.error("--\(name) applies only to live streams", suggestion: "--live")
      }
      return nil
    }
    func seconds(_ name: String) throws -> Double? {
      try invocation.quantity(name, .duration).map { Double($0) / 1e9 }
    }
    var live = LiveOptions()
    live.targetSeconds = try seconds("target")
    live.segmentSeconds = try seconds("segment")
    live.chunkSeconds = try seconds("chunk")
    live.isLowLatency = invocation.text("delivery").map { $0 == "chunks" }
    live.durationSeconds = try seconds("duration")
    live.onAirSeconds = try seconds("on-air")
    live.joinsBehindSeconds = invocation.text("join") == "beginning" ? .infinity : try seconds("join")
    return live
  }
}

/// `simrun qoe FILE`: score a session description.
enum QoEVerb {
  static let verb = Verb(
    "qoe", "Compute quality-of-experience (QoE) scores of a session.",
    discussion:
      "p1203 is ITU-T P.1203 mode 0 without the random forest; yin gives the linear, logarithmic and HD forms.",
    operands: [Operand("FILE", "A session, or several, as JSON.", completion: .file)],
    options: [
      .choice(
        "model", QoEOptions.Model.allCases.map(\.rawValue), standard: QoEOptions.Model.p1203.rawValue, "The model."),
      .flag("fast", "P.1203: one score per segment instead of one per frame."), OutputFormat.option,
    ],
    examples: [Example("simrun qoe session.json --model p1203", "O.23, O.34, O.35 and related scores.")], action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    var options = QoEOptions()
    options.model = invocation.text("model").flatMap(QoEOptions.Model.init(rawValue:)) ?? .p1203
    options.fast = invocation.flag("fast")
    let report = try QoEReport(scoring: try JSONText(readingFile: invocation.required("FILE")), options: options)
    if invocation.text("format") == TableFormat.json.rawValue {
      printData(report.json.text(indented: true))
    } else {
      try OutputFormat.show(Table(report.columns, texts: report.rows), invocation)
    }
    return .success
  }
}

/// `simrun pipeline FILE`: a file through the stages of a media player.
enum PipelineVerb {
  static let verb = Verb(
    "pipeline", "Play a file frame by frame through the stages of a media player.",
    discussion: """
      On a terminal, prints the time to the first frame, the dropped frames and the slowest stage. A pipe or --format \
      gets the frame counters of each track. --stages adds every stage with its time.
      """,
    operands: [Operand("FILE", "A media file or manifest.", completion: .file)],
    options: [
      .value("init", "INIT", completion: .file, "Initialisation segment that the file needs."),
      .flag("stages", "Print the stages too."), OutputFormat.option,
    ],
    examples: [Example("simrun pipeline scenarios/media/manifest.mpd --stages", "From data source to last frame.")],
    action: run)

  @Sendable static func run(_ invocation: Invocation) throws -> ExitStatus {
    let path = invocation.required("FILE")
    // A missing file is told apart from one that cannot be played.
    _ = try InputFile.bytes(path)
    let report = MediaPipeline.play(path: path, initialization: invocation.text("init"))
    let isSummary = TerminalSummary.isWanted(invocation)
    if isSummary, report.failure == nil { TerminalSummary.show(PipelineSummary(report: report, path: path).screen) }
    if invocation.flag("stages") || report.failure != nil && !isSummary {
      if isSummary, report.failure == nil { printText("") }
      try OutputFormat.show(Table(PipelineReport.stageColumns, texts: report.stageRows), invocation)
    }
    if !isSummary { try OutputFormat.show(Table(PipelineReport.counterColumns, texts: report.counterRows), invocation) }
    if let failure = report.failure {
      // Some failures name their place in the file themselves.
      complain(failure.hasPrefix(path) ? "simrun: \(failure)" : "simrun: \(path): \(failure)")
    }
    return report.failure == nil ? .success : .badInput
  }
}
