import Foundation
import Testing

@Suite("simrun quant compare")
struct QuantCompareTests {
  private let folder = Tool.path("Tests/Fixtures/quant/formats")

  @Test(
    "--fail-if sets the exit status, and refuses a condition that could never be met",
    arguments: [("sqnr_db < 10", 0), ("sqnr_db<=50", 3), ("agreement < 0.9", 2), ("sqnr < 1", 2), ("cosine", 2)])
  func conditions(condition: String, status: Int) throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      "quant", "compare", "\(folder)/text.onnx", "\(folder)/text-dynamic.onnx", "\(folder)/text-float16.onnx", "--data",
      "\(folder)/text.npz", "--fail-if", condition, "--out", scratch.path)
    #expect(result.status == status, "\(result.errors)")
    guard status != 2 else { return }
    #expect(result.output.contains(",dynamic,8,8,") && result.output.contains(",float16,16,16,"))
    #expect(try String(contentsOfFile: "\(scratch.path)/compare.csv", encoding: .utf8) == result.output)
    #expect(try String(contentsOfFile: "\(scratch.path)/report.html", encoding: .utf8).contains("neighbour overlap"))
  }

  @Test("quant eval names the format of a quantized file, and points to quant compare")
  func alreadyQuantized() throws {
    let result = try Tool.call("quant", "eval", "\(folder)/image-qdq.onnx", "--data", "\(folder)/image.npz")
    #expect(result.output.contains("\n8,8,QDQ,QDQ,") && result.errors.contains("simrun quant compare"))
  }
}
