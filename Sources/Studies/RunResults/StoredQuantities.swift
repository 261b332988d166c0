package import Findings
import Reporting
package import TextFormats

/// The billed traffic of one run, as a results folder or a checkpoint stores it.
package struct StoredQuantities: Sendable {
  package let values: TrafficQuantities

  package init(_ values: TrafficQuantities) { self.values = values }

  /// Numbers are text, which also holds those that are not finite.
  package var json: JSONValue {
    .object(
      values.keys.sorted().map { .init($0, .text(values[$0, default: []].map(\.description).joined(separator: " "))) }
    )
  }

  package init?(json: JSONValue?) {
    guard case .object(let members)? = json else { return nil }
    let pairs = members.map { ($0.key, $0.value.plainText.split(separator: " ").compactMap { Double($0) }) }
    values = Dictionary(pairs) { first, _ in first }
  }
}
