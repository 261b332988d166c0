/// A property that a table declares with a key, for the code that uses the settings.
package struct SettingsTrait: Equatable, Sendable {
  package let name: String
  /// Empty for a trait that is only present or absent.
  package let value: String

  package init(_ name: String, value: String = "") {
    self.name = name
    self.value = value
  }

  /// A planner decides the value of the key, and of those below it that declare no role.
  package static let choice = SettingsTrait("role", value: "choice")
  /// A planner has to guess them.
  package static let assumption = SettingsTrait("role", value: "assumption")
}
