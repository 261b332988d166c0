import Reporting
import Scenarios
import Testing
import TextFormats

@testable import Advice

@Suite("Choices, assumptions and money")
struct KeyRoleTests {
  @Test("every key has a declared role")
  func declarations() {
    let keys = Scenario.settings.leafPaths.map { $0.replacing(/\[[a-z-]*\]/, with: ".0") }
    #expect(keys.count > 300 && keys.filter { ScenarioKey($0).declaredRole == nil } == [])
  }

  @Test("the innermost declaration gives the role, whichever way a path spells list items")
  func roles() {
    let choices = [
      "", "catalog.codecs[1].titles", "cdn.edge.sites.st.malo.disk", "cdn.edge.sites.New York.disk", "live.0.latency",
    ]
    let assumptions = [
      "cdn.edge.sites.st.malo.share", "cdn.edge.sites.New York.share", "cdn.providers[0].contracts.0.per_mbps",
      "failures",
      "catalog.codecs.1.rate", "cdn.regional.prefill", "live.0.audience.viewers", "ingest.workers.fails_after",
    ]
    #expect(choices.allSatisfy { ScenarioKey($0).role == .choice })
    #expect(assumptions.filter { ScenarioKey($0).role != .assumption } == [])
  }

  @Test(
    "a setting in words",
    arguments: [
      ("cdn.edge.policy", "lru", "edge cache policy LRU"), ("cdn.regional.disk", "30TB", "regional disk 30 TB"),
      ("cdn.edge.sites.New York.disk", "1TB", "disk of site New York 1 TB"), ("cdn.shield", "null", "no origin shield"),
      ("catalog.codecs[1].titles", "0.1", "share of titles in codec 2 at 0.1"),
      ("cdn.prices.owned.port_per_gbps", "5", "price of port per gbps 5"), ("", "buy.json", "buy.json"),
      ("cdn.origin.contract.per_mbps", "0.3", "price per Mbit/s of origin 0.3"),
      ("cdn.providers.oak.contracts.0", "{}", "contract of vendor oak with defaults"),
      ("cdn.providers.oak.contracts.1", "{}", "contract 2 of vendor oak with defaults"),
    ])
  func words(path: String, value: String, expected: String) { #expect(SettingWords.setting(path, value) == expected) }

  @Test(
    "groups and lists are labelled by their names, or by the keys that differ",
    arguments: [
      ([#"[{"name":"oak"}]"#, #"[{"name":"oak"},{"name":"elm"}]"#, "[]"], ["oak", "oak, elm", "none"]),
      (
        [#"{"percentile":95,"commitment":"1PB"}"#, #"{"percentile":95,"commitment":"2PB"}"#, "null"],
        ["commitment 1PB", "commitment 2PB", "null"]
      ),
      ([#"[{"name":"oak","share":1}]"#, #"[{"name":"oak","share":0.5}]"#], ["oak share 1", "oak share 0.5"]),
      ([#"["1Mbps","3Mbps"]"#, #"["1Mbps"]"#], ["1Mbps, 3Mbps", "1Mbps"]),
    ])
  func names(values: [String], expected: [String]) { #expect(ValueNames.names(of: values) == expected) }

  @Test("money has three digits, with cents, commas or millions")
  func money() {
    let texts = [0, 0.004, 4.5, -21_649, 999_900, 1_312_000].map { Currency.dollar.text($0) }
    #expect(texts == ["$0", "$0.004", "$4.50", "-$21,600", "$1 million", "$1.31 million"])
  }
}
