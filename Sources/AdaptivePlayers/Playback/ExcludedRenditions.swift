package import SimEngine

/// The renditions that a player avoids after HTTP errors; at least one is always left.
package struct ExcludedRenditions: Sendable {
  /// When the exclusion of each rendition ends.
  private var ends: [SimTime]

  /// A ladder of which nothing is excluded.
  package init(renditions: Int) { ends = Array(repeating: .zero, count: renditions) }

  /// Whether any rendition is excluded at a time.
  package func isActive(at time: SimTime) -> Bool { ends.contains { $0 > time } }

  /// The rendition that is requested when the ABR algorithm wants one: the next lower that is allowed, else the lowest.
  package func allowed(for wanted: Int, at time: SimTime) -> Int {
    ends[...wanted].lastIndex { $0 <= time } ?? ends.firstIndex { $0 <= time } ?? wanted
  }

  func hasAlternative(to rendition: Int, at time: SimTime) -> Bool {
    ends.indices.contains { $0 != rendition && ends[$0] <= time }
  }

  mutating func exclude(_ rendition: Int, until end: SimTime) { ends[rendition] = end }
}
