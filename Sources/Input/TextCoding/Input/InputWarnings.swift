/// Carries warnings from a reader to whoever shows them, such as a column that is not used.
///
/// Without a handler they are dropped, so a library never prints.
package enum InputWarnings {
  private static let handler = TaskLocal<(@Sendable (InputDiagnostic) -> Void)?>(wrappedValue: nil)

  /// Runs `body` and passes the warnings that it raises on this thread to `handle`.
  package static func handling<Result>(
    with handle: @escaping @Sendable (InputDiagnostic) -> Void, _ body: () throws -> Result
  ) rethrows -> Result {
    try handler.withValue(handle, operation: body)
  }

  /// Raises a warning.
  package static func post(_ place: InputPlace, _ message: String, suggestion: String? = nil) {
    handler.get()?(InputDiagnostic(place: place, message: message, suggestion: suggestion))
  }
}
