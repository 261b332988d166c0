package import SimEngine
package import TextFormats

/// The steps between the press on play and the first segment request.
///
/// A step that is left out takes no extra time.
package struct StartupSettings: SettingsGroup, Equatable {
  package var dns: StartupStepSettings?
  package var connection: StartupStepSettings?
  package var manifest: StartupStepSettings?
  package var license: StartupStepSettings?
  package var device: StartupStepSettings?
  package var firstSegments: StartupStepSettings?

  package init() {}

  /// The steps in the order in which they pass.
  package var steps: [StartupStepSettings?] { [dns, connection, manifest, license, device, firstSegments] }

  package static var settings: SettingsTable<StartupSettings> {
    SettingsTable<StartupSettings>("The steps of a start-up, with their times and failures.")
      .optionalGroup("dns", \.dns, "DNS lookup.")
      .optionalGroup("connection", \.connection, "TCP and TLS, in addition to two of player.setup_round_trips.")
      .optionalGroup("manifest", \.manifest, "Loading and parsing the manifest, in addition to the other round trips.")
      .optionalGroup("license", \.license, "The DRM licence.")
      .optionalGroup("device", \.device, "Application and decoder set-up, in addition to that of a player preset.")
      .optionalGroup(
        "first_segments", \.firstSegments, "Initialization segments, in addition to the simulated first downloads.")
  }
}

/// One step of a start-up.
package struct StartupStepSettings: SettingsGroup, Equatable {
  package var mean = SimDuration.zero
  package var cv = 0.5
  package var share = 1.0
  package var failure = 0.0

  package init() {}

  package static var settings: SettingsTable<StartupStepSettings> {
    SettingsTable<StartupStepSettings>("One step of a start-up.")
      .duration("mean", \.mean.nanoseconds, 0...600_000_000_000, "Mean time (lognormal).")
      .number("cv", \.cv, 0...5, "Coefficient of variation of that time.")
      .fraction("share", \.share, "Share of the starts that need the step; the others have its result cached.")
      .fraction("failure", \.failure, "Probability that the step ends the start with a fatal error.")
  }
}

extension ViewerSettings {
  /// Whether any device has start-up steps.
  package var hasStartupSteps: Bool { startup != nil || devices.contains { $0.startup != nil } }
}
