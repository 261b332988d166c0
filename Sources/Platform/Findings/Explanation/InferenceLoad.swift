import Scenarios
import SimEngine

/// What trained networks cost: time of the players, and of a core at every edge site.
struct InferenceLoad {
  private(set) var rows: [ExplanationRow] = []

  init(scenario: Scenario) {
    let choiceS = Self.choiceSeconds(scenario)
    if choiceS > 0 {
      rows.append(
        ExplanationRow(
          "choice_time", "s", choiceS, "sum over device classes and players of share x player.inference",
          caution: "delays every request except the first of a session"))
    }
    let edge = scenario.cdn.edge
    guard edge.forecastTime > .zero else { return }
    let titles = scenario.catalog.titles + (scenario.viewers.premiere == nil ? 0 : 1)
    let busy = edge.forecastTime * Int64(titles)
    rows += [
      ExplanationRow(
        "forecast_capacity", "1/s", 1 / edge.forecastTime.seconds,
        "1 / cdn.edge.inference: titles that one core can forecast"),
      ExplanationRow(
        "forecast_load", "", min(1, busy / edge.refillInterval), "titles x cdn.edge.inference / refill, of one core",
        source: .init("cdn", "forecast_load", per: .none),
        caution: "the run may not last a whole number of refills"),
    ]
  }

  /// Time that a viewer's player takes for a choice, on average.
  private static func choiceSeconds(_ scenario: Scenario) -> Double {
    let devices = scenario.viewers.devices.isEmpty ? [DeviceSettings()] : scenario.viewers.devices
    let players = scenario.player.mix
    var (sum, weights) = (0.0, 0.0)
    for device in devices {
      let times = scenario.player.decisionTimes(device: device.name)
      let shares =
        players.isEmpty
        ? [1] : players.map { $0.devices.isEmpty || $0.devices.contains(device.name) ? $0.share : 0 }
      let mean =
        zip(times, shares).reduce(0) { $0 + $1.0.seconds * $1.1 } / max(shares.reduce(0, +), .leastNonzeroMagnitude)
      sum += device.share * mean
      weights += device.share
    }
    return weights > 0 ? sum / weights : 0
  }
}
