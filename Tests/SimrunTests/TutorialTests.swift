import Foundation
import TestTiers
import Testing

/// The README, the tutorial and the guides are run by scripts/check/check-guides, which also compares their output.
@Suite("Commands in the manual")
struct TutorialTests {
  @Test(
    "every command of the page on studies succeeds, and they lead to a comparison with its page and CSV file", .long)
  func releaseTierCommands() throws {
    let scratch = try Scratch()
    try FileManager.default.copyItem(atPath: Tool.path("scenarios"), toPath: "\(scratch.path)/scenarios")
    let text = try String(contentsOfFile: Tool.path("docs/studies.md"), encoding: .utf8)
    for block in text.matches(of: #/```sh\n([^`]+)```/#).map({ String($0.1) }) {
      // `set -e` spares a command behind `!`; such a line must fail, so its success is turned into an end.
      let script =
        "set -eu\nPATH=\(Tool.executable.deletingLastPathComponent().path):$PATH\n"
        + block.replacing(#/(?m)^! (.+)$/#) { "if \($0.1); then exit 99; fi" }
      let result = try Tool.shell(script, in: scratch.path)
      #expect(result.status == 0, "\(block)\n\(result.output)\n\(result.errors)")
    }
    let files = try scratch.files("reports/disks")
    #expect(files["compare.csv"]?.contains("byte_hit_ratio") == true)
    #expect(files["report.html"]?.contains("best first") == true)
  }
}

@Suite("The first minute")
struct FirstMinuteTests {
  @Test("doctor names what simrun runs with, and how to get what is missing")
  func doctor() throws {
    let result = try Tool.call("doctor")
    #expect(result.status == 0)
    #expect(result.output.hasPrefix("what,status,detail,advice\n"))
    #expect(result.output.contains("SQLite,ok"))
    #expect(!result.output.contains(",missing,"))
    let bare = try Tool.shell("PATH=/nosuch \(Tool.executable.path) doctor", in: "/tmp")
    #expect(bare.status == 0)
    #expect(bare.output.contains("apt-get install parallel"))
  }

  @Test("completions are scripts that their shells read, and know every verb", arguments: ["bash", "zsh", "fish"])
  func completions(shell: String) throws {
    let script = try Tool.call("completions", shell)
    #expect(script.status == 0)
    for verb in ["run", "compare", "sweep", "doctor"] { #expect(script.output.contains(verb)) }
    if try Tool.shell("command -v \(shell)", in: "/tmp").status == 0 {
      let scratch = try Scratch()
      let file = try scratch.write(script.output, to: "completions")
      #expect(try Tool.shell("\(shell) -n \(file)", in: scratch.path).status == 0)
    }
    #expect(try Tool.call("completions", "tcsh").status == 2)
  }

  @Test("the manual page describes every verb and exit status")
  func manual() throws {
    let page = try Tool.call("man")
    #expect(page.status == 0)
    #expect(page.output.hasPrefix(".TH SIMRUN 1"))
    for part in [".SH EXIT STATUS", ".SS sweep plan", ".SS run", "fail\\-if"] { #expect(page.output.contains(part)) }
  }

  @Test("simrun alone says what it is and gives three commands to try")
  func alone() throws {
    let result = try Tool.call([])
    #expect(result.status == 0)
    #expect(result.output.contains("simulator of a video-streaming platform"))
    #expect(result.output.components(separatedBy: "\n  simrun ").count - 1 >= 3)
  }
}
