import TextFormats
import ViewingData

/// The named values of `viewers.diurnal`.
package enum DailyCurve {
  /// Entertainment, with a peak at 21:00.
  package static let evening = ArrivalCurves.typicalDay
  /// Video at work or at school, with peaks at 10:00 and 14:00.
  static let daytime = [
    0.10, 0.06, 0.04, 0.04, 0.04, 0.08, 0.20, 0.60, 1.40, 1.90, 2.00, 1.90,
    1.50, 1.70, 1.90, 1.80, 1.50, 1.00, 0.70, 0.60, 0.55, 0.45, 0.30, 0.18,
  ]
  static let flat = [Double](repeating: 1, count: 24)

  static func codec(count: ClosedRange<Int>) -> SettingsCodec<[Double]> {
    SettingsCodec<[Double]>.list(.number(0...1_000), count, initial: 0).orNamed([
      ("evening", evening), ("daytime", daytime), ("flat", flat),
    ])
  }
}

extension Scenario {
  /// Whether drawn viewers arrive at the same rate all day, in every region.
  package var hasFlatDay: Bool {
    viewers.recording == nil
      && (regions.isEmpty ? [[]] : regions.map(\.diurnal)).allSatisfy { own in
        Set(own.isEmpty ? viewers.diurnal : own).count == 1
      }
  }
}
