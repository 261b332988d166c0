/// The kinds of value of `cdn.edge.forecaster`.
package enum Forecaster: Sendable {
  /// Knows the true demand, and fills free of charge.
  case oracle
  /// Forecasts from past days, and fills in a daily window.
  case nightly
  /// `last-window`, `average` and `learned`: these count a site's sessions, and fill it every `refill`.
  case periodic

  /// The keys of `cdn.edge` that it reads.
  var keys: [String] {
    switch self {
    case .oracle: []
    case .nightly: ["fill_rate", "fill_start", "fill_window", "fill_payback"]
    case .periodic: ["fill_rate", "refill", "inference"]
    }
  }
}

extension EdgeSettings {
  package var forecasterKind: Forecaster {
    forecaster == "demand" ? .oracle : forecaster == "nightly" ? .nightly : .periodic
  }
}
