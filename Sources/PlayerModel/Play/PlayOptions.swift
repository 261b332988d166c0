// The options of the verb `play`.

internal import SimEngine
package import TextFormats

/// A bitrate rule as it is named on a command line: `bola`, `fixed:q=3`, `shaka:buffer=30s`, `neural:model=abr.onnx,precision=w8a8`.
package struct AbrSpecification: Sendable, Equatable {
  /// The rule.
  package var name: AbrName
  /// The quality of `fixed`.
  package var fixedQuality = 0
  /// The network of `neural`.
  package var learned: SharedBitrateModel?
  /// The precision that it runs at; empty for other rules.
  package var precision = ""
  /// Those of a preset.
  package var parameters = PlayerParameters()

  /// A rule by name.
  package init(_ name: AbrName) { self.name = name }

  /// Reads `NAME`, `PRESET:NAME=VALUE,...`, `fixed:q=K` or `neural:model=FILE[,precision=w8a8]`; the network of the last is loaded.
  /// - Throws: `InputError` with the nearest name; what loading a network throws.
  package init(parsing text: String, source: String = "--abr") throws {
    try self.init(parsing: text, at: InputPlace(source: source))
  }

  /// Reads a rule that stands at a place of a scenario.
  /// - Throws: `InputError` with the nearest name; what loading a network throws.
  package init(parsing text: String, at place: InputPlace) throws {
    let parts = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    guard let name = AbrName(named: parts[0]) else {
      let names = (AbrName.allCases + [.neural]).map(\.rawValue)
      // Whoever misspells a product or asks for another version is told the one that there is.
      let products = names.map { String($0.prefix { $0 != "@" }) }
      let asked = String(parts[0].prefix { $0 != "@" })
      let near = (NameSuggestion.closest(to: parts[0], in: names) ?? NameSuggestion.closest(to: asked, in: products))
        .flatMap { name in names.first { $0 == name || $0.hasPrefix(name + "@") } }.map { "did you mean '\($0)'?" }
      throw InputError(
        place, "'\(parts[0])' is not an ABR algorithm", suggestion: near ?? "one of \(names.joined(separator: ", "))")
    }
    self.name = name
    let parameters = parts.count > 1 ? parts[1].split(separator: ",").map(String.init) : []
    if name == .neural {
      (learned, precision) = try Self.network(parameters, at: place)
      return
    }
    guard name == .fixed else {
      if parts.count > 1 { self.parameters = try PlayerParameters(parsing: parts[1], of: name, at: place) }
      return
    }
    guard parameters.count == 1, parameters[0].hasPrefix("q=") else {
      throw InputError(place, "'fixed' needs its quality", suggestion: "fixed:q=2")
    }
    let number = parameters[0].dropFirst(2)
    guard let quality = Int(number), quality >= 0 else {
      throw InputError(place, "'\(number)' is not a quality index, counted from 0", suggestion: "fixed:q=2")
    }
    fixedQuality = quality
  }

  /// The name, with the parameters of a preset.
  package var label: String { parameters.label(of: name) }

  /// What is wrong with the rule for a ladder of so many qualities, if anything is.
  package func objection(toQualities count: Int) -> String? {
    if let first = parameters.firstRendition, first >= count {
      return "first_rendition asks for rung \(first), but the ladder has 0 to \(count - 1)"
    }
    if name != .fixed || fixedQuality < count { return nil }
    return "'fixed' asks for quality \(fixedQuality), but the ladder has 0 to \(count - 1)"
  }

  /// Warns if the algorithm cannot choose all rungs of a ladder.
  package func warnOfUnusedRungs(among count: Int, at place: InputPlace) {
    guard name == .neural, count > LearnedRule.qualityLimit else { return }
    InputWarnings.post(place, "'neural' chooses only among the lowest \(LearnedRule.qualityLimit) of \(count) rungs")
  }
}

extension AbrSpecification {
  private static func network(
    _ parameters: [String], at place: InputPlace
  ) throws -> (model: SharedBitrateModel, precision: String) {
    var (path, precision) = ("", "w8a8")
    for parameter in parameters {
      if parameter.hasPrefix("model=") {
        path = String(parameter.dropFirst(6))
      } else if parameter.hasPrefix("precision=") {
        precision = String(parameter.dropFirst(10))
      } else {
        throw InputError(
          place, "'neural' has no parameter '\(parameter)'", suggestion: "neural:model=abr.onnx,precision=w8a8")
      }
    }
    guard !path.isEmpty else {
      throw InputError(place, "'neural' needs a model", suggestion: "neural:model=abr.onnx")
    }
    return (try BitrateModels.model(path: path, precision: precision, at: place), precision)
  }
}

/// Options of `simrun play`; what is `nil` takes the default of the profile or the rule.
package struct PlayOptions: Sendable, Equatable {
  /// Whose semantics a session follows.
  package enum Profile: String, CaseIterable, Sendable {
    /// The simulator's own.
    case platform
    /// Sabre's, quirks included.
    case sabre
    /// Pensieve's, quirks included.
    case pensieve
  }

  /// What the rates of a trace count.
  package enum NetworkRate: String, CaseIterable, Sendable {
    /// Whole frames, as links and shapers count them.
    case wire
    /// What arrives of a file, as a download measures it.
    case payload

    /// Payload of a frame: 1448 of 1514 bytes on Ethernet with TCP timestamps.
    var payloadShare: Double { self == .wire ? 1448.0 / 1514 : 1 }
  }

  /// The semantics.
  package var profile = Profile.platform
  /// The bitrate rule.
  package var abr: AbrSpecification
  /// `--buffer`: buffer capacity in seconds.
  package var bufferSeconds: Double?
  /// `--abr-basic`: BOLA without changing control parameter and abandonment.
  package var basic = false
  /// `--abr-oscillation`: BOLA-O's strict cap.
  package var strictOscillationCap = false
  /// `--gamma-p`: BOLA's weight of a stall against utility.
  package var gammaP = 5.0
  /// Not `--no-insufficient-buffer-rule`.
  package var insufficientBufferRule = true
  /// Not `--no-abandon`.
  package var abandons = true
  /// `--replace`.
  package var replacement = SabreOptions.Replacement.none
  /// `--estimator`, `--half-life`, `--window`.
  package var estimator: SabreOptions.Estimator?
  /// `--network-multiplier`.
  package var networkMultiplier = 1.0
  /// `--network-rate`: what the rates of the trace count.
  package var networkRate = NetworkRate.wire
  /// `--audio`: bitrate of the sound that comes with every segment, in kbit/s; `nil` for what the title tells.
  package var audioKbps: Double?
  /// `--movie-length` in seconds.
  package var movieSeconds: Double?
  /// `--seek`.
  package var seek: SabreOptions.Seek?
  /// `--live`: the title as a live stream; `nil` for a title on demand.
  package var live: LiveOptions?

  /// The documented defaults for a rule.
  package init(abr: AbrSpecification) { self.abr = abr }

  /// The rule's options.
  var ruleOptions: RuleOptions {
    var options = RuleOptions()
    apply(to: &options)
    return options
  }

  func apply(to options: inout RuleOptions) {
    options.basic = basic
    options.oscillationCap = strictOscillationCap ? .strict : .oneAbove
    options.gammaP = gammaP
    options.insufficientBufferRule = insufficientBufferRule
    options.fixedQuality = abr.fixedQuality
    options.learned = abr.learned
  }

  /// The options of a Sabre session.
  var sabreOptions: SabreOptions {
    var options = SabreOptions()
    options.bufferSeconds = bufferSeconds ?? options.bufferSeconds
    options.estimator = estimator ?? options.estimator
    options.abandons = abandons
    options.replacement = replacement
    options.networkMultiplier = networkMultiplier
    options.movieSeconds = movieSeconds
    options.seek = seek
    return options
  }

  /// Checks the options against each other and a title.
  /// - Throws: `InputError` naming every option that cannot be followed.
  func check(title: PlayTitle) throws(InputError) {
    var findings: [InputDiagnostic] = []
    func require(_ holds: Bool, _ option: String, _ message: String) {
      if !holds { findings.append(InputDiagnostic(place: InputPlace(source: option), message: message)) }
    }
    func isUsable(_ value: Double, from low: Double, to high: Double) -> Bool { value >= low && value <= high }
    if let message = abr.objection(toQualities: title.bitratesKbps.count) { require(false, "--abr", message) }
    abr.warnOfUnusedRungs(among: title.bitratesKbps.count, at: InputPlace(source: "--abr"))
    if !abr.parameters.isEmpty {
      require(profile == .platform, "--abr", "only the platform profile takes the parameters of a preset")
      let isBufferValid = isUsable(bufferSeconds ?? 0, from: 0, to: 1e6)
      if isBufferValid, let message = playerSettings(for: title).contradictionOfParameters {
        require(false, "--abr", message)
      }
      if bufferSeconds != nil, abr.parameters.buffer != nil {
        InputWarnings.post(InputPlace(source: "--buffer"), "has no effect, because --abr states a buffer")
      }
    }
    let segmentSeconds = live == nil ? title.segmentMs / 1000 : live?.segmentSeconds ?? 1
    if let bufferSeconds {
      require(
        isUsable(bufferSeconds, from: segmentSeconds * 1.001, to: 1e6), "--buffer",
        "a buffer of \(bufferSeconds) s must be longer than a segment of \(segmentSeconds) s")
    } else if profile == .sabre {
      require(
        segmentSeconds < sabreOptions.bufferSeconds, "--buffer",
        "the default buffer of 25 s must be longer than a segment of \(segmentSeconds) s")
    }
    require(isUsable(gammaP, from: 1.001, to: 1e6), "--gamma-p", "\(gammaP) is not above 1")
    require(isUsable(networkMultiplier, from: 1e-6, to: 1e6), "--network-multiplier", "it must be positive")
    var length = title.lengthSeconds
    if let movieSeconds {
      let count = isUsable(movieSeconds, from: 1e-3, to: 1e9) ? title.segmentCount(reaching: movieSeconds) : .max
      require(
        count <= PlayTitle.mostSegments, "--movie-length",
        "\(movieSeconds) s is not a valid length: a title has 1 to \(PlayTitle.mostSegments) segments")
      length = count <= PlayTitle.mostSegments ? title.start(ofSegment: count).seconds : .infinity
    }
    if let seek {
      require(
        isUsable(seek.whenSeconds, from: 0, to: 1e9) && isUsable(seek.toSeconds, from: 0, to: 1e9), "--seek",
        "a seek needs two different times")
      require(
        live != nil || profile == .pensieve || max(seek.whenSeconds, seek.toSeconds) < length, "--seek",
        "the title lasts \(NumberText.shortest(length)) s: cannot seek from "
          + "\(NumberText.shortest(seek.whenSeconds)) s to \(NumberText.shortest(seek.toSeconds)) s")
    }
    switch estimator {
    case .ewma(let halfLives):
      require(
        !halfLives.isEmpty && halfLives.allSatisfy { isUsable($0, from: 1e-3, to: 1e6) }, "--half-life",
        "half lives are positive")
      require(profile != .platform || halfLives.count == 2, "--half-life", "this profile takes a fast and a slow one")
    case .sliding(let windows):
      require(
        !windows.isEmpty && windows.allSatisfy { (1...20).contains($0) }, "--window", "a window is 1 to 20 requests")
      require(
        profile != .platform || windows.count == 1 && windows[0] <= RecentSamples.largestWindow, "--window",
        "this profile takes one window of at most \(RecentSamples.largestWindow)")
    case nil: break
    }
    if let audioKbps {
      require(isUsable(audioKbps, from: 0, to: 1e5), "--audio", "\(audioKbps) kbit/s is not a valid audio bit rate")
    }
    if let live {
      live.warnOfManifest(of: title, player: abr.name)
      require(profile == .platform, "--profile", "only the platform profile follows live streams")
      require(seek == nil, "--seek", "use --join to time-shift a live stream")
      require(movieSeconds == nil, "--movie-length", "a live stream has no length; that of the session is --duration")
    }
    if profile != .sabre { require(replacement == .none, "--replace", "only the sabre profile replaces segments") }
    if profile == .pensieve {
      require(seek == nil, "--seek", "the pensieve profile has no seeks")
      require(movieSeconds == nil, "--movie-length", "the pensieve profile plays 48 chunks")
      require(bufferSeconds == nil, "--buffer", "the pensieve profile has a buffer of 60 s")
      require(estimator == nil, "--estimator", "the pensieve profile uses its own estimator")
    }
    guard findings.isEmpty else { throw InputError(findings) }
  }
}
