import SimEngine
import ViewingData

extension ViewerSettings {
  /// The mean share of what remains of a title that a viewer watches.
  package var watchedShare: Double {
    completeShare + (1 - completeShare) * partial.alpha / (partial.alpha + partial.beta)
  }
}

extension Scenario {
  /// Mean time that a regular session plays [s].
  package var regularSessionS: Double {
    recordedViewing?.watchS ?? catalog.meanLengthS * (1 - viewers.resumeShare / 2) * viewers.watchedShare
  }

  /// The mean watch time in a table of sessions, and the share of them that end before their title does.
  package var recordedViewing: (watchS: Double, leavesEarly: Double)? {
    guard let sessions = viewers.recording?.totals.sample(limit: 10_000) else { return nil }
    let titles = catalog.listed
    var watched = 0.0
    var early = 0.0
    for session in sessions {
      let rest = titles[Int(session.title)].lengthS - session.fromS
      watched += max(1, min(rest, session.watchS))
      if session.watchS < rest { early += 1 }
    }
    return (watched / Double(sessions.count), early / Double(sessions.count))
  }
}

extension CatalogSettings {
  /// Mean length of what regular viewers choose: titles of a table by their weight, else the mixture of lengths.
  package var meanLengthS: Double {
    let lengths =
      listed.isEmpty
      ? drawnLengths.map { (share: $0.share, seconds: $0.mean.seconds) }
      : listed.map { (share: $0.weight, seconds: $0.lengthS) }
    let total = lengths.reduce(0) { $0 + $1.share }
    return lengths.reduce(0) { $0 + $1.share / total * $1.seconds }
  }
}
