/// What a run is made for, where that changes how much of the month is simulated beside it.
package struct RunPurpose: Sendable, Equatable {
  /// `--until` has shortened it, so its month is a rough estimate from what has been simulated.
  package var isCutShort = false
  /// Only its demand on ample links is used, so no live event is played.
  package var needsOnlyDemand = false
  /// It is the cache run that stands for a played run in `compare --shadow`.
  package var isShadow = false

  package init(isCutShort: Bool = false, needsOnlyDemand: Bool = false) {
    self.isCutShort = isCutShort
    self.needsOnlyDemand = needsOnlyDemand
  }
}
