import Foundation
import TestTiers
import Testing

@Suite("simrun fit on session exports and daily plays")
struct ViewingDataTests {
  private static let clean = """
    start_time,title,watch_s,length_s,bitrate_kbps,country
    2026-03-12 00:05:00,b,1200,2400,3000,DE
    2026-03-12 20:00:00,a,600,1800,1000,FR
    2026-03-13 23:50:00,b,2400,2400,3000,DE

    """
  private static let sessions = """
    arrived_s,site,title,from_s,watch_s,top_rung,first_rung
    300,DE,b,0,1200,1,1
    72000,FR,a,0,600,0,0
    172200,DE,b,0,2400,1,1

    """

  private func fit(_ text: String, _ options: String = "", then command: String = "cat f/sessions.csv") throws
    -> Tool.Result
  {
    let scratch = try Scratch()
    _ = try scratch.write(text, to: "input")
    return try scratch.shell("simrun fit input -o f/s.json \(options) >&2 && \(command)")
  }

  @Test(
    "the layouts of vendors and spreadsheets give the same sessions",
    arguments: [
      clean,
      """
      asset_id,country,page_url,video_duration,video_id,video_title,view_playing_time,view_start,watch_time,weighted_average_bitrate
      ,DE,/x,2400000,,b,2400000,2026-03-13T23:50:00Z,2500000,3000000
      ,FR,/x,1800000,,a,600000,2026-03-12T20:00:00Z,700000,1000000
      ,DE,/x,2400000,,b,1200000,2026-03-12T00:05:00Z,1300000,3000000
      """,
      """
      viewerId,asset,country,start time (unix time),playing time (ms),average bitrate (kbps),stream url
      1,b,DE,1773273900,1200000,3000,/b
      2,a,FR,1773345600,600000,1000,/a
      2,a,FR,1773345601,0,0,/a
      3,b,DE,1773445800,2400000,3000,/b
      """,
      """
      Date;Time;Title;Effective Playtime;Avg. Bitrate (Mbps);Country
      12/03/2026;00:05;b;0:20:00;3,0;DE
      12/03/2026;20:00;a;0:10:00;1,0;FR
      13/03/2026;23:50;b;0:40:00;3,0;DE
      """,
      #"""
      {"ts": 1773273900000, "video": {"id": "\u0062"}, "watch_time": 1200, "bitrate": 3e6, "country": "DE"}
      {"country": "FR", "ts": 1773345600000, "video": {"id": "a"}, "watch_time": 600, "bitrate": 1000000, "position": null}
      {"ts": 1773445800000, "video": {"id": "b"}, "watch_time": 2400, "bitrate": 3000000, "country": "DE"}
      """#,
    ])
  func layouts(text: String) throws {
    let result = try fit(text)
    #expect(result.output == Self.sessions, "\(result.errors)")
  }

  @Test("--columns names columns and units, also for compressed input from a pipe")
  func columns() throws {
    let scratch = try Scratch()
    _ = try scratch.write(Self.clean.replacing("start_time,title,watch_s", with: "wann,was,dauer"), to: "input")
    let result = try scratch.shell(
      "gzip < input | simrun fit - -o f/s.json --columns time=wann,title=2,watch_s=dauer >&2; cat f/sessions.csv")
    #expect(result.output == Self.sessions, "\(result.errors)")
  }

  @Test(
    "doubtful input is refused with its cause",
    arguments: [
      ("date,title,plays\n01/02/2026,a,5\n02/02/2026,a,5\n", "--date-order"),
      ("date,title,plays\n13/02/2026,a,5\n02/14/2026,a,5\n", "another order"),
      ("time,title,watch_time\n2026-03-12 20:00,a,45\n", "seconds or minutes"),
      ("date,title,plays\n2026-03-12,a,many\n", "input:2"), ("date,title,plays\nsoon,a,1\n", "not a date"),
      ("date,what,plays\n2026-03-12,a,1\n", "--columns title="), ("date,title,plays\n", "no row"),
      ("time,title\n1.77327E+12,a\n", "rounded"), ("title,2026-03-01,2026-03-02,2026-03-03\na,1,2,3\n", "unpivot"),
      ("date,title,plays\n2026-03-12,a,900000000000\n", "limit"),
    ])
  func refusals(text: String, cause: String) throws {
    let result = try fit(text)
    #expect(result.status == 65 && result.errors.contains(cause), "\(result.errors)")
  }

  @Test("daily plays keep their days, their number and their watch time, and give the weekly curve")
  func dailyPlays() throws {
    // 2 March 2026 is a Monday.
    let rows = (2...8).map { "2026030\($0),v,US,\($0 == 8 ? "2400,12000" : "300,1500")\n" }.joined()
    let result = try fit(
      "date,video_id,country_code,views,watch_time_minutes\n" + rows,
      then:
        "awk -F, 'NR > 1 { n++; s += $5; l += $1 >= 518400 } END { print n, l, int(s / n / 20 + .5) }' f/sessions.csv; cat f/s.json"
    )
    #expect(result.output.hasPrefix("4200 2400 15\n"), "\(result.output)\(result.errors)")
    #expect(result.output.contains(#""weekly": [0.5, 0.5, 0.5, 0.5, 0.5, 0.5, 4]"#))
    #expect(result.output.contains(#""weekday": "monday""#) && result.output.contains(#""format_version": 1"#))
  }

  @Test("the order of the rows changes no file")
  func order() throws {
    let result = try Scratch().shell(
      """
      set -e; simrun init views; zcat views.csv.gz | cut -d, -f1,2,5,6 > a.csv; (head -1 a.csv; tail -n +2 a.csv | sort -r) > b.csv
      simrun fit a.csv -o a/s.json; simrun fit b.csv -o b/s.json; diff -r a b
      """)
    #expect(result.status == 0 && result.output.contains("14 days"), "\(result.errors)")
  }

  @Test("a comparison says how much was recorded, and that two days do not show changes of popularity")
  func notes() throws {
    let result = try fit(
      Self.clean, then: "simrun compare f/s.json --days 6 --no-html --vary cdn.edge.policy=lru,s3fifo 2>&1")
    #expect(result.output.unwrapped.contains("2 d recorded, extended by 4 d"), "\(result.output)")
    #expect(result.output.unwrapped.contains("does not show how popularity changes"))
  }

  @Test("headroom keeps the sessions of a run that outlasts them", .long)
  func slowTierHeadroom() throws {
    let scratch = try Scratch()
    let result = try scratch.shell(
      """
      set -e; simrun init views; simrun fit views.csv.gz -o f/s.json
      for days in 14 15; do simrun headroom f/s.json --days $days --set viewers.memberships=1 --no-html -o $days; done
      """)
    #expect(result.status == 0, "\(result.errors)")
    let peaks = try ["14", "15"].map {
      try scratch.rows("\($0)/headroom.csv").first { $0["link"] == "DE" }?["normal_peak_gbps"]
    }
    #expect(peaks[0] != nil && peaks[0] == peaks[1])
  }

  @Test("a formula in a title stays text, and simrun cache points to fit")
  func text() throws {
    let result = try fit(
      "date,title,plays\n2026-03-12,=1+1,2\n",
      then: "simrun validate f/s.json && cat f/titles.csv f/sessions.csv && ! simrun cache input --size 1GB")
    #expect(result.status == 0 && result.errors.contains("simrun fit turns"), "\(result.errors)")
    #expect(result.output.components(separatedBy: "'=1+1").count == 4)
  }
}
