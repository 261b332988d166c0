import PlayerModel
import Reporting
import ScenarioFiles
import Scenarios
import SimEngine

/// The players of a scenario, under the names that the real players have for their settings.
enum PlayerSetup {
  static let label = "Settings"

  /// A line for each preset that differs from its defaults, or one that says that none does.
  static func facts(of settings: Scenarios.PlayerSettings) -> [Fact] {
    let presets = settings.used(settings.models).filter { !$0.abr.parameterNames.isEmpty }
    let lines = presets.compactMap { player -> String? in
      var stated = player.parameters
      stated.buffer = stated.buffer ?? settings.buffer.map { SimDuration(nanoseconds: $0) }
      stated.startupBuffer = stated.startupBuffer ?? settings.startupBuffer.map { SimDuration(nanoseconds: $0) }
      var real = stated.realSettings(of: player.abr)
      if stated.startupBuffer != nil, !player.abr.parameterNames.contains(.startupBuffer) {
        real.append("but it has no setting for player.startup_buffer")
      }
      return real.isEmpty ? nil : "\(player.abr.rawValue): \(real.joined(separator: ", "))"
    }
    guard lines.isEmpty else { return lines.withoutRepeats.map { Fact(label, $0) } }
    let others: [Any?] = [
      settings.resumeBuffer, settings.watchedLevel, settings.requestTimeout, settings.requestRetries,
    ]
    guard !presets.isEmpty, others.allSatisfy({ $0 == nil }), settings.throughputOver == .transfer else { return [] }
    return [Fact(label, "the defaults of \(presets.map(\.abr.rawValue).withoutRepeats.joined(separator: ", "))")]
  }
}
