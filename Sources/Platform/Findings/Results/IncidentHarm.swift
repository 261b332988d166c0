import PlatformCore
import SimEngine

/// Why people gave up in an incident; the values of the column `cause` of causes.csv.
package enum IncidentCause: String, CaseIterable, Sendable {
  /// A site or a vendor was down, and its viewers had another place to go to, or had none.
  case failover, stranded
  /// The origin or an encoder was down.
  case outage
  /// A part had a brownout.
  case errors, slow
  /// A link was full.
  case capacity
  case slowFirstByte = "slow_first_byte"
  case backEnd = "back_end"
  /// Slow starts and downloads without any of these.
  case other
}

/// The harm of one incident: who gave up and why, which links filled, and when it was over.
struct IncidentHarm {
  /// In the simulated slice.
  struct People {
    var gaveUp = 0.0
    var returned = 0.0
    var lost = 0.0

    static func + (left: People, right: People) -> People {
      People(gaveUp: left.gaveUp + right.gaveUp, returned: left.returned + right.returned, lost: left.lost + right.lost)
    }
  }

  /// A cause with its part, or a link.
  struct Entry {
    /// `nil` for a link that was not full.
    var cause: IncidentCause?
    var entity = ""
    var link: Int?
    var people = People()
    var fullS: Double?
    var peakUse: Double?
  }

  /// A link that has lost capacity comes first, and then the others by their time full.
  var entries: [Entry] = []
  /// `nil` if the run ends earlier.
  var recoveredAt: SimTime?
  /// The viewers that one played viewer stands for.
  var weight = 1.0

  var people: People { entries.reduce(People()) { $0 + $1.people } }

  /// Half the 95 % interval of a count; each played viewer adds its weight less one to the variance.
  func samplingHalfWidth(of count: Double) -> Double { 1.96 * (max(0, weight - 1) * count).squareRoot() }

  mutating func add(_ people: People, to cause: IncidentCause, entity: String = "", link: Int? = nil) {
    let known = entries.firstIndex { link == nil ? $0.cause == cause && $0.entity == entity : $0.link == link }
    guard let known else { return entries.append(Entry(cause: cause, entity: entity, link: link, people: people)) }
    entries[known].people = entries[known].people + people
  }

  /// Its rows of causes.csv.
  ///
  /// - Parameter factor: from the slice to the whole platform.
  func rows(failure: Int?, factor: Double, in topology: Topology) -> [[ComponentTable.Field]] {
    func row(_ cause: String, _ entry: Entry) -> [ComponentTable.Field] {
      let link = entry.link.map { topology.links[$0] }
      let names = [cause, link?.kind.rawValue ?? "", link?.name ?? entry.entity]
      let counts = [entry.people.gaveUp, entry.people.returned, entry.people.lost].map { ($0 * factor).rounded() }
      let numbers: [Double?] = counts + [entry.fullS, entry.peakUse, recoveredAt?.seconds]
      return [failure.map { .integer(Int64($0)) } ?? .text("")] + names.map { .text($0) } + numbers.map { .number($0) }
    }
    return [row("all", Entry(people: people))] + entries.map { row($0.cause?.rawValue ?? "none", $0) }
  }
}

extension IncidentHarm.People {
  /// So many of some people, who return and are lost in the same shares as all of them.
  init(_ count: Double, like all: PeopleTally) {
    let share = count / Double(max(1, all.gaveUp))
    self.init(gaveUp: count, returned: share * Double(all.returned), lost: min(count, share * Double(all.lost)))
  }
}

extension TableSchema {
  package static let healthChecks = TableSchema(
    "health_checks", "when the health checks of steering drained a site or a vendor",
    notes: "One that is only dropped while it is down has no row.",
    fields: [
      .text("entity", "The name of the site or the vendor."),
      .number("start_s", "When it was dropped, since the start of the run."),
      .number("end_s", "When it was listed again; that may be after the end of the run."),
    ])

  package static let causes = TableSchema(
    "causes", "who gave up in each incident and why, the links that filled, and the end of the recovery",
    notes: "People are those of the whole platform. The rows without a failure are of the whole measured period of a "
      + "run with simulated players, and leave out the cause other.",
    fields: [
      .integer("failure", "The number of the failure in incidents.csv; empty for the whole measured period."),
      .text(
        "cause",
        "failover, stranded, outage, errors, slow, capacity, slow_first_byte, back_end or other; all for their sum, and "
          + "none for a link that was not full."),
      .text("link", "The kind of link: edge, provider, shared, backhaul, regional, shield or origin."),
      .text("entity", "The name of that link, of the part that failed, or of the hop that is slow."),
      .number("people_gave_up", "The people who gave up, beyond those who usually do."),
      .number("people_returned", "Those of them whose video plays again at the end of the run."),
      .number("people_lost", "Those of them who do not try again."),
      .number("full_s", "The time for which the link was full, until the end of the recovery."),
      .number("utilisation_peak", "Its highest utilisation in that time."),
      .number("recovered_s", "The end of the recovery, since the start of the run; empty if the run ends earlier."),
    ])
}
