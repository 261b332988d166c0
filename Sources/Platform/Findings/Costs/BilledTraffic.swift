import CDNModel
import PlatformCore
import Scenarios
import SimEngine
import Synchronization

/// All that the bill reads of a run: a few quantities by name, none of which depends on a price.
package typealias TrafficQuantities = [String: [Double]]

/// The quantities that prices apply to, from a run or as they were stored.
///
/// Each is computed when it is first read, and then kept. A contract with other terms, such as another percentile, reads
/// a quantity of another name.
struct BilledTraffic {
  final class Known: Sendable {
    fileprivate let state: Mutex<(quantities: TrafficQuantities, isSufficient: Bool)>

    init(_ quantities: TrafficQuantities = [:]) { state = Mutex((quantities, true)) }

    var quantities: TrafficQuantities { state.withLock { $0.quantities } }
    /// `false` once a quantity was read that is not stored; it has counted as 0.
    var isSufficient: Bool { state.withLock { $0.isSufficient } }
  }

  let known: Known
  let topology: Topology
  /// `nil` for stored quantities.
  let run: PlatformResults?
  /// Whether the month also has the traffic that overloaded links hold back.
  var hasAmpleLinks = false

  private var monthName: String { hasAmpleLinks ? "ample month" : "month" }
  private func month(of run: PlatformResults) -> MonthAccounts { hasAmpleLinks ? run.month.onAmpleLinks : run.month }

  private func values(_ name: String, count: Int, _ compute: (PlatformResults) -> [Double]) -> [Double] {
    if let values = known.quantities[name], values.count == count { return values }
    let values = run.map(compute)
    known.state.withLock { state in
      state.quantities[name] = values
      if values == nil { state.isSufficient = false }
    }
    return values ?? Array(repeating: 0, count: count)
  }

  private func value(_ name: String, _ compute: (PlatformResults) -> Double) -> Double {
    values(name, count: 1) { [compute($0)] }[0]
  }

  // MARK: - The measured period

  var seconds: Double { value("seconds") { $0.observed.seconds } }
  var earlierFillBytes: Double { value("earlier fills") { Double($0.earlierFillBytes.reduce(0, +)) } }

  /// By link, for the places and the caches.
  func measuredBytes(_ flow: TrafficAccounts.Flow) -> [Double] {
    values("measured \(flow)", count: topology.origin) { run in
      let earlierFills = run.earlierFillBytes
      return (0..<topology.origin).map { link in
        let place = topology.places.contains(link) ? run.counters(of: link) : nil
        let cache = place?.cache ?? run.middleCounters(of: link).cache
        let fills = (place?.fills.bytes ?? 0) + (topology.sites.contains(link) ? earlierFills[link] : 0)
        let bytes: Int64 =
          switch flow {
          case .sent: place?.carriedBytes ?? 0
          case .fetched: cache[.fetchedBytes]
          case .filled: fills
          case .upstream: cache[.fetchedBytes] + fills
          case .written: cache[.writtenBytes] + fills
          case .live, .wanted, .demand, .unserved, .transit: preconditionFailure("no cost is divided by this flow")
          }
        return Double(bytes)
      }
    }
  }

  var volume: DeliveryVolume {
    var volume = DeliveryVolume()
    let counts: [WritableKeyPath<DeliveryVolume, Int64>] = [
      \.mediaBytes, \.originBytes, \.midgressBytes, \.diskWriteBytes,
    ]
    let bytes = values("volume", count: counts.count) { run in counts.map { Double(run.periodVolume[keyPath: $0]) } }
    for (count, bytes) in zip(counts, bytes) { volume[keyPath: count] = Int64(bytes) }
    volume.deliveredHours = value("hours") { $0.periodVolume.deliveredHours }
    return volume
  }

  /// For each subsample, the factors on the traffic to viewers, into the edge and from the origin.
  var subsampleFactors: (played: [Double], fetched: [Double], fromOrigin: [Double]) {
    let count = SegmentSample.groups
    let all = values("subsamples", count: 3 * count) { run in
      let factors = run.subsampleFactors(viewers: run.viewerSubsamples(of: run.played))
      return factors.played + factors.fetched + factors.fromOrigin
    }
    return (Array(all[..<count]), Array(all[count..<2 * count]), Array(all[(2 * count)...]))
  }

  // MARK: - The month of the simulated part

  var basis: MonthBasis {
    MonthBasis(
      isExtrapolated: value("extrapolated") { $0.month.ordinary.basis == .dailyCurve ? 1 : 0 } > 0,
      simulatedDays: value("days") { Double($0.month.ordinary.simulatedDays) },
      usesOtherDays: value("other days") { [.history, .separateDay].contains($0.month.ordinary.basis) ? 1 : 0 } > 0,
      repeatsEvents: value("repeats events") { $0.month.ordinary.repeatsEvents ? 1 : 0 } > 0,
      playedProviderPeak: value("played peak") { run in
        run.month.played.periods.isEmpty ? .nan : run.month.played.peak(.sent, of: Array(topology.providers))
      })
  }

  var isHeldBack: Bool { value("held back") { $0.month.isHeldBack ? 1 : 0 } > 0 }

  func gigabytes(_ flow: TrafficAccounts.Flow, of links: [Int]) -> Double {
    let all = values("\(monthName) \(flow)", count: topology.origin) { run in
      let month = month(of: run)
      return (0..<topology.origin).map { month.traffic(flow, of: [$0]).gigabytes }
    }
    return links.reduce(0) { $0 + all[$1] }
  }

  /// What a contract meters on some links, and their requests in the month and in the measured period.
  func metered(by contract: ContractSettings, _ flow: TrafficAccounts.Flow, of links: [Int], isPerCircuit: Bool) -> (
    use: ContractBill.Use, requests: (month: Double, measured: Double)
  ) {
    let days = contract.days
    let name = "contract \(monthName) \(flow) \(links) \(isPerCircuit) \(days) \(contract.percentile)"
    let all = values(name, count: 4) { run in
      let month = month(of: run)
      let circuits = (isPerCircuit ? links.map { [$0] } : [links]).map { month.traffic(flow, of: $0, days: days) }
      let use = ContractBill.Use(circuits, percentile: contract.percentile)
      return [
        use.gigabytes, use.mbps, month.requests(flow, of: links, days: days),
        run.accounts.requests(flow, of: links).reduce(0, +),
      ]
    }
    return (ContractBill.Use(gigabytes: all[0], mbps: all[1]), (all[2], all[3]))
  }

  /// The loads of the links that `PlatformResults.peakLoads` lists.
  func peakLoads(ownsSites: Bool) -> [PeakLoad] {
    let links = topology.links.filter { $0.hasLoad(ownsSites: ownsSites) }
    let count = links.map(PeakLoad.storedCount).reduce(0, +)
    return PeakLoad.restored(values("loads", count: count) { $0.peakLoads.flatMap(\.storedValues) }, of: links)
  }
}
