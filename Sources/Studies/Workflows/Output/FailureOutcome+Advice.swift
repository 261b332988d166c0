import Findings

extension FailureOutcome {
  /// What would have lessened it, as far as its effects show a cause; a sentence each.
  var advice: [String] {
    guard isNoticed else { return [] }
    if losesMostInRecovery {
      return ["Most left after the failure, while links stayed full ('simrun headroom' gives the sizes)."]
    }
    return [capacityAdvice, failoverAdvice].compactMap(\.self)
  }

  private func has(_ measure: FailureMeasure, atReceivers: Bool = false) -> Bool {
    effects.contains { $0.measure.name == measure.name && $0.isAtReceivers == atReceivers }
  }

  private var capacityAdvice: String? {
    if has(.fullLink, atReceivers: true), let receivers {
      return "Enlarge the links that filled with the moved viewers, at \(receivers.text(counted: "other sites")) "
        + "('simrun headroom' gives the sizes)."
    }
    if has(.fullLink), kind == "provider" {
      return "Add to the capacity that filled with the moved viewers ('simrun headroom' gives the size)."
    }
    guard has(.fullOriginLink), kind != "origin-link" else { return nil }
    return "Enlarge the origin's link, which filled ('simrun headroom' gives the size)."
  }

  private var failoverAdvice: String? {
    let losesViewers = effects.contains { $0.measure.isCount && !$0.isAtReceivers }
    guard kind == "edge-site" || kind == "provider", losesViewers || unserved != nil else { return nil }
    // A cache run fails over at once, and a slow failover loses only a part of the demand.
    let isStranded = obstacle == .noPlayers || unserved?.share.observed ?? 0 > 0.5
    if receivers == nil, !hasProviders || isStranded {
      let keys = sites == nil && kind == "provider" ? "a share in cdn.providers" : "cdn.steering or cdn.overflow"
      return "Give the viewers another place to go to (\(keys))."
    }
    // With a full link, the wait for the failover need not be why the viewers of a provider left.
    guard kind == "edge-site" || losesViewers && !has(.fullLink) else { return nil }
    return "Shorten the failover, during which viewers quit (cdn.steering.detection and ttl)."
  }
}
