import Reporting

/// Places sites by their coordinates, in an equirectangular projection, and finds room for their names.
struct SiteMap {
  struct Mark {
    let site: PlatformDrawing.Site
    let x: Double
    let y: Double
    let radius: Double
  }

  private let places: [(site: PlatformDrawing.Site, x: Double, y: Double)]
  private let width: Double
  let bottom: Double

  private static let (mostSites, mostHeight, largestRadius) = (80, 600.0, 17.0)
  /// Room around the outermost sites.
  private static let (side, rim) = (50.0, 34.0)

  /// `nil` unless all sites have coordinates of their own.
  init?(_ sites: [PlatformDrawing.Site], width: Double, top: Double) {
    let known = sites.compactMap(\.place)
    guard known.count == sites.count, sites.count <= Self.mostSites,
      Set(known.map { [$0.latitude, $0.longitude] }).count == known.count,
      let south = known.map(\.latitude).min(), let north = known.map(\.latitude).max(),
      let west = known.map(\.longitude).min(), let east = known.map(\.longitude).max()
    else { return nil }
    // Bhaskara's approximation of the cosine of the middle latitude.
    let square = (south + north) * (south + north) / 4
    let narrowing = max(0.2, (32_400 - 4 * square) / (32_400 + square))
    let scale = min((width - 2 * Self.side) / ((east - west) * narrowing), Self.mostHeight / (north - south))
    guard scale.isFinite else { return nil }
    places = zip(sites, known).map { site, place in
      (
        site, width / 2 + (place.longitude - (west + east) / 2) * narrowing * scale,
        top + Self.rim + (north - place.latitude) * scale
      )
    }
    (self.width, bottom) = (width, top + 2 * Self.rim + (north - south) * scale)
  }

  /// The largest first.
  func marks(largestGbps: Double) -> [Mark] {
    places.map { site, x, y in
      let share = largestGbps > 0 ? (max(0, site.sizeGbps) / largestGbps).squareRoot() : 0
      return Mark(site: site, x: x, y: y, radius: max(3, Self.largestRadius * share))
    }.sorted { $0.radius > $1.radius }
  }

  /// Names beside the marks, for failed and busy sites first; one that finds no room is left to its tooltip.
  func names(of marks: [Mark]) -> String {
    typealias Box = (x: ClosedRange<Double>, y: ClosedRange<Double>)
    var taken: [Box] = marks.map { ($0.x - $0.radius...$0.x + $0.radius, $0.y - $0.radius...$0.y + $0.radius) }
    var text = ""
    for mark in marks.sorted(by: { ($0.site.hasFailed ? 2 : $0.site.use) > ($1.site.hasFailed ? 2 : $1.site.use) }) {
      let (wide, gap) = (SVGText.width(mark.site.name, size: ChartFrame.tickSize), mark.radius + 4)
      let offsets = [
        (gap, 4), (-gap - wide, 4), (-wide / 2, -gap), (-wide / 2, gap + 10), (gap, -7), (gap, 15), (-gap - wide, -7),
        (-gap - wide, 15),
      ]
      let boxes: [Box] = offsets.map { (mark.x + $0...mark.x + $0 + wide, mark.y + $1 - 11...mark.y + $1 + 3) }
      let free = boxes.first { box in
        box.x.lowerBound >= 0 && box.x.upperBound <= width
          && !taken.contains { $0.x.overlaps(box.x) && $0.y.overlaps(box.y) }
      }
      guard let free else { continue }
      taken.append(free)
      text += SVGText.text("note", free.x.lowerBound, free.y.upperBound - 3, mark.site.name)
    }
    return text
  }
}
