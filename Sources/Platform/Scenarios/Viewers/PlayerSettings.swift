package import PlayerModel
package import SimEngine
public import TextFormats

/// The adaptive player of every viewer.
public struct PlayerSettings: SettingsGroup, Equatable {
  /// Rule that chooses the quality of each segment.
  public var abr = "bola"
  /// Players among the viewers; where there are any, `abr` is not used.
  package var mix: [PlayerShare] = []
  /// Media that the player holds at most, in nanoseconds; `nil` for what the player has.
  package var buffer: Int64?
  /// Media that must be there before the first frame is shown, in nanoseconds; `nil` for what the player has.
  package var startupBuffer: Int64?
  /// Media that must be there before playing goes on after a stall, in nanoseconds; `nil` for what the player has.
  package var resumeBuffer: Int64?
  /// Round trips between the press on play and the first segment request; `nil` for what the player needs.
  var setupRoundTrips: Double?
  /// Below this level, in nanoseconds, a download in flight is watched, and given up for a lower quality if the rule says
  /// so; `nil` for what the player does.
  package var watchedLevel: Int64?

  /// Timeout, in nanoseconds, and retries of a request that gets no response; `nil` for what the player has.
  package var requestTimeout: Int64?
  package var requestRetries: Int?
  /// Time that a learned rule takes for a choice.
  package var inference = InferenceSettings()
  /// What throughput is measured over.
  package var throughputOver = ThroughputSpan.transfer
  /// Share of the sessions that are played again frame by frame, up to their first jump.
  package var frameSample = 0.0
  /// Share of the sessions whose requests cmcd.csv lists.
  package var cmcdSample = 0.0

  /// BOLA with a 30 s buffer.
  public init() {}

  /// The table of `player`.
  public static var settings: SettingsTable<PlayerSettings> {
    SettingsTable<PlayerSettings>("The adaptive player of every viewer.")
      .text(
        "abr", \.abr,
        "ABR algorithm or player preset: \(AbrName.allCases.map(\.rawValue).joined(separator: ", ")), with "
          + "fixed:q=K and neural:model=FILE[,precision=w8a8]. A preset takes parameters, as in "
          + "media3:buffer=30s,refill_below=15s: \(PlayerParameters.Name.allCases.map(\.rawValue).joined(separator: ", ")). "
          + "On live channels, bola runs as dynamic."
      )
      .marked(.called("ABR algorithm"))
      .assumed("the player {}", under: .any, unless: "mix")
      .list(
        "mix", \.mix, 0...16,
        "Mix of players, in place of abr; each preset keeps its own buffer settings."
      )
      .value(
        "buffer", \.buffer, .optional(.quantity(.duration, 1_000_000_000...3_600_000_000_000), initial: 30_000_000_000),
        "Buffer capacity; if omitted, the preset's value, or 30 s for a plain algorithm."
      )
      .value(
        "startup_buffer", \.startupBuffer,
        .optional(.quantity(.duration, 0...600_000_000_000), initial: 4_000_000_000),
        "Buffer level needed to start playback; if omitted, the preset's value, or 4 s for a plain algorithm."
      )
      .value(
        "resume_buffer", \.resumeBuffer,
        .optional(.quantity(.duration, 0...600_000_000_000), initial: 4_000_000_000),
        "Buffer level needed to resume after rebuffering; if omitted, the preset's value, or 4 s for a plain algorithm."
      )
      .value(
        "setup_round_trips", \.setupRoundTrips, .optional(.number(0...100), initial: 4),
        "Round trips before the first segment request (connection, TLS, manifest); if omitted, the preset's value, "
          + "or 4."
      )
      .value(
        "watched_level", \.watchedLevel, .optional(.quantity(.duration, 0...600_000_000_000), initial: 10_000_000_000),
        "Buffer level below which a download may be abandoned for a lower quality; if omitted, the preset's value, "
          + "or 10 s."
      )
      .value(
        "request_timeout", \.requestTimeout,
        .optional(.quantity(.duration, 100_000_000...600_000_000_000), initial: 10_000_000_000),
        "Time for which a player waits for the first byte of a segment; if omitted, the preset's value, or 10 s."
      )
      .value(
        "request_retries", \.requestRetries, .optional(.integer(0...100), initial: 3),
        "Retries of a failed segment request, as in the real player's setting; if omitted, the preset's value, or no limit."
      )
      .value(
        "inference", \.inference, InferenceSettings.codec,
        "Inference time of a learned ABR algorithm, which delays every request: one value, or by precision and "
          + "device class. simrun quant eval measures it (runtime_ms)."
      )
      .choice(
        "throughput_over", \.throughputOver,
        "Interval over which throughput is measured: the transfer alone, as players do, or the whole request "
          + "including the time to first byte."
      )
      .fraction(
        "frame_sample", \.frameSample, 0...1,
        """
        Share of sessions replayed at frame level through the player pipeline, up to their first seek. That changes \
        the digest, but no other metric.
        """
      )
      .marked(.assumption)
      .fraction(
        "cmcd_sample", \.cmcdSample, 0...1,
        """
        Share of sessions whose requests cmcd.csv lists, with CMCD keys (CTA-5004) and cache status. It has only \
        requests that reach an edge, with version 1, or version 2 for live streams.
        """
      )
      .marked(.assumption)
      .check { player, places in
        var findings: [InputDiagnostic] = []
        do {
          _ = try AbrSpecification(parsing: player.abr, at: places["abr"])
        } catch let error as InputError {
          findings += error.diagnostics
        } catch {
          findings.append(InputDiagnostic(place: places["abr"], message: "\(error)"))
        }
        guard findings.isEmpty else { return findings }
        for (index, model) in player.models.enumerated() {
          if let message = model.contradictionOfParameters {
            findings.append(places.finding(player.mix.isEmpty ? "abr" : "mix[\(index)].player", message))
            continue
          }
          if model.startThreshold > model.bufferCapacity {
            findings.append(
              places.finding("startup_buffer", "exceeds the buffer capacity, so playback would never start"))
          }
          if model.resumeThreshold > model.bufferCapacity {
            findings.append(
              places.finding("resume_buffer", "exceeds the buffer capacity, so playback would never resume"))
          }
        }
        return findings
      }
  }
}

extension PlayerSettings {
  /// The players that these settings describe, those of `mix` in their order, or the only one.
  ///
  /// - Precondition: the settings have been checked.
  package var models: [PlayerModel.PlayerSettings] { names.map(model) }

  /// Their names, as the scenario spells them.
  package var names: [String] { mix.isEmpty ? [abr] : mix.map(\.player) }

  /// Those of a list with an element for each player that belong to a player with a share.
  package func used<Value>(_ values: [Value]) -> [Value] {
    mix.isEmpty ? values : zip(values, mix).filter { $1.share > 0 }.map(\.0)
  }

  /// The same on a live channel, where the default is `dynamic`.
  ///
  /// BOLA reads only the buffer, which at the live edge rises and falls by a segment, and so would switch with every
  /// segment. dash.js therefore uses its throughput rule until the buffer is long enough, as `dynamic` does.
  package var liveModels: [PlayerModel.PlayerSettings] {
    mix.isEmpty && abr == Self().abr ? [model(AbrName.dynamic.rawValue)] : models
  }

  /// Time that each player takes for a choice on a device; zero for rules that ask no network.
  package func decisionTimes(device: String) -> [SimDuration] {
    names.map { name in
      guard let rule = try? AbrSpecification(parsing: name), rule.learned != nil else { return .zero }
      return inference.time(precision: rule.precision, device: device)
    }
  }

  /// Media that players hold at most; the most of any.
  package var bufferTarget: SimDuration {
    get { models.map(\.bufferCapacity).max() ?? .zero }
    set { buffer = newValue.nanoseconds }
  }

  /// A rule or product with its makers' estimator, and the marks that the scenario gives.
  private func model(_ name: String) -> PlayerModel.PlayerSettings {
    guard let specification = try? AbrSpecification(parsing: name) else {
      preconditionFailure("a decoded scenario names a rule that can be used: '\(name)'")
    }
    var model = PlayerModel.PlayerSettings.standard(for: specification.name)
    if !specification.name.isProduct {
      // BBA-2 keeps its own buffer: its reservoir alone is longer than 30 s.
      if specification.name != .bba2 { model.bufferCapacity = .seconds(30) }
      model.startThreshold = .seconds(4)
      model.resumeThreshold = .seconds(4)
    }
    model.options.fixedQuality = specification.fixedQuality
    model.options.learned = specification.learned
    model.throughputOver = throughputOver
    if let buffer { model.state(buffer: SimDuration(nanoseconds: buffer)) }
    if let startupBuffer { model.state(startupBuffer: SimDuration(nanoseconds: startupBuffer)) }
    model.apply(specification.parameters)
    if let resumeBuffer { model.resumeThreshold = SimDuration(nanoseconds: resumeBuffer) }
    if let setupRoundTrips { model.setupRoundTrips = setupRoundTrips }
    if let watchedLevel { model.watchedLevel = SimDuration(nanoseconds: watchedLevel) }
    model.retries.statedTimeout = requestTimeout.map { SimDuration(nanoseconds: $0) }
    model.retries.statedRetries = requestRetries
    return model
  }
}
