package import NetModel

package import SimEngine
public import TextFormats
import ViewingData

/// Who watches, when and for how long; a property a key of the file.
@usableFromInline package struct ViewerSettings: SettingsGroup, Equatable {
  /// Memberships of the whole platform.
  package var memberships = 100_000
  /// Sessions that a membership starts in a day, on average.
  package var sessionsPerDay = 1.5
  /// Relative arrival rate at each full hour, midnight first; only the ratios to the mean count.
  package var diurnal: [Double] = DailyCurve.flat
  /// Share of the sessions that watch to the end of the title.
  package var completeShare = 0.2
  /// Shape parameters of the beta distribution of the watched share of what remains, for the other sessions.
  package var partial = PartialViewSettings()
  /// Share of the sessions that resume somewhere inside the title.
  package var resumeShare = 0.35
  /// When a viewer gives up.
  package var patience = PatienceSettings()
  /// Mixture of access classes.
  package var access: [AccessSettings] = []
  /// Mixture of device classes, drawn apart from the access class; empty for one that plays everything.
  package var devices: [DeviceSettings] = []
  /// How viewers jump within a title; `nil` where nobody does.
  package var seeks: SeekSettings?
  /// Round-trip time between viewer and edge site.
  package var roundTrip = RoundTripSettings()
  /// A title that everybody wants at one moment.
  package var premiere: PremiereSettings?
  /// Table of sessions that arrive as they did, relative to the scenario file; empty for drawn viewers.
  package var sessions = ""
  /// Table of sessions like which each replication draws its own; empty for viewers by the distributions here.
  package var like = ""
  /// The rows of that table, where a program supplies them.
  var listed: [ListedSession] = [] { didSet { listedRecording = ListedRecording() } }
  var listedRecording = ListedRecording()
  var loadedRecording: SessionRecording?
  package var record = RecordSettings()
  package var weekly = [Double](repeating: 1, count: 7)
  /// Time before the run whose viewers are still there when it starts.
  package var earlier: SimDuration {
    get { .nanoseconds(earlierNanoseconds ?? 0) }
    set { earlierNanoseconds = newValue.nanoseconds }
  }
  /// The key `earlier`; `nil` until it is stated or chosen.
  package private(set) var earlierNanoseconds: Int64?

  /// What viewers ask of the services, where there are any.
  package var services = ServiceUseSettings()
  package var startup: StartupSettings?
  package var nextEpisode: NextEpisodeSettings?
  /// In fast mode, one viewer in so many is played; `nil` for `"auto"`.
  package var sampleRate: Int? { if case .number(let rate) = chosenSampleRate { rate } else { nil } }
  package var chosenSampleRate = NumberOrName.number(1)
  package static let highestSampleRate = 1_000_000
  /// The live viewers that one visit stands for; `nil` for `"auto"`.
  package var liveWeight: Int? { if case .number(let weight) = chosenLiveWeight { weight } else { nil } }
  package var chosenLiveWeight = NumberOrName.name("auto")
  /// In points of 100.
  package var toleratedQualityLoss = 1.0

  /// A small service without a premiere.
  @usableFromInline package init() {}

  /// The table of `viewers`.
  @usableFromInline package static var settings: SettingsTable<ViewerSettings> {
    SettingsTable<ViewerSettings>("Who watches, when and for how long.")
      .integer("memberships", \.memberships, 0...2_000_000_000, "Memberships of the whole platform.")
      .number(
        "sessions_per_day", \.sessionsPerDay, 0...1_000, "Mean sessions per membership and day."
      )
      .assumed("{} sessions a day per member", under: .any, if: .drawnViewers)
      .value(
        "diurnal", \.diurnal, DailyCurve.codec(count: 24...24),
        """
        Daily curve: a name, or the relative arrival rate at each full hour, midnight first, linear in between. \
        evening peaks at 21:00 with 2.6 times the mean, and daytime at 10:00 and 14:00.
        """
      )
      .assumed("a flat day", under: .peak, if: .dailyCurve)
      .numbers(
        "weekly", \.weekly, count: 7...7, 0.001...1_000,
        "Relative number of sessions on each day of the week, Monday first; see 'weekday'."
      )
      .assumed("equal weekdays", under: .week, if: .drawnViewers)
      .fraction("complete_share", \.completeShare, 0...1, "Share of the sessions that watch to the end.")
      .assumed("views of about half a title", under: .any, if: .drawnViewers, unless: "partial")
      .group("partial", \.partial, "Watched share of what remains, for the other sessions (beta distribution).")
      .fraction("resume_share", \.resumeShare, 0...1, "Share of the sessions that resume inside the title.")
      .group("patience", \.patience, "When viewers abandon a session.")
      .list("access", \.access, 1...16, "Mixture of access classes.")
      .list(
        "devices", \.devices, 0...32,
        "Mixture of device classes; if omitted, all viewers can play all rungs, in the codec with the lowest rate."
      )
      .marked(.prefix("device"))
      .optionalGroup("seeks", \.seeks, "Seeks within a title; if omitted, there are none.")
      .group("round_trip", \.roundTrip, "Round-trip time between viewer and edge site (lognormal).")
      .optionalGroup("premiere", \.premiere, "A release that draws a burst of sessions.")
      .value(
        "earlier", \.earlierNanoseconds, .optional(.quantity(.duration, 0...86_400_000_000_000), initial: 0),
        """
        Time before the run whose viewers are still watching when it starts. If omitted, it is three hours, or more \
        for longer titles; 0s: the run starts empty. They are no new sessions, and their downloads in flight cause no \
        traffic.
        """
      )
      .text(
        "sessions", \.sessions,
        "Table of sessions to replay: arrived_s, site, title, from_s, watch_s and optionally access_mbps, top_rung, "
          + "first_rung, actions. It replaces arrivals, title choice, watch times and seeks."
      )
      .text("like", \.like, "A table of sessions, from which each replication draws similar ones.")
      .group("record", \.record, "The period and the audience of that table.")
      .group("services", \.services, "Calls to 'services', and their retry policy.")
      .optionalGroup(
        "startup", \.startup, "The steps of a start-up; if omitted, it takes round trips only and never fails."
      )
      .optionalGroup(
        "next_episode", \.nextEpisode, "Viewers who go on to the next episode; sessions_per_day counts every episode."
      )
      .value(
        "sample_rate", \.chosenSampleRate, .numberOrName(1...highestSampleRate),
        "In fast mode, one viewer in this many has a simulated player, and the others only load caches and links. "
          + "\"auto\" simulates players for 24,000 to 280,000 sessions of a large platform, and for at least 20,000 in "
          + "a subset of the sites or a short run. It simulates more players at the sites whose links may fill, or "
          + "that call the back end (docs/modes.md)."
      )
      .value(
        "live_weight", \.chosenLiveWeight, .numberOrName(1...highestSampleRate),
        "Live viewers that one request-only session stands for. \"auto\" keeps about 100,000 such sessions at a time "
          + "and a million in all, but at least 1,000 at each site."
      )
      .number(
        "tolerated_quality_loss", \.toleratedQualityLoss, 0...100,
        "Points of video quality, of 100, that a design may lose and still be recommended for its cost."
      )
      .required("memberships", "access")
      .check { viewers, places in
        [("sample_rate", viewers.chosenSampleRate), ("live_weight", viewers.chosenLiveWeight)].compactMap {
          key, value in
          guard case .name(let name) = value, name != "auto" else { return nil }
          return InputDiagnostic(
            place: places[key], message: "expected a whole number or \"auto\", found '\(name)'",
            suggestion: "\"\(key)\": \"auto\"")
        }
      }
      .check { viewers, places in
        viewers.diurnal.contains { $0 > 0 }
          ? [] : [InputDiagnostic(place: places["diurnal"], message: "at least one hour needs a rate above 0")]
      }
  }
}

/// Beta distribution of the watched share of what remains of a title.
package struct PartialViewSettings: SettingsGroup, Equatable {
  /// First shape parameter.
  package var alpha = 0.8
  /// Second shape parameter.
  package var beta = 1.4

  /// Most views are short.
  package init() {}

  /// The table of `viewers.partial`.
  package static var settings: SettingsTable<PartialViewSettings> {
    SettingsTable<PartialViewSettings>("Beta distribution of the watched share of what remains of a title.")
      .number("alpha", \.alpha, 0.01...100, "First shape parameter.")
      .number("beta", \.beta, 0.01...100, "Second shape parameter.")
  }
}

/// When a viewer gives up: linearly more likely after a grace period at start-up, exponentially during a stall.
package struct PatienceSettings: SettingsGroup, Equatable {
  /// Nobody leaves before this start-up delay.
  package var startupGrace = SimDuration.milliseconds(2_000)
  /// Share of the viewers that each further second of start-up delay loses.
  package var lostPerSecond = 0.058
  /// Mean patience with one stall.
  package var stallMean = SimDuration.milliseconds(30_000)
  /// Share of the viewers on demand who try again after giving up.
  package var returnShare = 0.0
  /// Mean time until they do.
  package var returnDelay = SimDuration.milliseconds(60_000)

  /// How often a viewer comes back to one title at most.
  package static let mostReturns = 10

  /// The published start-up figures; the stall figure is an assumption.
  package init() {}

  /// The table of `viewers.patience`.
  package static var settings: SettingsTable<PatienceSettings> {
    SettingsTable<PatienceSettings>("When viewers abandon a session.")
      .duration(
        "startup_grace", \.startupGrace.nanoseconds, 0...3_600_000_000_000,
        "Start-up time below which nobody abandons."
      )
      .fraction("lost_per_second", \.lostPerSecond, 0...1, "Share of viewers who abandon with each further second.")
      .duration(
        "stall_mean", \.stallMean.nanoseconds, 1_000_000...3_600_000_000_000,
        "Mean stall duration that a viewer tolerates (exponential)."
      )
      .fraction(
        "return_share", \.returnShare, 0...1,
        "Share of viewers on demand who try again after a failed start or a stall, up to \(mostReturns) times for a title."
      )
      .duration(
        "return_delay", \.returnDelay.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Mean time until such a viewer, or a live viewer who gave up after delays or failures, tries again "
          + "(exponential).")
  }
}

/// One access class: a share of the viewers and the rate of their last mile.
package struct AccessSettings: SettingsGroup, Equatable {
  /// Weight of the class.
  package var share = 1.0
  /// Downstream rate.
  package var bitsPerSecond: Int64 = 25_000_000
  /// Round-trip time that the link adds to that of the path.
  package var roundTrip = SimDuration.zero
  /// Probability that a segment is lost on the line; it bounds what one connection reaches.
  package var loss = 0.0
  /// How the rate varies around its mean; `nil` for a constant one.
  package var line: LineSettings?
  package var rateCV = 0.0
  /// Folder of throughput traces, relative to the scenario file; empty for none.
  package var traces = ""
  package var traceUnits = ""
  package var traceStart = TraceStart.random
  /// The traces in that folder.
  package var recorded: [CapacityTrace] = []

  package enum TraceStart: String, CaseIterable, Sendable { case random, beginning }

  /// 25 Mbit/s.
  package init() {}

  /// The table of an element of `viewers.access`.
  package static var settings: SettingsTable<AccessSettings> {
    SettingsTable<AccessSettings>("One access class.")
      .number("share", \.share, 0...1_000_000, "Weight of the class; the weights need not add up to 1.")
      .bitRate(
        "rate", \.bitsPerSecond, 1_000...1_000_000_000_000,
        "Mean downstream rate of the access link; required unless there are traces."
      )
      .duration(
        "round_trip", \.roundTrip.nanoseconds, 0...10_000_000_000, "Round-trip time that the link adds to the path's."
      )
      .fraction(
        "loss", \.loss, 0...0.5,
        "Packet loss probability; it limits the rate of a connection (PFTK)."
      )
      .number("rate_cv", \.rateCV, 0...3, "Spread of the mean rate between viewers (lognormal).")
      .value(
        "line", \.line, .optional(LineSettings.codec, initial: LineSettings()),
        "How the rate varies: a preset (fixed, mobile) or a Markov model of your own; if omitted, it is constant."
      )
      .assumed("access links of constant speed", under: .bitRate, .purchase, unless: "traces")
      .text(
        "traces", \.traces,
        "Folder of throughput traces, relative to the scenario file. It replaces rate: each viewer draws one trace."
      )
      .text(
        "trace_units", \.traceUnits, "Units of times and rates in the traces, such as 'ms,kbit/s'; detected by default."
      )
      .choice("trace_start", \.traceStart, "Where in its trace a session starts; a trace repeats when it ends.")
      .required("share")
      .check { access, places in
        do throws(QuantityError) { _ = try TraceUnits(access.traceUnits) } catch {
          return [places.finding("trace_units", error.message, suggestion: error.suggestion)]
        }
        if access.traces.isEmpty {
          return places.has("rate")
            ? [] : [places.finding("rate", "the key 'rate' is missing", suggestion: "give 'rate' or 'traces'")]
        }
        return access.line == nil && access.rateCV == 0
          ? [] : [places.finding("traces", "replaces 'line' and 'rate_cv'", suggestion: "remove them")]
      }
  }
}

/// How viewers jump within a title: at exponential intervals while it plays, over exponential distances.
package struct SeekSettings: SettingsGroup, Equatable {
  /// Jumps in an hour of viewing.
  package var perHour = 2.0
  /// Share of the jumps that go forward.
  package var forwardShare = 0.7
  /// Mean distance.
  package var distance = SimDuration.seconds(90)

  /// A jump every half hour.
  package init() {}

  /// The table of `viewers.seeks`.
  package static var settings: SettingsTable<SeekSettings> {
    SettingsTable<SeekSettings>("Seeks within a title.")
      .number("per_hour", \.perHour, 0.001...10_000, "Seeks per viewing hour (Poisson).")
      .fraction("forward_share", \.forwardShare, "Share of seeks that go forward.")
      .duration(
        "distance", \.distance.nanoseconds, 1_000_000...86_400_000_000_000, "Mean seek distance (exponential).")
  }
}

/// Lognormal round-trip time between viewer and edge site.
package struct RoundTripSettings: SettingsGroup, Equatable {
  /// Mean.
  package var mean = SimDuration.milliseconds(18)
  /// Coefficient of variation.
  package var cv = 0.6

  /// 18 ms on average.
  package init() {}

  /// The table of `viewers.round_trip`.
  package static var settings: SettingsTable<RoundTripSettings> {
    SettingsTable<RoundTripSettings>("Round-trip time between viewer and edge site (lognormal).")
      .duration("mean", \.mean.nanoseconds, 1_000...10_000_000_000, "Mean.")
      .number("cv", \.cv, 0...3, "Coefficient of variation.")
  }
}

/// A premiere: extra sessions of one new title, rising to a peak and falling again, linearly.
package struct PremiereSettings: SettingsGroup, Equatable {
  /// Time of day of the release.
  var at = SimDuration.zero
  package var day: NumberOrName?
  /// Extra sessions of the whole platform.
  package var sessions = 0
  /// From the first arrivals to the highest rate; the rate is highest one `rise` after the release.
  package var rise = SimDuration.milliseconds(120_000)
  /// From the highest rate to the last arrival.
  package var fall = SimDuration.milliseconds(600_000)
  /// Length of the title.
  package var length = SimDuration.milliseconds(3_600_000)

  /// Nobody comes.
  package init() {}

  /// The table of `viewers.premiere`.
  package static var settings: SettingsTable<PremiereSettings> {
    SettingsTable<PremiereSettings>("Extra sessions of one new title, rising to a peak and falling again.")
      .clock("at", \.at.nanoseconds, "Time of day of the release.")
      .eventDay(\.day)
      .integer("sessions", \.sessions, 0...1_000_000_000, "Extra sessions of the whole platform.")
      .duration(
        "rise", \.rise.nanoseconds, 1_000_000_000...86_400_000_000_000,
        "Time from the release to the peak arrival rate."
      )
      .duration(
        "fall", \.fall.nanoseconds, 1_000_000_000...86_400_000_000_000, "Time from the peak arrival rate to zero."
      )
      .duration("length", \.length.nanoseconds, 4_000_000_000...86_400_000_000_000, "Length of the title.")
      .required("at", "sessions")
  }
}
