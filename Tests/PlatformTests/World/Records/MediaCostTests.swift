import Scenarios
import TestTiers
import Testing

@testable import Findings
@testable import ResultRows

@Suite("Prices of encoding and origin storage")
struct MediaCostTests {
  /// 50 titles of an hour, and a fifth of them in AV1 at half the rate.
  private func run(_ overrides: [String]) throws -> PlatformResults {
    try TestPlatform.runWithBill(
      [
        #"catalog.lengths=[{"share": 1, "mean": "1h", "cv": 0}]"#, "catalog.complexity_cv=0", "viewers.memberships=50",
        #"catalog.codecs=[{"name": "h264"}, {"name": "av1", "rate": 0.5, "titles": 0.2}]"#, "viewers.premiere=null",
        #"cdn.prices.owned={"lifetime_months": 10, "encoding_factors": [{"codec": "av1", "factor": 4}]}"#,
      ] + overrides)
  }

  @Test(
    "both add to the bill", .long, arguments: ["fidelity=exact", "fidelity=caches", "scale.fraction=0.5", "ingest={}"])
  func slowTierParts(setting: String) throws {
    let free = try run([setting])
    let priced = try run([
      setting, "cdn.prices.owned.encoding_per_hour=2", "cdn.prices.owned.origin_storage_per_gb_month=1",
    ])
    // (50 + 10 * 4) hours at $2, over ten months.
    #expect(abs(priced.value("cost_per_month_encoding") - 18) < 1e-9)
    // The rungs have 2.7 GB an hour, and each has 29.5 MB of audio.
    let storage = priced.value("cost_per_month_origin_storage")
    let expected: Double = 55 * 2.7 + 180 * 0.0295
    #expect(abs(storage - expected) < 0.01)
    #expect(abs(priced.value("cost_per_month") - free.value("cost_per_month") - 18 - storage) < 1e-6)
    #expect(free.value("cost_per_month_encoding").isNaN && free.value("cost_per_month_origin_storage").isNaN)
  }

  @Test("releases are paid in every codec that some title has", arguments: [(0.0, 35.0), (0.2, 159)])
  func releases(share: Double, dollars: Double) throws {
    let results = try run([
      "cdn.prices.owned.encoding_per_hour=1", "catalog.releases.per_day=1", "catalog.codecs[1].titles=\(share)",
    ])
    #expect(abs(results.value("cost_per_month_encoding") - dollars) < 1e-9)
  }
}
