import Testing

@testable import QuantEval
@testable import QuantKernels

@Suite("The parts of an output")
struct OutputPartTests {
  /// Eight rows of 12 channels by 20 anchors: four coordinates in pixels, then scores of which the last never fires.
  private static let detections = Tensor(
    shape: [8, 12, 20],
    values: (0..<8 * 12 * 20).map { index in
      let channel = index / 20 % 12
      return Float(index * 37 % 101) / 101 * (channel < 4 ? 640 : channel == 11 ? 0.001 : 0.9)
    })

  private func rounded(_ tensor: Tensor, step: (Float) -> Float) -> Tensor {
    Tensor(shape: tensor.shape, values: tensor.values.map { ($0 / step($0)).rounded() * step($0) })
  }

  private func score(_ found: Tensor, _ reference: Tensor, kind: OutputKind = .values) -> ModelScore {
    ModelScore(found, float: reference, labels: [], kind: kind)
  }

  @Test(
    "one scale for boxes and scores loses the scores, on whichever axis they lie", arguments: [1, 2],
    OutputKind.allCases)
  func sharedScale(axis: Int, kind: OutputKind) {
    let reference = axis == 1 ? Self.detections : Rearrangement.transpose(Self.detections, [0, 2, 1])
    let score = score(rounded(reference) { _ in 640 / 255 }, reference, kind: kind)
    #expect(score.logits.signalToNoise_dB > 45 && score.parts.worst?.signalToNoise_dB == 0)
    #expect(score.parts.worst?.axis == axis && score.parts.extent == 12)
    #expect(Array(score.parts.lost.map(\.index).prefix(7)) == Array(4...10))
  }

  @Test("with a scale of their own the scores survive, and a class that never fires is not lost")
  func separateScales() throws {
    let parts = score(rounded(Self.detections) { $0 > 1 ? 640 / 255 : 1 / 255 }, Self.detections).parts
    #expect(try parts.lost.isEmpty && #require(parts.worst).signalToNoise_dB > 45)
  }

  @Test("nothing is hidden where the whole output is bad")
  func overallLoss() {
    let parts = score(Tensor(shape: Self.detections.shape), Self.detections).parts
    #expect(parts.lost.isEmpty && parts.worst?.signalToNoise_dB == 0)
  }

  @Test("a dead dimension of an embedding is not lost, but those beside a huge one are", arguments: [Float(1e-4), 1e4])
  func embeddings(factor: Float) {
    let values = (0..<160).map { (index: Int) -> Float in
      let value = Float(index * 37 % 101 - 50) / 50
      return index % 10 == 3 ? value * factor : value
    }
    let reference = Tensor(shape: [16, 10], values: values)
    let found = rounded(reference) { _ in max(1, factor) / 127 }
    #expect(score(found, reference, kind: .embeddings).parts.lost.count == (factor < 1 ? 0 : 9))
  }

  @Test(
    "channels are told from height and width, and need enough values",
    arguments: [
      ([2, 255, 20, 20], [1]), ([2, 17, 64, 48], [1]), ([2, 80, 80, 85], [3]), ([2, 1, 84, 100], [2, 3]),
      ([1, 84, 8_400], [1, 2]), ([1, 3, 20, 20, 85], [1, 4]), ([8, 1_000], [1]), ([7, 1_000], []),
      ([8, 10, 1, 1], [1]),
    ] as [([Int], [Int])])
  func axes(shape: [Int], axes: [Int]) { #expect(OutputParts.channelAxes(of: shape) == axes) }
}
