import Foundation
import TestTiers
import Testing

@Suite("From access logs to a scenario")
struct FitTests {
  /// The sizes of the differences in against.csv, by metric and entity, and as shares of what was measured.
  private struct Differences {
    var absolute: [String: Double] = [:]
    var relative: [String: Double] = [:]

    init(_ folder: String, _ scratch: Scratch) throws {
      let table = try #require(try scratch.tables(folder)["against.csv"])
      for row in table.split(separator: "\n").dropFirst() {
        let fields = row.split(separator: ",", omittingEmptySubsequences: false)
        absolute["\(fields[2]) \(fields[1])"] = abs(Double(fields[7]) ?? .infinity)
        relative["\(fields[2]) \(fields[1])"] = abs(Double(fields[8]) ?? .infinity)
      }
    }
  }

  @Test("six hours of an edge, replayed and drawn anew, have its hits, its traffic and its viewers", .long)
  func slowTierEdge() throws {
    let scratch = try Scratch()
    let log = Tool.path("Tests/Reference/logs/ber2.access.log.gz")
    let fit = try Tool.call("fit", log, "--disk", "ber2=60GB", "-o", "evening.json", in: scratch.path)
    #expect(fit.status == 0, "\(fit.errors)")
    let other = try Tool.call("fit", log, "-o", "other.json", in: scratch.path)
    #expect(other.status != 0 && other.errors.contains("the tables in this folder belong to evening.json"))
    let replay = try Tool.call(
      "run", "evening.json", "--set", "viewers.sessions=sessions.csv", "--against", "measured", "--out", "replay",
      "--fail-if", "edge_gbps.relative_difference < -0.5", in: scratch.path)
    #expect(replay.status == 0, "\(replay.errors)")
    let replayed = try Differences("replay", scratch)
    #expect(replayed.absolute["hit_ratio all", default: 1] < 0.04)
    #expect(replayed.absolute["byte_hit_ratio all", default: 1] < 0.04)
    #expect(replayed.relative["edge_gbps all", default: 1] < 0.05)
    #expect(replayed.relative["requests all", default: 1] < 0.05)
    #expect(replayed.relative["audio_requests all", default: 1] < 0.05)
    #expect(replayed.relative["origin_gbps all", default: 1] < 0.1)
    #expect(replayed.relative["concurrency_mean all", default: 1] < 0.05)
    #expect(FileManager.default.fileExists(atPath: "\(scratch.path)/replay/charts/against-hit-ratio.svg"))

    let drawn = try Tool.call(
      "run", "evening.json", "--replications", "4", "--against", "measured", "--out", "drawn", "--no-html",
      in: scratch.path)
    #expect(drawn.status == 0, "\(drawn.errors)")
    let anew = try Differences("drawn", scratch)
    // One edge sees a part of the titles, and few viewers.
    #expect(anew.absolute["hit_ratio all", default: 1] < 0.1)
    #expect(anew.relative["edge_gbps all", default: 1] < 0.2)
  }

  /// A log of the reference whose answers are those of an LRU cache that was empty when the log began.
  private func logOfNewCache(_ diskBytes: Int) throws -> String {
    let text = try Tool.shell("gzip -dc '\(Tool.path("Tests/Reference/logs/ber2.access.log.gz"))'", in: "/").output
    // Foundation's splitting comes optimised; that of the standard library would be built like the tests.
    var lines = text.components(separatedBy: "\n").dropLast().map { $0.components(separatedBy: " ") }
    // Bodies that were broken off are shorter than what the cache keeps.
    var sizes: [String: Int] = [:]
    for line in lines { sizes[line[3]] = max(sizes[line[3], default: 0], Int(line[6]) ?? 0) }
    var (uses, last) = ([String](), [String: Int]())
    var (oldest, stored) = (0, 0)
    for index in lines.indices {
      let object = lines[index][3]
      lines[index][8] = last[object] == nil ? "MISS" : "HIT"
      if last[object] == nil { stored += sizes[object] ?? 0 }
      last[object] = uses.count
      uses.append(object)
      while stored > diskBytes {
        if last[uses[oldest]] == oldest {
          stored -= sizes[uses[oldest]] ?? 0
          last[uses[oldest]] = nil
        }
        oldest += 1
      }
    }
    return lines.map { $0.joined(separator: " ") }.joined(separator: "\n") + "\n"
  }

  @Test("a cache that began empty begins empty, with the disk that its hits tell", .long, arguments: [8, 2000])
  func slowTierNewCache(diskGB: Int) throws {
    let scratch = try Scratch()
    let log = try scratch.write(try logOfNewCache(diskGB * 1_000_000_000), to: "ber2.log")
    let fit = try Tool.call("fit", log, "-o", "evening.json", in: scratch.path)
    #expect(fit.status == 0 && fit.output.contains("--disk ber2="), "\(fit.errors)\(fit.output)")
    let sites = try String(contentsOfFile: "\(scratch.path)/sites.csv", encoding: .utf8)
    let disk = sites.split(separator: "\n").last?.split(separator: ",", omittingEmptySubsequences: false).last ?? ""
    if diskGB == 8 {
      #expect(disk.hasSuffix("GB") && abs((Double(disk.dropLast(2)) ?? 0) - 8) < 0.4, "\(disk)")
    } else {
      #expect(disk.isEmpty, "a disk that never fills is told by no log: \(disk)")
    }
    let run = try Tool.call(
      "run", "evening.json", "--set", "viewers.sessions=sessions.csv", "--against", "measured", "--out", "replay",
      "--no-html", "--quiet", in: scratch.path)
    #expect(run.status == 0, "\(run.errors)")
    let replayed = try Differences("replay", scratch)
    #expect(replayed.absolute["hit_ratio all", default: 1] < 0.05)
    #expect(replayed.relative["origin_gbps all", default: 1] < 0.1)
  }

  @Test("requests for what does not exist make no title longer", .long)
  func slowTierMissing() throws {
    let scratch = try Scratch()
    let text = try Tool.shell("gzip -dc '\(Tool.path("Tests/Reference/logs/ber2.access.log.gz"))'", in: "/").output
    let lines = text.split(separator: "\n")
    let beyond = lines.filter { $0.contains(".m4s") }.prefix(50).map { line in
      line.replacing(#/-[0-9]+\.m4s/#, with: "-99999.m4s").replacing(#/" 20[06] /#, with: "\" 404 ")
    }
    try #require(beyond.contains { $0.contains("-99999.m4s") && $0.contains(" 404 ") }, "\(lines[0])")
    for (name, log) in [("a", text), ("b", text + beyond.joined(separator: "\n") + "\n")] {
      _ = try scratch.write(log, to: "\(name).log")
      let fit = try Tool.call(
        "fit", "\(name).log", "--disk", "\(name)=60GB", "-o", "\(name)/evening.json", in: scratch.path)
      #expect(fit.status == 0, "\(fit.errors)")
    }
    let titles = try ["a", "b"].map {
      try String(contentsOfFile: "\(scratch.path)/\($0)/titles.csv", encoding: .utf8)
    }
    #expect(titles[0] == titles[1])
  }

  @Test("who interrupts the trial runs after a comparison need not wait for them")
  func interrupted() throws {
    let scratch = try Scratch()
    let log = Tool.path("Tests/Fixtures/logs/muc1.log.gz")
    #expect(try Tool.call("fit", log, "-o", "evening.json", in: scratch.path).status == 0)
    // What an earlier run left would pass for an answer.
    let table = "\(scratch.path)/run/against_parameters.csv"
    try FileManager.default.createDirectory(atPath: "\(scratch.path)/run", withIntermediateDirectories: true)
    try "parameter,factor,explained_share\n".write(toFile: table, atomically: true, encoding: .utf8)
    _ = try scratch.write(#"{"tool_version": "0.4.0", "argv": ["run"], "tables": []}"#, to: "run/run.json")
    let run = try Tool.call(
      ["run", "evening.json", "--against", "measured", "--out", "run", "--no-html", "--jobs", "1"], in: scratch.path,
      meanwhile: { process in
        while process.isRunning, !FileManager.default.fileExists(atPath: "\(scratch.path)/run/against_timeseries.csv") {
          Thread.sleep(forTimeInterval: 0.002)
        }
        process.interrupt()
      })
    #expect(run.status == 130 && run.errors.contains("the results are complete"), "\(run.errors)")
    #expect(!FileManager.default.fileExists(atPath: table))
  }

  @Test("what cannot be fitted is told with its place")
  func mistakes() throws {
    let scratch = try Scratch()
    let pages = (0..<50).map {
      "192.0.2.1 - - [11/Dec/2026:20:00:\($0 % 50 + 10) +0100] \"GET /page\($0).html HTTP/1.1\" 200 99 \"-\" \"x\""
    }
    let log = try scratch.write(pages.joined(separator: "\n") + "\n", to: "pages.log")
    let nobody = try Tool.call("fit", log, "-o", "a.json", in: scratch.path)
    #expect(nobody.status == 65 && nobody.errors.contains("--url"))
    #expect(try Tool.call("fit", "nosuch.log", "-o", "a.json", in: scratch.path).status == 66)
    #expect(try Tool.call("fit", log, in: scratch.path).status == 2)
    let edge = Tool.path("Tests/Fixtures/logs/muc1.log.gz")
    let disk = try Tool.call("fit", edge, "--disk", "muc=30GB", "-o", "a.json", in: scratch.path)
    #expect(disk.status == 65 && disk.errors.contains("muc1"))
    let late = try Tool.call("fit", edge, "--hours", "5:6", "-o", "a.json", in: scratch.path)
    #expect(late.status == 65 && late.errors.contains("they last 0.5 h"), "\(late.errors)")
    let foretold = try Tool.call("fit", edge, "--hours", "0:4", "--foretell", "6", "-o", "a.json", in: scratch.path)
    #expect(foretold.status == 65 && foretold.errors.contains("they last 0.5 h"), "\(foretold.errors)")
  }

  @Test("a log beside its packed copy is refused, and so is one that goes on where the other ends")
  func twice() throws {
    let scratch = try Scratch()
    let packed = Tool.path("Tests/Fixtures/logs/muc1.log.gz")
    let unpacked = try Tool.shell(
      "gzip -dc '\(packed)' > muc1.log && head -n 900 muc1.log > begun.log", in: scratch.path)
    #expect(unpacked.status == 0)
    for second in ["muc1.log", "begun.log"] {
      let fit = try Tool.call("fit", packed, second, "-o", "a.json", in: scratch.path)
      #expect(fit.status == 65 && fit.errors.contains("\(second): it begins with the same requests"), "\(fit.errors)")
    }
    let parts = try Tool.shell("tail -n +901 muc1.log > ended.log", in: scratch.path)
    #expect(parts.status == 0)
    let fit = try Tool.call(
      "fit", "--site", "muc1=begun.log", "--site", "muc1=ended.log", "-o", "a.json", in: scratch.path)
    #expect(fit.status == 0, "\(fit.errors)")
  }
}
