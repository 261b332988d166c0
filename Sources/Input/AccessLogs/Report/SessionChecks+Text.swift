package import TextFormats

extension SessionChecks {
  /// The counts, for `simrun logs`.
  package var evidence: String {
    "of \(sessions) sessions, \(interleaved) interleave two viewings, \(restarted) restart and \(continuations) "
      + "continue another; of \(segments) segments, \(jumps) follow a seek and \(duplicates) are logged twice"
  }

  /// Warns if a sign is too frequent for real viewers.
  package func warn(source: InputPlace) {
    let viewer = "name the viewer's address with --columns client=COLUMN"
    if duplicates >= 10 && duplicates * 30 > segments {
      InputWarnings.post(
        source, "\(duplicates) segments are logged twice for the same client, as when a shield writes to the same log",
        suggestion: "give the lines of the edge only, or \(viewer)")
    } else if interleaved * 16 > sessions + 8 || restarted * 12 > sessions + 12 {
      // Two or three in a hundred are usual: a household has several devices of one kind.
      InputWarnings.post(
        source,
        "\(max(interleaved, restarted)) of \(sessions) sessions look like several viewers behind one client address",
        suggestion: viewer)
    } else if jumps >= 20 && jumps * 8 > segments || continuations >= 2 && continuations * 20 > sessions {
      let sign =
        jumps * 8 > segments
        ? "\(jumps) of \(segments) segments do not follow the one before"
        : "\(continuations) of \(sessions) sessions continue another"
      InputWarnings.post(
        source, "\(sign), so the client, user agent or site probably changes during a viewing",
        suggestion: "\(viewer), or give agent=none or site=none")
    } else if isOffPace {
      InputWarnings.post(
        source, "few sessions confirm the length of the segments, so bit rates and watch times may be wrong",
        suggestion: "compare the ladder with yours; players can report the length as the CMCD key d")
    }
  }
}
