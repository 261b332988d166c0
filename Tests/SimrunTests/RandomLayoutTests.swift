import Foundation
import TestTiers
import Testing

@Suite("One log in random layouts")
struct RandomLayoutTests {
  /// Whether the fit of a layout has the true sessions and hit ratio, and what it warned of.
  private func fit(_ layout: RandomLayout) throws -> (isRight: Bool, warnings: [Substring]) {
    let scratch = try Scratch()
    let result = try Tool.call(
      "fit", scratch.write(layout.text, to: "edge.log"), "--no-html", "-o", "fit/e.json", in: scratch.path)
    guard result.status == 0 else { return (false, [result.errors[...]]) }
    let sessions = try scratch.shell("cat fit/sessions.csv").output.split(separator: "\n").count - 1
    let summary = try scratch.shell("grep ',all,hit_ratio,' fit/measured/summary.csv").output
    let ratio = summary.split(separator: ",").last.flatMap { Double($0.dropLast()) } ?? .nan
    return (
      sessions == RandomLayout.viewers && abs(ratio - RandomLayout.hitRatio) < 1e-6,
      result.errors.split(separator: "\n").filter { $0.contains("warning") }
    )
  }

  private func check(seeds: Range<Int>) throws {
    var (clean, warned) = (0, [Substring]())
    for seed in seeds {
      let layout = RandomLayout(seed: seed)
      let (isRight, warnings) = try fit(layout)
      #expect(isRight || !warnings.isEmpty, "seed \(seed) is silently wrong: \(layout.summary)")
      warned += warnings
      clean += isRight && warnings.isEmpty ? 1 : 0
    }
    #expect(clean * 10 >= seeds.count * 9, "\(clean) of \(seeds.count) are right without a warning: \(warned)")
  }

  @Test("fit is right without a warning for nine layouts in ten, and never silently wrong")
  func layouts() throws { try check(seeds: 0..<40) }

  @Test("the same holds for 200 further layouts", .long)
  func releaseTierLayouts() throws { try check(seeds: 40..<240) }

  @Test("the reference logs get no warning, and logs shows the evidence", .long)
  func slowTierReferenceLogs() throws {
    let samples = Tool.path("Tests/Reference/logs/samples")
    let logs = try FileManager.default.contentsOfDirectory(atPath: samples).sorted().filter {
      !$0.hasPrefix("requests")
    }
    #expect(logs.count >= 10)
    for log in logs.map({ "\(samples)/\($0)" }) + [Tool.path("Tests/Fixtures/logs/muc1.log.gz")] {
      let result = try Tool.call("logs", log)
      #expect(result.status == 0 && result.errors.isEmpty, "\(log): \(result.errors)")
      #expect(result.output.contains("\nevidence ") && result.output.contains("segments continue a viewing"), "\(log)")
    }
  }
}
