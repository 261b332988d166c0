package import SimEngine
public import TextFormats

/// Titles, their popularity and their media.
@usableFromInline package struct CatalogSettings: SettingsGroup, Equatable {
  /// DASH manifest of the real ladder whose segment sizes every title scales, relative to the scenario file.
  package var manifest = "media/manifest.mpd"
  /// The manifests of packaged titles, in place of `manifest`.
  package var manifests: [String] = []
  /// Whether short samples take their variation from the scene model.
  package var hasScenes = false
  package var audio = AudioSettings()
  /// Number of titles, besides a premiere.
  package var titles = 1_000
  /// Table of the titles, relative to the scenario file; empty for drawn ones.
  package var titleTable = ""
  /// What stands in the table.
  package var listed: [ListedTitle] = []
  /// How requests spread over titles.
  package var popularity = PopularitySettings()
  /// Mixture of title lengths.
  package var lengths: [TitleLengthSettings] = []
  /// The video renditions, lowest first; empty keeps the files' own rates.
  package var rungs: [RungSettings] = []
  /// Lines of each video rendition, lowest first; empty keeps the files' own resolutions.
  package var heights: [Int] = []
  /// A factor on the video rates of every ladder.
  package var rateFactor = 1.0
  /// The rungs above this rate are dropped from every ladder.
  package var maxBitsPerSecond: Int64?
  /// What the placement plan calls the video renditions, lowest first, and then the audio languages.
  package var renditionNames: [String] = []
  /// Codecs that titles are encoded with; empty for H.264 alone.
  package var codecs: [CodecSettings] = []
  /// Coefficient of variation of the titles' complexity, which scales a title's bit rates (lognormal, mean 1).
  package var complexityCV = 0.35
  /// Whether each replication draws titles of its own.
  package var isRedrawn = false
  package var releases: ReleaseSettings?
  package var drift = 0.0

  /// Mean bit rate of each video rendition, lowest first; empty where the files keep their own.
  package var rungsBitsPerSecond: [Int64] {
    get { rungs.map(\.bitsPerSecond) }
    set {
      rungs = newValue.map { rate in
        var rung = RungSettings()
        rung.bitsPerSecond = rate
        return rung
      }
    }
  }

  /// The mixture from which lengths are drawn; the titles of a live service, which nobody watches, have the default one.
  package var drawnLengths: [TitleLengthSettings] { lengths.isEmpty ? [TitleLengthSettings()] : lengths }

  /// Whether a file gives the segment sizes.
  package var hasManifest: Bool { manifest != "none" || !manifests.isEmpty }

  /// How many rungs `max_rate` leaves of a ladder with these declared rates.
  package func keptRungs(of rates: [Double]) -> Int {
    guard let limit = maxBitsPerSecond else { return rates.count }
    return max(1, rates.count { ($0 * rateFactor).rounded() <= Double(limit) })
  }

  /// 1000 titles with the ladder's own rates.
  @usableFromInline package init() {}

  /// One title: what a run without viewers has.
  package static var single: CatalogSettings {
    var settings = CatalogSettings()
    settings.titles = 1
    return settings
  }

  /// The table of `catalog`.
  @usableFromInline package static var settings: SettingsTable<CatalogSettings> {
    SettingsTable<CatalogSettings>("Titles, their popularity and their media.")
      .textOrList(
        "manifest", \.manifest, \.manifests, 1...100_000,
        "DASH, HLS or Smooth manifest, or a title file (segment_duration_ms, bitrates_kbps, segment_sizes_bits), "
          + "relative to the scenario file. It gives the segment sizes of every title. A list or a folder gives titles "
          + "their own. With \"none\", 'rungs' gives constant bit rates, in segments of 4 s. "
          + "The default file exists only after 'simrun init smoke'."
      )
      .marked(.choice, .called("bit rate ladder"))
      .flag(
        "scenes", \.hasScenes,
        "Whether media shorter than ten minutes vary like a film instead of repeating; each rung keeps its mean rate."
      )
      .group("audio", \.audio, "Separate audio tracks; if omitted, everyone plays the manifest's default track.")
      .countOrTable(
        "titles", \.titles, \.titleTable, 1...2_000_000,
        "Number of titles, excluding a premiere, or a table with the columns name, length_s, weight and optionally "
          + "segment_s, rate, manifest."
      )
      .assumed("{} titles", under: .any, if: .drawnTitles)
      .group("popularity", \.popularity, "Popularity distribution of the titles.")
      .list(
        "lengths", \.lengths, 0...16,
        """
        Mixture of title lengths; required unless a table or packaged titles give them, or all viewers watch live. If \
        whole segments would change a length by over 2 %, the title's segments are shortened instead.
        """
      )
      .value(
        "rungs", \.rungs,
        .list(
          .groupOrValue(\.bitsPerSecond, RungSettings.rate) { $0.quality == nil }, 0...32, initial: RungSettings()),
        "Video renditions of 'manifest', lowest first, each a mean bit rate or an object; if omitted, the "
          + "manifest's rates apply."
      )
      .marked(.choice, .called("bit rate ladder"), .prefix("rung"))
      .value(
        "heights", \.heights, .list(.integer(1...100_000), 0...32, initial: 1_080),
        "Height in pixels of each video rendition, lowest first; if omitted, the manifest's heights apply."
      )
      .marked(.choice)
      .number(
        "rate_factor", \.rateFactor, 0.05...10,
        "Factor on the video bit rates of every title and live channel. Heights stay, and qualities move with it."
      )
      .marked(.choice, .called("bit rate factor"))
      .value(
        "max_rate", \.maxBitsPerSecond, .optional(RungSettings.rate, initial: 4_000_000),
        "Drops from every ladder the rungs whose declared bit rate, times 'rate_factor', is higher; the lowest rung "
          + "stays. Recorded sessions take the highest rung that is left."
      )
      .marked(.choice, .called("highest bit rate"))
      .texts(
        "rendition_names", \.renditionNames, 0...64,
        "Names in placement.csv: the video renditions, lowest first, and then the audio languages. If omitted, bit rates "
          + "stand for them."
      )
      .list("codecs", \.codecs, 0...8, "Codecs that titles are encoded with; if omitted, H.264 alone.")
      .marked(.choice, .prefix("codec"))
      .number(
        "complexity_cv", \.complexityCV, 0...3,
        """
        Spread of bit rates between titles (lognormal); weighted by viewing time, the mean is the stated rate. \
        Premieres and live channels have none.
        """
      )
      .flag(
        "redrawn", \.isRedrawn,
        "Whether each replication draws its own titles, so that confidence intervals cover variation between catalogs."
      )
      .optionalGroup("releases", \.releases, "New titles, before and during the run; if omitted, there are none.")
      .assumed("no new titles", under: .cacheChoice, if: .drawnViewers, unless: "drift")
      .fraction("drift", \.drift, "Share of the titles that swap their rank with a random other one each day.")
      .check { catalog, places in
        guard !catalog.hasManifest, catalog.rungs.isEmpty else { return [] }
        return [
          places.finding(
            "manifest", "without a manifest, 'rungs' must give the bit rates",
            suggestion: #""rungs": ["1Mbit/s", "3Mbit/s", "6Mbit/s"]"#)
        ]
      }
  }
}

/// One video rendition of the ladder.
package struct RungSettings: SettingsGroup, Equatable {
  /// Mean bit rate in H.264; other codecs need less or more for the same picture, as `catalog.codecs` says.
  var bitsPerSecond: Int64 = 1_000_000
  /// How good it looks, from 0 to 100 as VMAF has it; `nil` for an estimate from bit rate and resolution.
  package var quality: Double?

  /// 1 Mbit/s.
  package init() {}

  static let rate = SettingsCodec<Int64>.quantity(.bitRate, 1_000...1_000_000_000)

  /// The table of an element of `catalog.rungs`.
  package static var settings: SettingsTable<RungSettings> {
    SettingsTable<RungSettings>("One video rendition of the ladder.")
      .value("rate", \.bitsPerSecond, rate, "Mean bit rate in H.264.")
      .value(
        "quality", \.quality, .optional(.number(0...100), initial: 80),
        """
        Measured VMAF at this rate (20 bad, 60 fair, 100 excellent), for every codec; if omitted, estimated from the \
        rate and the height. Under rate_factor, 100 / quality - 1 grows as that of the estimate does.
        """
      )
      .marked(.assumption)
      .required("rate")
  }
}

/// Zipf-Mandelbrot popularity: the title of rank k is asked for in proportion to 1 / (k + shift)^exponent.
package struct PopularitySettings: SettingsGroup, Equatable {
  /// Exponent of the power law.
  package var exponent = 0.9
  /// Rank shift that flattens the head.
  package var shift = 10.0
  /// A measured curve that replaces the power law.
  package var curve: [PopularityPoint] = []

  /// Exponent 0.9, head flattened over the first ten ranks.
  package init() {}

  /// The table of `catalog.popularity`.
  package static var settings: SettingsTable<PopularitySettings> {
    SettingsTable<PopularitySettings>("Zipf-Mandelbrot: rank k has weight 1 / (k + shift)^exponent.")
      .number("exponent", \.exponent, 0...5, "Exponent of the power law.")
      .assumed("a Zipf exponent of {}", under: .misses, .cacheChoice, if: .drawnTitles, unless: "curve")
      .number("shift", \.shift, 0...1_000_000, "Rank shift; larger flattens the head.")
      .list(
        "curve", \.curve, 0...1_000,
        "A measured curve in place of exponent and shift, the most popular titles first; interpolated on logarithmic axes."
      )
      .check { popularity, places in
        guard !popularity.curve.isEmpty else { return [] }
        let points = [(0.0, 0.0)] + popularity.curve.map { ($0.top, $0.share) }
        if let index = popularity.curve.indices.first(where: {
          points[$0 + 1].0 <= points[$0].0 || points[$0 + 1].1 <= points[$0].1
        }) {
          return [places.finding("curve[\(index)]", "'top' and 'share' must both rise from point to point")]
        }
        if let index = popularity.curve.firstIndex(where: { $0.share < $0.top || ($0.top == 1) != ($0.share == 1) }) {
          return [
            places.finding(
              "curve[\(index)]", "the most popular titles have at least their own share, and only all have 1")
          ]
        }
        return ["exponent", "shift"].filter(places.isOverridden).map {
          places.finding($0, "has no effect beside 'curve'", suggestion: "--set catalog.popularity.curve=[]")
        }
      }
  }
}

/// A point of a popularity curve.
package struct PopularityPoint: SettingsGroup, Equatable {
  package var top = 1.0
  package var share = 1.0

  package init() {}

  package static var settings: SettingsTable<PopularityPoint> {
    SettingsTable<PopularityPoint>("A point of a popularity curve.")
      .fraction("top", \.top, "A share of the titles: the most popular ones.")
      .fraction("share", \.share, "Their share of the sessions.")
      .required("top", "share")
  }
}

/// One component of the mixture of title lengths: lognormal with a mean and a coefficient of variation.
package struct TitleLengthSettings: SettingsGroup, Equatable {
  /// Weight of the component.
  package var share = 1.0
  /// Mean length.
  package var mean = SimDuration.milliseconds(2_520_000)
  /// Coefficient of variation.
  package var cv = 0.35
  package var episodes = 1

  /// 42 minutes on average.
  package init() {}

  /// The table of an element of `catalog.lengths`.
  package static var settings: SettingsTable<TitleLengthSettings> {
    SettingsTable<TitleLengthSettings>("One component of the mixture of title lengths (lognormal).")
      .number("share", \.share, 0...1_000_000, "Weight of the component; the weights need not add up to 1.")
      .duration("mean", \.mean.nanoseconds, 4_000_000_000...86_400_000_000_000, "Mean length.")
      .number("cv", \.cv, 0...3, "Coefficient of variation.")
      .integer("episodes", \.episodes, 1...1_000, "Above 1, the titles are episodes in series of this length.")
      .required("share", "mean")
  }
}
