import Advice
import Reporting
import Runs
import ScenarioFiles
import Scenarios
package import SimEngine
import TextFormats

extension ScenarioChange {
  /// When an action begins, and for how long; `nil` for the start and the end of the failure.
  package typealias ActionTime = (at: SimDuration?, length: SimDuration?)

  /// Shares that add up to 1 may miss it by this much.
  static let shareRounding = 1e-9

  package var hasRemedies: Bool { !remedies.isEmpty }

  package mutating func cap(at bitsPerSecond: Int64, _ time: ActionTime) {
    let item: JSONValue = ["max_rate": .text(Quantity.text(baseUnits: bitsPerSecond, .bitRate))]
    remedies.append(RemedyOption(options: origin, items: [item], time: time))
  }

  /// Gives vendors other shares, drains vendors, sites or regions, or takes a cache tier out.
  ///
  /// `own` stands for all own sites.
  package mutating func move(_ shares: [(name: String, share: Double)], _ time: ActionTime) throws {
    let cdn = scenario.cdn
    let sites = cdn.edge.ownsSites ? (0..<cdn.edge.sites).map(cdn.edge.name(ofSite:)) : []
    let parts = FailurePart.all(in: scenario).filter { $0.target.servesViewers || $0.isTier }
    let known = parts.map(\.name)
    var option = RemedyOption(options: origin, time: time)
    for (name, share) in shares {
      guard shares.count(where: { $0.name == name }) == 1 else { throw error("'\(name)' is given twice") }
      let part = parts.first { $0.name == name }
      guard part != nil || name == "own" && !sites.isEmpty else { throw unknown("vendor or site", name, among: known) }
      if let part, part.isTier {
        guard share == 0 else { throw error("a cache tier can only be taken out", "\(name)=0") }
        guard part.isSimulated(in: scenario) else {
          throw error("scale.fraction leaves \(name) out", "--set scale.fraction=1")
        }
        option.tiers.append(part)
        continue
      }
      let which = part?.which(in: scenario) ?? .array(sites.map { .text($0) })
      option.items.append(["which": which, "share": .number(share)])
    }
    let total = shares.reduce(0) { $0 + $1.share }
    let namesAllPlaces = sites.isEmpty && cdn.providers.map(\.name).allSatisfy(shares.map(\.name).contains)
    guard total < 1 + Self.shareRounding, !namesAllPlaces || total > 1 - Self.shareRounding else {
      throw error("the shares add up to \(DisplayNumber.percent(total)), not to 100 %")
    }
    remedies.append(option)
  }
}
