internal import CIntegerKernels

/// The weights of an integer layer, packed once in the order in which the kernels read them.
///
/// A panel holds 16 output channels of one group. For each tap and each word of a pixel, it has their 16 words side by
/// side. A word is four bytes on the VNNI path, and two 16-bit integers on the others. A depthwise panel has one 16-bit
/// integer for each tap and channel. Unused places are zero.
final class WeightPanels: @unchecked Sendable {
  /// Output channels of a panel.
  static let width = Int(INTEGER_PANEL_CHANNELS)

  struct Panel {
    /// Its output channels.
    let outputs: Range<Int>
    /// Where its inputs begin in a pixel, in bytes.
    let inputOffset: Int
    let weights: UnsafeRawPointer
    var scales = integer_panel_scales()
  }

  let path: IntegerPath
  let isDepthwise: Bool
  /// The groups of channels in a pixel; a depthwise layer has all channels in one.
  let groups: Int
  /// Bytes of one level, in the image and in the panels.
  let elementBytes: Int
  /// Bytes of one group's channels in a pixel.
  let groupBytes: Int
  /// Words that a panel reads for each tap.
  let wordsPerTap: Int
  private(set) var panels: [Panel] = []
  private let storage: UnsafeMutableRawPointer

  /// Packs weights [outputs, channels of a group, taps...].
  /// - Parameters:
  ///   - levels: The weights as whole numbers of at most 15 bits.
  ///   - scales: The real value of one level, for each output.
  init(_ levels: Tensor, groups: Int, scales: [Float], bias: [Float], path: IntegerPath) {
    let (outputs, channels) = (levels.shape[0], levels.shape[1])
    let taps = levels.rowCount / channels
    let (low, high) = levels.extremes
    isDepthwise = Convolution.isDepthwise(weight: levels.shape, groups: groups)
    // Weights with a zero point can exceed a signed byte.
    self.path = path == .vnni && (low < -128 || high > 127) ? .avx2 : path
    self.groups = isDepthwise ? 1 : groups
    elementBytes = self.path == .vnni && !isDepthwise ? 1 : 2
    let lanes = isDepthwise ? 1 : 4 / elementBytes
    wordsPerTap = (channels + lanes - 1) / lanes
    let outputsPerGroup = outputs / self.groups
    let panelsPerGroup = (outputsPerGroup + Self.width - 1) / Self.width
    groupBytes = isDepthwise ? panelsPerGroup * Self.width * elementBytes : 4 * wordsPerTap
    let panelBytes = taps * wordsPerTap * Self.width * lanes * elementBytes
    let byteCount = self.groups * panelsPerGroup * panelBytes
    storage = .allocate(byteCount: byteCount, alignment: 64)
    storage.initializeMemory(as: UInt8.self, repeating: 0, count: byteCount)
    levels.values.withUnsafeBufferPointer { levels in
      for index in 0..<self.groups * panelsPerGroup {
        let group = index / panelsPerGroup
        let first = group * outputsPerGroup + index % panelsPerGroup * Self.width
        let target = storage + index * panelBytes
        var panel = Panel(
          outputs: first..<min((group + 1) * outputsPerGroup, first + Self.width),
          inputOffset: isDepthwise ? first * elementBytes : group * groupBytes, weights: target)
        for (lane, output) in panel.outputs.enumerated() {
          let filter = UnsafeBufferPointer(rebasing: levels[output * channels * taps..<(output + 1) * channels * taps])
          let start = target + lane * lanes * elementBytes
          let sum =
            elementBytes == 1
            ? Self.pack(filter, as: Int8.self, taps: taps, lanes: 4, into: start)
            : Self.pack(filter, as: Int16.self, taps: taps, lanes: lanes, into: start)
          Self.set(&panel.scales.weight_sums, lane, to: sum)
          Self.set(&panel.scales.scales, lane, to: scales[output])
          Self.set(&panel.scales.bias, lane, to: bias[output])
        }
        panels.append(panel)
      }
    }
  }

  deinit { storage.deallocate() }

  /// Writes one filter [channels, taps] into its lane of a panel, and returns the sum of its weights.
  /// - Parameter lanes: Elements of a word: 1, 2 or 4.
  @inline(__always)
  private static func pack<Element: FixedWidthInteger & SignedInteger & BitwiseCopyable>(
    _ filter: UnsafeBufferPointer<Float>, as _: Element.Type, taps: Int, lanes: Int, into start: UnsafeMutableRawPointer
  ) -> Int32 {
    let (channels, size) = (filter.count / taps, MemoryLayout<Element>.size)
    let tapBytes = (channels + lanes - 1) / lanes * lanes * width * size
    var sum: Int32 = 0
    for tap in 0..<taps {
      let target = start + tap * tapBytes
      for channel in 0..<channels {
        let weight = Element(truncatingIfNeeded: AffineQuantizer.lowBits(of: filter[channel &* taps &+ tap]))
        let lane = channel & (lanes &- 1)
        target.storeBytes(of: weight, toByteOffset: ((channel &- lane) &* width &+ lane) &* size, as: Element.self)
        sum &+= Int32(truncatingIfNeeded: weight)
      }
    }
    return sum
  }

  /// Sets an element of a C array.
  private static func set<Tuple, Value: BitwiseCopyable>(_ array: inout Tuple, _ index: Int, to value: Value) {
    withUnsafeMutableBytes(of: &array) {
      $0.storeBytes(of: value, toByteOffset: index * MemoryLayout<Value>.stride, as: Value.self)
    }
  }
}
