/// A colour that has a meaning in a picture, unlike the numbered styles of series.
package enum Tone: String, CaseIterable, Sendable {
  case blue, midBlue, paleBlue, green, paleGreen, orange, vermilion, paleVermilion, pink, red, grey, paleGrey, ink

  package var fill: String { "fill t-\(rawValue)" }
  package var stroke: String { "stroke t-\(rawValue)" }
  /// The classes of a label that stands on this colour.
  package var label: String { "on t-\(rawValue)" }
}
