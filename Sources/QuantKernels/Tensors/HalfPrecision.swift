/// A 16-bit floating-point format.
///
/// Its values are held in 32-bit floats.
package enum HalfPrecision: String, Sendable {
  case float16
  case bfloat16

  /// Returns `nil` for any other element type.
  package init?(_ type: OnnxTensor.ElementType?) {
    switch type {
    case .float16: self = .float16
    case .bfloat16: self = .bfloat16
    default: return nil
    }
  }

  package var elementType: OnnxTensor.ElementType { self == .float16 ? .float16 : .bfloat16 }

  /// Rounds to nearest, ties to even.
  ///
  /// Values beyond the range become infinite.
  func rounded(_ x: Tensor) -> Tensor {
    switch self {
    case .float16:
      ElementwiseKernel.map(x) { value in
        // Adding 2^13 times the leading bit pushes the 13 extra bits out. Subnormals share the exponent -14.
        let offset = max(Float(bitPattern: value.bitPattern & 0x7F80_0000), 0x1p-14) * 0x1p13
        let magnitude = value.magnitude >= 65_520 ? .infinity : (value.magnitude + offset) - offset
        return Float(signOf: value, magnitudeOf: magnitude)
      }
    case .bfloat16:
      ElementwiseKernel.map(x) { value in
        let bits = value.bitPattern
        return value.isNaN ? value : Float(bitPattern: (bits &+ 0x7FFF &+ (bits >> 16 & 1)) & 0xFFFF_0000)
      }
    }
  }
}
