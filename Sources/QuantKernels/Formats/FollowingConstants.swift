// A model of texts of any length computes shapes and cuts its table of positions from the length. Read for one length, these are
// constants; here they become functions of the length again.

/// The constants of a written model that change with one free extent of its inputs, and how.
package struct FollowingConstants: Sendable {
  package enum Rule {
    /// Whole numbers: each a fixed one and a multiple of the extent.
    case sum(fixed: [Int], shares: [Int])
    /// The first elements of a longer constant along some axes.
    case part(of: OnnxConstant, axes: [Int])
  }

  /// The extent.
  package let bound: FreeExtents.Bound
  /// The largest extent that the tables are known to reach.
  package var reach: Int
  /// Free extents by tensor and axis where constants were changed since, so that this one is fixed after all.
  package var otherNames: [String: [Int: String]] = [:]
  package var rules: [(own: OnnxConstant, rule: Rule)] = []

  /// Starts without constants.
  package init(bound: FreeExtents.Bound, reach: Int) {
    self.bound = bound
    self.reach = reach
  }

  /// Whether no constant changes.
  package var isEmpty: Bool { rules.isEmpty }
}
