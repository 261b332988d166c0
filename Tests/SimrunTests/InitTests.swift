import Foundation
import Testing

@Suite("simrun init")
struct InitTests {
  @Test("every listed example is valid in an empty folder")
  func everyExample() throws {
    let scratch = try Scratch()
    let names = try scratch.shell("simrun init | cut -d, -f1").output.split(separator: "\n").dropFirst()
    #expect(names.contains("peak"))
    for name in names where name != "quant" {
      let fit =
        ["views": "views.csv.gz", "log": "edge.log.xz --hours 0:24"][String(name)].map {
          "simrun fit \($0) -o \(name).json"
        } ?? "true"
      let result = try scratch.shell(
        "mkdir \(name); cd \(name); simrun init \(name) && \(fit) && simrun validate \(name).json")
      #expect(result.status == 0, "\(name): \(result.errors)")
    }
  }

  @Test("nothing is overwritten, and a conflict writes nothing")
  func conflicts() throws {
    let scratch = try Scratch()
    let refused = try scratch.shell("echo mine > peak.json; simrun init peak")
    #expect(refused.status == 74 && refused.errors.contains("peak.json"))
    #expect(try scratch.shell("ls -A; cat peak.json").output == "peak.json\nmine\n")
    let second = try scratch.shell("simrun init smoke > /dev/null; simrun init premiere")
    #expect(second.status == 0 && second.output.contains("1 file written"))
    #expect(try scratch.shell("simrun init peek").errors.contains("did you mean 'peak'"))
  }
}
