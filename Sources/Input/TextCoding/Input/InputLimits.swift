/// Sizes beyond which input is refused; docs/reference/input.md lists them for users.
package enum InputLimits {
  /// One line, or one table row with quoted line breaks.
  package static let lineBytes = 16 << 20
  /// Cells of one row.
  package static let columns = 1 << 20
  /// A scenario file.
  package static let scenarioBytes = 16 << 20
  /// Any other text that is held in memory as a whole.
  ///
  /// Logs and traces are streamed and have no limit.
  package static let wholeTextBytes = 1 << 30
  /// The window of zstd and the dictionary of xz: the largest that their tools write.
  package static let windowBytes = 1 << 31

  /// A limit for messages: `16 MiB`.
  package static func text(_ bytes: Int) -> String { bytes >= 1 << 30 ? "\(bytes >> 30) GiB" : "\(bytes >> 20) MiB" }
}
