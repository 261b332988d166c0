import SimEngine

/// How the sizes of a film's segments vary around their mean; all rungs vary alike.
///
///     factor = clamp(1 + 0.39 z, 0.05, 2.2)
///
/// z has variance 1: white noise, and two AR(1) processes for shots and for scenes. The constants were fitted to the ten
/// Netflix titles of Andrew Reed's dashem (docs/reference/scenario-sources.md).
enum SceneModel {
  private static let cv = 0.39
  private static let limits = 0.05...2.2
  private static let noiseVariance = 0.2
  private static let processes = [(variance: 0.5, timeConstantS: 12.0), (variance: 0.3, timeConstantS: 100.0)]

  /// Factors with a mean of 1.
  ///
  /// They stand for media, so they do not depend on the seed of a run.
  static func factors(count: Int, segment: SimDuration, encode: Int) -> [Double] {
    var stream = RandomStream(StreamKey(seed: 0, replication: UInt64(encode), entity: "catalog", purpose: "scenes"))
    var sums = (0..<count).map { _ in stream.normal() * noiseVariance.squareRoot() }
    for (variance, timeConstantS) in processes {
      let kept = DeterministicMath.exp(-segment.seconds / timeConstantS)
      var state = stream.normal()
      for index in sums.indices {
        state = kept * state + (1 - kept * kept).squareRoot() * stream.normal()
        sums[index] += state * variance.squareRoot()
      }
    }
    let center = sums.reduce(0, +) / Double(count)
    let factors = sums.map { min(limits.upperBound, max(limits.lowerBound, 1 + cv * ($0 - center))) }
    let mean = factors.reduce(0, +) / Double(count)
    return factors.map { $0 / mean }
  }
}
