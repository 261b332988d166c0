import Glibc
import SimEngine
import Testing

@testable import QuantEval
@testable import QuantKernels

/// Operators beside plain loops over their definitions.
@Suite("Layers beside slow oracles")
struct LayerOracleTests {
  private func drawn(_ shape: [Int], _ name: String) -> Tensor {
    var random = RandomStream(StreamKey(seed: 8, replication: 0, entity: name, purpose: "values"))
    return Tensor(shape: shape, values: (0..<shape.reduce(1, *)).map { _ in Float(random.uniform(from: -1, to: 1)) })
  }

  private func expectEqual(_ one: [Float], _ other: [Float], _ tolerance: Float = 1e-5) {
    #expect(one.count == other.count)
    #expect(zip(one, other).allSatisfy { abs($0 - $1) <= tolerance }, "\(one.prefix(8)) \(other.prefix(8))")
  }

  @Test("a transposed convolution spreads every pixel over the output", arguments: [1, 2])
  func transposedConvolution(group: Int) throws {
    var window = Window(kernel: 3, stride: 2, pad: 1, dilation: 1)
    window.kernelWidth = 2
    let own = TransposedConvolution(window: window, group: group, extraRows: 1, extraColumns: 0)
    let (x, weight, bias) = (drawn([2, 4, 3, 5], "x"), drawn([4, 3, 3, 2], "w"), drawn([3 * group], "b"))
    let y = own.compute([x, own.exchanged(weight), bias])
    let shape = [2, 3 * group, 6, 8]
    #expect(y.shape == shape)
    #expect(try own.shape(of: [x.shape, own.exchanged(weight).shape, bias.shape]) == shape)
    var expected = [Float](repeating: 0, count: shape.reduce(1, *))
    for image in 0..<2 {
      for out in 0..<shape[1] {
        for place in 0..<48 { expected[(image * shape[1] + out) * 48 + place] = bias.values[out] }
      }
      for input in 0..<4 {
        for row in 0..<3 {
          for column in 0..<5 {
            for out in 0..<3 {
              for (down, across) in (0..<6).map({ ($0 / 2, $0 % 2) }) {
                let (i, j) = (row * 2 + down - 1, column * 2 + across - 1)
                guard (0..<6).contains(i), (0..<8).contains(j) else { continue }
                let channel = input / (4 / group) * 3 + out
                expected[((image * shape[1] + channel) * 6 + i) * 8 + j] +=
                  x.values[((image * 4 + input) * 3 + row) * 5 + column]
                  * weight.values[((input * 3 + out) * 3 + down) * 2 + across]
              }
            }
          }
        }
      }
    }
    expectEqual(y.values, expected)
  }

  @Test("recurrent layers advance step by step, in both directions", arguments: ["LSTM", "GRU"], [false, true])
  func recurrence(name: String, resetsAfter: Bool) throws {
    let cell = try #require(Recurrence.Cell(rawValue: name))
    let (gates, hidden) = (cell == .lstm ? 4 : 3, 3)
    let (x, w, r) = (
      drawn([4, 2, 5], "x"), drawn([2, gates * hidden, 5], "w"), drawn([2, gates * hidden, hidden], "r")
    )
    let bias = drawn([2, 2 * gates * hidden], "b")
    func layer(_ result: Recurrence.Result) -> Recurrence {
      Recurrence(
        cell: cell, hidden: hidden, direction: "bidirectional", result: result, resetsAfter: resetsAfter, hasBias: true,
        hasState: false, hasMemory: false)
    }
    let y = layer(.sequence).compute([x, w, r, bias])
    let last = layer(.state).compute([x, w, r, bias])
    func sigmoid(_ x: Float) -> Float { 1 / (1 + expf(-x)) }
    for way in 0..<2 {
      for row in 0..<2 {
        var (state, memory) = ([Float](repeating: 0, count: hidden), [Float](repeating: 0, count: hidden))
        for step in 0..<4 {
          let time = way == 0 ? step : 3 - step
          func driven(_ gate: Int, _ unit: Int) -> Float {
            let line = (way * gates + gate) * hidden + unit
            let own = (0..<5).reduce(Float(0)) { $0 + w.values[line * 5 + $1] * x.values[(time * 2 + row) * 5 + $1] }
            return own + bias.values[way * 2 * gates * hidden + gate * hidden + unit]
          }
          func fed(_ gate: Int, _ unit: Int, _ state: [Float]) -> Float {
            let line = (way * gates + gate) * hidden + unit
            let own = (0..<hidden).reduce(Float(0)) { $0 + r.values[line * hidden + $1] * state[$1] }
            return own + bias.values[(way * 2 + 1) * gates * hidden + gate * hidden + unit]
          }
          let before = state
          for unit in 0..<hidden {
            if cell == .lstm {
              func gate(_ index: Int) -> Float { driven(index, unit) + fed(index, unit, before) }
              memory[unit] = sigmoid(gate(2)) * memory[unit] + sigmoid(gate(0)) * tanhf(gate(3))
              state[unit] = sigmoid(gate(1)) * tanhf(memory[unit])
            } else {
              let update = sigmoid(driven(0, unit) + fed(0, unit, before))
              let resets = (0..<hidden).map { sigmoid(driven(1, $0) + fed(1, $0, before)) }
              let late =
                resetsAfter ? resets[unit] * fed(2, unit, before) : fed(2, unit, zip(resets, before).map { $0 * $1 })
              state[unit] = (1 - update) * tanhf(driven(2, unit) + late) + update * before[unit]
            }
          }
          let start = ((time * 2 + way) * 2 + row) * hidden
          expectEqual(Array(y.values[start..<start + hidden]), state)
        }
        expectEqual(Array(last.values[(way * 2 + row) * hidden..<(way * 2 + row + 1) * hidden]), state)
      }
    }
  }

  @Test("resizing answers places between pixels as the specification says")
  func resizing() {
    let x = Tensor(shape: [1, 1, 1, 4], values: [1, 2, 3, 4])
    func resized(_ mode: Resizing.Mode, _ coordinates: String, _ count: Int) -> [Float] {
      Resizing(
        extents: [0, 0, 0, count], scales: [1, 1, 1, Float(count) / 4], mode: mode, coordinates: coordinates,
        rounding: "round_prefer_floor"
      ).compute([x]).values
    }
    #expect(resized(.linear, "half_pixel", 8) == [1, 1.25, 1.75, 2.25, 2.75, 3.25, 3.75, 4])
    #expect(resized(.linear, "align_corners", 7) == [1, 1.5, 2, 2.5, 3, 3.5, 4])
    #expect(resized(.nearest, "asymmetric", 8) == [1, 1, 2, 2, 3, 3, 4, 4])
  }

  @Test("layer normalisation leaves mean 0 and variance 1 before scale and shift")
  func layerNormalization() {
    let x = drawn([3, 8], "x")
    let (scale, shift) = (Tensor(shape: [8], repeating: 2), Tensor(shape: [8], repeating: 1))
    let y = LayerNormalization(axis: -1, epsilon: 0).compute([x, scale, shift])
    for row in 0..<3 {
      let own = y.rows(row..<row + 1).values
      let mean = own.reduce(0, +) / 8
      let variance = own.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / 8
      #expect(abs(mean - 1) < 1e-5 && abs(variance - 4) < 1e-4)
    }
  }

  @Test("mirrored borders do not repeat the outermost element")
  func reflection() {
    let x = Tensor(shape: [1, 4], values: [1, 2, 3, 4])
    let own = Padding(amounts: [0, 2, 0, 1], axes: [], value: 0, mode: .reflect)
    #expect(own.compute([x]).values == [3, 2, 1, 2, 3, 4, 3])
  }
}
