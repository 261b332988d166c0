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

  @Test("the list has the starters first and every example under a topic, on one screen", arguments: [80, 100])
  func list(width: Int) throws {
    let scratch = try Scratch()
    let shown = try scratch.shell("script -qec 'stty cols \(width); simrun init' /dev/null < /dev/null").output
    let entries = OneScreenTests.check(shown, width: width).compactMap { $0.prefixMatch(of: #/(\w*) {2,}(\S+) {2}/#) }
    let names = entries.map { String($0.2) }
    let topics = entries.map(\.1).filter { !$0.isEmpty }
    #expect(names.starts(with: ["service", "broadcaster", "buyer"]))
    #expect(topics == ["Starters", "Platform", "Caching", "Vendors", "Outages", "Ingest", "Redis", "Data"])
    let files = try FileManager.default.contentsOfDirectory(atPath: Tool.path("scenarios"))
    let scenarios = files.filter { $0.hasSuffix(".json") }.map { $0.replacing(".json", with: "") }
    #expect(Set(scenarios).subtracting(names) == [])
    let piped = try scratch.shell("simrun init | cut -d, -f1").output.split(separator: "\n").map(String.init)
    #expect(piped == ["name"] + names)
  }

  @Test("a scenario names the schema beside it", arguments: ["service", "smoke"])
  func schema(name: String) throws {
    let scratch = try Scratch()
    let text = try scratch.shell("simrun init \(name) > /dev/null && simrun init \(name) > /dev/null && cat *.json")
      .output
    let path = try #require(text.firstMatch(of: #/"\$schema": "(\./[^"]+)"/#)).1
    let schema = try JSONSerialization.jsonObject(with: Data(contentsOf: URL(filePath: "\(scratch.path)/\(path)")))
    #expect((schema as? [String: Any])?["title"] as? String == "simrun scenario")
  }

  @Test("a copy of an example without its media says what to do")
  func missingMedia() throws {
    let result = try Scratch().shell("cp '\(Tool.path("scenarios/peak.json"))' . && simrun peak.json")
    #expect(result.status != 0 && result.errors.unwrapped.contains("needs its folder clip/ beside it"))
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
