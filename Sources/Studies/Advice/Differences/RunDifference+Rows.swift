import Findings
import Reporting
import Runs
import ScenarioFiles
import Scenarios
import TextFormats

// The rows of the table "today, with it".
extension RunDifference {
  struct Row {
    /// A full screen drops the least important rows.
    enum Importance: Comparable {
      case detail, normal, essential
    }

    let label: String
    /// NaN where a side has no such thing.
    let today: Double
    let changed: Double
    var importance = Importance.normal
    var note = ""
    let text: (Double) -> String

    /// Whether it differs by more than a share of its value, and by more than an absolute amount.
    func differs(by share: Double = 0.01, atLeast least: Double = 0) -> Bool {
      guard today.isFinite, changed.isFinite else { return changed > least }
      return abs(changed - today) > max(least, share * abs(today)) && text(today) != text(changed)
    }
  }

  /// - Parameter absent: the value of a side that does not have the metric.
  func row(
    _ label: String, _ metric: Metric, of entity: String = "all", _ importance: Row.Importance = .normal,
    absent: Double = .nan
  ) -> Row {
    let values = [today, changed].map { $0.mean(metric, entity: entity) ?? absent }
    let currency = today.currency
    let format = MetricText(metric.name, unit: metric.unit)
    var row = Row(label: label, today: values[0], changed: values[1], importance: importance) {
      metric.unit == "$" ? currency.text($0) : abs($0) * format.factor < 1e-4 ? "0" : format.text($0)
    }
    if format.unit != "%" { row.note = Self.relativeChange(values) }
    return row
  }

  private static func relativeChange(_ values: [Double]) -> String {
    let change = values[1] / values[0] - 1
    guard (0.000_5..<10).contains(abs(change)) else { return "" }
    return (change > 0 ? "+" : "") + DisplayNumber.percent(change, digits: change < -0.99 ? 3 : 2)
  }

  var bill: Row { row("Bill a month", Metrics.monthlyCost.total, .essential) }
  var hitRatio: Row { row("Byte hit ratio", Metrics.monthCaches.byteHitRatio) }
  var quality: Row { row("Video quality (estimate)", Metrics.playback.pictureQuality) }
  var throttled: Row { row("Held back by full links", Metrics.unserved.throttledShare, absent: 0) }

  var unserved: Row {
    let hours = [today, changed].map { ($0.mean(Metrics.unserved.share) ?? 0) * ($0.mean(Metrics.usage.hours) ?? 0) }
    return Row(label: "Viewing hours not served", today: hours[0], changed: hours[1], importance: .essential) {
      DisplayNumber.count($0.rounded(toDigits: 3))
    }
  }

  var vendors: [String] {
    [today, changed].flatMap { $0.parts(Metrics.providers.concurrencyPeak) }.map(\.entity).withoutRepeats
  }

  func peak(ofVendor name: String) -> Row {
    let label = name == HotTitleSettings.origin ? "Origin peak to viewers" : "Peak at \(name)"
    return row(label, Metrics.providers.peakTraffic, of: name, absent: 0)
  }

  /// The rows of two cache runs that change or are at a limit, and the bill.
  var monthRows: [Row] {
    let usage = Metrics.usage
    let rates = [today, changed].map { 8 * ($0.mean(usage.traffic) ?? 0) / (3_600 * ($0.mean(usage.hours) ?? 0)) }
    let demand = [
      row("Peak viewers", usage.peakViewers), row("Peak traffic", usage.peakTraffic, .detail),
      row("Traffic a month", usage.traffic),
      Row(label: "Mean bit rate", today: rates[0], changed: rates[1], note: Self.relativeChange(rates)) {
        DisplayNumber.amount($0, "bit/s")
      },
    ]
    let costs = vendors.map { row("Paid to \($0)", Metrics.providerBills.monthlyBill, of: $0, .detail, absent: 0) }
    let unused = row("Unused commitments", Metrics.providerBills.unusedCommitment, absent: 0)
    var rows = (demand + vendors.map(peak)).filter { $0.differs() }
    rows += [quality].filter { $0.differs(by: 0, atLeast: 0.5) }
    rows += [hitRatio].filter { $0.differs(by: 0, atLeast: 0.005) }
    rows += [row("Origin peak", Metrics.origin.peakTraffic, .detail)].filter { $0.differs(by: 0.1) }
    rows += limits + [unserved].filter { $0.differs(atLeast: 1) }
    return rows + (costs + [unused]).filter { $0.differs() } + [bill]
  }

  /// Of each kind of resource, the one that is busiest with the change, if it is above the target on either side.
  var limits: [Row] {
    let target = changed.mean(Metrics.capacity.target) ?? 1
    var rows: [Row] = []
    for metric in Metrics.all {
      for case .use(let words) in metric.shown {
        let label = String(changed.placed(words, metric).trimmingPrefix("the ")).capitalisedFirst
        var row = row(label, metric, of: changed.parts(metric).first?.entity ?? "all")
        guard row.changed.isFinite, row.changed > target || row.today > target else { continue }
        row.note = row.changed > 1.005 ? "OVERLOADED" : row.changed >= 0.995 ? "FULL" : ""
        row.importance = row.note.isEmpty ? .normal : .essential
        rows.append(row)
      }
    }
    return rows
  }

  /// The viewers of the changed side who leave or never start, beyond today's share; 0 within the sampling error.
  var lostViewers: Double {
    let viewers = Metrics.viewers
    func sums(_ metrics: Metric...) -> [Double] { [today, changed].map { metrics.compactMap($0.total).reduce(0, +) } }
    let rates = sums(Metrics.viewerSample.rate).map { max(1, $0) }
    // The usual exits grow with the sessions at the start, and with the viewing time after it.
    let kinds = [
      (sums(viewers.leftAtStartup), sums(Metrics.arrivals.sessions)),
      (sums(viewers.leftInStall, viewers.leftAfterJump), sums(Metrics.playback.hoursPlayed)),
    ]
    var excess = 0.0
    var variance = 0.0
    for (lost, exposure) in kinds {
      let growth = exposure[1] / max(1, exposure[0])
      excess += lost[1] - lost[0] * growth
      variance += lost[1] * rates[1] + lost[0] * rates[0] * growth * growth
    }
    return excess > 2 * variance.squareRoot() ? excess : 0
  }

  /// The rows of two played runs that differ by more than their sampling errors.
  var viewerRows: [Row] {
    let metrics: [(String, Metric, least: Double)] = [
      ("bit rate", Metrics.playback.meanBitrate, 0), ("rebuffering", Metrics.playback.rebufferRatio, 0.000_5),
      ("start-up time", Metrics.startupDelays.mean, 0.2),
    ]
    return metrics.compactMap { label, metric, least in
      let errors = [today, changed].compactMap { SamplingErrorMetrics.error(of: metric).flatMap($0.total) }
      let noise = MetricSummary.studentOfSubsamples * errors.reduce(0) { $0 + $1 * $1 }.squareRoot()
      let row = row(label, metric, .essential)
      return row.differs(by: 0.03, atLeast: max(least, noise)) ? row : nil
    }
  }
}

extension MetricSummary {
  fileprivate func total(_ metric: Metric) -> Double? { mean(metric) }
}
