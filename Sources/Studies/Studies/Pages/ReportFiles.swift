// A page and its charts on the disk.

import Reporting
import TextFormats

/// Writes a page as report.html and its charts as files of their own.
enum ReportFiles {
  /// A chart with the name of its file, without `.svg`.
  struct NamedChart {
    var name: String
    var chart: any Chart
  }

  /// Folder of the charts.
  static let chartFolder = "charts"
  /// The page.
  static let pageName = "report.html"

  /// The charts that the page in a folder links to; other pictures beside them are somebody else's.
  static func charts(in directory: OutputDirectory) -> [String] {
    let page = OpenedFiles.ignoring { try? InputFile.bytes(directory.path(of: pageName)) } ?? []
    let start = "\(chartFolder)/"
    let links = Set(
      page.split(separator: UInt8(ascii: "\"")).filter { $0.starts(with: start.utf8) }
        .map { String(decoding: $0, as: UTF8.self) })
    return directory.files(in: chartFolder).map { start + $0 }.filter(links.contains)
      .filter { EarlierResult.recognises(directory.path(of: $0)) }
  }

  /// Writes the charts, then the page that links to them; charts of an earlier page that this one lacks are removed.
  static func write(_ page: ReportPage, _ charts: [NamedChart], to directory: OutputDirectory) throws {
    try EarlierResult.checkReplaceable(directory.path(of: pageName))
    let names = charts.map { "\($0.name).svg" }
    try directory.makeFolder(chartFolder)
    let outdated = Self.charts(in: directory)
    for chart in outdated where !names.contains(where: { chart == "\(chartFolder)/\($0)" }) {
      try directory.remove(chart)
    }
    for (name, chart) in zip(names, charts) { try directory.write(chart.chart.svg(), to: "\(chartFolder)/\(name)") }
    try directory.write(page.html, to: pageName)
  }
}
