/// A colour that has a meaning in a picture, unlike the numbered styles of series.
package enum Tone: String, CaseIterable, Sendable {
  case blue, midBlue, paleBlue, green, paleGreen, orange, vermilion, paleVermilion, pink, red, grey, paleGrey, ink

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

  package var fill: String { "fill t-\(rawValue)" }
  package var stroke: String { "stroke t-\(rawValue)" }
  /// The classes of a label that stands on this colour.
  var label: String { "on t-\(rawValue)" }
}
