import Scenarios
import Testing
import TextFormats

@testable import Studies

@Suite("Choices, assumptions and money")
struct KeyRoleTests {
  @Test("every key has a declared role, and every declaration names a key")
  func declarations() {
    let keys = Scenario.settings.leafPaths.map { $0.replacing(/\[[a-z-]*\]/, with: "") + "." }
    let declared = KeyRole.declared.keys.map { $0 + "." }
    #expect(keys.filter { !declared.contains(where: $0.hasPrefix) } == [])
    #expect(declared.filter { entry in !keys.contains { $0.hasPrefix(entry) } } == [])
  }

  @Test("a name splits into choices and assumptions, whichever way it spells list elements")
  func names() {
    let choices = "a.json catalog.codecs[1].titles=1 cdn.edge.sites.st.malo.disk=1TB"
    let assumptions = "cdn.edge.sites.st.malo.share=2 cdn.providers[0].contracts.0.per_mbps=1 failures=[{ \"at\": 1 }]"
    #expect(KeyRole.choice.part(of: "\(choices) \(assumptions)") == choices)
    #expect(KeyRole.assumption.part(of: "\(choices) \(assumptions)") == assumptions)
  }

  @Test("money has three digits, with cents, commas or millions")
  func money() {
    let texts = [0, 0.004, 4.5, -21_649, 999_900, 1_312_000].map { Money.text($0) }
    #expect(texts == ["$0", "$0.004", "$4.50", "-$21,600", "$1 million", "$1.31 million"])
  }
}
