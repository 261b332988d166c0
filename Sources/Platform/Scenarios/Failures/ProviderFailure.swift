import SimEngine
package import TextFormats

/// A third-party CDN stops responding; its viewers go to the other providers, or to the platform's own sites.
package struct ProviderFailure: ServingKind {
  package static let name = "provider"
  package static let target = Fault.Target.vendor
  package static let victims = FailureVictims(
    one: "vendor", key: "cdn.providers", count: { $0.cdn.providers.count },
    name: { $0.cdn.providers[$1].name })

  package var span = FailureSpan()
  package var which: [NumberOrName] = []
  package var refuses = false
  package var brownout = Brownout()

  package init() {}

  package var outage: [Fault.Effect] { [.down(losesContent: false)] }

  package func contradictions(in scenario: Scenario) -> [FailureContradiction] {
    guard has(.lessCapacity), !refuses else { return contradictionsOfState }
    return scenario.cdn.providers.enumerated().filter { scenario.hits(self, number: $0.offset) }.compactMap {
      _, vendor in
      guard vendor.capacityBitsPerSecond != nil else {
        return FailureContradiction(
          key: "remaining", message: "'\(vendor.name)' has no capacity to lose", suggestion: "add its 'capacity'")
      }
      return vendor.contracts.count < 2
        ? nil
        : FailureContradiction(
          key: "remaining", message: "is not supported for '\(vendor.name)', which has several contracts",
          suggestion: "lower its 'capacity' for the whole run")
    }
  }

  package static let settings = SettingsTable<ProviderFailure>("Third-party CDNs stop responding, or have a brownout.")
    .including(\.span).which(\.which).refuses(\.refuses).including(\.brownout)
}
