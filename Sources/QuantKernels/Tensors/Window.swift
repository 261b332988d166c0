// Sliding windows over images: the geometry that convolutions and poolings share, and im2col.

/// A window of a convolution or pooling and how it moves.
package struct Window: Sendable, Hashable {
  /// Taps down.
  package var kernelHeight: Int
  /// Taps across.
  package var kernelWidth: Int
  /// Step down.
  package var strideDown: Int
  /// Step across.
  package var strideAcross: Int
  /// Rows of padding above and below.
  package var padTop: Int
  /// Rows of padding below.
  package var padBottom: Int
  /// Columns of padding on the left.
  package var padLeft: Int
  /// Columns of padding on the right.
  package var padRight: Int
  /// Distance of taps down.
  package var dilationDown: Int
  /// Distance of taps across.
  package var dilationAcross: Int

  /// A window that is the same in both directions.
  package init(kernel: Int, stride: Int = 1, pad: Int = 0, dilation: Int = 1) {
    kernelHeight = kernel
    kernelWidth = kernel
    strideDown = stride
    strideAcross = stride
    padTop = pad
    padBottom = pad
    padLeft = pad
    padRight = pad
    dilationDown = dilation
    dilationAcross = dilation
  }

  /// Whether it looks at one pixel and moves by one: a convolution with it is a plain matrix product.
  var isPointwise: Bool {
    kernelHeight == 1 && kernelWidth == 1 && strideDown == 1 && strideAcross == 1 && padTop == 0 && padBottom == 0
      && padLeft == 0 && padRight == 0
  }

  /// Extents of the output of an image; `nil` if the window does not fit or the numbers are out of range.
  ///
  /// With `ceil`, a last window that begins inside the image or its leading padding may hang over the end.
  func output(height: Int, width: Int, ceil: Bool = false) -> (height: Int, width: Int)? {
    guard
      let down = Self.positions(height, kernelHeight, strideDown, padTop, padBottom, dilationDown, ceil),
      let across = Self.positions(width, kernelWidth, strideAcross, padLeft, padRight, dilationAcross, ceil)
    else { return nil }
    return (down, across)
  }

  private static func positions(
    _ extent: Int, _ kernel: Int, _ stride: Int, _ before: Int, _ after: Int, _ dilation: Int, _ ceil: Bool
  ) -> Int? {
    let limit = 1 << 24
    guard
      (1...limit).contains(kernel), (1...limit).contains(stride), (1...limit).contains(dilation),
      (0...limit).contains(before), (0...limit).contains(after), (0...limit).contains(extent)
    else { return nil }
    let room = extent + before + after - dilation * (kernel - 1) - 1
    guard room >= 0 else { return nil }
    var count = (ceil ? room + stride - 1 : room) / stride + 1
    if ceil, (count - 1) * stride >= extent + before { count -= 1 }
    return count
  }

  /// Writes the patches of one image as a matrix of (channel, tap) x (output position), for output rows of a range.
  ///
  /// - Parameters:
  ///   - image: `channels` planes of `height` x `width`.
  ///   - columns: Room for channels * taps rows of `rows.count * outputWidth` floats.
  func unfold(
    _ image: UnsafePointer<Float>, channels: Int, height: Int, width: Int, outputWidth: Int, rows: Range<Int>,
    into columns: UnsafeMutablePointer<Float>
  ) {
    // If the rows of the image and of the output are equally far apart, one copy moves all of them.
    let isContiguous = strideAcross == 1 && strideDown * width == outputWidth
    let (taps, length) = (kernelHeight * kernelWidth, rows.count * outputWidth)
    for tap in 0..<taps {
      let down = rows.lowerBound * strideDown + tap / kernelWidth * dilationDown - padTop
      let across = tap % kernelWidth * dilationAcross - padLeft
      let inRows = Self.outputs(of: rows.count, inside: height, shift: down, stride: strideDown)
      let inColumns = Self.outputs(of: outputWidth, inside: width, shift: across, stride: strideAcross)
      for channel in 0..<channels {
        let target = columns + (channel * taps + tap) * length
        guard !inRows.isEmpty, !inColumns.isEmpty else {
          target.update(repeating: 0, count: length)
          continue
        }
        let first = inRows.lowerBound * outputWidth + inColumns.lowerBound
        let end = (inRows.upperBound - 1) * outputWidth + inColumns.upperBound
        let line = channel * height + inRows.lowerBound * strideDown + down
        let offset = line * width + inColumns.lowerBound * strideAcross + across
        let source = image + offset
        if isContiguous {
          (target + first).update(from: source, count: end - first)
        } else {
          for row in 0..<inRows.count {
            let (from, to) = (source + row * strideDown * width, target + first + row * outputWidth)
            if strideAcross == 1 {
              to.update(from: from, count: inColumns.count)
            } else {
              for column in 0..<inColumns.count { to[column] = from[column * strideAcross] }
            }
          }
        }
        // The padding: before the first value, between the rows, and after the last value.
        target.update(repeating: 0, count: first)
        for column in inColumns.count..<outputWidth {
          for row in 0..<inRows.count - 1 { target[first + row * outputWidth + column] = 0 }
        }
        (target + end).update(repeating: 0, count: length - end)
      }
    }
  }

  /// Those of some outputs along one axis whose tap, at `output * stride + shift`, lies inside the image.
  private static func outputs(of count: Int, inside size: Int, shift: Int, stride: Int) -> Range<Int> {
    let first = min(count, shift >= 0 ? 0 : (-shift + stride - 1) / stride)
    return first..<max(first, min(count, size > shift ? (size - shift - 1) / stride + 1 : 0))
  }

  /// Adds a matrix of patches back onto an image: the transpose of ``unfold(_:channels:height:width:outputWidth:rows:into:)``.
  func fold(
    _ columns: UnsafePointer<Float>, channels: Int, height: Int, width: Int, outputWidth: Int, rows: Range<Int>,
    onto image: UnsafeMutablePointer<Float>
  ) {
    var source = columns
    for channel in 0..<channels {
      let plane = image + channel * height * width
      for tapRow in 0..<kernelHeight {
        for tapColumn in 0..<kernelWidth {
          let shift = tapColumn * dilationAcross - padLeft
          for row in rows {
            let y = row * strideDown + tapRow * dilationDown - padTop
            if y >= 0 && y < height {
              for column in 0..<outputWidth {
                let x = column * strideAcross + shift
                if x >= 0 && x < width { plane[y * width + x] += source[column] }
              }
            }
            source += outputWidth
          }
        }
      }
    }
  }
}
