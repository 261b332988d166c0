// A report as one HTML file: complete without scripts, nothing loaded from elsewhere, readable by day, by night and on paper.

package import Reporting
package import TextFormats

/// A self-contained page of sections with text, figures and tables.
package struct ReportPage: Sendable {
  /// One thing in a section.
  package enum Item: Sendable {
    /// A paragraph of text.
    case paragraph(String)
    /// A line that explains what stands above it.
    case remark(String)
    /// Two columns where there is room for them, else one below the other.
    indirect case sideBySide([Item], [Item])
    /// Sentences, each on a line of its own.
    case sentences([String])
    /// Figures that matter most, large, each with its meaning below.
    case keyFigures([(value: String, meaning: String)])
    /// A chart, with an optional remark below it and links to its data and to the chart as a file.
    case figure(any Chart, remark: String = "", dataFile: String? = nil, chartFile: String? = nil)
    /// A chart as wide as the page, drawn once more for narrow screens; a menu may replace it with other places.
    case wide(any Chart, menu: PlaceMenu? = nil)
    /// A chart below its finding.
    case picture(Picture)
    /// The answer in a sentence, large.
    case lead(String)
    /// Something that could make the answer wrong.
    case warning(String)
    /// Labelled statements.
    case facts([Fact])
    /// A table, shown at once.
    case table(Table)
    /// A small table in which some fields stand out.
    case markedTable(MarkedTable)
    /// Two bills whose prices can be edited.
    case prices(PriceSheet)
    /// A table behind a line that opens it, with an optional link to the whole of it.
    case foldedTable(String, Table, dataFile: String? = nil)
    /// Files that belong to the page, each with what it holds.
    case links([(file: String, meaning: String)])
  }

  package struct Section: Sendable {
    /// Its heading.
    package var title: String
    /// What it holds.
    package var items: [Item]
    /// Whether it is shown only when a reader opens it.
    package var isFolded: Bool
    /// Whether it begins a new sheet of paper.
    package var isCard = false

    /// A section.
    package init(_ title: String, _ items: [Item], isFolded: Bool = false) {
      self.title = title
      self.items = items
      self.isFolded = isFolded
    }
  }

  package var title: String
  /// A line below the title.
  package var subtitle: String
  /// What identifies the run (seed, digest, version), at the foot of the page.
  package var identity: [(name: String, value: String)]
  package var sections: [Section]

  /// The widths in pixels at which charts are drawn; the style sheet shows the narrow drawing on small screens.
  private static let widths = (page: 1_200.0, half: 600.0, narrow: 360.0)

  /// Rows of a table shown on a page; the rest is in the file that it links to.
  package static let rowLimit = 200

  package init(
    title: String, subtitle: String = "", identity: [(name: String, value: String)] = [], sections: [Section] = []
  ) {
    self.title = title
    self.subtitle = subtitle
    self.identity = identity
    self.sections = sections
  }

  package var html: String {
    var text = "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
    text += "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
    text += "<title>\(SVGText.escaped(title))</title>\n<style>\n\(Self.style)</style>\n</head>\n<body>\n<header>\n"
    text += "<h1>\(SVGText.escaped(title))</h1>\n"
    if !subtitle.isEmpty { text += "<p class=\"subtitle\">\(SVGText.escaped(subtitle))</p>\n" }
    text += "</header>\n<main>\n"
    for (index, section) in sections.enumerated() { text += Self.text(section, number: index + 1) }
    text += "</main>\n"
    if !identity.isEmpty {
      text += "<footer><dl>\n"
      for (name, value) in identity {
        text += "<div><dt>\(SVGText.escaped(name))</dt><dd>\(SVGText.escaped(value))</dd></div>\n"
      }
      text += "</dl></footer>\n"
    }
    let needsScript = sections.flatMap(\.items).contains {
      switch $0 {
      case .markedTable(let table): table.isSortable
      case .wide(let chart, let menu): menu != nil || chart is TimelineChart
      case .picture(let picture): picture.chart is TimelineChart
      case .prices: true
      default: false
      }
    }
    if needsScript { text += "<script>\n\(Self.script)\(Self.cursorScript)\(PriceSheet.script)</script>\n" }
    return text + "</body>\n</html>\n"
  }

  /// A section; figures that follow each other stand side by side where there is room.
  private static func text(_ section: Section, number: Int) -> String {
    let title = SVGText.escaped(section.title)
    // The name to jump to stands inside what is folded: browsers open what hides the target of a link.
    var text =
      section.isFolded
      ? "<details class=\"section\">\n<summary><h2>\(title)</h2></summary>\n<div id=\"section-\(number)\">\n"
      : "<section id=\"section-\(number)\"\(section.isCard ? " class=\"card\"" : "")>\n"
        + (title.isEmpty ? "" : "<h2>\(title)</h2>\n")
    var isGridOpen = false
    for item in section.items {
      var isFigure = false
      if case .figure = item { isFigure = true }
      if isFigure != isGridOpen { text += isFigure ? "<div class=\"figures\">\n" : "</div>\n" }
      isGridOpen = isFigure
      text += self.text(item)
    }
    return text + (isGridOpen ? "</div>\n" : "") + (section.isFolded ? "</div>\n</details>\n" : "</section>\n")
  }

  private static func text(_ item: Item) -> String {
    switch item {
    case .paragraph(let paragraph): return "<p>\(SVGText.escaped(paragraph))</p>\n"
    case .remark(let remark): return "<p class=\"remark\">\(SVGText.escaped(remark))</p>\n"
    case .sideBySide(let left, let right):
      let parts = [left, right].map { "<div>\n\($0.map { self.text($0) }.joined())</div>\n" }
      return "<div class=\"beside\">\n\(parts.joined())</div>\n"
    case .sentences(let sentences):
      return "<ul class=\"sentences\">\n\(sentences.map { "<li>\(SVGText.escaped($0))</li>\n" }.joined())</ul>\n"
    case .keyFigures(let figures):
      let parts = figures.map { value, meaning in
        let words = SVGText.escaped(meaning).replacing("± ", with: "±\u{A0}")
        return "<div><b>\(SVGText.escaped(value))</b><span>\(words)</span></div>"
      }
      return "<div class=\"key-figures\">\(parts.joined(separator: "\n"))</div>\n"
    case .figure(let chart, let remark, let dataFile, let chartFile):
      let foot = caption(remark, dataFiles: dataFile.map { [$0] } ?? [], chartFile: chartFile)
      return "<figure class=\"half\">\n\(drawings(of: chart, width: widths.half))\(foot)</figure>\n"
    case .picture(let picture):
      var head = picture.title.isEmpty ? "" : "<h3>\(SVGText.escaped(picture.title))</h3>\n"
      if !picture.caption.isEmpty { head += "<p class=\"finding\">\(SVGText.escaped(picture.caption))</p>\n" }
      return "<figure class=\"picture \(picture.isHalf ? "half" : "full")\">\n\(head)"
        + drawings(of: picture.chart, width: picture.isHalf ? widths.half : widths.page)
        + caption("", dataFiles: picture.dataFiles, chartFile: "charts/\(picture.name).svg") + "</figure>\n"
    case .wide(let chart, let menu?):
      return "<div class=\"places\">\n\(menu.html)<div>\n\(text(.wide(chart)))</div>\n"
        + "<div hidden>\n\(text(.wide(menu.blank)))</div>\n</div>\n"
    case .wide(let chart, nil): return "<figure class=\"full\">\n\(drawings(of: chart, width: widths.page))</figure>\n"
    case .lead(let sentence): return "<p class=\"lead\">\(SVGText.escaped(sentence))</p>\n"
    case .warning(let text): return "<p class=\"warning\">\(SVGText.escaped(text))</p>\n"
    case .facts(let facts):
      let rows = facts.map { "<dt>\(SVGText.escaped($0.label))</dt><dd>\(SVGText.escaped($0.text))</dd>\n" }
      return facts.isEmpty ? "" : "<dl class=\"facts\">\n\(rows.joined())</dl>\n"
    case .table(let table): return self.text(table)
    case .markedTable(let table): return self.text(table)
    case .prices(let sheet): return sheet.html
    case .foldedTable(let title, let table, let dataFile):
      let more = dataFile.map { "<p>\(link($0))</p>\n" } ?? ""
      return "<details>\n<summary>\(SVGText.escaped(title))</summary>\n\(self.text(table))\(more)</details>\n"
    case .links(let links):
      let rows = links.map { "<li>\(link($0.file)): \(SVGText.escaped($0.meaning))</li>\n" }
      return "<ul>\n\(rows.joined())</ul>\n"
    }
  }

  /// A chart at a width and once more for narrow screens, with its cursor if it is a timeline.
  private static func drawings(of chart: any Chart, width: Double) -> String {
    let both = [("wide", width), ("narrow", widths.narrow)].map { name, width in
      "<div class=\"\(name)\">\n\(chart.svg(standalone: false, width: width))</div>\n"
    }.joined()
    guard let timeline = chart as? TimelineChart else { return both }
    return "<div class=\"timeline\">\n\(both)\(TimelineCursor(timeline).html)</div>\n"
  }

  private static func caption(_ remark: String, dataFiles: [String], chartFile: String?) -> String {
    let parts = [SVGText.escaped(remark)] + dataFiles.map { link($0) } + [chartFile.map { link($0, text: "svg") } ?? ""]
    let caption = parts.filter { !$0.isEmpty }.joined(separator: " ")
    return caption.isEmpty ? "" : "<figcaption>\(caption)</figcaption>\n"
  }

  private static func link(_ file: String, text: String? = nil) -> String {
    "<a href=\"\(SVGText.escaped(file))\">\(SVGText.escaped(text ?? file))</a>"
  }

  private static func text(_ table: MarkedTable) -> String {
    let isFilled = table.columns.indices.map { column in
      table.rows.isEmpty || table.rows.contains { !$0[column].text.isEmpty }
    }
    func row(_ tag: String, _ cells: [MarkedTable.Cell]) -> String {
      let parts = cells.indices.filter { isFilled[$0] }.map { index in
        let (cell, column) = (cells[index], table.columns[index])
        let classes = [column.kind == .number ? "number" : "", cell.isMarked ? "marked" : ""].filter { !$0.isEmpty }
        var attribute = classes.isEmpty ? "" : " class=\"\(classes.joined(separator: " "))\""
        // On a narrow screen each row is a card, whose fields carry their headings.
        if tag == "td", !column.name.isEmpty { attribute += " data-label=\"\(SVGText.escaped(column.name))\"" }
        return "<\(tag)\(attribute)>\(SVGText.escaped(cell.text))</\(tag)>"
      }
      return "<tr>\(parts.joined())</tr>\n"
    }
    let head = row("th", table.columns.map { .init($0.name) })
    let rows = table.rows.map { row("td", $0) }.joined()
    return "<div class=\"table \(table.isNarrow ? "brief" : "choices")\(table.isSortable ? " sortable" : "")\">"
      + "<table>\n<thead>\n\(head)</thead>\n<tbody>\n\(rows)</tbody>\n</table></div>\n"
  }

  private static func text(_ table: Table) -> String {
    func row(_ tag: String, _ cells: [String]) -> String {
      let parts = zip(cells, table.columns).map { cell, column in
        "<\(tag)\(column.kind == .number ? " class=\"number\"" : "")>\(SVGText.escaped(cell))</\(tag)>"
      }
      return "<tr>\(parts.joined())</tr>\n"
    }
    /// Small numbers are written without an exponent.
    func shown(_ cell: Table.Cell) -> String {
      guard case .number(let number) = cell, 1e-10..<1e-4 ~= abs(number) else { return cell.displayText }
      return DisplayNumber.fixed(number, decimals: abs(number) < 1e-7 ? 12 : 9)
    }
    var text = "<div class=\"table\"><table>\n<thead>\n\(row("th", table.columns.map(\.name)))</thead>\n<tbody>\n"
    for cells in table.rows.prefix(rowLimit) { text += row("td", cells.map(shown)) }
    text += "</tbody>\n</table></div>\n"
    if table.count > rowLimit {
      text += "<p class=\"more\">\(table.count - rowLimit) more rows are not shown here.</p>\n"
    }
    return text
  }
}
