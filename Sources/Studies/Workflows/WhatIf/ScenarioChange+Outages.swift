import Platform
import Reporting
import Runs
import ScenarioFiles
package import Scenarios
import SimEngine
import TextFormats

extension ScenarioChange {
  /// - Parameter server: the number of the one server of a site, node of the history store or search shard that fails.
  package mutating func addOutage(
    of name: String, server: Int?, brownout: Brownout = Brownout(), refuses: Bool = false, _ time: EventTime,
    today: Today
  ) throws {
    let part = try part(named: name)
    var failure: JSONValue = ["what": .text(part.failure.name)]
    failure["which"] = part.which(in: scenario)
    let subject = try select(server, of: part, isDown: brownout.isDown, in: &failure)
    let state = try state(brownout, refuses: refuses, of: part, isWhole: server == nil, in: &failure)
    outageOptions[scenario.failures.count] = origin
    try add(
      failure, as: "failures.\(scenario.failures.count)", timeKeys: ("at", "duration"), time, atPeakOf: part,
      "\(subject) \(state)", today: today)
  }

  private func part(named name: String) throws -> FailurePart {
    let parts = FailurePart.all(in: scenario)
    guard let part = parts.first(where: { $0.name == name }) else {
      guard name == "all" else { throw unknown("part", name, among: parts.map(\.name)) }
      guard scenario.cdn.edge.ownsSites else {
        throw error("'all' stands for the own sites, and the scenario has none", "name a vendor or the origin")
      }
      return .allSites(of: scenario)
    }
    guard part.isSimulated(in: scenario) else {
      throw error("scale.fraction leaves \(name) out", "--set scale.fraction=1")
    }
    return part
  }

  /// Limits a failure to one server, node or shard, and returns what fails in words.
  private func select(_ server: Int?, of part: FailurePart, isDown: Bool, in failure: inout JSONValue) throws -> String
  {
    if part.target == .storeNode || part.target == .searchShard {
      failure["which"] = [.integer(Int64(server ?? 0))]
      return "\(part.failure.victims.one) \(server ?? 0)"
    }
    guard let server else { return part.words }
    guard isDown else { throw error("only a whole site can have a brownout, not one server") }
    guard part.target == .site else { throw error("only the servers of a site can fail one by one") }
    let sites = part.numbers.isEmpty ? Array(0..<scenario.cdn.edge.sites) : part.numbers
    let count = sites.map { scenario.cdn.edge.cache(ofSite: $0).servers }.min() ?? 0
    guard (0..<count).contains(server) else {
      let owner = part.numbers.count == 1 ? part.name : "some site"
      throw error("\(owner) has no server \(server)", "it has \(count), numbered from 0")
    }
    failure["what"] = .text(EdgeServerFailure.name)
    failure["servers"] = [.integer(Int64(server))]
    return "server \(server) of \(part.words)"
  }

  /// Writes what happens to a part into its failure, and returns it in words.
  private func state(
    _ brownout: Brownout, refuses: Bool, of part: FailurePart, isWhole: Bool, in failure: inout JSONValue
  ) throws -> String {
    let states = [
      brownout.slowNs.map { "\(DisplayNumber.duration(Double($0) / 1e9)) slower" },
      brownout.errors.map { "failing \(DisplayNumber.percent($0)) of the requests" },
      brownout.remaining.map { "at \(DisplayNumber.percent($0)) of the capacity" },
    ].compactMap(\.self)
    if part.target == .encoder, !states.isEmpty { throw error("an encoder can only be down") }
    if part.target.isService, brownout.slowNs != nil || brownout.errors != nil {
      throw error("a service is down, or keeps a share of its capacity", "remaining=10% makes it ten times slower")
    }
    failure["slow"] = brownout.slowNs.map { .text(Quantity.text(baseUnits: $0, .duration)) }
    failure["errors"] = brownout.errors.map { .number($0) }
    failure["remaining"] = brownout.remaining.map { .number($0) }
    if part.target == .origin, brownout.remaining != nil {
      guard states.count == 1 else {
        throw error("the origin's link and its service fail separately", "give remaining= in an --outage of its own")
      }
      failure["what"] = .text(OriginLinkFailure.name)
    }
    guard refuses else { return brownout.isDown ? "down" : states.joined(separator: " and ") }
    guard part.target.servesViewers, isWhole, brownout.isDown else {
      throw error("only a whole site or vendor that is down can refuse connections")
    }
    failure["refuses"] = .flag(true)
    return "refusing connections"
  }

  /// Refuses an `--outage` at a time when nobody watches anywhere.
  ///
  /// - Parameter load: that of the month with all changes.
  func checkAudience(of events: [DrillEvent], in month: Scenario, load: MonthLoad) throws {
    let demand = load.series(.demand)
    // A small audience on demand has gaps by chance.
    let margin = month.sessionsPerDay > 0 ? PlayedPeriod.hour : .zero
    for event in events where event.kind == .failure {
      guard let option = event.occurrence.event.number.flatMap({ outageOptions[$0] }) else { continue }
      let span = event.span.lowerBound - margin..<event.span.upperBound + margin
      let rates = zip(demand.periods, demand.rates).filter { $0.0.overlaps(span) }.map(\.1)
      let hasViewers = rates.contains { $0 > 0 } || rates.isEmpty && month.sessionsPerDay > 0
      guard !hasViewers, !PlayedPeriod.occurrences(of: month, in: span).contains(where: \.event.kind.isCrowd) else {
        continue
      }
      throw InputError(
        InputPlace(source: option), "nobody watches at that time",
        suggestion: "change at= or on=, or leave both out for the busiest time")
    }
  }
}
