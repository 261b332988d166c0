import Findings
import Platform
package import SimEngine

/// One overload of a link or of the servers of a cache in a cache run, from when it fills until it has headroom again.
package struct Overload {
  package let part: MonthLoad.Part
  package let isOfServers: Bool
  package let span: Range<SimTime>
  /// The time within the span for which the link is full.
  package let seconds: Double
  package let peak: (use: Double, at: SimTime)

  /// Full periods that are at most this far apart belong to one overload.
  fileprivate static let longestPause = SimDuration.seconds(1_800)

  /// Whether it is of a resource of the summary.
  package func isOf(_ load: ResourceLoad) -> Bool {
    let isOfLink = MonthPeakMetrics.links.contains {
      $0.kind == part.kind && $0.use.name == MonthPeakMetrics.prefix + load.metric.name
    }
    return (isOfServers ? load.metric == Metrics.hardware.serverUse : isOfLink)
      && [part.name, "all"].contains(load.entity)
  }
}

extension MonthLoad {
  /// The overloads that another run does not have, or has less of; the highest first.
  package func overloads(beyond other: MonthLoad, ofServers: Bool = false) -> [Overload] {
    let column = ofServers ? Column.serverUtilisation : .utilisation
    return parts.flatMap { part -> [Overload] in
      let own = series(column, of: part)
      let full = own.rates.indices.filter { own.rates[$0] >= ResourceUse.full }
      guard !full.isEmpty else { return [] }
      let usual = other.series(column, of: part)
      func isNew(_ index: Int) -> Bool {
        let old = usual.periods.firstIndex { $0.contains(own.periods[index].lowerBound) }.map { usual.rates[$0] } ?? 0
        return own.rates[index] > ResourceLoad.leastOverload
          && !(own.rates[index] - old <= Tolerance.load.amount(at: old))
      }
      var groups: [[Int]] = []
      for index in full {
        let last = groups.last?.last.map { own.periods[$0].upperBound }
        if last.map({ own.periods[index].lowerBound - $0 > Overload.longestPause }) ?? true { groups.append([]) }
        groups[groups.count - 1].append(index)
      }
      return groups.filter { $0.contains(where: isNew) }.map { group in
        let highest = group.max { own.rates[$0] < own.rates[$1] } ?? group[0]
        return Overload(
          part: part, isOfServers: ofServers,
          span: own.periods[group[0]].lowerBound..<own.periods[group[group.count - 1]].upperBound,
          seconds: group.reduce(0) { $0 + own.periods[$1].seconds },
          peak: (own.rates[highest], own.periods[highest].lowerBound))
      }
    }.sorted { $0.peak.use > $1.peak.use }
  }
}
