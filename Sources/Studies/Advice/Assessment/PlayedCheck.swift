import Findings
package import Runs

/// What simulated players see of a design that was compared in cache runs, which have no players.
package struct PlayedCheck {
  /// What viewers notice, the largest change first.
  let changes: [ViewerChange]
  /// Where they fare worse than with today's design.
  let harms: [(harm: Harm, text: String)]

  /// The names of the two extra runs of a design: that of today's design, and its own.
  package static func runNames(of design: String) -> [String] {
    ["today, played beside \(design)", "\(design), played"]
  }

  /// `nil` if the design was not played.
  package init?(of design: String, in extra: ExtraRuns) {
    guard Self.runNames(of: design).allSatisfy({ !extra.replications(of: $0).isEmpty }) else { return nil }
    let sides: [ResultFiles.Configuration] = Self.runNames(of: design).map {
      var side = ResultFiles.Configuration(named: $0, in: nil)
      side.replications = extra.replications(of: $0)
      return side
    }
    let assessment = Assessment.of(sides)
    let rebuffering = Metrics.playback.rebufferRatio
    changes = assessment.viewerChanges
    let rebuffersMore = changes.contains { $0.metric == rebuffering && $0.isWorse }
    // One pair of runs may have no interval, so only the harms that allow for their own noise count.
    let counted =
      [Metrics.people.neverPlayed, Metrics.people.gaveUp, Metrics.liveAudience.mostMissing]
      + (rebuffersMore ? [rebuffering] : [])
    harms = assessment.harms.filter { counted.contains($0.harm.metric) }
  }
}
