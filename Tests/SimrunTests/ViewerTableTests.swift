import Foundation
import SimEngine
import TestTiers
import Testing

@Suite("the channels of a table of viewers")
struct ViewerTableTests {
  private static let names = [
    "News", "Sport", "Kids", "Movies", "Music", "New York", "Boston", "Current Affairs", "Total Sport", "All Stars",
    "World", "Active Life", "Online Poker", "Bird Watching", "Jam Sessions", "Mountain Views", "Twin Peak", "Mad Max",
    "After Hours", "Channel 4", "Channel 5", "Unique Homes", "Best Value", "Comedy", "Weather", "Average Joe",
    "Final Score",
  ]

  /// Two hours of some channels, in columns or in rows, perhaps with their sum and with other columns.
  private struct DrawnTable {
    var channels: Set<String> = []
    var text = ""

    init(seed: UInt64) {
      var stream = RandomStream(StreamKey(seed: seed, replication: 0, entity: "test", purpose: "draw"))
      var names = ViewerTableTests.names
      stream.shuffle(&names)
      let isWide = stream.chance(0.7)
      let suffix = isWide ? ["", "", " viewers", " concurrent viewers"][stream.below(4)] : ""
      var curves = names.prefix(2 + stream.below(4)).map { name -> (String, [Int]) in
        let peak = stream.uniform(from: 50, to: 900)
        return (name + suffix, (1...12).map { Int(peak * sin(Double($0) / 4.2) * stream.uniform(from: 0.8, to: 1.2)) })
      }
      channels = Set(curves.map(\.0))
      if stream.chance(0.5) {
        let name = ["Total", "All channels", "Network", "Combined"][stream.below(4)] + suffix
        curves.insert(
          (name, (0..<12).map { row in curves.reduce(0) { $0 + $1.1[row] } }), at: stream.below(curves.count + 1))
      }
      let times = (0..<12).map { "2026-03-04 \(18 + $0 / 6):\($0 % 6)0" }
      var columns: [[String]] = [["time"] + times]
      for (name, viewers) in curves { columns.append([name] + viewers.map { "\($0)" }) }
      if !isWide {
        columns = [["time"], ["stream"], ["viewers"]]
        for (row, time) in times.enumerated() {
          for (name, viewers) in curves {
            for (column, cell) in [time, name, "\(viewers[row])"].enumerated() { columns[column].append(cell) }
          }
        }
      }
      let rows = 0..<columns[0].count - 1
      let others: [[String]] = [
        ["avg_bitrate_kbps"] + rows.map { _ in "\(3_800 + stream.below(400))" },
        ["stalling"] + rows.map { _ in "0.\(11 + stream.below(80))" }, ["notes"] + rows.map { $0 == 4 ? "goal" : "" },
      ]
      columns += others.filter { _ in stream.chance(0.25) }
      if stream.chance(0.25) { columns.insert([stream.chance(0.5) ? "" : "no"] + rows.map(String.init), at: 0) }
      text = columns[0].indices.map { row in columns.map { $0[row] }.joined(separator: ",") + "\n" }.joined()
    }
  }

  private func fit(_ text: String) throws -> (channels: Set<String>, output: String, errors: String) {
    let scratch = try Scratch()
    _ = try scratch.write(text, to: "t.csv")
    let result = try scratch.shell("simrun fit t.csv -j 1 --no-html -o f/s.json && cat f/s.json")
    let scenario = try? JSONSerialization.jsonObject(with: Data(result.output.drop { $0 != "{" }.utf8))
    let channels = (scenario as? [String: Any])?["live"] as? [[String: Any]] ?? []
    let names = channels.compactMap { $0["name"] as? String }
    return (Set(names), result.output, result.errors.split(whereSeparator: \.isWhitespace).joined(separator: " "))
  }

  @Test("nine in ten drawn tables are read right, and a warning names each misread column", .long)
  func releaseTierDrawnTables() throws {
    let right = try (1...60).count { seed in
      let table = DrawnTable(seed: UInt64(seed))
      let found = try fit(table.text)
      for name in found.channels.symmetricDifference(table.channels) {
        #expect(found.errors.contains("'\(name.prefix(25))"), "\(name) of \(table.text.prefix(300))")
      }
      return found.channels == table.channels
    }
    print("\(right) of 60 tables of viewers are read right")
    #expect(right >= 54)
  }

  @Test("nine in ten layouts of one audience give its hours and peak, and the rest name the doubt", .long)
  func releaseTierRandomLayouts() throws {
    let right = try (1...60).count { seed in
      let table = RandomAudience(seed: UInt64(seed))
      let found = try fit(table.text)
      let figures = found.output.matches(of: /([\d,.]+) in the file/).compactMap { Double($0.1.filter { $0 != "," }) }
      let isRight =
        figures.count == 2
        && zip(figures, [RandomAudience.hours, RandomAudience.peak]).allSatisfy { abs($0 / $1 - 1) <= 0.02 }
      let isTold = found.output.isEmpty || table.measures.contains { found.errors.contains("'\($0)'") }
      #expect(isRight || isTold, "seed \(seed): \(figures) \(found.errors) \(table.text.prefix(300))")
      return isRight
    }
    print("\(right) of 60 layouts give the audience")
    #expect(right >= 54)
  }

  /// In each row, `@` is the time, `<` and `>` are two audiences, and `+` is their sum, which peaks at 400.
  private func table(_ layout: [String], date: String = "2026-03-04") -> String {
    let audiences = zip([50, 120, 150, 150, 150, 115, 90, 40], [5, 160, 250, 250, 250, 190, 95, 6])
    let rows = audiences.enumerated().flatMap { row, pair in
      let cells: [Character: String] = [
        "@": "\(date) \(18 + row / 6):\(row % 6)0", "<": "\(pair.0)", ">": "\(pair.1)", "+": "\(pair.0 + pair.1)",
      ]
      return layout.dropFirst().map { line in line.map { cells[$0] ?? "\($0)" }.joined() }
    }
    return ([layout[0]] + rows).joined(separator: "\n") + "\n"
  }

  @Test(
    "an ordinary layout gives the whole audience once, without a warning",
    arguments: [
      ["time,News,Sport,All channels", "@,<,>,+"], ["time,New York viewers,Boston viewers", "@,<,>"],
      ["time,News viewers,News plays,Sport viewers,Sport plays", "@,<,7,>,9"],
      ["time,Viewers,New viewers,Returning viewers", "@,+,<,>"],
      ["time,channel,country,ccv", "@,News,DE,<", "@,News,AT,>", "@,Sport,DE,0"],
      ["time,country,stream,ccv", "@,DE,News,<", "@,All,News,<", "@,AT,Sport,>", "@,All,Sport,>", "@,All,All,+"],
      ["time,country,News,Sport", "@,DE,<,0", "@,AT,0,>"], ["time,channel,value", "@,One,<", "@,Two,>"],
      ["time,id,value", "@,1,<", "@,2,>"],
      ["time,server,channel,viewers", "@:01,a,One,<", "@:02,b,One,>"], ["time,Channel M,Top 1000", "@,<,>"],
      ["_time,dc(session_id)", "@,+"], ["@timestamp per 10 minutes,Unique count of session_id", "@,+"],
      ["time,count(distinct viewer_id)", "@,+"], [#"Time,"viewers{stream_id=""7""}""#, "@,+"],
      ["time,News viewers,Sport viewers,step", "@,<,>,600"],
      [" time | channel | viewers\n------+---------+--------", " @ | News | <", " @ | Sport | >"],
      ["Id,m1,m2\nFull label,ConcurrentViews a,ConcurrentViews b\nLabel,Final,Studio", "@,<,>"],
    ])
  func layouts(layout: [String]) throws {
    let found = try fit(table(layout))
    #expect(found.output.contains(/peak viewers +400 in the file/), "\(found.output.prefix(900))")
    #expect(found.errors == "")
  }

  @Test("a constant beside an audience is no channel, unless a sum or its name says so")
  func constants() throws {
    let found = try fit(table(["_time,News,Sport,_span,limit", "@,<,>,600,5000"]))
    #expect(found.channels == ["News", "Sport"] && found.errors.contains("'_span', 'limit': left out as a constant"))
    #expect(try fit(table(["time,News viewers,Kiosk viewers", "@,<,50"])).channels.count == 2)
    let summed = [100, 300, 500, 400, 200, 100].enumerated().map { "2026-03-04 18:\($0)0,\($1),50,\($1 + 50)\n" }
      .joined()
    #expect(try fit("time,News,Kiosk,Total\n" + summed).channels == ["News", "Kiosk"])
  }

  @Test(
    "a table that cannot be fitted is refused with its cause",
    arguments: [
      ("time,channel,concurrent_viewers\n", "no rows"), ("Viewers\n\ntime;news\n;\n", "no rows"), ("\n", "no rows"),
      (" time | viewers\n------+--------\n(0 rows)\n", "no rows"),
      ("@timestamp per hour,Count\n2026-03-04 18:00,5\n2026-03-04 19:00,7\n", "--columns viewers=Count"),
    ])
  func causes(text: String, cause: String) throws {
    let errors = try fit(text).errors
    #expect(errors.contains(cause), "\(errors)")
  }

  @Test("two breakdowns of one audience without a total are named")
  func breakdownsWithoutTotal() throws {
    let rows = [10, 25, 40, 35, 30, 12].enumerated().map { row, size in
      "2026-03-04 18:\(row)0," + [11, 9, 13, 7].map { "\($0 * size)" }.joined(separator: ",") + "\n"
    }
    let errors = try fit("time,News,Sport,TV,Mobile\n" + rows.joined()).errors
    #expect(errors.contains("'Mobile', 'TV'") && errors.contains("count twice"), "\(errors)")
  }

  @Test(
    "channels do not exceed their total",
    arguments: [
      ["time,News,Sport,TV,Mobile,Total", "@,<,>,>,<,+"], ["time,News,Sport,Mobile,Total", "@,<,>,<,+"],
      ["time,Sport,Mobile,Total", "@,>,>,+"], ["time,stream,ccv", "@,News,<", "@,Sport,>", "@,Mobile,30", "@,Total,+"],
    ])
  func breakdowns(layout: [String]) throws {
    let found = try fit(table(layout))
    #expect(found.output.contains(/peak viewers +400 in the file/), "\(found.output.prefix(900))")
    #expect(found.errors.contains("'Mobile'") && found.errors.contains("exceed 'Total'"), "\(found.errors)")
  }

  @Test(
    "a factor in a heading counts", arguments: ["Viewers (000s)", "viewers_k", "Thousands of viewers", "CCV x1000"])
  func factor(heading: String) throws {
    let found = try fit("time,\(heading)\n20:00,0.1\n20:10,0.4\n20:20,0.4\n20:30,0.2\n")
    #expect(found.output.contains(/peak viewers +400 in the file/) && found.errors == "", "\(found)")
  }

  @Test("the mean of an interval holds until its end")
  func intervals() throws {
    let rows = ["18:00,18:30,A,100", "18:30,21:30,B,200", "21:30,22:00,C,60", "22:00,23:00,D,40"]
    let found = try fit("start,end,programme,avg_viewers\n" + rows.joined(separator: "\n"))
    #expect(found.output.contains(/viewing hours +720 in the file/), "\(found)")
  }

  @Test(
    "numbers that may not be viewers are refused with the option",
    arguments: [
      ["time,Requests", "@,+"], ["Id,m1\nFull label,AWS/CloudFront Requests Sum 600\nLabel,Final", "@,+"],
      ["time,channel,count", "@,One,<", "@,Two,>", "@,Three,+"], ["time,channel,x,y", "@,One,<,>", "@,Two,>,<"],
    ])
  func otherMeasures(layout: [String]) throws {
    let found = try fit(table(layout))
    #expect(found.output.isEmpty && found.errors.contains("--columns viewers="), "\(found)")
  }

  @Test("unused and empty columns are named, also beside sessions")
  func unusedColumns() throws {
    #expect(try fit(table(["time,News,Sport,Kids", "@,<,>,"])).output.contains("not used: 'Kids'"))
    #expect(
      try fit(table(["time,title,watch_s,weight,extra", "@,a,+,<,"])).output.contains("not used    weight, extra"))
  }

  @Test("a missing number in one part of a channel is interpolated", arguments: ["", "n/a"])
  func missingPart(cell: String) throws {
    let clean = table(["time,channel,country,ccv", "@,News,DE,<", "@,News,AT,>", "@,All,All,+"])
    let found = try fit(clean.replacing("18:30,News,AT,250", with: "18:30,News,AT,\(cell)"))
    // The trapezoids of the eight rows add up to 2,020.5 viewers for ten minutes.
    #expect(found.output.contains(/viewing hours +337 in the file/), "\(found.output.prefix(900))")
    #expect(found.errors == "")
  }

  @Test("a missing number that cannot be interpolated is named", arguments: ["", "n/a"])
  func missingEnds(cell: String) throws {
    let clean = table(["time,News,Sport", "@,<,>"])
    for (number, line) in [(50, 2), (40, 9)] {
      let found = try fit(clean.replacing(",\(number),", with: ",\(cell),"))
      #expect(found.errors.contains("t.csv:\(line): 'News': a cell without a number counts as no viewers"))
    }
  }

  @Test("many empty cells are a time off air, and need no warning")
  func offAir() throws {
    let text = table(["time,News,Sport", "@,<,>"]).replacing(/,(190|95|6)\n/, with: ",\n")
    #expect(try fit(text).errors == "")
  }

  @Test("a date that nothing settles is named")
  func ambiguousDate() throws {
    #expect(try fit(table(["time,viewers", "@,+"], date: "03/04/2026")).errors.contains("'03/04/2026"))
    #expect(try fit(table(["time,viewers", "@,+"], date: "13/04/2026")).errors == "")
  }

  @Test("a weekly match counts 30/7 times a month, however many days the table has", .long, arguments: [9, 37])
  func slowTierWholeWeeks(days: Int) throws {
    let scratch = try Scratch()
    let rows = (0..<days * 96).map { "\(1_772_841_600 + 900 * $0),\(60..<68 ~= $0 % 672 ? 2_000 + $0 / 672 : 0)\n" }
    _ = try scratch.write("time,viewers\n" + rows.joined(), to: "t.csv")
    let result = try scratch.shell(
      "simrun fit t.csv --no-html -o f/s.json && simrun f/s.json -q --no-html -o r --set output.interval=1d")
    #expect(!result.errors.contains("differs"), "\(result.errors)")
    let row = try scratch.rows("r/summary.csv").first { $0["metric"] == "month_viewing_hours" }
    let hours = try #require(Double(row?["value"] ?? ""))
    #expect(abs(hours / (4_000 * 30 / 7) - 1) < 0.06)
  }
}
