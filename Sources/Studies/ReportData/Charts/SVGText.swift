// The little of SVG that the charts need, as text.

import TextFormats

/// Pieces of SVG and HTML text.
package enum SVGText {
  /// Text with the characters escaped that markup reads as its own; control characters, which XML cannot hold, are
  /// replaced.
  package static func escaped(_ text: String) -> String {
    if text.utf8.allSatisfy(isPlain) { return text }
    var escaped = ""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "&": escaped += "&amp;"
      case "<": escaped += "&lt;"
      case ">": escaped += "&gt;"
      case "\"": escaped += "&quot;"
      case "\n", "\t": escaped.unicodeScalars.append(scalar)
      case "\u{0}"..."\u{1F}", "\u{7F}", "\u{FFFE}", "\u{FFFF}": escaped += "\u{FFFD}"
      default: escaped.unicodeScalars.append(scalar)
      }
    }
    return escaped
  }

  /// Whether a byte is an ASCII character that `escaped` keeps.
  private static func isPlain(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "&", "<", ">", "\"": false
    case "\n", "\t", " "..."~": true
    default: false
    }
  }

  /// A coordinate to a tenth of a pixel.
  package static func coordinate(_ value: Double) -> String {
    NumberText.shortest((min(max(value, -100_000), 100_000) * 10).rounded() / 10)
  }

  /// A coordinate to a hundredth of a pixel, for intervals that may be far narrower than one.
  package static func fineCoordinate(_ value: Double) -> String { NumberText.shortest((value * 100).rounded() / 100) }

  /// A straight line.
  package static func line(_ css: String, _ x1: Double, _ y1: Double, _ x2: Double, _ y2: Double) -> String {
    "<line class=\"\(css)\" x1=\"\(coordinate(x1))\" y1=\"\(coordinate(y1))\" x2=\"\(coordinate(x2))\" "
      + "y2=\"\(coordinate(y2))\"/>\n"
  }

  /// A rectangle, with a tooltip unless it is empty.
  package static func rectangle(
    _ css: String, _ x: Double, _ y: Double, _ width: Double, _ height: Double, tooltip: String = ""
  ) -> String {
    let shape =
      "<rect class=\"\(css)\" x=\"\(coordinate(x))\" y=\"\(coordinate(y))\" width=\"\(coordinate(max(0, width)))\" "
      + "height=\"\(coordinate(max(0, height)))\""
    return shape + (tooltip.isEmpty ? "/>\n" : "><title>\(escaped(tooltip))</title></rect>\n")
  }

  /// A piece of text.
  package static func text(_ css: String, _ x: Double, _ y: Double, _ text: String, attributes: String = "") -> String {
    "<text class=\"\(css)\" x=\"\(coordinate(x))\" y=\"\(coordinate(y))\"\(attributes)>\(escaped(text))</text>\n"
  }

  /// How wide text is at most, in pixels; the widths are those of DejaVu Sans, the widest of the usual fonts.
  package static func width(_ text: String, size: Double, isBold: Bool = false) -> Double {
    var ems = 0.0
    for scalar in text.unicodeScalars {
      ems += scalar.value < 128 ? asciiWidths[Int(scalar.value)] : scalar.value < 0x2000 ? 0.84 : 1.05
    }
    return ems * size * (isBold ? 1.14 : 1)
  }

  private static let asciiWidths: [Double] = {
    var widths = [Double](repeating: 0.64, count: 128)
    let classes = [
      (0.79, "ABCDGHKNOQRUVXYZ"), (0.28, "ijl'"), (0.34, " .,:;|/IJ"), (0.42, "frt()[]-!"), (0.56, "csz"),
      (0.62, "aeokvxy"), (0.84, "w<>=+#&~^"), (1, "mMW%@"),
    ]
    for (width, characters) in classes { for byte in characters.utf8 { widths[Int(byte)] = width } }
    return widths
  }()

  /// A text that is cut to a width, with an ellipsis in place of its end or of its start.
  package static func fitted(
    _ text: String, width room: Double, size: Double = ChartFrame.tickSize, keepsEnd: Bool = false
  )
    -> String
  {
    guard width(text, size: size) > room else { return text }
    var used = width("…", size: size)
    let kept = (keepsEnd ? text.reversed() : Array(text)).prefix {
      used += width(String($0), size: size)
      return used <= room
    }
    return keepsEnd ? "…" + String(kept.reversed()) : String(kept) + "…"
  }

  /// A text broken at spaces into lines of a width; a longer word is cut.
  package static func lines(_ text: String, width room: Double, size: Double, isBold: Bool = false) -> [String] {
    let size = isBold ? size * 1.14 : size
    var lines: [String] = []
    for word in text.split(separator: " ") {
      if let last = lines.last, width("\(last) \(word)", size: size) <= room {
        lines[lines.count - 1] += " \(word)"
      } else {
        lines.append(fitted(String(word), width: room, size: size))
      }
    }
    return lines
  }

  /// A circle, with a tooltip unless it is empty.
  package static func circle(_ css: String, _ x: Double, _ y: Double, radius: Double, tooltip: String = "") -> String {
    "<circle class=\"\(css)\" cx=\"\(coordinate(x))\" cy=\"\(coordinate(y))\" r=\"\(coordinate(radius))\""
      + (tooltip.isEmpty ? "/>\n" : "><title>\(escaped(tooltip))</title></circle>\n")
  }

  /// A closed shape whose corners are given as offsets from a point.
  package static func polygon(
    _ css: String, _ x: Double, _ y: Double, _ corners: [(Double, Double)], tooltip: String = ""
  )
    -> String
  {
    var path = SVGPath()
    for (dx, dy) in corners { path.draw(to: x + dx, y + dy) }
    return "<path class=\"\(css)\" d=\"\(path.text)z\""
      + (tooltip.isEmpty ? "/>\n" : "><title>\(escaped(tooltip))</title></path>\n")
  }
}

/// The outline of a line or an area: steps from point to point in tenths of a pixel, which is half the text of
/// absolute coordinates.
package struct SVGPath {
  package private(set) var text = ""
  private var last: (x: Int, y: Int)?

  package init() {}

  /// A line from the last point, or a new beginning.
  package mutating func draw(to x: Double, _ y: Double) {
    let here = (x: Self.tenths(x), y: Self.tenths(y))
    if let last {
      // Lines that a preceding step already reached add nothing.
      if here == last { return }
      text += "l\(Self.number(here.x - last.x))\(Self.separated(here.y - last.y))"
    } else {
      text += "M\(Self.number(here.x))\(Self.separated(here.y))"
    }
    last = here
  }

  /// The next point begins a new line.
  mutating func lift() { last = nil }

  private static func tenths(_ value: Double) -> Int { Int((min(max(value, -100_000), 100_000) * 10).rounded()) }

  private static func number(_ tenths: Int) -> String {
    let (whole, rest) = (abs(tenths) / 10, abs(tenths) % 10)
    let digits = rest == 0 ? "\(whole)" : whole == 0 ? ".\(rest)" : "\(whole).\(rest)"
    return tenths < 0 ? "-\(digits)" : digits
  }

  private static func separated(_ tenths: Int) -> String { tenths < 0 ? number(tenths) : " \(number(tenths))" }
}
