import Reporting
import ScenarioFiles
import Scenarios

/// What has to be bought or rented for a scenario's whole platform, and for how many members.
package enum Equipment {
  /// The label of the audience.
  package static let members = "members"

  static func list(_ scenario: Scenario) -> [Fact] {
    guard scenario.kind == .platform else { return [] }
    let (cdn, edge) = (scenario.cdn, scenario.cdn.edge)
    var facts = [Fact("edge sites", edge.ownsSites ? DisplayNumber.count(Double(edge.sites)) : "none")]
    if edge.ownsSites {
      /// The sum over the sites, and the value of each where that is the same.
      func total(_ text: (Double) -> String, _ value: (Int) -> Double) -> String {
        let values = (0..<max(1, edge.listed.count)).map(value)
        let sum = text(values.reduce(0, +) * Double(edge.sites) / Double(values.count))
        return edge.sites > 1 && Set(values).count == 1 ? "\(sum) (\(text(values[0])) a site)" : sum
      }
      facts += [
        Fact("edge servers", total(DisplayNumber.count) { Double(edge.cache(ofSite: $0).servers) }),
        Fact("edge disks", total(bytes) { Double(edge.cache(ofSite: $0).diskBytes) }),
        Fact("edge links", total(rate) { Double(scenario.edgeBitsPerSecond(ofSite: $0)) }),
      ]
    }
    func size(_ tier: MidTierSettings) -> String {
      "\(bytes(Double(tier.cache.diskBytes))) and \(rate(Double(tier.linkBitsPerSecond)))"
    }
    let others: [(String, String?)] = [
      ("regional caches", cdn.regional.map { "\(scenario.regionalCount), each with \(size($0.tier))" }),
      ("origin shield", cdn.shield.map(size)),
      ("origin link", scenario.network.statedOriginBitsPerSecond.map { rate(Double($0)) }),
      ("vendors", providers(of: scenario)),
      (members, scenario.viewers.recording == nil ? DisplayNumber.count(Double(scenario.viewers.memberships)) : nil),
    ]
    return facts + others.compactMap { label, text in text.map { Fact(label, $0) } }
  }

  /// The providers, each with its share of the viewers at the sites where it has one, and its capacity.
  private static func providers(of scenario: Scenario) -> String? {
    let points = scenario.providerPoints
    let all = (0..<max(1, scenario.cdn.edge.listed.count)).flatMap(scenario.providerShares)
    let names = scenario.cdn.providers.enumerated().map { number, provider in
      let shares = all.filter { points[$0.point].number == number }.map(\.share)
      let ends = [shares.min(), shares.max()].compactMap { $0.map { DisplayNumber.percent($0) } }.withoutRepeats
      let facts = [
        ends.isEmpty ? nil : ends.joined(separator: " to "), provider.capacityBitsPerSecond.map { rate(Double($0)) },
      ]
      .compactMap(\.self)
      return provider.name + (facts.isEmpty ? "" : " (\(facts.joined(separator: ", ")))")
    }
    return names.isEmpty ? nil : names.joined(separator: ", ")
  }

  package static func bytes(_ count: Double) -> String { DisplayNumber.amount(count, "B") }
  private static func rate(_ bitsPerSecond: Double) -> String { DisplayNumber.amount(bitsPerSecond, "bit/s") }
}
