import Foundation
import Testing

@Suite("simrun quant eval")
struct QuantExportTests {
  private func quant(_ command: String) throws -> (status: Int32, output: String, errors: String) {
    let (model, data) = (Tool.path("Tests/Fixtures/quant/mlp.onnx"), Tool.path("Tests/Fixtures/quant/digits.csv"))
    let result = try Scratch().shell(
      "simrun quant \(command) '\(model)' --data '\(data)' --features p0:p63 --label label --scale 1/16")
    return (result.status, result.output, result.errors)
  }

  @Test(
    "only signed weights of 8 bits are warned of, as their sums saturate on some processors",
    arguments: [
      ("eval --bits 8", false), ("eval --bits 8 --signed-weights", true), ("eval --bits 7:8 --signed-weights", false),
      ("qat --epochs 0 --test-rows calib", false), ("qat --epochs 0 --test-rows calib --signed-weights", true),
    ])
  func saturation(command: String, warns: Bool) throws {
    let result = try quant("\(command) --rows test --weights per-channel --export-qdq mlp.onnx")
    #expect(result.status == 0, "\(result.errors)")
    #expect(result.errors.contains("without VNNI") == warns, "\(result.errors)")
  }

  @Test("signed weights need an export")
  func withoutExport() throws {
    let result = try quant("eval --signed-weights")
    #expect(result.status == 2 && result.errors.contains("has no effect without --export-qdq"), "\(result.errors)")
  }

  @Test("the split that is trained on is not scored")
  func separateSplits() throws {
    let lines = try String(contentsOfFile: Tool.path("Tests/Fixtures/quant/digits.csv"), encoding: .utf8)
      .split(separator: "\n").dropFirst()
    let result = try quant("prune --train-rows train --fine-tune 0 --format summary")
    #expect(result.output.contains("of \(lines.count { !$0.contains("train") }) correct"), "\(result.output)")
  }
}
