package import SimEngine
package import TextFormats

/// New titles, which peak and decay.
package struct ReleaseSettings: SettingsGroup, Equatable {
  package var perDay = 10.0
  package var boost = 5.0
  package var boostCV = 0.0
  package var rise = SimDuration.zero
  package var halfLife = SimDuration.seconds(86_400)
  package var announced = 1.0
  package var announcedCV = 0.8

  package init() {}

  package static var settings: SettingsTable<ReleaseSettings> {
    SettingsTable<ReleaseSettings>(
      "New titles; each takes the rank of a random older one, and is boosted at first. It exists in every codec."
    )
    .number("per_day", \.perDay, 0...20_000, "Titles released per day, on average.")
    .number("boost", \.boost, 0...1_000_000, "Extra demand at the peak, in units of twice a title's mean demand.")
    .number("boost_cv", \.boostCV, 0...10, "Spread of that extra demand between releases (lognormal).")
    .duration("rise", \.rise.nanoseconds, 0...604_800_000_000_000, "Time from the release to the peak.")
    .duration(
      "half_life", \.halfLife.nanoseconds, 3_600_000_000_000...1_209_600_000_000_000,
      "Time in which the extra demand halves after the peak."
    )
    .fraction("announced", \.announced, "Share of the releases whose extra demand placement knows in advance.")
    .number(
      "announced_cv", \.announcedCV, 0...10,
      "Error of nightly placement's estimate for an announced release or a premiere (lognormal, mean 1)."
    )
    .required("per_day")
  }
}

/// Viewers who go on to the next episode of a series.
package struct NextEpisodeSettings: SettingsGroup, Equatable {
  package var share = 0.5
  package var pause = SimDuration.seconds(60)

  package init() {}

  package static var settings: SettingsTable<NextEpisodeSettings> {
    SettingsTable<NextEpisodeSettings>(
      """
      Viewers who go on to the next episode, with their line, device and vendor. In sessions.csv, each episode adds \
      1,000,000,000 to the session number.
      """
    )
    .fraction("share", \.share, "Share of those who finish an episode and start the next one.")
    .duration(
      "pause", \.pause.nanoseconds, 60_000_000_000...86_400_000_000_000,
      "Time between two episodes; at least a minute, which is the longest window of fast mode."
    )
    .required("share")
  }
}

extension CatalogSettings {
  /// Whether popularity changes over time.
  package var isDynamic: Bool { drift > 0 || releases.map { $0.perDay > 0 } == true }
}

extension Scenario {
  /// How long before the run popularity must be known: for the history, earlier viewers, forecasters and the last fill.
  package var popularityLookBack: SimDuration { max(cdn.history + .day * 2, viewers.earlier) }

  /// When pre-positioned files were last chosen, at or before the start.
  package var lastFillTime: SimTime {
    let next = sinceStart(cdn.lastFill)
    return next == .zero ? .zero : .zero + next - .seconds(86_400)
  }

  /// Checks the keys of releases, drift and episodes against the rest of the scenario.
  func checkCatalogDynamics(_ report: (String, String, String?) -> Void) {
    if !viewers.sessions.isEmpty || !viewers.like.isEmpty {
      let reason = "has no effect: the titles come from the table of sessions"
      if viewers.nextEpisode != nil { report("viewers.next_episode", reason, "remove it") }
    } else if viewers.nextEpisode != nil, !catalog.lengths.contains(where: { $0.episodes > 1 }) {
      report("viewers.next_episode", "the catalog has no series", "set 'episodes' in one of catalog.lengths")
    }
    // The timeline of popularity begins 31 days before the run.
    let days = 31 + duration / .day
    let (released, swapped) = ((catalog.releases?.perDay ?? 0) * days, Double(catalog.titles) * catalog.drift * days)
    if released > 2e6 {
      report(
        "catalog.releases",
        "\(Int(released)) releases in the run and the month before are more than the limit of 2 million",
        "a lower per_day, or a shorter run")
    }
    if swapped > 70e6 {
      report(
        "catalog.drift",
        "\(Int(swapped)) changes of rank in the run and the month before are more than the limit of 70 million",
        "fewer titles, or less drift")
    }
  }
}
