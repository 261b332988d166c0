// The table of closed forms in Tests/Reference/net/queueing.csv.

import ReferenceData
import SimEngine
import TextFormats

struct QueueingTable {
  struct Row {
    var label: String
    var model: QueueingModel
    var arrivalRate: Double
    var serviceRate: Double
    var servers: Int
    var capacity: Int?
    var scv: Double?
    var load: Double
    /// Exact values by column name; empty columns are absent.
    var exact: [String: Double]

    /// The study of this row with its default number of customers over `divisor`.
    func study(divisor: Int) throws -> QueueingStudy {
      let whole = try study(customers: nil)
      return try study(customers: max(20_000, whole.customers / divisor))
    }

    private func study(customers: Int?) throws(QueueingError) -> QueueingStudy {
      try QueueingStudy(
        model: model, arrivalRate: arrivalRate, serviceRate: serviceRate, servers: model.takesServers ? servers : nil,
        capacity: capacity, serviceSCV: model.takesServiceVariability ? scv : nil, customers: customers)
    }

    /// What was simulated beside what is exact.
    ///
    /// Values below one event in a replication cannot be seen.
    func comparisons(_ result: QueueingResult) -> [(String, Estimate, Double)] {
      let all: [(String, Estimate?)] = [
        ("L", result.inSystem), ("Lq", result.waiting), ("W", result.sojourn), ("Wq", result.wait),
        ("Pwait", result.delayProbability), ("Ploss", result.lossProbability),
      ]
      return all.compactMap { name, estimate in
        guard let estimate, let value = exact[name], value > 1e-3 else { return nil }
        return (name, estimate, value)
      }
    }

    /// The distance from the exact value in standard errors of the estimate.
    func deviation(_ estimate: Estimate, _ exact: Double) -> Double {
      guard let halfWidth = estimate.halfWidth, halfWidth > 0 else { return estimate.mean == exact ? 0 : .infinity }
      let t = Quantiles.studentT(0.975, degreesOfFreedom: Double(estimate.count - 1))
      return (estimate.mean - exact).magnitude / (halfWidth / t)
    }
  }

  static func read() throws -> [Row] {
    // Columns in the order of the file, for the label.
    let reader = try TableReader(TextInput(path: Reference.path("net/queueing.csv")), columns: [])
    let header = reader.header.names
    var rows: [Row] = []
    while let line = try reader.next() {
      if let row = row(Array(zip(header, line.texts))) { rows.append(row) }
    }
    return rows
  }

  private static func row(_ cells: [(name: String, text: String)]) -> Row? {
    func text(_ name: String) -> String? { cells.first { $0.name == name }?.text }
    func number(_ name: String) -> Double? { text(name).flatMap(Double.init) }
    guard let name = text("model"), let model = QueueingModel(rawValue: name), let arrivalRate = number("lam"),
      let serviceRate = number("mu"), let servers = number("c"), let load = number("rho")
    else { return nil }
    var exact: [String: Double] = [:]
    for column in ["L", "Lq", "W", "Wq", "Pwait", "Ploss"] { exact[column] = number(column) }
    // Where any service distribution has the same answer, an awkward one is the better test.
    return Row(
      label: cells.prefix(6).map(\.text).joined(separator: ","), model: model, arrivalRate: arrivalRate,
      serviceRate: serviceRate, servers: Int(servers), capacity: number("K").map { Int($0) },
      scv: text("cs2") == "any" ? 4 : number("cs2"), load: load, exact: exact)
  }
}
