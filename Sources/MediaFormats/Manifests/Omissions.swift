import TextFormats

/// What was left out of a presentation or a ladder, grouped by reason.
struct Omissions: Sendable {
  /// Names that one line shows.
  private static let shownNames = 6

  private var reasons: [String] = []
  private var names: [String: [String]] = [:]
  private var known: Set<[String]> = []

  mutating func add(_ name: String, because reason: String) {
    guard known.insert([name, reason]).inserted else { return }
    if names[reason] == nil { reasons.append(reason) }
    names[reason, default: []].append(name)
  }

  /// One line a reason, in the order in which the reasons were found.
  var lines: [String] { reasons.map { "left out \(Self.list(names[$0] ?? [])): \($0)" } }

  /// The first lines as the end of an error message; empty if nothing was left out.
  var explanation: String { lines.prefix(4).map { "; \($0)" }.joined() }

  /// The first few names, and the number of the others.
  static func list(_ items: [String]) -> String {
    let shown = items.prefix(shownNames).map { $0.count > 60 ? "..." + $0.suffix(57) : $0 }.joined(separator: ", ")
    return items.count > shownNames ? "\(shown) and \(items.count - shownNames) more" : shown
  }
}

/// Counts the segments of a whole manifest, so that one that expands absurdly is refused before they are listed.
struct SegmentBudget {
  /// Most segments of all representations together: a day of two-second segments in 46 representations.
  static let limit = 2_000_000
  private var spent = 0

  mutating func spend(_ count: Int, at place: InputPlace) throws(InputError) {
    guard count <= Self.limit - spent else {
      throw InputError(place, "the manifest expands to more than \(Self.limit) segments, which is the limit")
    }
    spent += count
  }
}
