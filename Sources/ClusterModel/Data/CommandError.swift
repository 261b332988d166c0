/// What a node answers to a command that it refuses.
package struct CommandError: Error, Equatable, Sendable, CustomStringConvertible {
  /// The reason.
  package let description: String

  /// A refusal.
  package init(_ reason: String) { description = reason }
}
