import Foundation
import Testing

@Suite("The documentation")
struct DocumentationTests {
  /// Every Markdown page, relative to the repository's root.
  private func pages() throws -> [String] {
    let manual = try FileManager.default.subpathsOfDirectory(atPath: Tool.path("docs")).filter { $0.hasSuffix(".md") }
    return manual.sorted().map { "docs/\($0)" } + [
      "README.md", "CHANGELOG.md", "CONTRIBUTING.md", "python/README.md", "reports/README.md",
      "scenarios/media/README.md", "Tests/Reference/README.md", "Tests/Reference/measurements.md",
      "Benchmarks/README.md",
    ]
  }

  private func text(_ path: String) throws -> String { try String(contentsOfFile: path, encoding: .utf8) }

  /// The lines of a page outside its code blocks.
  private func prose(_ path: String) throws -> [String] {
    try text(path).components(separatedBy: "```").enumerated().filter { $0.offset.isMultiple(of: 2) }
      .flatMap { $0.element.components(separatedBy: "\n") }
  }

  /// The targets of a page's links, except those on the web.
  private func links(_ path: String) throws -> [String] {
    try prose(path).filter { $0.contains("](") }
      .flatMap { $0.matches(of: #/\]\(([^) ]+)\)/#).map { String($0.1) } }.filter { !$0.contains("://") }
  }

  /// The anchors that GitHub gives a page's headings.
  private func anchors(_ path: String) throws -> [String] {
    try prose(path).filter { $0.hasPrefix("#") }.map { heading in
      heading.drop { $0 == "#" || $0 == " " }.lowercased().filter { $0.isLetter || $0.isNumber || " -_".contains($0) }
        .replacing(" ", with: "-")
    }
  }

  /// The non-standard phrases in a text, outside released names.
  private func legacyPhrases(in text: String) -> [String] {
    let words = text.lowercased().split(whereSeparator: \.isWhitespace)
      .filter { word in !["--foretell", "misjudged_share", "misjudged-share"].contains { word.contains($0) } }
      .joined(separator: " ")
    return [
      "event by event", "run ahead", "runs ahead", "running ahead", "take turns", "foretell", "worked out",
      "begin again", "begins again", "misjudged",
    ].filter { words.contains($0) }
  }

  @Test(
    "docs/reference is current; `make reference` regenerates it",
    arguments: ["cli", "scenario-keys", "metrics", "tables"])
  func reference(name: String) throws {
    let made = try Tool.shell("scripts/generate/make-reference '\(Tool.executable.path)' \(name)", in: Tool.root.path)
    #expect(made.status == 0, "\(made.errors)")
    // Compared outside the expectation, which would print both pages.
    let isCurrent = try made.output == text(Tool.path("docs/reference/\(name).md"))
    #expect(isCurrent, "docs/reference/\(name).md is stale: run `make reference`")
  }

  @Test("every link leads to a file, and to a heading if it names one")
  func linkTargets() throws {
    var count = 0
    for page in try pages() {
      let url = Tool.root.appendingPathComponent(page)
      for link in try links(url.path) {
        count += 1
        let parts = link.components(separatedBy: "#")
        let target = parts[0].isEmpty ? url.path : "\(url.deletingLastPathComponent().path)/\(parts[0])"
        guard FileManager.default.fileExists(atPath: target) else {
          Issue.record("\(page): \(link) does not exist")
          continue
        }
        if parts.count > 1 { #expect(try anchors(target).contains(parts[1]), "\(page): \(link)") }
      }
    }
    #expect(count > 50)
  }

  @Test("the README links every page of the manual")
  func index() throws {
    let linked = Set(try links(Tool.path("README.md")))
    #expect(try pages().filter { $0.hasPrefix("docs/") && !linked.contains($0) } == [])
  }

  @Test("the README quotes the stored summary of peak.json, which is as recent as the scenario and the example")
  func peakExcerpt() throws {
    let summary = try text(Tool.path("Tests/Fixtures/peak/summary.txt")).split(separator: "\n")
    let blocks = try text(Tool.path("README.md")).components(separatedBy: "```")
    let excerpt = try #require(blocks.first { $0.hasPrefix("text\npeak: ") })
    let staleLines = excerpt.split(separator: "\n").dropFirst().filter { !summary.contains($0) }
    #expect(staleLines == [])
    // The whole run takes a minute. The example is a small part of it, which another test keeps current.
    let check = try Tool.shell("sha256sum --check Tests/Fixtures/peak/made-with.sha256", in: Tool.root.path)
    #expect(check.status == 0, "the scenario or the model has changed: run `make pictures`")
  }

  @Test("the manual and the generated help use standard terms; only the page of legacy names lists the others")
  func termsInPages() throws {
    for page in try pages() {
      let found = legacyPhrases(in: try text(Tool.path(page)))
      #expect(found.isEmpty == (page != "docs/reference/legacy-names.md"), "\(page): \(found)")
    }
  }

  @Test("the summary and the report page use standard terms", arguments: ["fast", "exact"])
  func termsInReport(fidelity: String) throws {
    let scratch = try Scratch()
    let result = try Tool.call(
      Tool.path("scenarios/smoke.json"), "--set", "fidelity=\(fidelity)", "--until", "7min", "--out",
      "\(scratch.path)/a")
    #expect(result.status == 0, "\(result.errors)")
    #expect(legacyPhrases(in: try result.output + text("\(scratch.path)/a/report.html")) == [])
  }
}
