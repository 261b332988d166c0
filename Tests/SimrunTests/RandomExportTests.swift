import Foundation
import TestTiers
import Testing

@Suite("simrun fit on one demand in the layouts of seven vendors and two unknown ones")
struct RandomExportTests {
  private func check(_ vendor: RandomExport.Vendor, seed: UInt64?) throws {
    var export = RandomExport(vendor, seed: seed)
    let scratch = try Scratch()
    let paths = try export.files().enumerated().map { try scratch.write($1, to: "part\($0).csv") }
    var result = try Tool.call(["fit"] + paths + ["-o", "f/s.json"], in: scratch.path)
    if [.inHouse, .chart].contains(vendor) {
      let proposal = try #require(result.errors.firstMatch(of: /--columns ([\w=,]+)/), "\(result.errors)")
      result = try Tool.call(["fit"] + paths + ["-o", "f/s.json", "--columns", String(proposal.1)], in: scratch.path)
    }
    let context: Comment = "\(vendor), seed \(seed ?? 0), \(export.defects):\n\(result.output)\(result.errors)"
    guard !export.defects.contains(.roundedIDs) else {
      #expect(result.status == 65 && result.errors.contains("spreadsheet has rounded"), context)
      return
    }
    try #require(result.status == 0, context)
    let sums = try scratch.shell("awk -F, 'NR > 1 { s += $5 } END { printf \"%d %d\", NR - 1, s }' f/sessions.csv")
    let found = sums.output.split(separator: " ").compactMap { Double($0) }
    let truth = [RandomExport.demand.count, RandomExport.demand.reduce(0) { $0 + $1.watched }].map(Double.init)
    let tolerance = seed == nil ? 0.001 : 0.03
    #expect(found.count == 2 && zip(found, truth).allSatisfy { abs($0 / $1 - 1) <= tolerance }, context)
    #expect(result.errors.isEmpty, context)
    #expect(result.output.contains("titles      \(Set(RandomExport.demand.map(\.title)).count)\n"), context)
    let lines = result.output.split(separator: "\n")
    #expect(lines.count <= 36 && lines.allSatisfy { $0.count <= 100 }, context)
    guard seed == nil else { return }
    #expect(result.output.contains("dropped") == (vendor == .bitmovin) && !result.output.contains("stuck"), context)
  }

  @Test("a clean export gives its plays and hours without a warning", arguments: RandomExport.Vendor.allCases)
  func clean(vendor: RandomExport.Vendor) throws { try check(vendor, seed: nil) }

  @Test(
    "with defects, plays and hours are within 3 %, or the refusal names the defect", .long,
    arguments: RandomExport.Vendor.allCases)
  func releaseTierDefects(vendor: RandomExport.Vendor) throws {
    for seed in 1...UInt64(8) { try check(vendor, seed: seed) }
  }
}
