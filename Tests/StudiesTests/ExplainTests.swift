import ScenarioFiles
import Studies
import Testing
import TextFormats

@Suite("Explanations")
struct ExplainTests {
  @Test("a cluster alone has no viewers from whom its needs could be worked out")
  func clusterAlone() throws {
    let file = try ScenarioFile(path: "scenarios/cluster-reshard.json")
    let error = #expect(throws: InputError.self) { try ExplainStudy(file, against: nil) }
    #expect(error.map { "\($0)".hasPrefix("scenarios/cluster-reshard.json (kind): ") } == true)
  }
}
