import PlatformCore
import Scenarios
import SimEngine

extension PlatformResults {
  package static let effectTableName = TableSchema.effects.name

  /// The windows that a failure is compared with, unless it lasts longer.
  static let referenceWindows = 15
  /// Viewers who have to wait leave within this time.
  private static let patience = SimDuration.seconds(60)
  /// A recovery lasts so long, and three mean delays of the viewers who come back.
  private static let recovery = SimDuration.seconds(300)
  /// An audience is rising if its last window has so much more traffic than the mean of the windows before a failure.
  private static let rising = 1.2

  /// effects.csv: what each failure changed, and whether that exceeds the noise.
  func effectTable(_ incidents: [Incident], measured: [[[ComponentTable.Field]]], harms: [IncidentHarm])
    -> ComponentTable
  {
    let rows = incidents.enumerated().flatMap { index, incident -> [[ComponentTable.Field]] in
      (measured[index] + peopleRows(of: incident, harms[index])).map {
        $0 + [.number(scenario.platformFactor(of: incident.kind))]
      }
    }
    return ComponentTable(.effects, rows: rows + ingestEffects.map { $0 + [.number(1)] })
  }

  /// The rows of an incident that do not depend on the verdict on its harm.
  func measuredEffects(of incident: Incident, among incidents: [Incident]) -> [[ComponentTable.Field]] {
    effectRows(of: incident, among: incidents) + unservedRows(of: incident, among: incidents)
  }

  /// The viewers that a played one at some sites stands for; the mean over the viewers gives the variance of a weighted sum.
  func weight(ofSites members: [Int]) -> Double {
    playedSites.meanSampleRate(of: members, shares: topology.shares)
  }

  /// Some sites in some windows, and the vendors with them or in their place.
  func sampled(_ windows: [ObservedWindow], _ members: [Int], withProviders: Bool, withSites: Bool = true)
    -> [FailureMeasure.Window]
  {
    let weight = weight(ofSites: members)
    return windows.map { window in
      let ofSites = window.sum(ofSites: withSites ? members : [])
      let providers = withProviders ? window.providers : []
      return FailureMeasure.Window(
        totals: providers.reduce(ofSites.totals, +), origin: window.origin, seconds: window.seconds,
        linkUse: max(withProviders ? providerUse(in: window) : 0, ofSites.highestLinkUse ?? 0), weight: weight,
        positions: scenario.cluster == nil ? PositionCounts() : positions(in: window))
    }
  }

  private func effectRows(of incident: Incident, among all: [Incident]) -> [[ComponentTable.Field]] {
    let reference = referenceWindows(of: incident, among: all)
    let end = incident.span.upperBound
    let following = windows.filter { $0.seconds > 0 && $0.from >= end && $0.from < end + Self.patience }
    let hasReturns = scenario.viewers.patience.returnShare > 0 && !isCachesOnly
    let includesVendors = incident.kind?.target == .vendor || incident.affected.count == sites.count
    func rows(
      _ group: String, _ members: [Int], _ phase: String, _ phaseWindows: [ObservedWindow], _ measures: [FailureMeasure]
    ) -> [[ComponentTable.Field]] {
      guard !members.isEmpty, !phaseWindows.isEmpty else { return [] }
      // Vendors may have had no viewers before, so their reference includes the sites that the viewers come from.
      let isVendors = group == "third-party"
      let withProviders = isVendors || includesVendors && group == "affected"
      let phases = [reference, phaseWindows, following]
      let own = phases.enumerated().map {
        sampled($1, members, withProviders: withProviders, withSites: !isVendors || $0 == 0)
      }
      let others = phases.map { sampled($0, incident.others, withProviders: false) }
      let watching = viewers(at: isVendors ? [] : members, withProviders: withProviders, before: incident)
      let arrivals = own[1].reduce(0) { $0 + Double(max(0, $1.totals.arrivals - $1.totals.furtherAttempts)) }
      let windowS: Double = phaseWindows.reduce(0) { max($0, $1.seconds) }
      return measures.filter { !isCachesOnly || !$0.concernsViewers }.compactMap { measure in
        func windows(_ parts: [[FailureMeasure.Window]]) -> FailureEffect.Windows {
          var before = parts[0]
          // The traffic that a site loses is that of its last window, and the rise up to it is no noise.
          if measure.name == FailureMeasure.traffic.name, !withProviders, let last = before.last,
            last.viewers * Double(before.count) > Self.rising * before.reduce(0, { $0 + $1.viewers })
          {
            before = [last]
          }
          if measure.isOne(of: FailureMeasure.ofRecovery) {
            let peak = parts[1].max { measure.sample($0).ratio < measure.sample($1).ratio }
            return .init(before: before, during: peak.map { [$0] } ?? [])
          }
          return .init(before: before, during: parts[1] + (measure.isCount ? parts[2] : []))
        }
        let hasControl =
          !incident.others.isEmpty && !measure.name.hasPrefix("origin_")
          && !measure.isOne(of: FailureMeasure.ofRecovery)
        return FailureEffect(measure, of: windows(own), control: hasControl ? windows(others) : nil).map { effect in
          incident.fields + [group, phase, measure.name, measure.unit].map { .text($0) }
            + [effect.expected, effect.observed, effect.noise].map { .number($0) }
            + [.integer(effect.isSignificant ? 1 : 0)]
            + [.number(measure.concernsViewers ? (measure.concernsStart ? arrivals : watching).rounded() : nil)]
            + [ComponentTable.Field.number(windowS), ComponentTable.Field.number(effect.samplingHalfWidth)]
        }
      }
    }
    let coldReturn = incident.kind?.cutsOffSites == true && incident.kind?.stopsServers == true ? incident.after : []
    let overlaps = all.contains { $0.kind != nil && $0.span.overlaps(incident.span) }
    let measures = incident.kind.map(FailureMeasure.of) ?? FailureMeasure.ofCluster(duringOtherFailure: overlaps)
    let movesToVendors = !includesVendors && incident.during.contains { $0.providers.contains { $0.steeredHere > 0 } }
    let recovered = end + Self.recovery + scenario.viewers.patience.returnDelay * 3
    let recovery = windows.filter { hasReturns && $0.seconds > 0 && $0.to > end && $0.from < recovered }
    let peaks = rows("affected", incident.affected, "after", recovery, FailureMeasure.ofRecovery)
    return rows("affected", incident.affected, "during", incident.during, measures)
      + rows("receiving", incident.receiving, "during", incident.during, FailureMeasure.ofReceivers)
      + rows("third-party", incident.affected, "during", movesToVendors ? incident.during : [], FailureMeasure.losses)
      + rows("affected", incident.affected, "after", coldReturn, [.byteHits]) + peaks
  }

  /// The people of the whole incident, of whom none would have given up without it.
  private func peopleRows(of incident: Incident, _ harm: IncidentHarm) -> [[ComponentTable.Field]] {
    guard !isCachesOnly else { return [] }
    return [(FailureMeasure.finalLosses, harm.people.lost), (.firstLosses, harm.people.gaveUp)].map { measure, count in
      let names: [ComponentTable.Field] = ["all", "whole", measure.name, measure.unit].map { .text($0) }
      let numbers: [ComponentTable.Field] = [
        .number(0), .number(count), .number(0), .integer(count > 0 ? 1 : 0), .number(nil), .number(nil),
        .number(harm.samplingHalfWidth(of: count)),
      ]
      return incident.fields + names + numbers
    }
  }

  /// The demand that went unserved during a failure: its share of that of all simulated viewers, and its rate.
  ///
  /// Outages that follow each other within a period of the accounts share its unserved bytes by their lengths.
  private func unservedRows(of incident: Incident, among all: [Incident]) -> [[ComponentTable.Field]] {
    func seconds(of incident: Incident, in period: Range<SimTime>) -> Double {
      let part = (incident.span.lowerBound..<incident.span.upperBound).clamped(to: period)
      return (part.upperBound - part.lowerBound).seconds
    }
    func cutsOff(_ incident: Incident, _ place: Int) -> Bool {
      guard let kind = incident.kind else { return false }
      if kind.target == .origin { return kind.failsFetches && kind.loss.remaining == 0 }
      return kind.cutsOffViewers
        && (incident.affected.contains(place) || kind.target == .vendor && !sites.contains(place))
    }
    let cutOff = topology.places.filter { cutsOff(incident, $0) }
    var (unserved, demand, total) = (0.0, 0.0, 0.0)
    for (period, row) in zip(wholeRun.periods, wholeRun.rows) {
      let (own, length) = (seconds(of: incident, in: period), (period.upperBound - period.lowerBound).seconds)
      guard own > 0 else { continue }
      total += own
      demand += topology.places.reduce(0.0) { $0 + row[$1].demand } * own / length
      for place in cutOff where row[place].unserved > 0 {
        let down: Double = all.reduce(0) { $0 + (cutsOff($1, place) ? seconds(of: $1, in: period) : 0) }
        unserved += row[place].unserved * own / min(length, down)
      }
    }
    let values: [(FailureMeasure, Double)] = [
      (.unservedShare, min(1, unserved / max(1, demand))), (.unservedTraffic, total > 0 ? unserved * 8e-9 / total : 0),
    ]
    return values.map { measure, value in
      let names: [ComponentTable.Field] = ["affected", "during", measure.name, measure.unit].map { .text($0) }
      let numbers: [ComponentTable.Field] = [
        .number(0), .number(value), .number(0), .integer(value > 0 ? 1 : 0), .number(nil), .number(nil), .number(nil),
      ]
      return incident.fields + names + numbers
    }
  }

  /// The viewers at some sites when a failure began; where providers fail, the viewers of these.
  private func viewers(at members: [Int], withProviders: Bool, before incident: Incident) -> Double {
    let window = incident.before.last ?? incident.during[0]
    var places = members.map { window.sites[$0] } + (withProviders ? window.providers : [])
    if let kind = incident.kind, kind.target == .vendor, members == incident.affected {
      places = zip(scenario.providerPoints, window.providers)
        .filter { !$0.0.isOrigin && scenario.hits(kind, number: $0.0.number) }.map(\.1)
    }
    return places.reduce(0) { $0 + $1.sessionNs } / 1e9 / window.seconds
  }

  /// The last windows before a failure, or those after it where nobody has watched before.
  ///
  /// The warm-up and other failures are left out if three windows remain.
  func referenceWindows(of incident: Incident, among all: [Incident]) -> [ObservedWindow] {
    let known = windows.filter { $0.seconds > 0 && $0.everyone.carriedBytes > 0 }
    let count = max(Self.referenceWindows, incident.during.count)
    let before = known.filter { $0.to <= incident.span.lowerBound }
    guard !before.isEmpty else { return Array(known.filter { $0.from >= incident.span.upperBound }.prefix(count)) }
    // A node may stay down for hours after its failover, which is no reason to compare the CDN with an earlier time.
    let disturbances = all.filter { $0.kind != nil || incident.kind == nil }
    let calm = before.filter { window in
      !disturbances.contains { window.to > $0.span.lowerBound && window.from < $0.span.upperBound }
    }
    let candidates = [calm.filter { $0.from >= .zero + scenario.warmup }, Array(calm.dropFirst()), calm]
    return (candidates.first { $0.count >= 3 } ?? (calm.isEmpty ? before : calm)).suffix(count)
  }
}
