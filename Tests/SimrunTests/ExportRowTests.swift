import Foundation
import Testing

@Suite("what the rows of an export mean")
struct ExportRowTests {
  /// 2 March 2026, 20:00 UTC.
  private static let evening = 1_772_481_600

  private struct Fit {
    let result: Tool.Result
    let sessions: [[String: String]]

    func column(_ name: String) -> [Int] { sessions.map { Int(Double($0[name] ?? "") ?? -1) } }
    func distinct(_ name: String) -> Int { Set(sessions.map { $0[name] }).count }
    var said: Comment { "\(result.output)\(result.errors)" }
  }

  private func fit(_ files: [String]..., options: String = "") throws -> Fit {
    let scratch = try Scratch()
    for (number, lines) in files.enumerated() {
      _ = try scratch.write(lines.joined(separator: "\n") + "\n", to: "part\(number).csv")
    }
    let result = try scratch.shell("simrun fit part*.csv -o f/s.json \(options)")
    return Fit(result: result, sessions: result.status == 0 ? try scratch.rows("f/sessions.csv") : [])
  }

  /// Rows for the titles t0 to t4 on the first days of March.
  private static func daily(_ header: String, days: Int = 10, _ cells: (_ day: Int, _ title: Int) -> [String])
    -> [String]
  {
    [header]
      + (1...days).flatMap { day in
        (0..<5).flatMap { title in cells(day, title).map { "\(20_260_300 + day),t\(title),\($0)" } }
      }
  }

  @Test("a count is found by its values, and a choice between two is the user's")
  func unknownCount() throws {
    let one = try fit(Self.daily("date,title,n") { day, title in ["\((day + title) % 5)"] })
    #expect(one.sessions.count == 100 && one.result.errors.isEmpty, one.said)
    let split = try fit(Self.daily("date,title,n") { day, _ in ["\(day)", "7"] })
    #expect(split.result.errors.contains("--columns plays=n or --rows sessions"), split.said)
    let two = Self.daily("date,title,n,m") { day, title in ["\((day + title) % 5),\(day % 3)"] }
    let refused = try fit(two)
    #expect(refused.result.errors.contains("--columns plays=n or --columns plays=m or --rows sessions"), refused.said)
    #expect(try fit(two, options: "--rows sessions").sessions.count == 50)
  }

  @Test("sums of watch time keep their hours")
  func watchSums() throws {
    let fitted = try fit(Self.daily("date,title,watch time (hours),length_s") { day, _ in ["\(day % 2 + 1),900"] })
    #expect(abs(fitted.column("watch_s").reduce(0, +) - 75 * 3_600) < fitted.sessions.count, fitted.said)
  }

  @Test("running totals give their increases, also across a gap and a glitch")
  func runningTotals() throws {
    let rows = Self.daily("date,title,views") { day, _ in day == 4 ? [] : ["\(day == 7 ? 0 : 8_000_000_000 + 10 * day)"]
    }
    let fitted = try fit(rows)
    let days = Dictionary(grouping: fitted.column("arrived_s")) { $0 / 86_400 }
    #expect(days.count == 9 && days.values.allSatisfy { $0.count == 50 }, fitted.said)
    let short = Self.daily("date,title,views", days: 3) { day, _ in ["\(10 * day)"] }
    #expect(try fit(short).result.errors.contains("--rows totals or --rows counts"))
    #expect(try fit(short, options: "--rows totals").sessions.count == 100)
    #expect(try fit(short, options: "--rows counts").sessions.count == 300)
  }

  @Test(
    "subtotals are left out, and unknown countries are not",
    arguments: [
      (["DE,tv,4", "FR,tv,2", "Total,tv,6"], 300), (["DE,tv,4", "DE,phone,2", "DE,All,6"], 300),
      (["DE,tv,4", "DE,phone,2", "DE,,6", ",,6"], 300), (["DE,tv,4", "DE,phone,2", "DE Total,,6"], 300),
      (["DE,tv,4", "FR,tv,2", ",tv,1"], 350), (["All,tv,4"], 200),
    ])
  func subtotals(rows: [String], plays: Int) throws {
    let fitted = try fit(Self.daily("date,title,country,device,plays") { _, _ in rows })
    #expect(fitted.sessions.count == plays, fitted.said)
  }

  @Test("overlapping downloads count once with their later count, and files of other regions add up")
  func overlap() throws {
    let first = Self.daily("date,title,plays", days: 4) { day, _ in [day == 4 ? "1" : "6"] }
    #expect(try fit(first, Self.daily("date,title,plays", days: 6) { _, _ in ["6"] }).sessions.count == 180)
    #expect(try fit(first, Self.daily("date,title,plays", days: 4) { _, _ in ["2"] }).sessions.count == 135)
  }

  @Test(
    "the heartbeats of a view are one session, whether their watch times are totals or parts", arguments: [true, false])
  func heartbeats(areTotals: Bool) throws {
    let rows = (0..<3).flatMap { view in
      (1...10).map { "\(Self.evening + 900 * view + 60 * $0),s\(view),a,\(areTotals ? 60 * $0 : 60)" }
    }
    let fitted = try fit(["timestamp,session_id,title,watch_s"] + rows)
    #expect(fitted.column("watch_s") == [600, 600, 600], fitted.said)
  }

  @Test("a view starts at its end position less its watch time, or else where the viewer left the title")
  func positions() throws {
    let rows = [("u1", 600, "1000"), ("u1", 500, ""), ("u2", 500, ""), ("u1", 2_000, ""), ("u1", 400, "")].enumerated()
    let fitted = try fit(
      ["start_time,title,length_s,user_id,watch_s,end_position_s"]
        + rows.map { "\(Self.evening + 7_200 * $0),a,2000,\($1.0),\($1.1),\($1.2)" })
    #expect(fitted.column("from_s") == [400, 1_000, 0, 0, 0], fitted.said)
  }

  @Test(
    "a time is the end of a session if its name or the viewers' other sessions say so",
    arguments: ["ended_at", "timestamp"])
  func endTimes(name: String) throws {
    // Each viewer watches for 50 minutes, and then for 5.
    let rows = (0..<30).flatMap { ["\(Self.evening + 3_000),u\($0),a,3000", "\(Self.evening + 3_310),u\($0),b,300"] }
    let fitted = try fit(["\(name),user_id,title,watch_s"] + rows)
    #expect(fitted.result.output.contains("hour from 2026-03-02 20:00"), fitted.said)
    #expect(fitted.column("arrived_s").max() ?? 0 >= 3_000, fitted.said)
  }

  @Test("wrong lengths and stuck sessions do not stretch a title", arguments: [true, false])
  func lengths(areStated: Bool) throws {
    let rows = (1...40).map { "\(Self.evening + 61 * $0),a,\($0 == 7 ? 9_000 : 30 * $0),\($0 == 9 ? 80_000 : 1_200)" }
    let fitted = try fit(["start_time,title,watch_s,\(areStated ? "length_s" : "other")"] + rows)
    #expect(fitted.sessions.count == 40 && fitted.column("watch_s").max() == 1_200, fitted.said)
    #expect(
      fitted.result.output.contains("1 row: stuck watch times of 2.5 h, replaced by the title's mean (at line 8)"))
  }

  @Test(
    "episodes of one name stay apart, by an id of any name or by their series", arguments: ["programme_key", "series"])
  func episodes(name: String) throws {
    let rows = (0..<60).map { "\(Self.evening + 61 * $0),Episode \($0 % 2),s\(name == "series" ? $0 % 3 : $0 % 6)" }
    let fitted = try fit(["start_time,title,\(name)"] + rows)
    #expect(fitted.distinct("title") == 6, fitted.said)
  }

  @Test("--from and --to take whole days, a long record keeps its end, and a stray date is dropped")
  func period() throws {
    let rows = (0..<500).map { "\(Self.evening + 86_401 * $0),a" }
    let whole = try fit(["time,title", "2099-01-01 00:00:01,a"] + rows)
    #expect(whole.sessions.count == 364 && whole.result.output.contains("to 2027-07-14"), whole.said)
    #expect(whole.result.output.contains("cut to its last part") && whole.result.output.contains("1 row: dates far"))
    let part = try fit(["time,title"] + rows, options: "--from 2026-03-04 --to 2026-03-10")
    #expect(part.sessions.count == 7 && part.result.output.contains("2026-03-04 to 2026-03-10, 7 days"), part.said)
    #expect(try fit(["time,title"] + rows, options: "--from 2030-01-01").result.errors.contains("2026-03-02 to"))
  }

  @Test(
    "other layouts of 300 sessions of 10 titles give those sessions",
    arguments: [
      ("time,title,watch_s", ["T,N,W", "T,N,W"]), ("id,time,title,watch_s", ["I,T,N,9", "I,T,N,W"]),
      ("time,title,event", ["T,N,play", "T,N,pause", "T,N,stop"]), ("time,title,watch_s,views", ["T,N,W,5000"]),
      ("time,content_id,title,watch_s", ["T,I,N,W"]), ("time,title,watch_s", ["T,N,W", "T,Total,W"]),
    ])
  func layouts(header: String, rows: [String]) throws {
    let lines = (0..<300).flatMap { view in
      let cells: [Substring: String] = [
        "T": "\(Self.evening + 61 * view)", "I": "v\(view)", "N": "t\(view % 10)", "W": "\(100 + view)",
      ]
      return rows.map { $0.split(separator: ",").map { cells[$0] ?? String($0) }.joined(separator: ",") }
    }
    let fitted = try fit([header] + lines)
    #expect(fitted.sessions.count == 300 && fitted.distinct("title") == 10, fitted.said)
    if header.contains("watch") { #expect(fitted.column("watch_s") == Array(100..<400), fitted.said) }
  }

  @Test("a watch time that does not grow with the count is a mean")
  func meanWatchTime() throws {
    let fitted = try fit(Self.daily("date,title,plays,watch_s") { _, title in ["\(1 << title),600"] })
    let watchedS: Int = fitted.column("watch_s").reduce(0, +)
    let excessS: Int = watchedS - 310 * 600
    #expect(abs(excessS) < 310, fitted.said)
  }

  @Test("the plays of a month are spread over its days")
  func months() throws {
    let fitted = try fit(["month,title,plays", "2026-01,a,3100", "2026-02,a,2800"])
    #expect(
      fitted.sessions.count == 5_900 && Set(fitted.column("arrived_s").map { $0 / 86_400 }).count == 59, fitted.said)
  }

  @Test("small countries share a site, unless they are named as sites")
  func countries() throws {
    let rows = ["date,title,country,plays"] + (0..<200).map { "2026-03-02,a,c\($0),\($0 < 10 ? 100 : 1)" }
    let merged = try fit(rows)
    #expect(merged.distinct("site") == 11 && merged.sessions.count == 1_190, merged.said)
    #expect(try fit(rows, options: "--columns site=country").distinct("site") == 200)
  }

  @Test("an unknown table gets its columns and a line to start from, which fits it", arguments: [true, false])
  func unknownTable(hasHeader: Bool) throws {
    let rows =
      (hasHeader ? ["wann,was,dauer"] : []) + (10..<40).map { "2026-03-02 20:\($0):00,film \($0 % 4),\(40 * $0)" }
    let errors = try fit(rows).result.errors
    #expect(errors.contains(hasHeader ? "wann, was, dauer" : "column 3") && !errors.contains("access log"), "\(errors)")
    let line = try #require(errors.firstMatch(of: /--columns [\w=,]+/))
    let fitted = try fit(rows, options: String(line.0))
    #expect(fitted.column("watch_s") == (10..<40).map { 40 * $0 }, fitted.said)
  }

  @Test("the statement gives the totals, the most played titles, the busiest hour and the dropped rows")
  func statement() throws {
    let rows = [(0, "a,Harbour,vod"), (3_700, "a,Harbour,vod"), (3_800, "b,River,vod"), (1_900, "n,News,live")]
    let fitted = try fit(
      ["time,video_id,video_title,stream_type,watch_s"] + rows.map { "\(Self.evening + $0),\($1),1800" })
    let lines = [
      "plays       3", "hours       1.5, or 30 min a play", "titles      2", "most played Harbour (a)  2 plays    1 h",
      "            River (b)    1 play   0.5 h", "busiest     the hour from 2026-03-02 21:00, with 2 plays",
    ]
    #expect(fitted.result.output.contains(lines.joined(separator: "\n")), fitted.said)
    #expect(fitted.result.output.contains("live        1 session, 0.5 h\n            News: an event with up to 1 "))
  }

  @Test(
    "an edit of a fitted table that has no effect is reported",
    arguments: [
      ("sites.csv", "s/^DE,[0-9.]*/DE,0.49/; s/^FR,[0-9.]*/FR,0.51/", "shares of the sites"),
      ("sites.csv", "s/,FR$/,DE/", "region"), ("titles.csv", "s/^b,600,1,/b,600,9,/", "weights"),
      ("sessions.csv", "$s/^[0-9.]*/999999/", "after viewers.record.length"),
      ("ladder.json", "s/\\[400,/[500,/", "this bit rate"), ("titles.csv", "s/^b,600/b,300/", ""),
      ("sites.csv", "s/,,FR$/,1TB,FR/", ""),
    ])
  func edits(file: String, edit: String, warning: String) throws {
    let scratch = try Scratch()
    _ = try scratch.write("time,title,country\n\(Self.evening),a,DE\n\(Self.evening + 1),b,FR\n", to: "views.csv")
    let result = try scratch.shell(
      "simrun fit views.csv --length 10min -o f/s.json && cp f/\(file) before && sed -i '\(edit)' f/\(file) && ! cmp before f/\(file) && simrun validate f/s.json"
    )
    #expect(result.status == 0, "\(result.errors)")
    #expect(warning.isEmpty ? result.errors.isEmpty : result.errors.contains(warning), "\(result.errors)")
  }

  @Test(
    "a rank, an id or an average is not taken for the plays",
    arguments: ["weekly_rank", "n", "avg_viewers", "average view duration"])
  func noCount(name: String) throws {
    let fitted = try fit(
      Self.daily("date,title,\(name)") { day, title in ["\((day + title) % 5 + 1)\(name.hasPrefix("av") ? "00" : "")"] }
    )
    #expect(fitted.result.status == 65 && fitted.result.errors.contains("plays=COLUMN"), fitted.said)
  }

  @Test("the count is found beside a rank and a long number, and a rank that is given as the count gets a warning")
  func countBesideRank() throws {
    let rows = Self.daily("date,title,n,ref,m") { day, title in
      ["\((day + title) % 5 + 1),\(7_100_000 + 97 * day + title),\(day % 2 * 10 + 5)"]
    }
    let fitted = try fit(rows)
    #expect(fitted.sessions.count == 500 && fitted.result.errors.isEmpty, fitted.said)
    #expect(try fit(rows, options: "--columns plays=n").result.errors.contains("look like ranks"))
  }

  @Test("the sum and the mean of the watch time give the number of plays")
  func sumAndMean() throws {
    let fitted = try fit(
      Self.daily("date,title,watch time (hours),average view duration") { day, _ in ["\(day % 2 + 1),0:05:00"] })
    #expect(fitted.sessions.count == 900 && abs(fitted.column("watch_s").reduce(0, +) - 75 * 3_600) < 900, fitted.said)
  }

  @Test(
    "a date is joined with its time of day", arguments: ["dt,time", "date,clock", "view_date,view_time", "tag,wann"])
  func dateAndTime(names: String) throws {
    let rows = (0..<120).map { "2026-03-0\(2 + $0 / 60),\(10 + $0 % 60 / 6):\(10 + $0 % 6 * 7):00,t\($0 % 7),600" }
    let fitted = try fit(["\(names),title,played_s"] + rows)
    let times = fitted.column("arrived_s")
    #expect(times.count == 120 && times[1] - times[0] == 420 && times[60] - times[0] == 86_400, fitted.said)
    #expect(Set(fitted.column("watch_s")) == [600], fitted.said)
  }

  @Test("clips in milliseconds are not taken for films in seconds")
  func clipsInMilliseconds() throws {
    let rows = (0..<60).map { "\(Self.evening + 61 * $0),t\($0 % 4),\(4_000 + 70 * $0),12000" }
    let fitted = try fit(["time,title,play_duration,video_duration"] + rows)
    #expect(fitted.result.errors.contains("may be seconds or milliseconds"), fitted.said)
  }

  @Test("advice repeats the columns that were given")
  func cumulativeAdvice() throws {
    let rows = (0..<30).map { "\(Self.evening + 61 * $0),film \($0 % 4),\(30 + $0)" }
    let fitted = try fit(["a,b,c"] + rows, options: "--columns time=a,title=b,watch=c")
    #expect(fitted.result.errors.contains("--columns time=a,title=b,watch_s=3 or"), fitted.said)
  }

  @Test(
    "rounded ids neither refuse a file nor lose the merging of repeats", arguments: ["user_id", "view_id"], [100, 2])
  func roundedIDs(name: String, oneIn: Int) throws {
    let rows = (0..<200).flatMap { view in
      let row = "\(Self.evening + 61 * view),t\(view % 10),\(view % oneIn == 1 ? "6.31235E+12" : "x\(view)")"
      return view % 4 == 1 ? [row, row] : [row]
    }
    let fitted = try fit(["start_time,title,\(name)"] + rows)
    #expect(fitted.sessions.count == 200 && fitted.result.errors.contains("rounded") == (oneIn == 2), fitted.said)
    let without = try fit(["start_time,title,\(name)"] + rows, options: "--columns view=none,viewer=none")
    #expect(without.result.errors.contains("may count twice"), without.said)
  }

  @Test("a few rounded titles are kept, and many refuse the file", arguments: [50, 10, 2])
  func roundedTitles(oneIn: Int) throws {
    let rows = (0..<200).map { "\(Self.evening + 61 * $0),\($0 % oneIn == 1 ? "6.31235E+12" : "t\($0 % 7)")" }
    let fitted = try fit(["start_time,video_id"] + rows)
    #expect(fitted.sessions.count == (oneIn == 2 ? 0 : 200), fitted.said)
    #expect(fitted.result.errors.contains("has rounded") == (oneIn < 50), fitted.said)
  }

  @Test(
    "samples are one view, whatever ties them together", arguments: ["token", "trace_id", "user_id"], [true, false])
  func samples(name: String, areTotals: Bool) throws {
    let rows = (0..<40).flatMap { view in
      (1...10).map { "\(Self.evening + 450 * view + 30 * $0),x\(view),film \(view % 20),\(areTotals ? 30 * $0 : 30)" }
    }
    let fitted = try fit(["timestamp,\(name),title,watch_s"] + rows)
    #expect(fitted.column("watch_s") == Array(repeating: 300, count: 40) && fitted.distinct("title") == 20, fitted.said)
  }

  @Test("views that share a file are no samples of one view")
  func noSamples() throws {
    let rows = (0..<600).map { "\(Self.evening + 7 * $0),f\($0 % 12),t\($0 % 3),\(20 + $0 * 37 % 900)" }
    let fitted = try fit(["timestamp,file,video_id,watch_s"] + rows)
    #expect(fitted.sessions.count == 600, fitted.said)
  }

  @Test(
    "music and pictures are left out, but not videos about music",
    arguments: [
      ("media_type", "track", 30), ("ItemType", "Audio", 30), ("mime_type", "audio/mpeg", 30), ("art", "photo", 30),
      ("media_type", "music", 30), ("ItemType", "MusicVideo", 60), ("content_type", "Music", 60),
    ])
  func otherMedia(name: String, value: String, plays: Int) throws {
    let rows =
      ["time,title,\(name)"] + (0..<60).map { "\(Self.evening + 61 * $0),t\($0 % 6),\($0 % 2 == 0 ? "movie" : value)" }
    let fitted = try fit(rows)
    #expect(fitted.sessions.count == plays && fitted.result.output.contains("music") == (plays == 30), fitted.said)
    #expect(try fit(rows, options: "--columns media=none").sessions.count == 60)
  }

  @Test("joined downloads of daily plays count once, and rows that a missing column would tell apart add up")
  func joinedCounts() throws {
    func download(days: Int, last: Int = 0) -> [String] {
      Self.daily("date,title,plays", days: days) { day, title in
        ["\(10 + day % 3 * 2 + title - (day == days ? last : 0))"]
      }
    }
    let whole = try fit(download(days: 8)).sessions.count
    let joined = try fit(download(days: 3, last: 4) + download(days: 8))
    #expect(joined.sessions.count == whole && joined.result.errors.isEmpty, joined.said)
    let split = try fit(
      Self.daily("date,title,plays") { day, title in ["\(2 + day % 3)", "\(2 + (day + title) % 4)"] })
    #expect(split.sessions.count == 325 && split.result.errors.isEmpty, split.said)
    let constant = try fit(Self.daily("date,title,plays") { day, _ in day == 4 ? ["6", "6"] : ["6"] })
    #expect(constant.sessions.count == 330 && constant.result.errors.contains("may be repeats"), constant.said)
  }

  @Test(
    "where one id names the series and another the episodes, the episodes are the titles",
    arguments: [
      ("content_id,episode_id", 12), ("title_id,asset_id", 12), ("series_id,episode_id", 4), ("title_id,episode", 4),
    ])
  func seriesAndEpisodes(names: String, numbers: Int) throws {
    let rows = (0..<120).map { "\(Self.evening + 61 * $0),s\($0 % 3),e\($0 % numbers)" }
    let fitted = try fit(["start_time,\(names)"] + rows)
    #expect(fitted.sessions.count == 120 && fitted.distinct("title") == 12, fitted.said)
  }
}
