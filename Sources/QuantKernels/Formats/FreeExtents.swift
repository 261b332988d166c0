// Extents that a model's file leaves free, and which of them a network read for one size can still have free.

/// Names of the free extents of a model's inputs and outputs.
package struct FreeExtents: Sendable {
  /// A free extent that the network was read for one value of.
  package struct Bound: Sendable {
    /// The input.
    package let input: String
    /// Its axis.
    package let axis: Int
    /// The name that the file gives it; empty where it gives none.
    package let name: String
    /// The value.
    package let value: Int

    package init(input: String, axis: Int, name: String, value: Int) {
      self.input = input
      self.axis = axis
      self.name = name
      self.value = value
    }
  }

  /// The name of the batch.
  package var batch = "N"
  /// Names by tensor and axis, the batch aside; empty where the extent has none.
  package var names: [String: [Int: String]] = [:]
  /// Extents that the steps of the network depend on: it holds for their values alone.
  package var fixed: [Bound] = []
  /// What depends on a free extent and can be computed from it.
  package var following: FollowingConstants?

  package init() {}
}
