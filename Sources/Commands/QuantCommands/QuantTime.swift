import QuantEval
import QuantTraining
import Reporting
import Scenarios

/// Estimates and announces the CPU time of the `quant` verbs.
///
/// The constants were measured on the machine of docs/performance.md.
enum QuantTime {
  /// The cost of one row, in float inferences of that row.
  enum Cost {
    /// Of a network whose layers multiply integers.
    static let integerInference = 0.6
    /// Of one whose layers, or some of them, multiply rounded floats.
    static let quantizedInference = 1.2
    /// A forward pass, a backward pass and the optimizer's step.
    static let training = 4.0
    static let minMaxCalibration = 2.0
    /// One more pass that fills histograms.
    static let histogramCalibration = 8.0
    /// The histograms and thresholds of all tools, for every tensor.
    static let calibrationReport = 20.0
    /// Both models run twice, and every tensor is compared.
    static let layerErrors = 10.0
  }

  /// Seconds for work that does not grow with the rows.
  enum Fixed {
    static let quantizingOneWeight = 0.03e-6
    static let rankingOneWeight = 0.01e-6
    /// The threshold searches of all tools, for the input of one layer.
    static let thresholdsOfOneLayer = 0.3
  }

  /// Seconds for one simulated ABR session.
  private enum Session {
    /// Every quality is tried at every decision.
    static let rollout = 0.015
    static let playedByNetwork = 0.0007
    static let playedByAllRules = 0.015
    /// An epoch also covers the sessions that are kept from earlier rounds.
    static let epoch = 0.0015
  }

  /// Seconds for one hour of one title's demand.
  private enum TitleHour {
    static let forecast = 25e-6
    static let epoch = 5e-6
  }

  /// Announces work that costs as much as the float inference of so many rows, plus seconds per weight and per layer.
  static func announce(
    _ verb: String, _ network: Network, inferences: Double, perWeight: Double = 0, perLayer: Double = 0
  ) {
    let fixed = network.quantizableNodes.map { perLayer + perWeight * Double(network.weight(of: $0).count) }
    ExpectedTime.announce("quant \(verb)", seconds: fixed.reduce(network.inferenceSeconds(rows: inferences), +))
  }

  /// Returns the inferences of `quant eval`, without the search of EasyQuant, which reports its own time.
  static func inferences(
    evaluating configurations: [EvaluationConfiguration], of network: Network, rows: Int, calibrationRows: Int,
    correctsBias: Bool
  ) -> Double {
    let usesHistograms = configurations.contains {
      if case .range(let method) = $0.method { method != .minMax } else { false }
    }
    let calibration = Cost.minMaxCalibration + (usesHistograms ? Cost.histogramCalibration : 0)
    // The export of a configuration with 8-bit inputs is scored too, and calibrated again if its biases differ.
    let scoring = configurations.map {
      (max($0.weightBits, $0.inputBits) <= 8 ? Cost.integerInference : Cost.quantizedInference)
        * ($0.inputBits == 8 ? 2 : 1)
    }
    let correcting = Double(configurations.count) * (Double(network.quantizableNodes.count) + Cost.minMaxCalibration)
    return Double(rows) * scoring.reduce(1, +) + Double(calibrationRows)
      * (calibration + (correctsBias ? correcting : 0))
  }

  /// Returns the inferences of training that scores the held-out rows before it starts and after every epoch.
  static func inferences(epochs: Int, trainingRows: Int, scoredRows: Int) -> Double {
    Double(epochs) * Double(trainingRows) * Cost.training + Double(epochs + 1) * Double(scoredRows)
  }

  static func announce(_ learning: BitrateTraining, trials: Int) {
    let (rounds, sessions) = (Double(learning.rounds), Double(learning.count))
    // The first round's rollouts follow a simple rule, and take almost no time.
    let rollouts = (rounds - 1) * sessions * Session.rollout
    let epochs = rounds * sessions * Double(learning.training.epochs) * Session.epoch
    let judging = rounds * Double(BitrateTraining.judging) * Session.playedByNetwork
    ExpectedTime.announce(
      "quant train", seconds: rollouts + epochs + judging + Double(trials) * Session.playedByAllRules)
  }

  static func announcePopularityTraining(_ scenario: Scenario, hours: Int, epochs: Int) {
    let perTitle =
      Double(hours + ForecastTable.standardDraws * ForecastTable.hours) * TitleHour.forecast
      + Double(hours * epochs) * TitleHour.epoch
    ExpectedTime.announce("quant train", seconds: Double(scenario.catalog.titles) * perTitle)
  }

  static func announceBitrateEvaluation(sessions: Int, variants: Int) {
    let perSession = Session.rollout + Double(variants) * Session.playedByNetwork
    ExpectedTime.announce("quant eval", seconds: Double(sessions) * perSession)
  }

  static func announcePopularityEvaluation(_ scenario: Scenario, draws: Int, variants: Int) {
    let titleHours = Double(scenario.catalog.titles) * Double(draws * ForecastTable.hours)
    ExpectedTime.announce("quant eval", seconds: titleHours * Double(variants) * TitleHour.forecast)
  }
}
