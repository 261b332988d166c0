import Testing

@testable import QuantEval
@testable import QuantKernels

@Suite("Patch matrices (im2col)")
struct PatchMatrixTests {
  @Test(
    "every entry is the pixel under its tap, or zero in the padding",
    arguments: [1, 2, 3], [(height: 1, width: 1), (height: 1, width: 7), (height: 5, width: 2), (height: 6, width: 6)])
  func definition(kernel: Int, size: (height: Int, width: Int)) {
    let image = (0..<2 * size.height * size.width).map { Float($0 + 1) }
    var checked = 0
    // The digits in base 3 give every combination of strides, dilations and paddings.
    for code in 0..<2_187 {
      let digits = [1, 3, 9, 27, 81, 243, 729].map { code / $0 % 3 }
      var window = Window(kernel: kernel, dilation: 1 + digits[0])
      (window.strideDown, window.strideAcross) = (1 + digits[1], 1 + digits[2])
      (window.padTop, window.padBottom, window.padLeft, window.padRight) = (digits[3], digits[4], digits[5], digits[6])
      guard let output = window.output(height: size.height, width: size.width) else { continue }
      for rows in [0..<output.height, output.height / 2..<output.height, 0..<1] {
        var expected: [Float] = []
        for channel in 0..<2 {
          for tap in 0..<kernel * kernel {
            for row in rows {
              let y: Int = row * window.strideDown + tap / kernel * window.dilationDown - window.padTop
              for column in 0..<output.width {
                let x: Int = column * window.strideAcross + tap % kernel * window.dilationAcross - window.padLeft
                let isInside = (0..<size.height).contains(y) && (0..<size.width).contains(x)
                let pixel: Int = (channel * size.height + y) * size.width + x
                expected.append(isInside ? image[pixel] : 0)
              }
            }
          }
        }
        // The last value must stay untouched.
        var matrix = [Float](repeating: -1, count: expected.count + 1)
        window.unfold(
          image, channels: 2, height: size.height, width: size.width, outputWidth: output.width, rows: rows,
          into: &matrix)
        #expect(matrix == expected + [-1], "\(window), rows \(rows)")
        checked += 1
      }
    }
    #expect(checked > 100)
  }
}
