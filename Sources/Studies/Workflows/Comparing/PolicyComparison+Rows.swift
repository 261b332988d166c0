import Advice
import CDNModel
import ScenarioFiles
import Scenarios
import TextFormats

extension PolicyComparison {
  /// Gives all policies the cures for misses that no policy causes, and returns the designs that the grid lacks.
  ///
  /// These are today's design, the cures alone, Traffic Server's `cache_promote`, and real servers that keep their key.
  /// With tokens, they also keep their admission: it would count anew whenever a shared token changes, which no run shows.
  ///
  /// - Parameter segments: those that fit on one server.
  static func addCures(
    to variations: inout [ExperimentDesign.Variation], tier: String, cache: CacheSettings, tunedNginx: String,
    segments: Double
  )
    -> [[String: String]]
  {
    let policy = "\(tier).policy"
    let admission = "\(tier).admission"
    let known: [(path: String, value: String, isNeeded: Bool)] = [
      ("\(tier).revalidate", "true", cache.refetches),
      (SessionKeySettings.cmcdPath, "0", cache.sessionKeys.cmcd > 0),
      (SessionKeySettings.tokenPath, "0", cache.sessionKeys.token > 0),
    ]
    let cures = known.filter(\.isNeeded)
    variations += cures.map { ($0.path, [$0.value]) }
    let cured = Dictionary(uniqueKeysWithValues: cures.map { ($0.path, $0.value) })
    let (hasTokens, name) = (cache.sessionKeys.token > 0, cache.policyDescription?.name)
    let isTrafficServer = ["trafficserver", "fifo"].contains(name)
    var servers: [[String: String]] = []
    if isTrafficServer {
      if cache.admission == "none" { variations.append((admission, ["none"])) }
      // A short list admits only popular objects, which gains more but fills the disk more slowly.
      let buckets = Int(min(2e9, max(10, segments / 5)))
      servers = ["none", "promote", "promote:buckets=\(buckets)"].map { [admission: $0] }
    } else if hasTokens ? !["lru", "varnish"].contains(name) || cache.admission != "none" : cache.sessionKeys.cmcd > 0 {
      let resets = Dictionary(uniqueKeysWithValues: variations.map { ($0.path, $0.values[0]) })
      let minUses = ServerSetup(cache)?.minUses ?? 1
      let nginx = hasTokens ? "nginx:inactive=30d" + (minUses > 1 ? ",min-uses=\(minUses)" : "") : tunedNginx
      servers = [resets.merging([policy: nginx]) { $1 }]
    }
    guard !cures.isEmpty || !servers.isEmpty else { return [] }
    let designs = [cured] + servers.map { $0.merging(cured) { $1 } }
    let kept = (hasTokens && isTrafficServer ? [cured] : designs).map {
      $0.filter { $0.key != SessionKeySettings.tokenPath }
    }
    return [[:]] + designs + kept + kept.map { $0.filter { $0.key != SessionKeySettings.cmcdPath } }
  }
}
