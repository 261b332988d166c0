import Foundation
import Testing

@Suite("simrun quant prune")
struct PruningTests {
  @Test("the table lists the filters that the written network lacks", arguments: ["l1", "fpgm"])
  func appliedFilters(method: String) throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      "quant", "prune", Tool.path("Tests/Fixtures/quant/cnn.onnx"), "--method", method, "--rate", "0.25", "--apply",
      "\(scratch.path)/smaller.onnx", "--format", "csv")
    #expect(result.status == 0, "\(result.errors)")
    var filters: [Substring: Set<Substring>] = [:]
    for line in result.output.split(separator: "\n").dropFirst() {
      let fields = line.split(separator: ",", omittingEmptySubsequences: false)
      filters[fields[0], default: []].insert(fields[3])
    }
    // A depthwise convolution passes the channels on, and an addition ties those of its inputs.
    #expect(filters["conv1"]?.count == 4 && filters["conv1"] == filters["dw2"], "\(result.output)")
    #expect(filters["pw3"]?.count == 6 && filters["pw3"] == filters["conv4"], "\(result.output)")
  }

  @Test("--format summary prints the summary in a pipe too")
  func summaryInPipe() throws {
    let result = try Tool.call("quant", "prune", Tool.path("Tests/Fixtures/quant/cnn.onnx"), "--format", "summary")
    #expect(result.status == 0 && result.output.contains("50 %") && !result.output.contains("layer,sparsity"))
  }

  @Test("without labels it is told how close the outputs stay")
  func closeness() throws {
    let digits = Tool.path("Tests/Fixtures/quant/digits.csv")
    func call(_ rates: String) throws -> Tool.Result {
      try Tool.call(
        "quant", "prune", Tool.path("Tests/Fixtures/quant/cnn.onnx"), "--data", digits, "--features", "p0:p63",
        "--scale", "1/16", "--rows", "test", "--rate", rates)
    }
    let result = try call("0,0.5")
    let lines = result.errors.split(separator: "\n")
    #expect(result.status == 0 && lines.count == 2, "\(result.errors)")
    #expect(
      lines.first?.contains("cosine of 1 with") == true && lines.first?.contains("and 100 % top-1 agreement") == true)
    #expect(lines.last?.contains("without 0.5 of all weights") == true && lines.last?.contains("cosine of 0.") == true)
  }
}
