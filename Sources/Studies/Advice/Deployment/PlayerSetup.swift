import PlayerModel
import Reporting
import ScenarioFiles
import Scenarios
import SimEngine

/// The players of a scenario, under the names that the real players have for their settings.
enum PlayerSetup {
  static let label = "Settings"

  /// A line for each preset that differs from its defaults, or one that says that none does.
  static func facts(of file: ScenarioFile) -> [Fact] {
    let settings = file.scenario.player
    let presets = settings.used(settings.models).filter { !$0.abr.parameterNames.isEmpty }
    guard !presets.isEmpty else { return [] }
    // Settings with which a player never starts are not for pasting.
    if let reason = file.reasonNeverToStart { return [Fact(label, "none, because \(reason)")] }
    let lines = presets.compactMap { line(of: $0, in: settings) }
    guard lines.isEmpty else { return lines.withoutRepeats.map { Fact(label, $0) } }
    return [Fact(label, "the defaults of \(presets.map(\.abr.rawValue).withoutRepeats.joined(separator: ", "))")]
  }

  private static func line(of player: PlayerModel.PlayerSettings, in settings: Scenarios.PlayerSettings) -> String? {
    func time(_ nanoseconds: Int64?) -> SimDuration? { nanoseconds.map { SimDuration(nanoseconds: $0) } }
    var stated = player.parameters
    stated.buffer = stated.buffer ?? time(settings.buffer)
    stated.startupBuffer = stated.startupBuffer ?? time(settings.startupBuffer)
    var real = RealSettings(stated)
    (real.resumeBuffer, real.requestTimeout) = (time(settings.resumeBuffer), time(settings.requestTimeout))
    real.requestRetries = settings.requestRetries
    real.throughputOver = settings.throughputOver
    let lacking = [
      ("startup_buffer", stated.startupBuffer != nil && !player.abr.parameterNames.contains(.startupBuffer)),
      ("resume_buffer", !real.coversResumeBuffer(of: player.abr)), ("watched_level", settings.watchedLevel != nil),
      ("throughput_over", settings.throughputOver != .transfer && player.abr != .dashJs),
    ].filter(\.1).map { "player.\($0.0)" }
    var parts = real.list(for: player.abr)
    if !lacking.isEmpty {
      parts.append("\(parts.isEmpty ? "" : "but ")it has no setting for \(lacking.joined(separator: " or "))")
    }
    return parts.isEmpty ? nil : "\(player.abr.rawValue): \(parts.joined(separator: ", "))"
  }
}
