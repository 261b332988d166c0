package import SimEngine
package import TextFormats

/// How the rate of an access line varies: a Markov chain of rate levels, with outages on top.
package struct LineSettings: SettingsGroup, Equatable {
  package enum Preset: String, CaseIterable, Sendable { case custom, fixed, mobile }

  package var preset = Preset.custom
  /// Replace those of the preset.
  package var states: [LineStateSettings] = []
  package var outages: LineOutageSettings?

  package init() {}
  package init(_ preset: Preset) { self.preset = preset }

  package static var settings: SettingsTable<LineSettings> {
    SettingsTable<LineSettings>("A Markov model of an access link, with outages; simrun network fit-line fits one.")
      .choice("preset", \.preset, "fixed: home broadband and Wi-Fi. mobile: 4G and 5G. custom: only the keys below.")
      .list("states", \.states, 0...16, "Rate levels; if omitted, those of the preset.")
      .optionalGroup("outages", \.outages, "Periods without throughput; if omitted, those of the preset.")
      .check { line, places in
        if line.preset == .custom, line.states.isEmpty, line.outages == nil {
          return [places.finding("preset", "the model needs a preset, states or outages", suggestion: "\"fixed\"")]
        }
        if !line.states.isEmpty, line.states.allSatisfy({ $0.share == 0 }) {
          return [places.finding("states", "at least one state needs a share above 0")]
        }
        guard line.states.count > 1 else { return [] }
        return line.states.enumerated().compactMap { index, state in
          let key = "states[\(index)].next"
          guard state.next.count == line.states.count else {
            return places.finding(key, "has \(state.next.count) weights for \(line.states.count) states")
          }
          return state.next.contains { $0 > 0 } ? nil : places.finding(key, "at least one weight must be above 0")
        }
      }
  }

  /// A preset's name stands for the whole group.
  package static var codec: SettingsCodec<LineSettings> {
    .groupOrValue(\.preset, .choice) { $0.states.isEmpty && $0.outages == nil }
  }

  /// The parameters with those of the preset filled in; docs/reference/scenario-sources.md has their source.
  package var resolved: (states: [LineStateSettings], outages: LineOutageSettings?) {
    typealias State = LineStateSettings
    let standard: (states: [State], outages: LineOutageSettings?) =
      switch preset {
      case .custom: ([State()], nil)
      case .fixed:
        (
          [
            State(factor: 0.09, share: 0.0365, dwellS: 16, next: [0, 0.46, 0.43, 0.12]),
            State(factor: 0.34, share: 0.1512, dwellS: 18, next: [0.13, 0, 0.69, 0.19]),
            State(factor: 0.87, share: 0.5052, dwellS: 31, next: [0.06, 0.35, 0, 0.59]),
            State(factor: 1.65, share: 0.3071, dwellS: 26, next: [0.03, 0.14, 0.83, 0]),
          ], LineOutageSettings(perHour: 0.81, rateExponent: -1.2, shape: 0.5, medianS: 2.9, sigma: 0.93)
        )
      case .mobile:
        (
          [
            State(factor: 0.08, share: 0.0751, dwellS: 37, next: [0, 0.76, 0.14, 0.1]),
            State(factor: 0.32, share: 0.2487, dwellS: 31, next: [0.23, 0, 0.6, 0.17]),
            State(factor: 0.84, share: 0.393, dwellS: 35, next: [0.02, 0.46, 0, 0.53]),
            State(factor: 2.12, share: 0.2832, dwellS: 37, next: [0.01, 0.19, 0.8, 0]),
          ], LineOutageSettings(perHour: 8.19, rateExponent: -0.5, shape: 2, medianS: 4, sigma: 1.22)
        )
      }
    return (states.isEmpty ? standard.states : states, outages ?? standard.outages)
  }
}

/// One rate level of an access link.
package struct LineStateSettings: SettingsGroup, Equatable {
  package var factor = 1.0
  package var share = 1.0
  package var dwell = SimDuration.seconds(30)
  package var next: [Double] = []

  package init() {}

  package init(factor: Double, share: Double, dwellS: Double, next: [Double]) {
    (self.factor, self.share, dwell, self.next) = (factor, share, .seconds(dwellS), next)
  }

  package static var settings: SettingsTable<LineStateSettings> {
    SettingsTable<LineStateSettings>("One rate level of an access link.")
      .number("factor", \.factor, 0.001...100, "The rate in this state, relative to the link's mean rate.")
      .number("share", \.share, 0...1_000_000, "Weight of the state at the start of a session: its share of the time.")
      .duration("dwell", \.dwell.nanoseconds, 100_000_000...86_400_000_000_000, "Mean time of one stay (exponential).")
      .numbers("next", \.next, count: 0...16, 0...1_000_000, "Weight of each state as the next one.")
      .required("factor")
  }
}

/// The outages of a line.
package struct LineOutageSettings: SettingsGroup, Equatable {
  /// The mean rate in bit/s at which a line has `perHour` outages.
  package static let referenceRate = 10e6

  package var perHour = 1.0
  package var rateExponent = 0.0
  package var shape = 1.0
  package var minimum = SimDuration.seconds(4)
  package var median = SimDuration.seconds(3)
  package var sigma = 1.0

  package init() {}

  package init(perHour: Double, rateExponent: Double, shape: Double, medianS: Double, sigma: Double) {
    (self.perHour, self.rateExponent, self.shape) = (perHour, rateExponent, shape)
    (median, self.sigma) = (.seconds(medianS), sigma)
  }

  package static var settings: SettingsTable<LineOutageSettings> {
    SettingsTable<LineOutageSettings>("Periods without throughput, as a Poisson process.")
      .number("per_hour", \.perHour, 0...3_600, "Outages per hour on a link with a mean rate of 10 Mbit/s.")
      .number(
        "rate_exponent", \.rateExponent, -3...3, "Their frequency is proportional to this power of the mean rate."
      )
      .number("shape", \.shape, 0.01...1_000, "Gamma shape of the frequency between viewers; larger is more uniform.")
      .duration("minimum", \.minimum.nanoseconds, 0...3_600_000_000_000, "The shortest outage.")
      .duration("median", \.median.nanoseconds, 1_000_000...3_600_000_000_000, "Median of the time beyond the minimum.")
      .number("sigma", \.sigma, 0...3, "Standard deviation of the logarithm of that time.")
      .required("per_hour")
  }
}
