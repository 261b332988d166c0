/// What a user says about a model that its file leaves open.
public struct ModelSettings: Sendable {
  /// Extents of inputs by name, `nil` for the batch; the name may be empty where there is one input.
  package var shapes: [String: [Int?]] = [:]
  /// Inputs that are fixed to a number.
  package var values: [String: Float] = [:]
  /// The only output that is scored; by default all are, and the first has the labels.
  package var output: String?
  /// The shapes of the data by input, the name empty for a single array: extents that nothing else fixes are taken from them.
  package var dataShapes: [String: [Int]] = [:]
  /// Whether it is worked out which extents can stay free in what is written of the model: it is read several times for that.
  package var findsFreeExtents = true
  /// Whether 16-bit results and the inputs of quantized LSTMs are rounded.
  ///
  /// Off for a model that will be transformed.
  package var roundsActivations = true
  /// The inputs of the model that this one is compared with, which it must share.
  package var originalInputs: [String]?

  /// Nothing said.
  @usableFromInline package init() {}
}
