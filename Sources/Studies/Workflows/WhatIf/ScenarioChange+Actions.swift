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

  /// Gives vendors other shares, or drains vendors or sites; `own` stands for all own sites.
  package mutating func move(_ shares: [(name: String, share: Double)], _ time: ActionTime) throws {
    let cdn = scenario.cdn
    let sites = cdn.edge.ownsSites ? (0..<cdn.edge.sites).map(cdn.edge.name(ofSite:)) : []
    let known = cdn.providers.map(\.name) + sites
    let items = try shares.map { name, share -> JSONValue in
      let isOwn = name == "own" && !known.contains(name) && !sites.isEmpty
      guard isOwn || known.contains(name) else { throw unknown("vendor or site", name, among: known) }
      guard shares.count(where: { $0.name == name }) == 1 else { throw error("'\(name)' is given twice") }
      return ["which": .array((isOwn ? sites : [name]).map { .text($0) }), "share": .number(share)]
    }
    let total = shares.reduce(0) { $0 + $1.share }
    let namesAllPlaces = sites.isEmpty && known.allSatisfy(shares.map(\.name).contains)
    guard total < 1 + Self.shareRounding, !namesAllPlaces || total > 1 - Self.shareRounding else {
      throw error("the shares add up to \(DisplayNumber.percent(total)), not to 100 %")
    }
    remedies.append(RemedyOption(options: origin, items: items, time: time))
  }
}
