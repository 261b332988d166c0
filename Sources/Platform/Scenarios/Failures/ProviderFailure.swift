import SimEngine
package import TextFormats

/// A third-party CDN stops responding; its viewers go to the other providers, or to the platform's own sites.
package struct ProviderFailure: FailureKind {
  package static let name = "provider"
  package static let target = Fault.Target.vendor
  package static let victims = FailureVictims(
    one: "vendor", key: "cdn.providers", count: { $0.cdn.providers.count },
    name: { $0.cdn.providers[$1].name })

  package var span = FailureSpan()
  package var which: [NumberOrName] = []

  package init() {}

  package var effects: [(effect: Fault.Effect, loss: CapacityLoss)] { [(.down(losesContent: false), loss)] }

  package static let settings = SettingsTable<ProviderFailure>("Third-party CDNs stop responding.")
    .including(\.span).which(\.which)
}
