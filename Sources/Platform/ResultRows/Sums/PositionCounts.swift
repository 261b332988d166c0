/// The resume positions that viewers saved and looked up in a period, at all simulated sites.
package struct PositionCounts: Sendable {
  package var writes = 0.0
  package var failedWrites = 0.0
  package var reads = 0.0
  /// A read has failed if no store answered it.
  package var failedReads = 0.0
  /// The requests that one simulated request stands for.
  package var weight = 1.0

  package init() {}
}
