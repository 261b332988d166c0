import Foundation
import Testing

@Suite("The neural algorithm on long ladders")
struct NeuralLadderTests {
  @Test("it warns of rungs that it cannot choose", arguments: ["five", "seven"])
  func warning(rungs: String) throws {
    let run = try Tool.call(
      "explain", Tool.path("scenarios/smoke.json"), "--set", "catalog.rungs=[]", "--set",
      "catalog.manifest=media/\(rungs)-rungs.json", "--set",
      "player.abr=neural:model=\(Tool.path("scenarios/learned/abr.onnx"))")
    #expect(run.status == 0, "\(run.errors)")
    #expect(run.errors.contains("only among the lowest 6 of 7 rungs") == (rungs == "seven"))
  }
}
