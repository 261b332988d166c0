package import BackendModel
import SimEngine
package import TextFormats

extension ServiceTime: SettingsGroup {
  /// The table of a service time.
  package static var settings: SettingsTable<ServiceTime> {
    SettingsTable<ServiceTime>("A service time distribution.")
      .duration("mean", \.mean.nanoseconds, 0...2_592_000_000_000_000, "Mean.")
      .number("cv", \.cv, 0...10, "Coefficient of variation (lognormal only).")
      .choice("shape", \.shape, "Shape of the distribution.")
  }
}
