import Glibc
package import Testing

extension Trait where Self == ConditionTrait {
  /// Skips a test unless the environment has `SIMRUN_LONG_TESTS=1`.
  ///
  /// The name of such a test begins with `slowTier` or `releaseTier`, by which the Makefile selects one tier.
  package static var long: Self {
    .enabled(if: getenv("SIMRUN_LONG_TESTS").map { String(cString: $0) } == "1", "needs SIMRUN_LONG_TESTS=1")
  }
}
