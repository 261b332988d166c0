import Reporting
import TextFormats

/// What a command has written, read as a user's script would read them.
struct CommandResults {
  /// A command that failed, or a file that lacks a value.
  struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  struct Row: Equatable {
    fileprivate let cells: [String: String]

    subscript(column: String) -> String { cells[column] ?? "" }
    /// 0 for an empty cell.
    func number(_ column: String) -> Double { Double(self[column]) ?? 0 }
  }

  let folder: String
  /// What the command has printed, with single spaces between its words.
  let output: String

  func rows(_ table: String) throws -> [Row] {
    let reader = try TableReader(
      TextInput(path: "\(folder)/\(table).csv"), columns: ["configuration", "link", "month"])
    var rows: [Row] = []
    while let row = try reader.next() {
      rows.append(Row(cells: Dictionary(zip(reader.header.names, row.texts)) { first, _ in first }))
    }
    return rows
  }

  /// A metric of summary.csv; `nil` if the run does not have it.
  func metric(_ name: String, of entity: String = "all") throws -> Double? {
    try rows("summary").first { $0["metric"] == name && $0["entity"] == entity }.flatMap { Double($0["value"]) }
  }

  /// The values of a metric in timeseries.csv.
  func series(_ name: String, of entity: String) throws -> [Double] {
    var values: [Double] = []
    try ResultFolder.readMetrics("\(folder)/timeseries.csv", isSeries: true) { row in
      if row.key.metric == name, row.key.entity == entity { values.append(row.value) }
    }
    return values
  }

  func value(_ name: String, of entity: String = "all") throws -> Double {
    guard let value = try metric(name, of: entity) else {
      throw Failure(description: "summary.csv has no \(name) of \(entity)")
    }
    return value
  }

  var cost: Double { get throws { try value("cost_per_month") } }

  /// The monthly bill in three parts.
  var bill: (hardware: Double, delivery: Double, upstream: Double) {
    get throws {
      let lines = try rows("bill")
      func sum(_ parts: String...) -> Double {
        lines.reduce(0) { $0 + (parts.contains($1["part"]) ? $1.number("cost_per_month") : 0) }
      }
      let reserved = lines.reduce(0) {
        $0 + ($1["price_key"].hasSuffix(".capacity_per_gbps") ? $1.number("cost_per_month") : 0)
      }
      let (hardware, upstream) = (
        sum("storage", "servers", "ports", "fixed") + reserved, sum("backbone", "origin_transit")
      )
      return (hardware, try cost - hardware - upstream, upstream)
    }
  }

  /// The millions of requests in the bill, and the GB that it charges for delivery at a flat price.
  var billedRequests: Double { get throws { try quantity { $0.hasSuffix(".per_million_requests") } } }
  var billedGigabytes: Double {
    get throws {
      try quantity {
        $0.hasSuffix(".egress_per_gb")
          || $0.contains(".providers.") && $0.contains(".per_gb") && !$0.hasSuffix("per_gbps")
      }
    }
  }

  private func quantity(ofPrices isMeant: (String) -> Bool) throws -> Double {
    try rows("bill").reduce(0) { $0 + (isMeant($1["price_key"]) ? $1.number("quantity") : 0) }
  }

  /// The codes in run.json.
  var warnings: [String] {
    get throws { RunWarning.list(try RunManifest.read(in: folder)?.root.value["warnings"])?.map(\.code) ?? [] }
  }

  /// The rows of headroom.csv for the links to viewers.
  var edgeLinks: [Row] { get throws { try rows("headroom").filter { $0["kind"] == "edge" } } }
  var sumOfWorstPeaks: Double { get throws { try edgeLinks.reduce(0) { $0 + $1.number("worst_peak_gbps") } } }
  /// The monthly price of all that `headroom` advises.
  var priceOfAdditions: Double {
    get throws { try rows("headroom").reduce(0) { $0 + $1.number("add_total_cost_per_month") } }
  }

  /// The values of the `--set` options in additions.txt.
  var additions: [String] {
    get throws {
      String(decoding: try TextInput(path: "\(folder)/additions.txt").sample().text, as: UTF8.self)
        .split(whereSeparator: \.isWhitespace).filter { $0 != "--set" }.map(String.init)
    }
  }

  /// The recommended configuration; `nil` if there is none.
  var winner: String? { get throws { try rows("recommendation").map { $0["configuration"] }.first { !$0.isEmpty } } }
}
