import ClusterModel
import ClusterStudies
import CommandSupport
import Reporting
import TextFormats

/// Prints a plan of `cluster plan reshard` or `rebalance`, and what would stop redis-cli from carrying it out.
struct SlotPlanOutput {
  let plan: SlotPlan
  let state: ClusterState

  func show(_ invocation: Invocation, ifEmpty emptyVerdict: String) throws {
    if TerminalSummary.isWanted(invocation) {
      TerminalSummary.show(screen(ifEmpty: emptyVerdict))
    } else {
      try OutputFormat.show(table(isAligned: invocation.text("format") == TableFormat.table.rawValue), invocation)
    }
    for warning in warnings { complain("warning: \(warning)") }
  }

  /// CSV and JSON have whole IDs, which Redis commands need.
  private func table(isAligned: Bool) -> Table {
    let names = state.layout.owners.map { isAligned ? state.shortName($0.name) : $0.name }
    var table = Table(["slot_first", "slot_last", "source", "destination"], text: ["source", "destination"])
    for range in plan.ranges {
      table.append([
        .integer(Int64(range.slots.lowerBound)), .integer(Int64(range.slots.upperBound)),
        .text(names[range.source]), .text(names[range.destination]),
      ])
    }
    return table
  }

  private func screen(ifEmpty emptyVerdict: String) -> Screen {
    var screen = Screen()
    guard !plan.moves.isEmpty else {
      screen.paragraph(emptyVerdict)
      return screen
    }
    let count = DisplayNumber.grouped(Double(plan.moves.count)).replacing("\u{202F}", with: ",")
    let slots = "\(count) slot\(plan.moves.count == 1 ? "" : "s")"
    let sources = TerminalSummary.count(Set(plan.moves.map(\.source)).count, "master")
    let destinations = TerminalSummary.count(Set(plan.moves.map(\.destination)).count, "master")
    let action = warnings.isEmpty ? "Move" : "Repair the cluster first. This plan would move"
    screen.paragraph("\(action) \(slots) from \(sources) to \(destinations)")
    screen.gap()
    let labels = ["source", "address", "destination", "address"]
    var table = MarkedTable([Table.Column("first"), Table.Column("last")] + labels.map { Table.Column($0, .text) })
    table.optionalColumns = [3, 5]
    let nodes = state.layout.owners.map { [state.shortName($0.name), state.addresses[$0.name] ?? ""] }
    for range in plan.ranges {
      let ends = ["\(range.slots.lowerBound)", "\(range.slots.upperBound)"]
      table.append((ends + nodes[range.source] + nodes[range.destination]).map { MarkedTable.Cell($0) })
    }
    screen.table(table)
    return screen
  }

  private var warnings: [String] {
    var warnings: [String] = []
    let failed = state.failedMasters.map { "\(state.shortName($0)) (\(state.addresses[$0] ?? ""))" }
    if !failed.isEmpty {
      warnings.append(
        "redis-cli refuses to move slots while a master has failed or is unreachable: \(Self.list(failed)). "
          + "Restart it or promote its replica, and plan again")
    }
    let open = state.openSlots.ranges.joined().map { "\($0)" }
    if !open.isEmpty {
      warnings.append(
        "redis-cli refuses to move slots while some are open (migrating or importing): \(Self.list(open)). "
          + "Run redis-cli --cluster fix, and plan again")
    }
    return warnings
  }

  private static func list(_ items: [String]) -> String {
    items.prefix(4).joined(separator: ", ") + (items.count > 4 ? " and \(items.count - 4) more" : "")
  }
}
