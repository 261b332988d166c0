// A page and its charts on the disk.

package import PageLayout
package import Reporting

/// Writes a page as report.html and its charts as files of their own.
package enum ReportFiles {
  /// A chart with the name of its file, without `.svg`.
  package struct NamedChart {
    var name: String
    var chart: any Chart

    var file: String { (chart as? Picture)?.file ?? chart.svg() }
  }

  /// Folder of the charts.
  static let chartFolder = "charts"
  /// The page.
  static let pageName = "report.html"

  /// Whether a file of a results folder is the page or one of its charts.
  static func isPartOfPage(_ name: String) -> Bool { name == pageName || name.hasPrefix("\(chartFolder)/") }

  /// Writes the charts, then the page that links to them.
  package static func write(_ page: ReportPage, _ charts: [NamedChart], to directory: OutputDirectory) throws {
    try directory.makeFolder(chartFolder)
    for chart in charts { try directory.write(chart.file, to: "\(chartFolder)/\(chart.name).svg") }
    try directory.write(page.html, to: pageName)
  }
}

extension ReportFiles.NamedChart {
  package init(_ picture: Picture) { self.init(name: picture.name, chart: picture) }
}

extension OutputDirectory {
  /// Replaces the page of the result in this folder, with its charts; `write` may add tables.
  package func replacePage(in currency: Currency, _ write: (OutputDirectory) throws -> Void) throws {
    try addToDescribedResult(in: currency, supersedes: ReportFiles.isPartOfPage, write)
  }
}
