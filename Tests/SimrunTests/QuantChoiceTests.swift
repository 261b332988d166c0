import Foundation
import Testing

@Suite("The verdicts of quant eval, prune and qat")
struct QuantChoiceTests {
  private static let digits = "--data q/digits.csv --features p0:p63 --label label --scale 1/16"
  private static let text = "q/formats/text.onnx --data q/formats/text.npz"
  private static let rare = "q/rare/model.onnx --data q/rare/x.npy"
  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    try FileManager.default.createSymbolicLink(
      atPath: "\(scratch.path)/q", withDestinationPath: Tool.path("Tests/Fixtures/quant"))
  }

  private func rows(_ command: String) throws -> [[String: String]] {
    let result = try scratch.shell("simrun quant \(command)")
    try #require(result.status == 0, "\(result.errors)")
    let lines = result.output.split(separator: "\n").map { String($0).components(separatedBy: ",") }
    return lines.dropFirst().map { Dictionary(uniqueKeysWithValues: zip(lines[0], $0)) }
  }

  private func screen(_ command: String) throws -> String {
    try scratch.shell("script -qec 'simrun quant \(command)' /dev/null < /dev/null").output.unwrapped
  }

  @Test(
    "the stated size and loss are those of the exported file, also if none is written",
    arguments: [
      "", "--layers-only", "--bits 4:8 --int4", "--bits 2 --weights per-block:16", "--bits 4 --weights per-block",
      "--bits 8/4 --weights per-block",
    ])
  func export(options: String) throws {
    let command = "eval \(Self.text) --max-drop 1 \(options)"
    let stated = try #require(try rows(command).first { $0["recommended"] == "yes" })
    _ = try rows(command + " --export-qdq out.onnx")
    let measured = try #require(try rows("compare \(Self.text) out.onnx").last)
    #expect(stated["size_bytes"] == measured["size_bytes"])
    let loss = try #require(stated["export_loss"].flatMap(Double.init))
    let cosine = try #require(measured["pooled_cosine"].flatMap(Double.init))
    #expect(abs(1 - cosine - loss) < 1e-4)
  }

  @Test("the verdict names the smallest file within the limit, or says that there is none")
  func limit() throws {
    let command = "eval q/mlp.onnx \(Self.digits) --rows test --calibration-rows calib --weights per-channel --int4"
    #expect(try screen("\(command) --bits 8,2:8").hasPrefix("Smallest within 1 point of accuracy: w8a8"))
    #expect(
      try screen("\(command) --bits 8,2:8 --max-drop 0.9").hasPrefix("Smallest within 90 points of accuracy: w2a8"))
    #expect(try screen("\(command) --bits 2,3:8").hasPrefix("None is within 1 point of accuracy. Closest: w3a8"))
  }

  @Test("an export that loses a part of its output is not recommended")
  func lostParts() throws {
    let command = "eval q/detector/float.onnx --data q/detector/images.npy --max-drop 1"
    #expect(try rows(command).allSatisfy { $0["recommended"] == "no" })
    #expect(try screen(command).contains("Try --layers-only"))
  }

  @Test("the background does not hide lost detections from eval, compare, prune or qat")
  func rareAnswers() throws {
    let model = "\(Self.rare) --output scores"
    let grid = try rows("eval \(model) --bits 8,4:8 --int4 --weights per-tensor")
    #expect(grid.map { $0["recommended"] } == ["no", "yes", "no"])
    #expect(try #require(grid[2]["export_loss"].flatMap(Double.init)) < 0.01)
    // These are onnxruntime's counts for the exported file.
    let counts = "keeps 26 of 30 rare answers (4 lost, 9 new)"
    #expect(try screen("eval \(model) --bits 4:8 --weights per-tensor --export-qdq out.onnx").contains(counts))
    #expect(try screen("compare \(model) out.onnx").contains(counts))
    #expect(try screen("prune \(model) --rate 0.1,0.3").contains("rare answers: pruning 10 %"))
    _ = try rows("prune \(model) --max-drop 0.01 --apply pruned.onnx")
    #expect(try ["0", "1", "2"].contains(rows("compare \(model) pruned.onnx")[0]["rare_lost"]))
    #expect(try screen("qat \(model) --test q/rare/x.npy --bits 3 --epochs 0").contains("outside the dominant class"))
  }

  @Test(
    "--fail-if tests each output to which its column applies",
    arguments: [
      ("'logit_sqnr_db < 20'", 3), ("'logit_sqnr_db < 20' --output scores", 0), ("'agree_with_fp32 < 0.9'", 0),
      ("'rare_lost_share > 0.05'", 3), ("'rare_lost > 0' --output boxes", 2),
    ])
  func everyOutput(options: String, status: Int) throws {
    let result = try scratch.shell(
      "simrun quant eval \(Self.rare) --bits 4:8 --weights per-tensor --fail-if \(options)")
    #expect(result.status == status, "\(result.errors)")
  }

  @Test("a transformer is also tried with dynamic ranges and with blocks, unless the options choose")
  func transformer() throws {
    let all = try rows("eval \(Self.text) --bits 8,4")
    #expect(all.count { $0["activation"] == "dynamic" } == 2)
    #expect(all.count { $0["weights"] == "per-block:32" } == 1)
    #expect(try rows("eval \(Self.text) --bits 8,4 --activations minmax").count == 5)
  }

  @Test(
    "blocks that no runtime has are refused",
    arguments: [(":24", "no valid block size"), (" --bits 3", "2, 4 or 8 bits"), (" --bits 4:8", "float inputs")])
  func refused(options: String, reason: String) throws {
    #expect(try scratch.shell("simrun quant eval \(Self.text) --weights per-block\(options)").errors.contains(reason))
  }

  @Test("prune and qat open with their verdicts")
  func training() throws {
    let pruned = try screen("prune q/mlp.onnx \(Self.digits) --rows test --rate 0.99,0.1,0.05")
    #expect(pruned.hasPrefix("The most within 1 point of accuracy: pruning 10 % of the weights"), "\(pruned)")
    let trained = try screen(
      "qat q/mlp.onnx \(Self.digits) --rows calib --calibration-rows calib --test-rows test --bits 2 --epochs 1")
    #expect(trained.contains(#/w2a2 per-channel loses [\d.]+ points of accuracy, and saves/#), "\(trained)")
  }
}
