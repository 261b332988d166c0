internal import SimEngine
package import TextFormats

extension PlayerParameters {
  package enum Name: String, CaseIterable, Sendable {
    case firstEstimate = "first_estimate"
    case firstRendition = "first_rendition"
    case safetyFactor = "safety_factor"
    case buffer
    case refillBelow = "refill_below"
    case startupBuffer = "startup_buffer"
    case maxRate = "max_rate"
  }

  /// The stated parameters with their values as text, in the order of `Name`.
  package var stated: [(name: Name, value: String)] {
    func rate(_ kbps: Double) -> String { Quantity.text(baseUnits: Int64((kbps * 1000).rounded()), .bitRate) }
    return Name.allCases.compactMap { name in
      let value: String? =
        switch name {
        case .firstEstimate: firstEstimateKbps.map(rate)
        case .firstRendition: firstRendition.map(String.init)
        case .safetyFactor: safetyFactor.map(NumberText.shortest)
        case .buffer: buffer.map(Self.text)
        case .refillBelow: refillBelow.map(Self.text)
        case .startupBuffer: startupBuffer.map(Self.text)
        case .maxRate: maxRateKbps.map(rate)
        }
      return value.map { (name, $0) }
    }
  }

  /// The name of a player with these parameters.
  func label(of player: AbrName) -> String {
    player.rawValue + (isEmpty ? "" : ":" + stated.map { "\($0.name.rawValue)=\($0.value)" }.joined(separator: ","))
  }

  static func text(_ duration: SimDuration) -> String { Quantity.text(baseUnits: duration.nanoseconds, .duration) }
}

// MARK: - Parsing

extension PlayerParameters {
  private static let second: Int64 = 1_000_000_000
  private static let rates: ClosedRange<Int64> = 1_000...100_000_000_000
  private static let safetyFactors = 0.01...2.0

  /// Reads `NAME=VALUE,...` for a player.
  ///
  /// - Throws: `InputError` for a value out of range, and for a parameter that is unknown, repeated or one that the real
  ///   player lacks.
  package init(parsing text: String, of player: AbrName, at place: InputPlace) throws(InputError) {
    self.init()
    let offered = player.parameterNames.map(\.rawValue)
    guard !offered.isEmpty else {
      throw InputError(
        place, "'\(player.rawValue)' takes no parameters" + (player.isProduct ? ": the real player has none" : ""),
        suggestion: "a preset does, such as media3:buffer=30s; player.buffer and --buffer apply to any player")
    }
    let offer = "it has \(offered.joined(separator: ", "))"
    for pair in text.split(separator: ",", omittingEmptySubsequences: false) {
      let parts = pair.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2 else {
        throw InputError(place, "'\(pair)' is not a parameter of the form NAME=VALUE", suggestion: offer)
      }
      guard let name = Name(rawValue: parts[0]) else {
        let near = NameSuggestion.closest(to: parts[0], in: offered).map { "did you mean '\($0)'?" }
        throw InputError(place, "'\(player.rawValue)' has no parameter '\(parts[0])'", suggestion: near ?? offer)
      }
      guard offered.contains(name.rawValue) else {
        throw InputError(
          place, "'\(player.rawValue)' has no parameter '\(parts[0])': the real player lacks such a setting",
          suggestion: offer)
      }
      guard !stated.contains(where: { $0.name == name }) else {
        throw InputError(place, "the parameter '\(parts[0])' is given twice")
      }
      do throws(QuantityError) { try set(name, to: parts[1]) } catch {
        throw InputError(place, "\(parts[0]): \(error.message)", suggestion: error.suggestion)
      }
    }
  }

  private mutating func set(_ name: Name, to text: String) throws(QuantityError) {
    func amount(_ kind: QuantityKind, in range: ClosedRange<Int64>) throws(QuantityError) -> Int64 {
      let value = try Quantity.baseUnits(text, kind)
      guard range.contains(value) else {
        let ends = [range.lowerBound, range.upperBound].map { Quantity.text(baseUnits: $0, kind) }
        throw QuantityError("'\(text)' is not from \(ends[0]) to \(ends[1])")
      }
      return value
    }
    switch name {
    case .firstEstimate: firstEstimateKbps = Double(try amount(.bitRate, in: Self.rates)) / 1000
    case .firstRendition:
      guard let rendition = Int(text), (0..<PlaybackStatistics.largestLadder).contains(rendition) else {
        throw QuantityError("'\(text)' is not the number of a rung, counted from the lowest as 0", suggestion: "2")
      }
      firstRendition = rendition
    case .maxRate: maxRateKbps = Double(try amount(.bitRate, in: Self.rates)) / 1000
    case .buffer: buffer = .nanoseconds(try amount(.duration, in: Self.second...3_600 * Self.second))
    case .refillBelow: refillBelow = .nanoseconds(try amount(.duration, in: Self.second...3_600 * Self.second))
    case .startupBuffer: startupBuffer = .nanoseconds(try amount(.duration, in: 0...600 * Self.second))
    case .safetyFactor:
      let factor = try Quantity.number(text, .fraction)
      guard Self.safetyFactors.contains(factor) else {
        throw QuantityError("'\(text)' is not from \(Self.safetyFactors.lowerBound) to 2", suggestion: "0.8")
      }
      safetyFactor = factor
    }
  }
}

// MARK: - Messages

extension PlayerSettings {
  /// The name of the player, with its parameters.
  package var label: String { parameters.label(of: abr) }

  /// Why the buffer levels of a player with parameters contradict each other; `nil` if they do not.
  package var contradictionOfParameters: String? {
    guard !parameters.isEmpty else { return nil }
    let text = PlayerParameters.text
    if let refill = parameters.refillBelow, refill > bufferCapacity {
      return "refill_below of \(text(refill)) exceeds the buffer of \(text(bufferCapacity))"
    }
    // Media3's `DefaultLoadControl` also refuses these above `minBufferMs`.
    let limit = parameters.refillBelow.map { ("refill_below", $0) } ?? ("the buffer", bufferCapacity)
    for (purpose, level) in [("start", startThreshold), ("resume", resumeThreshold)] where level > limit.1 {
      return "playback needs \(text(level)) to \(purpose), which exceeds \(limit.0) of \(text(limit.1))"
    }
    return nil
  }

  /// The warning for a `max_rate` that allows every rendition.
  package var idleMaxRate: String {
    "max_rate of \(label) has no effect: no rung is higher"
      + (abr == .dashJs ? ", or all are, and dash.js then ignores it" : "")
  }
}
