import SimEngine
package import ViewingData

extension Scenario {
  /// Sets the table of sessions, and gives each site its share of them, by which a slice is scaled.
  ///
  /// The shares stay as they are if they divide the viewers of a premiere or a live channel.
  package mutating func use(_ recording: SessionRecording) {
    viewers.recording = recording
    guard !hasPremiere, live.isEmpty else { return }
    let counts = recording.totals.bySite
    for site in cdn.edge.listed.indices {
      cdn.edge.listed[site].share = max(
        1e-6, Double(site < counts.count ? counts[site] : 0) / Double(recording.totals.count))
    }
  }

  /// The settings that contradict the table of sessions.
  package var conflictsWithRecording: [(keys: [String], message: String, suggestion: String)] {
    guard let period = RecordedPeriod(self) else { return [] }
    var found: [(keys: [String], message: String, suggestion: String)] = []
    let removal = "remove it when 'viewers.\(viewers.sessions.isEmpty ? "like" : "sessions")' is set"
    if viewers.seeks != nil { found.append((["viewers", "seeks"], "a table of sessions has its own seeks", removal)) }
    for (keys, length) in [(["viewers", "earlier"], viewers.earlier), (["cdn", "history"], cdn.history)]
    where length > recordOffset {
      let days = viewers.record.skipDays + Int(((length - recordOffset) / .day).rounded(.up))
      found.append(
        (
          keys, "reaches back before the start of the table of sessions",
          "\(removal), or start the run later in the table: viewers.record.skip_days=\(days)"
        ))
    }
    if period.showsChanges, catalog.isDynamic {
      let key = catalog.releases == nil ? "drift" : "releases"
      found.append((["catalog", key], "has no effect: the titles come from the table of sessions", "remove it"))
    }
    if period.showsChanges, period.repetitions * catalog.titles > 50_000_000 {
      found.append(
        (
          ["duration"],
          "\(period.repetitions) repetitions of a recording with \(catalog.titles) titles are more than the "
            + "limit of 50 million",
          "a shorter run"
        ))
    }
    let peak = Double(period.recording.totals.count) * viewers.record.audience / max(1_800, period.lengthS)
    if peak / Double(cdn.edge.sites) > 10_000 {
      found.append(
        (
          ["viewers", "record", "audience"], "gives a site more than 10000 sessions a second, which is the limit",
          "a smaller factor, or more sites"
        ))
    }
    return found
  }
}
