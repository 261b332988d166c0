import Advice
import Reporting
import Runs
import ScenarioFiles
import Scenarios
package import SimEngine
import TextFormats

extension ScenarioChange {
  /// The actions of one option.
  struct Remedy {
    let options: String
    let words: String
    /// Their positions in `actions`.
    let numbers: Range<Int>
  }

  /// When an action begins, and for how long; `nil` for the start and the end of the failure.
  package typealias ActionTime = (at: SimDuration?, length: SimDuration?)

  /// Shares that add up to 1 may miss it by this much.
  static let shareRounding = 1e-9

  package var hasRemedies: Bool { !remedies.isEmpty }

  package mutating func cap(at bitsPerSecond: Int64, _ time: ActionTime) throws {
    try addRemedy([["max_rate": .text(Quantity.text(baseUnits: bitsPerSecond, .bitRate))]], time)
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
    try addRemedy(items, time)
  }

  /// Adds actions on the day of the last failure.
  private mutating func addRemedy(_ items: [JSONValue], _ time: ActionTime) throws {
    guard let failure = scenario.statedFailures.last?.kind else {
      throw error("an action needs a failure to act on", "add --outage, or leave out the time")
    }
    guard failure.span.duration <= PlayedPeriod.longest else {
      throw error("actions are ranked for failures of up to \(DisplayNumber.duration(PlayedPeriod.longest.seconds))")
    }
    let (calendar, begins) = (scenario.calendar, scenario.moment(of: failure.span))
    // The nearest such time of day, which may lie before the failure.
    let offset = ((time.at ?? failure.span.at) - failure.span.at + .day / 2).remainder(of: .day) - .day / 2
    guard offset < failure.span.duration, offset >= .zero - PlayedPeriod.hour, begins + offset >= .zero else {
      throw error("the action must begin during the failure, or up to 1 h before it", "set at= of --outage too")
    }
    let clock = calendar.timeOfDay(at: begins + offset)
    let (first, length) = (scenario.actions.count, time.length ?? failure.span.duration - offset)
    func edits(on day: NumberOrName?) -> [ScenarioOverride] {
      var edits = ScenarioEdits()
      for (number, item) in zip(first..., items) {
        edits.set("actions.\(number)", item)
        edits.set("actions.\(number).at", clock.nanoseconds, .clockTime)
        edits.set("actions.\(number).duration", length.nanoseconds, .duration)
        if case .name(let name)? = day { edits.set("actions.\(number).day", .text(name)) }
        if case .number(let day)? = day { edits.set("actions.\(number).day", .integer(Int64(day))) }
      }
      return edits.overrides(from: origin)
    }
    let alike = try file.with(edits(on: failure.span.day))
    let starts = [alike.scenario.statedFailures.last?.kind.span, alike.scenario.actions.last?.span].map {
      $0.map(alike.scenario.moment(of:))
    }
    file =
      try starts == [begins, begins + offset]
      ? alike : file.with(edits(on: calendar.day(of: clock, at: begins + offset)))
    let words = scenario.actions[first...].map(\.words).joined(separator: " and ")
    let start = Quantity.text(baseUnits: clock.nanoseconds, .clockTime)
    let statedLength = time.length.map { " for \(DisplayNumber.duration($0.seconds))" } ?? ""
    remedies.append(
      Remedy(options: origin, words: "\(words) at \(start)\(statedLength)", numbers: first..<scenario.actions.count))
  }
}
