internal import CIntegerKernels

/// The quantized input of an integer layer: padded images whose pixels hold their channels side by side.
///
/// A tap of a filter is then only an offset, so no patches are copied. Levels count from the quantizer's minimum, because
/// the VNNI instructions take unsigned inputs. The rows of a dense layer are the pixels of images that are one pixel high.
struct PixelImage {
  let window: Window
  /// The input, without padding.
  let input: (images: Int, channels: Int, height: Int, width: Int)
  let output: (height: Int, width: Int)
  let hasChannelsLast: Bool
  let weights: WeightPanels

  private var pixelBytes: Int { weights.groups * weights.groupBytes }
  private var lineBytes: Int { (window.padLeft + input.width + window.padRight) * pixelBytes }
  private var imageBytes: Int { (window.padTop + input.height + window.padBottom) * lineBytes }
  var byteCount: Int { input.images * imageBytes }

  /// The distances in one image of a float tensor.
  func strides(channels: Int, positions: Int) -> integer_strides {
    hasChannelsLast
      ? integer_strides(position: channels, channel: 1) : integer_strides(position: 1, channel: positions)
  }

  /// The first byte of each output position's window, followed by valid ones for the rest of the last tile.
  var starts: [Int] {
    var starts: [Int] = []
    let (down, across) = (window.strideDown * lineBytes, window.strideAcross * pixelBytes)
    for image in 0..<input.images {
      for row in 0..<output.height {
        let first = image * imageBytes + row * down
        for column in 0..<output.width { starts.append(first + column * across) }
      }
    }
    return starts + repeatElement(0, count: Int(INTEGER_TILE_POSITIONS))
  }

  /// The distance of each word of a window from its first byte, in the order of the panels.
  var offsets: [Int] {
    var offsets: [Int] = []
    for row in 0..<window.kernelHeight {
      for column in 0..<window.kernelWidth {
        let first = row * window.dilationDown * lineBytes + column * window.dilationAcross * pixelBytes
        for word in 0..<weights.wordsPerTap { offsets.append(first + 4 * word) }
      }
    }
    return offsets
  }

  /// Quantizes each image with its own quantizer, into ``byteCount`` bytes.
  func fill(_ target: UnsafeMutableRawPointer, with x: UnsafePointer<Float>, quantizers: [AffineQuantizer]) {
    let size = input.channels * input.height * input.width
    let strides = strides(channels: input.channels, positions: input.height * input.width)
    let channels = input.channels / weights.groups
    let bytes = UnsafeMutablePointer<UInt8>.allocate(capacity: max(1, size))
    defer { bytes.deallocate() }
    for (image, quantizer) in quantizers.enumerated() {
      let start = target + image * imageBytes
      if weights.elementBytes == 1 {
        start.initializeMemory(as: UInt8.self, repeating: quantizer.zeroByte, count: imageBytes)
      } else {
        start.initializeMemory(as: Int16.self, repeating: Int16(quantizer.zeroByte), count: imageBytes / 2)
      }
      var rounding = quantizer.rounding
      integer_round_line(weights.path.code, &rounding, x + image * size, size, bytes)
      for row in 0..<input.height {
        let line = start + (window.padTop + row) * lineBytes + window.padLeft * pixelBytes
        for group in 0..<weights.groups {
          integer_interleave(
            bytes + row * input.width * strides.position + group * channels * strides.channel, strides, input.width,
            channels, weights.elementBytes, pixelBytes, line + group * weights.groupBytes)
        }
      }
    }
  }
}
