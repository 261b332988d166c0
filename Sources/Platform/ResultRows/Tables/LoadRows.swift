// The loops over the periods of load.csv.

package import PlatformCore
package import SimEngine

extension TrafficAccounts {
  /// What some links together can carry in each period, in bit/s.
  package func capacities(of links: [Int]) -> [Double] {
    zip(periods, rows).map { period, row in links.reduce(0) { $0 + row[$1].possible } * 8 / period.seconds }
  }

  /// A rate in each period over the capacity of a link; NaN where it has none, or is unlimited.
  package func utilisations(of link: Int, at rates: [Double]) -> [Double] {
    let isLimited = topology.links[link].capacity.isFinite
    return rates.indices.map { index in
      let possible = rows[index][link].possible
      return isLimited && possible > 0 ? rates[index] / 8 * periods[index].seconds / possible : .nan
    }
  }
}

extension ComponentTable {
  /// Adds a row for each group of periods: its start and end, the key, and the mean of each column to six decimals.
  ///
  /// - Parameter columns: a value for each period, and what to divide it by; without values, the cells are empty.
  package mutating func addPeriods(
    _ periods: [Range<SimTime>], inGroupsOf step: Int, key: [Field], columns: [(values: [Double]?, unit: Double)]
  ) {
    for first in stride(from: 0, to: periods.count, by: step) {
      let span = first..<min(first + step, periods.count)
      var row: [Field] = [
        .number(periods[first].lowerBound.seconds), .number(periods[span.upperBound - 1].upperBound.seconds),
      ]
      row += key
      for (values, unit) in columns {
        let mean = values.map { step == 1 ? $0[first] : $0[span].reduce(0, +) / Double(span.count) } ?? .nan
        let value = mean / unit
        row.append(.number(value.isFinite ? (value * 1e6).rounded() / 1e6 : nil))
      }
      rows.append(row)
    }
  }
}
