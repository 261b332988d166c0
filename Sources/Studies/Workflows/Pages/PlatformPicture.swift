import Findings
import PageLayout
import Reporting
import Runs
import TextFormats

/// The drawing of the platform on a run's page, from the files of its folder.
///
/// It shows the window in which a link between a site and its viewers was fuller than in any other; where sites fail, one in
/// which something was lost.
struct PlatformPicture {
  private let folder: ResultFolder
  private let run: Int

  init(_ folder: ResultFolder, run: Int) {
    self.folder = folder
    self.run = run
  }

  /// `nil` where there is nothing to compare: one site, or none.
  func drawing(_ timeline: ScenarioTimeline) throws -> PlatformDrawing? {
    let uses = parts(Metrics.edgeLinks.use)
    let losses = timeline.spans.filter { $0.name.hasPrefix("edge site") || $0.name.hasPrefix("edge link") }.map(\.range)
    let lossy = worstMoment(uses) { end in losses.contains { $0.lowerBound < end && end <= $0.upperBound } }
    guard uses.count > 1, let moment = lossy ?? worstMoment(uses, among: { _ in true }) else { return nil }
    let rates = parts(Metrics.edgeLinks.traffic)
    func value(_ series: ResultFolder.Series) -> Double {
      series.points[run].first { $0.x == moment }.map { $0.y.isFinite ? $0.y : 0 } ?? 0
    }
    let listed = try listedSites()
    let failed = failedSites(among: uses.map(\.key.entity), by: moment, timeline)
    var drawn: [PlatformDrawing.Region] = []
    for use in uses {
      let name = use.key.entity
      let rate = rates.first { $0.key.entity == name }
      var site = PlatformDrawing.Site(
        name, gbps: rate.map(value) ?? 0, use: value(use), hasFailed: failed.contains(name))
      if site.hasFailed { site.sizeGbps = rate?.points[run].filter { $0.x <= moment && $0.y > 0 }.map(\.y).max() ?? 0 }
      site.place = listed[name]?.place
      let region = listed[name]?.region ?? ""
      if let place = drawn.firstIndex(where: { $0.name == region }) {
        drawn[place].sites.append(site)
      } else {
        drawn.append(PlatformDrawing.Region(region, [site]))
      }
    }
    var links = parts(Metrics.sharedLinks.use).map { use in
      PlatformDrawing.Link(
        use.key.entity, use: value(use),
        gbps: parts(Metrics.sharedLinks.traffic).first { $0.key.entity == use.key.entity }.map(value) ?? 0)
    }
    links += parts(Metrics.providers.traffic).map { rate in
      let use = parts(Metrics.providers.use).first { $0.key.entity == rate.key.entity }
      return .init(rate.key.entity, use: use.map(value), gbps: value(rate))
    }
    if let use = whole(Metrics.originLink.use), let rate = whole(Metrics.origin.traffic) {
      links.append(.init("origin", use: value(use), gbps: value(rate)))
    }
    let time = timeline.chartAxis.text(moment)
    let title = lossy == nil ? "The platform at peak load" : "The platform during its worst failure"
    return PlatformDrawing("\(title), up to \(time)", regions: drawn, links: links)
  }

  /// Whether a site has failed, or the sites differ by half in their traffic or by 15 points in their utilisation.
  static func sitesDiffer(in drawing: PlatformDrawing) -> Bool {
    let sites = drawing.regions.flatMap(\.sites)
    let (rates, uses) = (sites.map(\.gbps), sites.map(\.use))
    guard let slowest = rates.min(), let fastest = rates.max(), let least = uses.min(), let most = uses.max() else {
      return false
    }
    return sites.contains(where: \.hasFailed) || fastest > 1.5 * slowest || most - least > 0.15
  }

  private func parts(_ metric: Metric) -> [ResultFolder.Series] {
    folder.series.filter {
      $0.key.component == metric.component && $0.key.metric == metric.name && $0.key.entity != "all"
        && $0.points.indices.contains(run) && !$0.points[run].isEmpty
    }
  }

  private func whole(_ metric: Metric) -> ResultFolder.Series? {
    folder.timeSeries(metric.component, metric.name).flatMap { $0.points.indices.contains(run) ? $0 : nil }
  }

  /// The end of the window with the fullest link, among those that count; of equal ones the first.
  private func worstMoment(_ uses: [ResultFolder.Series], among counts: (Double) -> Bool) -> Double? {
    var worst: (x: Double, y: Double)?
    for point in uses.flatMap({ $0.points[run] }) where point.y.isFinite && counts(point.x) {
      if point.y > (worst?.y ?? -1) || point.y == worst?.y && point.x < (worst?.x ?? 0) { worst = (point.x, point.y) }
    }
    return worst?.x
  }

  /// Regions and coordinates by site, from sites.csv; audience.csv groups sites without a region by their regional cache.
  private func listedSites() throws -> [String: (region: String, place: (latitude: Double, longitude: Double)?)] {
    let sites = try folder.records("sites.csv").map { row in
      (
        row["site"],
        (row["region"], row.number("latitude").flatMap { north in row.number("longitude").map { (north, $0) } })
      )
    }
    var listed = Dictionary(sites) { first, _ in first }
    for row in try folder.records(PlatformResults.audienceTableName + ".csv") where row["level"] == "site" {
      listed[row["entity"]] = (row["region"], listed[row["entity"]]?.1)
    }
    return listed
  }

  /// Sites that the scenario had fail in the window that ends at a moment.
  private func failedSites(among names: [String], by moment: Double, _ timeline: ScenarioTimeline) -> [String] {
    guard case .array(let failures)? = folder.manifest?["scenario"]?["failures"] else { return [] }
    return zip(failures, timeline.failureTimes).flatMap { failure, range -> [String] in
      guard let what = failure["what"]?.plainText, what == "edge-site" || what == "edge-link",
        range.lowerBound < moment, moment <= range.upperBound
      else { return [] }
      guard case .array(let which)? = failure["which"], !which.isEmpty else { return names }
      return which.compactMap { one in
        if case .integer(let number) = one { return names.indices.contains(Int(number)) ? names[Int(number)] : nil }
        return one.plainText
      }
    }
  }
}
