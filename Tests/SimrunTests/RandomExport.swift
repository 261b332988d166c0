import TextFormats

/// One known demand, written in the layout of a vendor, with the defects that a seed chooses.
struct RandomExport {
  enum Vendor: CaseIterable {
    case mux, conviva, npaw, youTube, jellyfin, tautulli, bitmovin
    /// Sessions and a daily chart under names that `fit` does not know.
    case inHouse, chart

    /// The defects that its exports can have.
    var defects: [Defect] {
      let common: [Defect] = [.overlap, .joined, .placeholders, .roundedIDs]
      let ofSessions: [Defect] = [.repeats, .neverPlayed, .stuck, .negative, .roundedViewers, .live]
      return switch self {
      case .youTube: common + [.live, .subtotals, .runningTotals]
      case .chart: [.overlap, .joined]
      case .bitmovin: common + [.live, .neverPlayed, .roundedViewers, .unknownViewID]
      case .jellyfin, .tautulli, .npaw: common + ofSessions + [.music]
      case .inHouse: [.overlap, .joined, .repeats, .neverPlayed, .roundedViewers, .music]
      case .mux: common + ofSessions + [.seriesIDs, .noContentTime]
      case .conviva: common + ofSessions
      }
    }
  }

  enum Defect {
    case repeats, overlap, neverPlayed, placeholders, live, stuck, negative, subtotals, runningTotals, roundedIDs
    /// Overlapping downloads in one file.
    case joined
    case roundedViewers, music, unknownViewID, seriesIDs, noContentTime
  }

  struct View {
    var id: Int
    var start: Int
    /// `nil` for a placeholder.
    var title: Int?
    var watched: Int
    var viewer: Int
    var isLive = false
    var isMusic = false

    var length: Int { [600, 1_320, 2_580, 5_400][(title ?? 0) % 4] }
    var country: String { viewer.isMultiple(of: 3) ? "FR" : "DE" }
  }

  static let firstDay = 1_772_409_600
  static let days = 7

  /// What was really played.
  static let demand: [View] = {
    var random = RandomLayout.Random(state: 1)
    return (0..<2_100).map { id in
      let start = firstDay + id * 288 + Int.random(in: 0..<288, using: &random)
      let title = Int.random(in: 0...Int.random(in: 0..<40, using: &random), using: &random)
      var view = View(id: id, start: start, title: title, watched: 0, viewer: Int.random(in: 1...600, using: &random))
      view.watched = min(view.length, 20 + Int.random(in: 0..<2 * view.length, using: &random))
      return view
    }
  }()

  let vendor: Vendor
  let defects: [Defect]
  private var random: RandomLayout.Random

  /// - Parameter seed: `nil` for a clean export.
  init(_ vendor: Vendor, seed: UInt64?) {
    var random = RandomLayout.Random(state: seed ?? 0)
    self.vendor = vendor
    defects = vendor.defects.filter {
      seed != nil && Int.random(in: 0..<($0 == .roundedIDs ? 12 : 2), using: &random) == 0
    }
    self.random = random
  }

  /// The texts of its files.
  mutating func files() -> [String] {
    let views: [View] = Self.demand.flatMap { rows(of: $0) }
    let lines =
      vendor == .youTube
      ? counts(of: views) : vendor == .chart ? chart(of: views) : views.map { (time: $0.start, text: line($0)) }
    let isJoined = defects.contains(.joined)
    let periods = isJoined || defects.contains(.overlap) ? [-1..<5, 3..<Self.days] : [-1..<Self.days]
    let files = periods.map { days in
      let times = Self.firstDay + days.lowerBound * 86_400..<Self.firstDay + days.upperBound * 86_400
      return ([header] + lines.filter { times ~= $0.time }.map(\.text)).joined(separator: "\n") + "\n"
    }
    return isJoined ? [files.joined()] : files
  }

  private mutating func suffers(_ defect: Defect, percent: Int) -> Bool {
    defects.contains(defect) && Int.random(in: 0..<100, using: &random) < percent
  }

  /// A view with its repeats, and with other rows that are no plays of a title.
  private mutating func rows(of view: View) -> [View] {
    var rows = [view]
    func other(_ number: Int, _ change: (inout View) -> Void) -> View {
      var other = view
      other.id += number * 10_000
      other.viewer += number * 1_000
      change(&other)
      return other
    }
    if suffers(.stuck, percent: 2) { rows[0].watched = Int.random(in: 20_000..<86_400, using: &random) }
    if suffers(.negative, percent: 2) { rows[0].watched = -2_147_483 }
    if suffers(.repeats, percent: 20) {
      rows.insert(view, at: 0)
      rows[0].watched /= 2
    }
    if suffers(.neverPlayed, percent: 15) { rows.append(other(1) { $0.watched = 0 }) }
    if suffers(.placeholders, percent: 8) { rows.append(other(2) { $0.title = nil }) }
    if suffers(.live, percent: 30) {
      rows.append(
        other(3) {
          $0.isLive = true
          $0.title = 100
        })
    }
    if suffers(.music, percent: 50) {
      rows.append(
        other(4) {
          $0.isMusic = true
          $0.title = 200 + view.id % 90
          $0.watched = 200
        })
    }
    return rows
  }

  private var header: String {
    switch vendor {
    case .mux:
      "view_id,view_start,viewer_user_id,country,stream_type,\(defects.contains(.seriesIDs) ? "video_id,episode_id" : "part,video_id"),"
        + "video_duration,watched,view_playing_time,watch_time,view_total_content_playback_time"
    case .conviva: "ViewerID,AssetName,Country,StartTimeUnix,PlayingTime,AverageBitRate,ConvivaSessionID,streamType"
    case .npaw: "Init Time;User ID;Title;Content Type;Effective Playtime;Media Duration;Country;Plays"
    case .youTube: "date,video_id,live_or_on_demand,country_code,views,watch_time_minutes"
    case .jellyfin: "DateCreated,UserId,ItemId,ItemType,ItemName,PlaybackMethod,PlayDuration"
    case .tautulli: "date,started,user_id,rating_key,full_title,title,media_type,live,play_duration"
    case .bitmovin:
      "\(defects.contains(.unknownViewID) ? "token" : "impression_id"),user_id,time,state,played,video_id,video_duration,is_live"
    case .inHouse: "dt,time,user_id,season_year,work,shelf,seen_sec,media_type"
    case .chart: "day,chart_place,work,genre,avg_completion,tally,minutes_total"
    }
  }

  private func name(_ title: Int?) -> String {
    guard let title else { return "(not set)" }
    return defects.contains(.roundedIDs) ? "6.3123\(title / 10)E+12" : "\(4_000 + title)"
  }

  private static func text(_ time: Int) -> String { DateText.isoText(microseconds: Int64(time) * 1_000_000) }

  private func line(_ view: View) -> String {
    let title = name(view.title)
    let local = Self.text(view.start).prefix(19).replacing("T", with: " ")
    let type = view.isMusic ? "Audio" : view.isLive ? "LIVE" : "VOD"
    let isRounded = defects.contains(.roundedViewers) && view.id % 700 == 350
    let viewer = isRounded ? "6.31235E+12" : "\(vendor == .tautulli ? "" : "u")\(view.viewer)"
    switch vendor {
    case .mux:
      let played = view.watched == 0 ? "false," : "true,\(view.watched)000"
      let series = view.title == nil || defects.contains(.roundedIDs) ? title : "s\((view.title ?? 0) / 5)"
      let contentMs = defects.contains(.noContentTime) && view.id.isMultiple(of: 5) ? 0 : view.watched * 1_000
      return
        "v\(view.id),\(Self.text(view.start)),\(viewer),\(view.country),\(view.isLive ? "live" : "on-demand"),"
        + "\(series),\(title),\(view.length)000,\(played),\(view.watched * 1_000 + 1_500),\(contentMs)"
    case .conviva:
      return "\(viewer),\(title),\(view.country),\(view.start),\(view.watched * 1_000),3000,1:2:\(view.id):3,\(type)"
    case .npaw: return "\(local);\(viewer);\(title);\(type);\(view.watched);\(view.length);\(view.country);1"
    case .jellyfin:
      let item = view.isMusic ? "Audio" : view.isLive ? "TvChannel" : "Movie"
      return "\(local).1234567,\(viewer),\(title),\(item),Film \(title),DirectPlay,\(view.watched)"
    case .bitmovin:
      // A row for the start-up, and one at the end of each minute.
      return ([0] + stride(from: 60, to: view.watched + 60, by: 60)).map { end in
        let played = end == 0 ? 0 : min(60, view.watched - end + 60)
        return "i\(view.id),\(viewer),\(view.start + min(end, view.watched))000,\(end == 0 ? "startup" : "playing"),"
          + "\(played * 1_000),\(title),\(view.length)000,\(view.isLive)"
      }.joined(separator: "\n")
    case .inHouse:
      return "\(local.replacing(" ", with: ",")),\(viewer),\(2_020 + view.viewer % 5),work \(title),row \(view.id % 3),"
        + "\(view.watched),\(view.isMusic ? "music" : "film")"
    case .tautulli, .youTube, .chart:
      return "\(view.start),\(view.start),\(viewer),\(title),Series \(title) - Pilot,Pilot,"
        + "\(view.isMusic ? "track" : "episode"),\(view.isLive ? 1 : 0),\(view.watched)"
    }
  }

  /// The titles of each day in the order of their plays, with a rank and an average before the count.
  private func chart(of views: [View]) -> [(time: Int, text: String)] {
    let byDay = Dictionary(grouping: views) { $0.start / 86_400 * 86_400 }.sorted { $0.key < $1.key }
    return byDay.flatMap { time, views in
      let byTitle = Dictionary(grouping: views) { $0.title ?? 0 }.sorted {
        ($1.value.count, $0.key) < ($0.value.count, $1.key)
      }
      return byTitle.enumerated().map { place, entry in
        let seconds = entry.value.reduce(0) { $0 + $1.watched }
        let completion = 100 * seconds / (entry.value.count * entry.value[0].length)
        let cells = [
          String(Self.text(time).prefix(10)), "\(place + 1)", "work \(entry.key)", "genre \(entry.key % 4)",
          "\(completion)", "\(entry.value.count)", "\(Double(seconds) / 60)",
        ]
        return (time: time, text: cells.joined(separator: ","))
      }
    }
  }

  /// The plays by day, title and country; running totals begin on the day before, with the plays of earlier years.
  private func counts(of views: [View]) -> [(time: Int, text: String)] {
    let isRunning = defects.contains(.runningTotals)
    let byTitle = Dictionary(grouping: views) { $0.title ?? -1 }.sorted { $0.key < $1.key }.map(\.value)
    var rows: [(time: Int, text: String)] = []
    for day in (isRunning ? -1 : 0)..<Self.days {
      let time = Self.firstDay + day * 86_400
      for own in byTitle {
        for country in ["DE", "FR"] + (defects.contains(.subtotals) ? ["Total"] : []) {
          let counted = own.filter {
            [$0.country, "Total"].contains(country) && $0.start < time + 86_400 && (isRunning || $0.start >= time)
          }
          let earlier = isRunning ? (country == "Total" ? 10_000 : 5_000) : 0
          let minutes = Double(counted.reduce(0) { $0 + $1.watched }) / 60 + Double(10 * earlier)
          let cells = [
            Self.text(time).prefix(10).replacing("-", with: ""), "\(name(own[0].title))",
            own[0].isLive ? "live" : "on_demand",
            "\(country)", "\(counted.count + earlier)", "\(minutes)",
          ]
          rows.append((time, cells.joined(separator: ",")))
        }
      }
    }
    return rows
  }
}
