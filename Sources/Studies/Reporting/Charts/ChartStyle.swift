// Colours and strokes of all charts, as CSS: once in a page, or inside a chart that stands alone.
//
// Series take the colours of Okabe and Ito ("Color Universal Design", 2008), which people with any colour vision can
// tell apart, and each has a dash pattern of its own, so that a print in grey is still readable.

/// The style shared by charts and pages.
package enum ChartStyle {
  /// Series that look different; more repeat the colours with other dashes.
  static let seriesCount = 7

  /// Dashes: solid for the first series, then ever more broken.
  private static let dashes = ["none", "8 3", "2 3", "8 3 2 3", "12 4", "5 2 1 2 1 2", "1 2"]

  /// Colours of series by theme.
  ///
  /// Yellow is left to dark backgrounds, dark blue to light ones.
  private static let light = ["#0072B2", "#D55E00", "#009E73", "#E69F00", "#CC79A7", "#56B4E9", "var(--ink)"]
  private static let dark = ["#56B4E9", "#D55E00", "#009E73", "#E69F00", "#CC79A7", "#F0E442", "var(--ink)"]

  /// Custom properties for both themes, on `selector`.
  package static func variables(_ selector: String) -> String {
    func properties(_ basics: String, _ colours: [String]) -> String {
      basics + colours.enumerated().map { "--c\($0):\($1);" }.joined()
    }
    let day =
      "--paper:#ffffff;--ink:#1b1f24;--soft:#57606a;--grid:#e3e7eb;--axis:#8c959f;--panel:#f6f8fa;--span:#0000001a;"
    let night =
      "--paper:#14181d;--ink:#e6edf3;--soft:#9aa5b1;--grid:#2b323a;--axis:#6b7682;--panel:#1c2128;--span:#ffffff24;"
    let byDay = properties(day, light) + Tone.allCases.map { "--t-\($0.rawValue):\($0.colours.light);" }.joined()
    let byNight = properties(night, dark) + Tone.allCases.map { "--t-\($0.rawValue):\($0.colours.dark);" }.joined()
    return """
      \(selector){color-scheme:light dark;\(byDay)}
      @media (prefers-color-scheme:dark){\(selector){\(byNight)}}
      @media print{\(selector){color-scheme:light;\(byDay)}}

      """
  }

  /// Rules for the elements of charts.
  package static var rules: String {
    var text = """
      .chart{font:13px system-ui,-apple-system,"Segoe UI",Roboto,"DejaVu Sans",sans-serif;background:var(--paper)}
      .chart text{fill:var(--ink);font-variant-numeric:tabular-nums}
      .chart .title{font-size:16px;font-weight:600}
      .chart .tick,.chart .axis-title,.chart .note{fill:var(--soft)}
      .chart .tick,.chart .note{font-size:12px}
      .chart .note{pointer-events:none}
      .chart .middle{text-anchor:middle}
      .chart .end{text-anchor:end}
      .chart .grid{stroke:var(--grid)}
      .chart .axis{stroke:var(--axis)}
      .chart .zero{stroke:var(--soft);stroke-dasharray:4 3}
      .chart .span{fill:var(--span)}
      .chart .event{fill:#56b4e91c}
      .chart .failure{fill:#d1242f1c}
      .chart .limit{fill:#e69f001f}
      .chart .harmless{fill:var(--span);fill-opacity:.45}
      .chart .beyond{fill:var(--ink)}
      .chart .beaten{fill:var(--paper);stroke:var(--soft);stroke-width:1.5}
      .chart .hit{fill:transparent}
      .chart .hit:hover{fill:var(--span)}
      .chart .line{fill:none;stroke-width:2;stroke-linejoin:round;stroke-linecap:butt}
      .chart .ribbon{stroke:none;fill-opacity:.2}
      .chart .area{stroke:var(--paper);stroke-width:.5;fill-opacity:.85}
      .chart .again{fill-opacity:.45}
      .chart .whisker{stroke:var(--ink);stroke-width:1.5}
      .chart .frame{fill:var(--paper)}
      .chart .region{fill:var(--panel);stroke:var(--grid)}
      .chart .gauge{fill:var(--grid)}
      .chart .use0{fill:var(--c0);stroke:var(--c0)}
      .chart .use1{fill:var(--c3);stroke:var(--c3)}
      .chart .use2{fill:var(--c4);stroke:var(--c4)}
      .chart .failed{fill:#d1242f;stroke:#d1242f}
      .chart .site{fill-opacity:.3;stroke-opacity:.25;stroke-width:3}
      .chart .ring{fill:none;stroke-width:3}
      .chart .cross{stroke:#d1242f;stroke-width:2}
      .chart .strong{font-weight:600;fill:var(--ink)}
      .chart .fill{fill:var(--tone)}
      .chart .stroke{stroke:var(--tone)}
      .chart .bar{stroke:var(--tone);stroke-width:.6}
      .chart .solid{fill-opacity:1}
      .chart .dashed{stroke-dasharray:6 4}
      .chart .thin{stroke-width:1.2}
      .chart .on{fill:var(--on);font-size:12px;pointer-events:none}
      .chart .mark{stroke:var(--paper);stroke-width:1}
      .chart .hollow{fill:var(--paper);stroke:var(--ink);stroke-width:1.5}

      """
    for tone in Tone.allCases {
      text += ".chart .t-\(tone.rawValue){--tone:var(--t-\(tone.rawValue));--on:\(tone.colours.text)}\n"
    }
    for index in 0..<seriesCount {
      text += ".chart .s\(index){stroke:var(--c\(index));stroke-dasharray:\(dashes[index])}"
      text += ".chart .f\(index){fill:var(--c\(index))}\n"
    }
    return text
  }

  /// Class of the stroke of a series.
  package static func stroke(_ index: Int) -> String { "s\(index % seriesCount)" }

  /// Classes of the fill of a series; a colour that comes a second time is paler.
  package static func fill(_ index: Int) -> String {
    "f\(index % seriesCount)\(index / seriesCount % 2 == 1 ? " again" : "")"
  }
}

extension Tone {
  /// The colour on light and on dark paper, and that of text on it.
  var colours: (light: String, dark: String, text: String) {
    switch self {
    case .blue: ("#0072B2", "#1f7ab8", "#fff")
    case .midBlue: ("#7fb8d8", "#3d6b8a", "var(--ink)")
    case .paleBlue: ("#cbe3f3", "#27445a", "var(--ink)")
    case .green: ("#00875f", "#00875f", "#fff")
    case .paleGreen: ("#8fd4bf", "#1f5a49", "var(--ink)")
    case .orange: ("#E69F00", "#E69F00", "#1b1f24")
    case .vermilion: ("#c85500", "#c85500", "#fff")
    case .paleVermilion: ("#f2c9a8", "#6b4326", "var(--ink)")
    case .pink: ("#CC79A7", "#CC79A7", "#1b1f24")
    case .red: ("#d1242f", "#d1242f", "#fff")
    case .grey: ("#8c959f", "#8c959f", "#1b1f24")
    case .paleGrey: ("#d9dee4", "#39414b", "var(--ink)")
    case .ink: ("var(--ink)", "var(--ink)", "var(--paper)")
    }
  }
}
