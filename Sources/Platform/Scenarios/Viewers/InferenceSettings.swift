import SimEngine
package import TextFormats

/// Time that a trained network takes for a decision.
package struct InferenceSettings: SettingsGroup, Equatable {
  /// Time of a decision where none of `cases` fits.
  var time = SimDuration.zero
  /// Times by precision and device class; the first that fits counts.
  package var cases: [InferenceCase] = []

  /// A decision takes no time.
  package init() {}

  /// The table of `player.inference` and `cdn.edge.inference`.
  package static var settings: SettingsTable<InferenceSettings> {
    SettingsTable<InferenceSettings>("Inference time of a neural network per decision.")
      .duration("time", \.time.nanoseconds, range, "Inference time when no case matches.")
      .list("cases", \.cases, 0...64, "Inference times by precision and device class; the first match applies.")
  }

  fileprivate static let range: ClosedRange<Int64> = 0...60_000_000_000

  /// The group, or the time alone: `"5ms"`.
  static var codec: SettingsCodec<InferenceSettings> {
    .groupOrValue(\.time.nanoseconds, .quantity(.duration, range)) { $0.cases.isEmpty }
  }

  /// Time of a decision at a precision, on a device if it is a viewer's.
  func time(precision: String, device: String? = nil) -> SimDuration {
    let fitting = cases.first { $0.fits(precision: precision, device: device) }
    return fitting?.time ?? time
  }
}

/// Time of a decision at one precision, or on some devices.
package struct InferenceCase: SettingsGroup, Equatable {
  /// The precision; any if empty.
  var precision = ""
  /// The device classes; all of them if empty.
  package var devices: [String] = []
  /// Time of a decision.
  var time = SimDuration.zero

  /// Any precision on every device.
  package init() {}

  /// The table of an element of `cases`.
  package static var settings: SettingsTable<InferenceCase> {
    SettingsTable<InferenceCase>("Inference time at one precision, or on some devices.")
      .text("precision", \.precision, "Precision as in the model option: fp32, w8a8, w4a8; if omitted, any.")
      .texts("devices", \.devices, 0...32, "Names from viewers.devices; if omitted, all of them.")
      .duration("time", \.time.nanoseconds, InferenceSettings.range, "Inference time.")
      .required("time")
      .check { choice, places in
        guard !choice.precision.isEmpty, !isPrecision(choice.precision) else { return [] }
        return [
          places.finding(
            "precision", "'\(choice.precision)' is not a precision", suggestion: "fp32, or w8a8 with 2 to 8 bits each")
        ]
      }
  }

  private static func isPrecision(_ text: String) -> Bool {
    let digits = "2"..."8"
    let letters = text.map(String.init)
    return text == "fp32"
      || letters.count == 4 && letters[0] == "w" && letters[2] == "a" && digits.contains(letters[1])
        && digits.contains(letters[3])
  }

  fileprivate func fits(precision: String, device: String?) -> Bool {
    (self.precision.isEmpty || self.precision == precision)
      && (devices.isEmpty || device.map(devices.contains) ?? false)
  }
}
