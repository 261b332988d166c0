// The platform as one picture: regions with their sites, each as large as its traffic, its link as a ring that fills.

package import Reporting

/// Sites by region, with the use of every link at one moment.
package struct PlatformDrawing: Chart {
  /// An edge site.
  package struct Site: Sendable {
    package var name: String
    /// Traffic to its viewers, in Gbit/s.
    package var gbps: Double
    /// Use of its link, from 0 to 1.
    package var use: Double
    /// Whether it failed.
    package var hasFailed: Bool
    /// The traffic that gives its size; a failed site keeps the size that it had.
    package var sizeGbps: Double
    /// Where it lies, in degrees.
    package var place: (latitude: Double, longitude: Double)?

    /// A site.
    package init(_ name: String, gbps: Double, use: Double, hasFailed: Bool = false) {
      self.name = name
      self.gbps = gbps
      (self.use, sizeGbps) = (use, gbps)
      self.hasFailed = hasFailed
    }
  }

  /// Sites that lie together.
  package struct Region: Sendable {
    /// Its name; empty where sites have no regions.
    package var name: String
    package var sites: [Site]

    /// A region.
    package init(_ name: String, _ sites: [Site]) {
      self.name = name
      self.sites = sites
    }
  }

  /// A link that sites have in common, or another network.
  package struct Link: Sendable {
    package var name: String
    /// Its use, from 0 to 1; `nil` where it has no limit.
    package var use: Double?
    /// What it carries, in Gbit/s.
    package var gbps: Double

    /// A link.
    package init(_ name: String, use: Double?, gbps: Double) {
      self.name = name
      self.use = use
      self.gbps = gbps
    }
  }

  package var title: String
  /// Regions, from left to right and from top to bottom.
  package var regions: [Region]
  /// What stands above the sites, or beside them.
  package var links: [Link]

  package init(_ title: String, regions: [Region], links: [Link]) {
    self.title = title
    self.regions = regions.filter { !$0.sites.isEmpty }
    self.links = links
  }

  // MARK: - Words

  /// What the drawing shows in words.
  package var summary: String {
    let sites = regions.flatMap(\.sites)
    let failed = sites.filter(\.hasFailed).map(\.name)
    var text = "\(sites.count) sites, \(Self.gbps(sites.reduce(0) { $0 + $1.gbps }))"
    if let fullest = sites.max(by: { $0.use < $1.use }) {
      text += "; the busiest link is at \(fullest.name), \(DisplayNumber.percent(fullest.use))"
    }
    return text + (failed.isEmpty ? "." : "; failed: \(failed.joined(separator: ", ")).")
  }

  private static func gbps(_ value: Double) -> String { DisplayNumber.amount(value, "Gbit/s") }

  // MARK: - Layout

  /// Where things stand for one size of the largest site.
  private struct Layout {
    /// Radius of the largest site.
    let radius: Double
    /// Width and height of the room of a site.
    let cell: (width: Double, height: Double)
    /// Boxes of the regions: left and top edge, columns, width, height.
    var boxes: [(x: Double, y: Double, columns: Int, width: Double, height: Double)] = []
    var height: Double
  }

  private static let margin = 12.0
  private static let headHeight = 26.0
  private static let linkHeight = 24.0
  private static let leastWidthOfTwoLinks = 560.0
  private static let mostHeight = 540.0
  private static let radii = [40.0, 32, 26, 21, 17, 14, 11.5, 9.5, 8, 6.5]

  /// The largest sites for which everything fits into a height that one sees at once.
  private func layout(width: Double) -> Layout {
    for radius in Self.radii {
      let found = layout(radius: radius, pageWidth: width)
      if found.height <= Self.mostHeight || radius == Self.radii.last { return found }
    }
    return layout(radius: Self.radii[0], pageWidth: width)
  }

  private func layout(radius: Double, pageWidth: Double) -> Layout {
    let width = pageWidth - 2 * Self.margin
    let hasNames = radius >= 17
    let longest = regions.flatMap(\.sites).map { SVGText.width($0.name, size: ChartFrame.tickSize) }.max() ?? 0
    let cell = (
      width: max(2 * radius + 8, hasNames ? min(170, longest + 10) : 0), height: 2 * radius + (hasNames ? 24 : 8)
    )
    var layout = Layout(radius: radius, cell: cell, height: 0)
    var (x, y) = (Self.margin, 6.0)
    var lineHeight = 0.0
    for region in regions {
      // About twice as wide as high, and never wider than the page.
      let count = region.sites.count
      var columns = 1
      while columns < count, Double(columns) * cell.width < 2 * Double((count + columns - 1) / columns) * cell.height {
        columns += 1
      }
      columns = max(1, min(columns, Int((width - 12) / cell.width)))
      let lines = (count + columns - 1) / columns
      let title = SVGText.width(Self.head(region), size: 12) + 16
      let boxWidth = min(width, max(Double(columns) * cell.width + 12, title))
      let boxHeight = Double(lines) * cell.height + Self.headHeight + 6
      if x > Self.margin, x + boxWidth > pageWidth - Self.margin {
        x = Self.margin
        y += lineHeight + 10
        lineHeight = 0
      }
      layout.boxes.append((x, y, columns, boxWidth, boxHeight))
      x += boxWidth + 10
      lineHeight = max(lineHeight, boxHeight)
    }
    layout.height = y + lineHeight + Self.margin
    return layout
  }

  // MARK: - Drawing

  /// The sites at their coordinates, the small ones on top.
  private func drawing(_ map: SiteMap, largestGbps: Double) -> String {
    let marks = map.marks(largestGbps: largestGbps)
    return marks.map { drawing($0.site, radius: $0.radius, x: $0.x, y: $0.y, nameAt: nil, room: 0) }.joined()
      + map.names(of: marks)
  }

  private static func head(_ region: Region) -> String {
    let sum = gbps(region.sites.reduce(0) { $0 + $1.gbps })
    return region.name.isEmpty ? "\(region.sites.count) sites, \(sum)" : "\(region.name): \(sum)"
  }

  package func drawing(width: Double) -> ChartDrawing {
    let uses = [("use0", "below 80 % of the link"), ("use1", "80 to 95 %"), ("use2", "full"), ("failed", "failed")]
    var whole = ChartFrame.header(title, legend: uses.map { LegendEntry($1, sample: .box($0)) }, axis: "", width: width)
    let columns = width < Self.leastWidthOfTwoLinks ? 1 : 2
    let room = (width - 2 * Self.margin) / Double(columns)
    let gauges = links.enumerated().map { place, link in
      drawing(
        link, x: Self.margin + Double(place % columns) * room, y: 8 + Double(place / columns) * Self.linkHeight,
        width: room - 16)
    }
    let rows = (links.count + columns - 1) / columns
    whole.append(ChartDrawing(body: gauges.joined(), height: 6 + Double(rows) * Self.linkHeight))
    whole.append(sites(width: width))
    return whole
  }

  /// On a map if all have coordinates, and are few enough to tell apart; else by region.
  private func sites(width: Double) -> ChartDrawing {
    let most = regions.flatMap(\.sites).reduce(0) { max($0, $1.sizeGbps) }
    if let map = SiteMap(regions.flatMap(\.sites), width: width, top: 0) {
      return ChartDrawing(body: drawing(map, largestGbps: most), height: map.bottom + Self.margin)
    }
    let layout = layout(width: width)
    var text = ""
    for (region, box) in zip(regions, layout.boxes) {
      text += SVGText.rectangle("region", box.x, box.y, box.width, box.height)
      text += SVGText.text("tick", box.x + 8, box.y + 17, SVGText.fitted(Self.head(region), width: box.width - 12))
      let order = region.sites.indices.sorted { (region.sites[$1].sizeGbps, $0) < (region.sites[$0].sizeGbps, $1) }
      for (place, number) in order.enumerated() {
        let site = region.sites[number]
        let share = most > 0 ? (max(0, site.sizeGbps) / most).squareRoot() : 0
        text += drawing(
          site, radius: max(3, layout.radius * share),
          x: box.x + 6 + (Double(place % box.columns) + 0.5) * layout.cell.width,
          y: box.y + Self.headHeight + Double(place / box.columns) * layout.cell.height + layout.radius + 2,
          nameAt: layout.radius >= 17 ? layout.radius + 14 : nil, room: layout.cell.width)
      }
    }
    return ChartDrawing(body: text, height: layout.height)
  }

  private static func band(_ use: Double) -> String { use >= 0.95 ? "use2" : use >= 0.8 ? "use1" : "use0" }

  /// A disc as large as the traffic, in a ring that is as full as the link.
  private func drawing(
    _ site: Site, radius: Double, x: Double, y: Double, nameAt: Double?, room: Double
  ) -> String {
    let (cx, cy) = (SVGText.coordinate(x), SVGText.coordinate(y))
    let words = "\(site.name): \(Self.gbps(site.gbps)), \(DisplayNumber.percent(site.use)) of its link"
    var text = "<g><title>\(SVGText.escaped(site.hasFailed ? words + ", failed" : words))</title>\n"
    let css = site.hasFailed ? "failed" : Self.band(site.use)
    let around = 2 * Double.pi * radius
    let filled = around * min(1, max(0, site.use))
    text += "<circle class=\"\(css) site\" cx=\"\(cx)\" cy=\"\(cy)\" r=\"\(SVGText.coordinate(radius))\"/>\n"
    text += "<circle class=\"\(css) ring\" cx=\"\(cx)\" cy=\"\(cy)\" r=\"\(SVGText.coordinate(radius))\""
    text += " stroke-dasharray=\"\(SVGText.coordinate(filled)) \(SVGText.coordinate(around))\""
    text += " transform=\"rotate(-90 \(cx) \(cy))\"/>\n"
    if site.hasFailed {
      let arm = max(3, radius * 0.5)
      text += SVGText.line("cross", x - arm, y - arm, x + arm, y + arm)
      text += SVGText.line("cross", x - arm, y + arm, x + arm, y - arm)
    }
    if let nameAt { text += SVGText.text("tick middle", x, y + nameAt, SVGText.fitted(site.name, width: room - 2)) }
    return text + "</g>\n"
  }

  /// A bar that is as full as the link.
  private func drawing(_ link: Link, x: Double, y: Double, width: Double) -> String {
    let words = link.use.map { DisplayNumber.percent($0) } ?? Self.gbps(link.gbps)
    let bar = 70.0
    var text = SVGText.rectangle("gauge", x, y, bar, 10, tooltip: "\(link.name): \(Self.gbps(link.gbps)), \(words)")
    if let use = link.use { text += SVGText.rectangle(Self.band(use), x, y, bar * min(1, use), 10) }
    return text
      + SVGText.text(
        "tick", x + bar + 8, y + 10, SVGText.fitted("\(link.name), \(words)", width: width - bar, keepsEnd: true))
  }
}
