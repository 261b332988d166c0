// What a node of a network does. An operator is declared in one place: the shape of its output, its arithmetic, what the
// quantizer does with it, and how it stands in a file. OnnxRegistry lists those that files may have.

/// Something that a node can compute.
protocol Operator: Sendable, Hashable {
  /// The name that files and messages use.
  var name: String { get }
  /// What happens to it when the network shall run in integers.
  var quantization: QuantizationRule { get }
  /// The shape of its output.
  /// - Parameter inputs: Shapes of its inputs, then of its parameters.
  func shape(of inputs: [[Int]]) throws(ShapeMismatch) -> [Int]
  /// Its output.
  /// - Precondition: The shapes were checked.
  func compute(_ inputs: [Tensor]) -> Tensor
}

/// What quantization does to an operator.
enum QuantizationRule: Sendable {
  /// A layer: its weight and input are quantized, and runtimes have an integer kernel for it.
  case layer
  /// Runtimes have an integer kernel whose output has a range of its own.
  case ownRange
  /// It only picks or moves values, so input and output have one range.
  case sharedRange
  /// It takes floats and gives floats.
  case float
}

/// What is wrong with the shapes at a node.
struct ShapeMismatch: Error {
  /// What is wrong, in words.
  let message: String
  /// A finding.
  init(_ message: String) { self.message = message }
}

/// The operator of a node, whichever it is.
package struct Operation: Sendable, Equatable {
  /// The operator itself.
  let own: any Operator

  /// The operation of an operator.
  init(_ own: some Operator) { self.own = own }

  /// The operator as one of a kind; `nil` if it is another.
  func `as`<Kind: Operator>(_ kind: Kind.Type) -> Kind? { own as? Kind }

  /// The name that files and messages use.
  var name: String { own.name }

  /// Whether its weight and input are what gets quantized.
  var isQuantizable: Bool {
    if case .layer = own.quantization { return true }
    return false
  }

  /// Whether it is a convolution.
  package var isConvolution: Bool { own is Convolution }

  /// Whether it is a dense layer.
  package var isDense: Bool { own is Dense }

  /// Whether two operations are the same.
  package static func == (one: Operation, other: Operation) -> Bool { one.own.isEqual(to: other.own) }
}

extension Operator {
  fileprivate func isEqual(to other: any Operator) -> Bool { other as? Self == self }
}
