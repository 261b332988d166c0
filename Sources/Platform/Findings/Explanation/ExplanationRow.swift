/// One quantity of the back of the envelope: what it is, the formula, the value, and where a run has it.
package struct ExplanationRow: Sendable, Equatable {
  /// Where summary.csv has the simulated value.
  package struct Source: Sendable, Equatable {
    /// How the value of a slice becomes that of the platform.
    enum Scaling: Sendable, Equatable {
      /// It is the same: ratios, times.
      case none
      /// Divided by the kept share: rates and levels.
      case share
      /// Divided by the share that services are simulated for, which is smaller in fast mode.
      ///
      /// No row uses it, because the results are already scaled.
      case toldShare
      /// Divided by the kept share and the observed time: counts that become rates.
      case shareAndTime
    }
    /// Component, entity and metrics of the rows, whose values are added up.
    var component: String
    /// `all`, or a part.
    var entity: String
    /// Metrics to add up.
    var metrics: [String]
    /// How they are scaled.
    var scaling: Scaling
  }

  /// The quantity, for example `concurrency`.
  package var quantity: String
  /// Unit; empty for ratios and counts.
  package var unit: String
  /// The value for the whole platform.
  package var value: Double
  /// How it was worked out.
  package var formula: String
  /// Where a run has it, if it does.
  package var source: Source?
  /// Why a run may differ.
  package var caution: String = ""

  init(
    _ quantity: String, _ unit: String, _ value: Double, _ formula: String, source: Source? = nil, caution: String = ""
  ) {
    self.quantity = quantity
    self.unit = unit
    self.value = value
    self.formula = formula
    self.source = source
    self.caution = caution
  }
}

extension ExplanationRow.Source {
  init(_ component: String, _ metrics: String..., entity: String = "all", per scaling: Scaling) {
    self.init(component: component, entity: entity, metrics: metrics, scaling: scaling)
  }

  /// The simulated value for the whole platform, from the rows of a run's summary; `nil` where one is missing.
  ///
  /// - Parameters:
  ///   - value: looks up component, entity and metric.
  ///   - keptShare: the share of the platform that was simulated.
  ///   - toldShare: the share that services were simulated for.
  ///   - observedSeconds: simulated time after the warm-up.
  package func simulated(
    keptShare: Double, toldShare: Double, observedSeconds: Double,
    value: (_ component: String, _ entity: String, String) -> Double?
  ) -> Double? {
    var sum = 0.0
    for metric in metrics {
      guard let part = value(component, entity, metric) else { return nil }
      sum += part
    }
    switch scaling {
    case .none: return sum
    case .share: return sum / keptShare
    case .toldShare: return sum / toldShare
    case .shareAndTime: return sum / keptShare / observedSeconds
    }
  }
}
