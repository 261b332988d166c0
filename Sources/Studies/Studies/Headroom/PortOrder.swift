import Reporting
import TextFormats

/// Ports of one size that add some capacity to a link; the members of a link aggregation group have the same speed.
package struct PortOrder: Equatable {
  package static let defaultSizes = [1.0, 10, 100, 400]
  /// Beyond this many ports the next size is taken, if there is one.
  private static let mostPorts = 4.0

  let count: Double
  let sizeGbps: Double

  var gbps: Double { count * sizeGbps }
  var text: String { count > 0 ? "\(DisplayNumber.significant(count)) x \(DisplayNumber.significant(sizeGbps))" : "" }

  /// The order with the least capacity that is enough, and among those the one with the fewest ports.
  init(atLeast needed: Double, sizes: [Double]) {
    let orders = sizes.map { (count: (needed / $0 * (1 - 1e-12)).rounded(.up), size: $0) }
    let best = orders.filter { $0.count <= Self.mostPorts || $0.size == sizes.max() }
      .min { ($0.count * $0.size, $0.count) < ($1.count * $1.size, $1.count) }
    count = best?.count ?? 0
    sizeGbps = best?.size ?? 0
  }
}
