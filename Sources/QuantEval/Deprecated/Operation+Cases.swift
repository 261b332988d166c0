@available(*, deprecated, message: "read the model with OnnxReader, or implement Operator")
extension Operation {
  /// Joins the inputs along an axis.
  public static func concatenate(axis: Int) -> Operation { Operation(Concatenation(axis: axis)) }

  /// Reorders the axes.
  public static func transpose(_ order: [Int]) -> Operation { Operation(Transposition(order: order)) }

  /// Pads with a constant: the amounts before each axis, then those after; all axes if none are named.
  public static func pad(_ amounts: [Int], axes: [Int], value: Float) -> Operation {
    Operation(Padding(amounts: amounts, axes: axes, value: value))
  }

  /// Removes axes of extent 1.
  public static func squeeze(_ axes: [Int]) -> Operation { Operation(UnitAxes(axes: axes, removes: true)) }

  /// Inserts axes of extent 1.
  public static func unsqueeze(_ axes: [Int]) -> Operation { Operation(UnitAxes(axes: axes, removes: false)) }

  /// round(x / scale) + zero point, saturated.
  public static func quantize(_ stored: StoredQuantization) -> Operation { Operation(Quantizing(stored: stored)) }

  /// (q - zero point) * scale.
  public static func dequantize(_ stored: StoredQuantization) -> Operation { Operation(Dequantizing(stored: stored)) }
}

extension Operation: Hashable {
  /// Hashes the operator.
  public func hash(into hasher: inout Hasher) { own.hash(into: &hasher) }
}
