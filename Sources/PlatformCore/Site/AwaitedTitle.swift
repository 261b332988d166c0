import SimEngine

/// A title that ingest has yet to publish, and the viewers who came too early and wait at the page for it.
///
/// They have the patience of any start-up: whoever has left by the release is gone.
struct AwaitedTitle {
  /// Number in the catalog.
  let title: UInt32
  /// From when it can be watched; `nil` until then.
  private(set) var releasedAt: SimTime?
  private var waiting: [ViewerRef] = []

  init(title: UInt32) { self.title = title }

  /// Lets a viewer wait if it is this title and not there yet; answers whether it does.
  mutating func holds(_ viewer: ViewerRef, for wanted: Int) -> Bool {
    guard releasedAt == nil, wanted == title else { return false }
    waiting.append(viewer)
    return true
  }

  /// The title is there; those who waited come out in the order in which they came.
  mutating func release(at now: SimTime) -> [ViewerRef] {
    releasedAt = now
    defer { waiting = [] }
    return waiting
  }
}
