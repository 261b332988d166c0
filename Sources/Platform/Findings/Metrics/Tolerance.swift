/// The change of a result up to which no command reports it (docs/reference/ranking.md).
package struct Tolerance: Sendable {
  /// A change must exceed both an amount and a share of the usual value.
  package let bounds: (absolute: Double, relative: Double)

  package init(absolute: Double = 0, relative: Double = 0) { bounds = (absolute, relative) }

  package func amount(at usual: Double) -> Double { max(bounds.absolute, bounds.relative * usual) }

  package static let bill = Tolerance(relative: 0.001)
  package static let load = Tolerance(absolute: 0.01)

  package static let rebuffering = Tolerance(absolute: 0.0001, relative: 0.1)
  package static let bitRate = Tolerance(relative: 0.03)
  /// Of start-up time and live latency.
  package static let delay = Tolerance(relative: 0.03)
  /// Of the traffic of an event; three points cost about one point of video quality.
  package static let throttling = Tolerance(absolute: 0.03, relative: 0.1)
  package static let unservedInMonth = Tolerance(absolute: 0.0001, relative: 0.1)
  /// Of the share that fails: of sessions, of requests, or of the demand in an outage.
  package static let failedShare = Tolerance(absolute: 0.001, relative: 0.1)
  /// Of lost viewers or plays among all sessions, where the varied part exists to prevent that loss.
  package static let lostSessions = Tolerance(relative: failedShare.bounds.absolute)
  package static let viewingHours = Tolerance(relative: 0.02)
  /// Between remedies, of the hours, the people and the stalled time: a share of the viewing in trouble, and of the loss.
  package static let lossInTrouble = Tolerance(absolute: 0.005, relative: 0.05)
  /// Of late or unpublished titles among all titles.
  package static let lateTitles = Tolerance(absolute: 1, relative: 0.05)
}
