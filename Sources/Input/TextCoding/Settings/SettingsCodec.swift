/// Reads and prints the value of a setting.
package struct SettingsCodec<Value: Sendable>: Sendable {
  /// What the value looks like in JSON.
  package var shape: SettingsShape
  /// Reads a value; the second argument is the default.
  ///
  /// `nil` after a finding was reported.
  package var decode: @Sendable (JSONNode, Value, inout SettingsFindings) -> Value?
  package var encode: @Sendable (Value) -> JSONValue

  /// A codec made of its parts.
  package init(
    shape: SettingsShape, decode: @escaping @Sendable (JSONNode, Value, inout SettingsFindings) -> Value?,
    encode: @escaping @Sendable (Value) -> JSONValue
  ) {
    self.shape = shape
    self.decode = decode
    self.encode = encode
  }
}
