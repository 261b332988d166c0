import BackendModel
package import SimEngine

/// How viewers share the clock of a run.
package enum Fidelity: String, CaseIterable, Sendable {
  /// Every viewer takes turns with all others, event by event.
  case exact
  /// Viewers run ahead of the clock, a minute at a time, for as long as nothing that they share is full; minutes in which
  /// a site's link may have been are simulated event by event.
  case fast
}

/// The values of the key `fidelity`.
///
/// `Fidelity` is public and has been released, so it cannot get another case.
package enum SimulationMode: String, CaseIterable, Sendable {
  case exact, fast
  /// Nobody is played: all sessions reach the caches as visits.
  case caches
}

extension Scenario {
  /// How viewers share the clock; `.fast` also for `"fidelity": "caches"`, in which nobody is played.
  package var fidelity: Fidelity {
    get { mode == .exact ? .exact : .fast }
    set { mode = newValue == .exact ? .exact : .fast }
  }

  /// Whether the scenario runs in fast mode.
  package var runsFast: Bool { mode == .fast && kind == .platform && settingThatNeedsExactMode == nil }

  /// The times at which requests go other ways, are made again or time out.
  package var detours: [Range<SimTime>] {
    if hasLateFirstBytes { return [SimTime.zero..<SimTime.zero + duration] }
    let leftOut = failuresLeftOut
    return failures.indices.filter { failures[$0].kind.divertsFetches && !leftOut.contains($0) }.map { number in
      let (kind, start) = (failures[number].kind, moment(of: failures[number].kind.span))
      return start..<start + kind.span.duration + kind.loss.ramp + kind.delay
    }
  }

  /// Whether some first bytes of the origin come after a timeout, although nothing has failed.
  package var hasLateFirstBytes: Bool {
    let store = services?.objectStore?.firstByte
    // Fewer than one lognormal time in a hundred lies four standard deviations above the mean.
    let lateS = (store?.mean ?? cdn.origin.service).seconds * (1 + 4 * (store?.cv ?? cdn.origin.serviceCV))
    let timeout = player.requestTimeout.map { SimDuration.nanoseconds($0) } ?? Self.shortestTimeout
    return lateS + edgeFirstByteS - originFirstByteS >= min(timeout, cdn.origin.timeout).seconds
  }

  /// That of Media3; the other players wait longer.
  private static var shortestTimeout: SimDuration { .seconds(8) }

  /// Whether sampled viewers can wait for a full upstream link; if not, such a link restarts the run.
  ///
  /// Viewers of the origin share its link as players, and not as fetches.
  package var slowsVisitsOnFullLinks: Bool { sharesEveryFetch && !providerPoints.contains(where: \.isOrigin) }

  /// Whether a request waits for a fetch in flight at every tier, however long that takes.
  ///
  /// Otherwise the load on a full link depends on the order of the requests, which only exact mode knows.
  package var sharesEveryFetch: Bool { cdn.tiers.allSatisfy { $0.cache.coalesces && $0.cache.lockTimeout == nil } }

  /// Whether sessions call services or a session cluster.
  package var hasBackEnd: Bool { services != nil || cluster != nil }
}
