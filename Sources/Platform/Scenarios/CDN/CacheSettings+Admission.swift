import CDNModel
package import SimEngine

// What a cache's settings say about how long it keeps the content that it starts with.

extension CacheSettings {
  /// A list of `promote` that covers less of the disk than this forgets most objects before it admits them.
  private static let leastPromotedShare = 0.125
  /// A lower probability of admission renews a disk too slowly for any history.
  private static let leastProbability = 0.1

  private var nginxArguments: PolicyArguments? {
    policyDescription?.name == "nginx" ? try? PolicyRegistry.standard.choice(policy).arguments : nil
  }

  /// The time after which nginx drops an unused object; `nil` for other policies.
  package var inactiveTime: SimDuration? { nginxArguments.map { .nanoseconds($0.nanoseconds("inactive")) } }

  /// Whether it stores only some of its misses.
  package var filtersMisses: Bool { admission != "none" || hasMinUses }

  /// Whether it is an nginx that stores an object only after several requests.
  package var hasMinUses: Bool { nginxArguments?.integer("min-uses") ?? 1 > 1 }

  /// Whether its admission rule may refuse even a popular object for good, so that a prefill would never wear off.
  package func refusesPopularObjects(segmentBytes: Double) -> Bool {
    guard admission != "none", let rule = try? AdmissionRegistry.standard.choice(admission) else { return false }
    switch rule.name {
    case "second-hit":
      return false
    case "probabilistic":
      return rule.arguments.number("p") < Self.leastProbability
    case "promote":
      let disk = serverBytes.reactive
      return Double(rule.promotionBuckets(diskBytes: disk)) * segmentBytes < Self.leastPromotedShare * Double(disk)
    default:
      return true
    }
  }
}
