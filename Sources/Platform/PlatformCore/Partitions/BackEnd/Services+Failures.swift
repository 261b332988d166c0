import BackendModel
import Scenarios
package import SimEngine
import TextFormats

// What breaks in the services during the run. With some capacity left a part goes on more slowly, and with none it dies.

/// Something that happened to the services: a line of service_events.csv.
package struct ServiceIncident: Sendable {
  package var at: SimTime
  package var component: String
  package var what: String
}

extension ServicesState {
  mutating func begin(_ fault: Fault, at now: SimTime) {
    let remaining = fault.course.remaining
    incidents.append(ServiceIncident(at: now, component: fault.name, what: remaining > 0 ? "becomes slow" : "fails"))
    if remaining > 0 { slowDown(fault, to: 1 / remaining, at: now) } else { kill(fault) }
  }

  mutating func end(_ fault: Fault, at now: SimTime) {
    let isSlow = fault.course.remaining > 0
    incidents.append(ServiceIncident(at: now, component: fault.name, what: isSlow ? "recovers" : "returns"))
    if isSlow { slowDown(fault, to: 1, at: now) } else { revive(fault, at: now) }
  }

  private mutating func kill(_ fault: Fault) {
    switch fault.target {
    case .gateway:
      gateway.outages += 1
      gateway.crash(&timers, &doorReplies)
    case .relationalPrimary: relational.failPrimary(&timers, &answers)
    case .storeNode: for node in fault.numbers(of: history.settings.nodes) { history.failNode(node, &timers, &answers) }
    case .searchShard:
      for shard in fault.numbers(of: search.settings.shards) {
        for replica in 0..<search.settings.replicas {
          search.failReplica(shard: shard, replica: replica, &timers, &answers)
        }
      }
    default: preconditionFailure("\(fault.name) is no service")
    }
  }

  private mutating func revive(_ fault: Fault, at now: SimTime) {
    switch fault.target {
    case .gateway: gateway.outages -= 1
    case .relationalPrimary: relational.returnNode(at: now)
    case .storeNode: for node in fault.numbers(of: history.settings.nodes) { history.returnNode(node, &timers) }
    case .searchShard:
      for shard in fault.numbers(of: search.settings.shards) {
        for replica in 0..<search.settings.replicas { search.returnReplica(shard: shard, replica: replica) }
      }
    default: preconditionFailure("\(fault.name) is no service")
    }
  }

  /// The part takes `factor` times as long for everything.
  private mutating func slowDown(_ fault: Fault, to factor: Double, at now: SimTime) {
    let ramp = fault.course.ramp
    switch fault.target {
    case .gateway: gateway.slowDown(to: factor, at: now, ramp: ramp)
    case .relationalPrimary: relational.slowDown(to: factor, at: now, ramp: ramp)
    case .storeNode:
      for node in fault.numbers(of: history.settings.nodes) {
        history.slowDown(node: node, to: factor, at: now, ramp: ramp)
      }
    case .searchShard:
      for shard in fault.numbers(of: search.settings.shards) {
        search.slowDown(shard: shard, to: factor, at: now, ramp: ramp)
      }
    default: preconditionFailure("\(fault.name) is no service")
    }
  }
}

extension Fault {
  /// The numbers of those that fail, of `count`; a slice with fewer nodes has the failure of node n at node n modulo
  /// their number.
  fileprivate func numbers(of count: Int) -> [Int] {
    guard !which.isEmpty else { return Array(0..<count) }
    var numbers: [Int] = []
    for case NumberOrName.number(let number) in which where !numbers.contains(number % count) {
      numbers.append(number % count)
    }
    return numbers
  }
}
