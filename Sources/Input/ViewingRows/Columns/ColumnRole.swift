import AccessLogs
package import TextFormats

/// What a column of a session export or of a table of daily plays means; the raw values are those of `--columns`.
package enum ColumnRole: String, CaseIterable, Sendable {
  case time
  case endTime = "end_time"
  case title, plays, watch
  case meanWatch = "mean_watch"
  case position
  case endPosition = "end_position"
  case length, bitrate, device, view, viewer, live, media, event, site, country

  /// What the name of a column says; a lower rank is preferred.
  package typealias Meaning = (role: ColumnRole, unit: StatedUnit?, rank: Int)

  /// Column names as `TableLayout.key` spells them, without a unit, the preferred ones first.
  private var names: String {
    switch self {
    case .time:
      """
      viewstart starttime starttimeunixtime starttimeunix sessionstart sessionstarttime starttimestamp startedat started \
      start playstart playbackstart inittime initat playedat viewedat watchedat eventtimestamp eventtime timestamp datetime \
      time ts startdate date day eventdate viewdate reportdate datecreated datehour week month
      """
    case .endTime:
      "viewend endtime endtimeunix sessionend sessionendtime endedat ended stopped stoppedat stoptime finishedat end"
    case .title: FieldNames.titles
    case .plays:
      "plays views playcount viewcount videoviews videoplays totalplays totalviews streams starts sessions count engagedviews"
    case .watch:
      """
      viewtotalcontentplaybacktime viewplayingtime playingtime effectiveplaytime effectivetime playtime \
      viewcontentwatchtime watchtime watch watched watchedtime watchduration timewatched viewingtime viewing viewed viewtime \
      viewduration played playduration totalwatchtime sessionduration
      """
    case .meanWatch: "averageviewduration avgviewduration averagewatchtime avgwatchtime meanwatchtime meanwatch"
    case .position:
      "startposition resumeposition initialposition startplayhead startoffset videotimestart from position offset"
    case .endPosition:
      """
      viewmaxplayheadposition endposition maxplayheadposition maxplayhead maxposition lastposition stopposition \
      finalposition endplayhead lastplayhead videotimeend playheadposition playhead bookmark
      """
    case .length:
      """
      videoduration playersourceduration contentduration mediaduration assetduration titleduration contentlength \
      videolength titlelength runtime length
      """
    case .bitrate: "weightedaveragebitrate averagebitrate avgbitrate meanbitrate videobitrate bitrate"
    case .device:
      "viewerdevicecategory devicecategory devicetype devicehardwaretype deviceclass device deviceos platform"
    case .view: FieldNames.views + " id"
    case .live:
      "streamtype videostreamtype liveorondemand islive live playersourceislive playbacktype contenttype mediatype itemtype"
    // Its names are mostly those of `live`; see `mediaTypes`.
    case .media: ""
    case .event: "eventname eventtype event eventaction action"
    case .viewer: FieldNames.viewers
    case .site: "site siteid sitename viewcdnedgepop edgepop pop edge edgesite"
    case .country: "country countrycode viewercountry geocountry countryname geography"
    }
  }

  /// The units that its numbers may have.
  package var units: [StatedUnit] {
    switch self {
    case .time, .endTime: [.seconds, .milliseconds]
    case .watch, .meanWatch, .position, .endPosition, .length: [.seconds, .milliseconds, .minutes, .hours]
    case .bitrate: [.bits, .kilobits, .megabits]
    default: []
    }
  }

  /// How the name of a count may end.
  package static let countEndings = [
    "views", "plays", "streams", "starts", "sessions", "viewcount", "playcount", "aufrufe", "abrufe", "wiedergaben",
    "vues",
    "visualizaciones", "reproducciones",
  ]
  /// The columns that tell episodes of the same name apart.
  package static let episodeParts = [
    "series", "seriesname", "seriestitle", "videoseries", "show", "showname", "showtitle", "grandparenttitle", "season",
    "seasonnumber", "parenttitle", "episode", "episodenumber",
  ]
  /// The ids and numbers that place an episode in its series.
  package static let episodeNumbers = [
    "seriesid", "showid", "seasonid", "season", "seasonnumber", "episodeid", "episode", "episodenumber", "episodeno",
    "episodenr",
  ]
  /// The columns that say what kind of media a row is about, and those that may also hold a genre.
  package static let mediaTypes = ["mediatype", "itemtype", "mediakind", "mimetype", "librarytype", "sectiontype"]
  package static let contentTypes = ["contenttype", "assettype", "streamtype", "type", "kind", "format"]
  /// The flags of views that never played.
  package static let failureFlags = [
    "exitbeforevideostart", "exitbeforevideostarts", "ebvs", "videostartupfailure", "videostartfailure", "vsf",
    "startuperror",
  ]

  /// The meaning of a name, also with a prefix as in `weekly_views` and `avg_minutes_watched`.
  static func meaning(of key: String) -> Meaning? {
    if let known = meanings[key] { return known }
    func rest(after prefixes: [String]) -> Meaning? {
      prefixes.first(where: key.hasPrefix).flatMap { meanings[String(key.dropFirst($0.count))] }
    }
    if let sum = rest(after: ["hourly", "daily", "weekly", "monthly"]), sum.role == .plays || sum.role == .watch {
      return (sum.role, sum.unit, 100 + sum.rank)
    }
    guard let mean = rest(after: ["average", "avg", "mean"]), mean.role == .watch else { return nil }
    return (.meanWatch, mean.unit, 100 + mean.rank)
  }

  /// The meaning of a heading; its punctuation and letter case may change the unit, as in `Bitrate (KB/s)`.
  static func meaning(ofHeading name: String) -> Meaning? {
    for kind in [QuantityKind.duration, .bitRate] {
      guard let (stem, unit) = StatedUnit.heading(name, of: kind), let known = meaning(of: stem), known.unit == nil,
        known.role.units.first?.kind == kind, known.role != .time, known.role != .endTime
      else { continue }
      return (known.role, unit, known.rank)
    }
    // Kibana adds the interval.
    if name.hasPrefix("@timestamp per ") { return meanings["timestamp"] }
    return meaning(of: TableLayout.key(name))
  }

  /// The meaning of every known column name.
  package static let meanings: [String: Meaning] = {
    var meanings: [String: Meaning] = [:]
    for role in allCases {
      // "duration" may also be the length of the title; `ExportColumns` decides.
      let names = role.names.split(separator: " ").map(String.init) + (role == .watch ? ["duration"] : [])
      for (rank, name) in names.enumerated() {
        meanings[name] = (role, nil, rank)
        if role == .time { meanings[name + "utc"] = (role, nil, rank) }
        for unit in role.units {
          for word in unit.words {
            for key in [name + word, name + "in" + word] + (word.count > 3 ? [word + name] : [])
            where meanings[key] == nil {
              meanings[key] = (role, unit, rank)
            }
          }
        }
      }
    }
    meanings["estimatedminuteswatched"] = (.watch, .minutes, 0)
    meanings["averageviewduration"] = (.meanWatch, .seconds, 0)
    for unit in bitrate.units { meanings[unit.suffix] = (.bitrate, unit, 99) }
    return meanings
  }()
}

extension StatedUnit {
  static let minutes = StatedUnit(kind: .duration, symbol: "min", size: 60e9)
  static let hours = StatedUnit(kind: .duration, symbol: "h", size: 3_600e9)
  package static let bits = StatedUnit(kind: .bitRate, symbol: "bit/s", size: 1)

  /// In seconds, or in kbit/s.
  package var factor: Double { size / (kind == .duration ? Self.seconds : .kilobits).size }

  /// How `--columns` spells it.
  package var suffix: String { symbol.hasSuffix("bit/s") ? symbol.dropLast(5).lowercased() + "bps" : symbol }

  /// How messages spell it.
  package var label: String { kind == .duration ? words.max { $0.count < $1.count } ?? symbol : suffix }
}
