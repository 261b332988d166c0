extension SettingsCodec {
  /// The same codec, which rewrites its input before decoding it, for example to accept the form of an earlier release.
  package func rewritingInput(_ rewrite: @escaping @Sendable (JSONNode) -> JSONNode) -> SettingsCodec {
    SettingsCodec(
      shape: shape, decode: { node, current, findings in decode(rewrite(node), current, &findings) }, encode: encode)
  }
}
