import Foundation
import Testing

@Suite("simrun quant eval")
struct QuantExportTests {
  @Test("weights of 8 bits are warned of, as sums of them overflow on some processors", arguments: ["8", "7:8"])
  func overflow(bits: String) throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      "quant", "eval", Tool.path("Tests/Fixtures/quant/mlp.onnx"), "--data",
      Tool.path("Tests/Fixtures/quant/digits.csv"),
      "--features", "p0:p63", "--scale", "1/16", "--rows", "test", "--bits", bits, "--weights", "per-channel",
      "--export-qdq", "\(scratch.path)/mlp.onnx")
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.errors.contains("without VNNI") == (bits == "8"), "\(result.errors)")
  }
}
