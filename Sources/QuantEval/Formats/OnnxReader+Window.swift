internal import TextFormats

extension OnnxReader {
  /// The window of a convolution (its kernel from the weight) or of a pooling (its kernel an attribute).
  func window(_ node: OnnxNode, kernel: [Int]?) throws(InputError) -> Window {
    func list(_ name: String, _ count: Int, standard: Int) throws(InputError) -> [Int] {
      let given = node.integers(name)
      guard given.isEmpty || given.count == count else {
        throw error(node, "\(name) has \(given.count) numbers, \(count) are expected")
      }
      guard given.allSatisfy({ (0...(1 << 24)).contains($0) }) else { throw error(node, "\(name) is out of range") }
      return given.isEmpty ? [Int](repeating: standard, count: count) : given
    }
    let rank = kernel?.count ?? node.integers("kernel_shape").count
    guard rank == 1 || rank == 2 else { throw error(node, "windows over one or two axes are supported") }
    let taps: [Int]
    if let kernel { taps = kernel } else { taps = try list("kernel_shape", rank, standard: 1) }
    let declared = node.integers("kernel_shape")
    guard kernel == nil || declared.isEmpty || declared == taps else {
      throw error(node, "kernel_shape is \(declared), the weight has \(taps)")
    }
    let strides = try list("strides", rank, standard: 1)
    let dilations = try list("dilations", rank, standard: 1)
    let pads = try list("pads", 2 * rank, standard: 0)
    var window = Window(kernel: 1)
    window.kernelWidth = taps[rank - 1]
    window.strideAcross = strides[rank - 1]
    window.dilationAcross = dilations[rank - 1]
    window.padLeft = pads[rank - 1]
    window.padRight = pads[2 * rank - 1]
    if rank == 2 {
      window.kernelHeight = taps[0]
      window.strideDown = strides[0]
      window.dilationDown = dilations[0]
      window.padTop = pads[0]
      window.padBottom = pads[2]
    }
    switch node.text("auto_pad", "NOTSET") {
    case "NOTSET", "VALID": break
    case let mode where mode == "SAME_UPPER" || mode == "SAME_LOWER":
      let shape = try shape(node, input: 0)
      guard shape.count == rank + 2 else { throw error(node, "a window over \(rank) axes does not fit \(shape)") }
      // ceil(extent / step) windows: what they span beyond the extent is padding.
      func missing(_ extent: Int, _ kernel: Int, _ step: Int, _ dilation: Int) -> Int {
        max(0, (extent - 1) / max(1, step) * step + (kernel - 1) * dilation + 1 - extent)
      }
      let down = rank == 1 ? 0 : missing(shape[2], window.kernelHeight, window.strideDown, window.dilationDown)
      let across = missing(shape[rank + 1], window.kernelWidth, window.strideAcross, window.dilationAcross)
      let upper = mode == "SAME_UPPER"
      (window.padTop, window.padLeft) = upper ? (down / 2, across / 2) : (down - down / 2, across - across / 2)
      (window.padBottom, window.padRight) = (down - window.padTop, across - window.padLeft)
    case let mode: throw error(node, "auto_pad \(mode) is not supported", suggestion: "give explicit pads")
    }
    return window
  }
}
