import Foundation
import ScenarioFiles
import Studies
import TestTiers
import Testing

@Suite("a fitted log comes back as it was")
struct LogRoundTripTests {
  /// Whether the fit of a drawn log has its bytes, and today's design its hit ratio; if not, there must be a warning.
  ///
  /// A fit does not replay the 304s that fill a cache, so with traits a warning on the hit ratio is enough.
  private func comesBack(seed: UInt64, hasTraits: Bool) throws -> Bool {
    let scratch = try Scratch()
    let log = WarmCacheLog(seed: seed, hasTraits: hasTraits)
    _ = try scratch.write(log.text, to: "edge.log")
    let fit = try scratch.shell("simrun fit edge.log --disk edge=\(log.diskBytes)B -j 1 --no-html -o f/s.json")
    try #require(fit.status == 0, "\(log.description): \(fit.errors)")
    let checked = try #require(
      fit.output.firstMatch(of: /traffic .* in the file, +([\d.]+) GB simulated/), "\(fit.output)")
    let bytesError = try #require(Double(checked.1)) * 1e9 / log.bytes - 1
    let days = PolicyComparison.days(for: try ScenarioFile(path: scratch.path + "/f/s.json"))
    let run = try scratch.shell("simrun run f/s.json --days \(days) -j 1 -q --no-html -o r --set output.interval=1d")
    try #require(run.status == 0, "\(run.errors)")
    let row = try scratch.rows("r/summary.csv").first { $0["metric"] == "byte_hit_ratio" && $0["entity"] == "all" }
    let hitsError = try #require(Double(row?["value"] ?? "")) - log.hitBytes / log.bytes
    let errors = try mediaErrors(of: log, in: scratch)
    let hasMedia = errors.allSatisfy { abs($0) <= 0.1 }
    #expect(hasMedia || fit.errors.contains("warning"), "\(log.description): \(errors)")
    let isRight = abs(hitsError) <= 0.05 && abs(bytesError) <= 0.1
    var warns = fit.errors.contains("differs") || fit.errors.contains("today's design")
    if !isRight, !warns {
      let compare =
        "simrun compare f/s.json --days \(days) --vary cdn.edge.policy=lru,fifo --replications 1 -j 1 --no-html -o c"
      warns = try scratch.shell(compare + " && cat c/run.json").output.contains("fit-differs")
    }
    print(
      log.description, String(format: "hits %+.1f points, bytes %+.1f %%", 100 * hitsError, 100 * bytesError),
      String(format: "segments %+.2f, bit rate %+.2f, sessions %+.2f", errors[0], errors[1], errors[2]),
      warns ? "warned" : "")
    #expect(isRight || warns, "\(log.description): \(fit.output)")
    return hasTraits ? hasMedia && abs(bytesError) <= 0.1 : isRight
  }

  /// The relative errors of the segment length and the top bit rate, as means over the sessions, and of their number.
  private func mediaErrors(of log: WarmCacheLog, in scratch: Scratch) throws -> [Double] {
    let titles = Dictionary(grouping: try scratch.rows("f/titles.csv")) { $0["name"] }
    let ladder = try JSONSerialization.jsonObject(with: Data(scratch.shell("cat f/ladder.json").output.utf8))
    let kbps = try #require((ladder as? [String: Any])?["bitrates_kbps"] as? [Double])
    let sessions = try scratch.rows("f/sessions.csv")
    var means = SIMD2<Double>()
    for session in sessions {
      let title = try #require(titles[session["title"]]?.first)
      let values = ["segment_s", "rate"].map { Double(title[$0] ?? "") ?? .nan }
      let rung = Int(session["top_rung"] ?? "") ?? kbps.count - 1
      means += SIMD2(values[0], values[1] * kbps[rung]) / Double(sessions.count)
    }
    let trueKbps = WarmCacheLog.segmentBytes / 125 / log.segmentS
    let ratios: [Double] = [
      means.x / log.segmentS, means.y / trueKbps, Double(sessions.count) / Double(log.viewings.count),
    ]
    return ratios.map { $0 - 1 }
  }

  @Test("logs of warm caches keep their hit ratio and their bytes, or warn", .long, arguments: [false, true])
  func slowTierWarmCaches(hasTraits: Bool) throws {
    #expect(try (1...3).count { try comesBack(seed: $0, hasTraits: hasTraits) } >= 2)
  }

  @Test("27 of 30 logs of warm caches come back, and the others warn", .long, arguments: [false, true])
  func releaseTierWarmCaches(hasTraits: Bool) throws {
    #expect(try (101...130).count { try comesBack(seed: $0, hasTraits: hasTraits) } >= 27)
  }

  private typealias Line = (time: Double, client: Int, path: String, bytes: Int)

  private func folder(with lines: [Line], hasCache: Bool = false) throws -> Scratch {
    var seen: Set<String> = []
    let text = lines.sorted { $0.time < $1.time }.map { time, client, path, bytes in
      let second = Int(time)
      let stamp = String(
        format: "%02d/Mar/2026:%02d:%02d:%02d", 2 + second / 86_400, second / 3_600 % 24, second / 60 % 60, second % 60)
      let status = hasCache ? (seen.insert(path).inserted ? " MISS" : " HIT") : ""
      return
        "10.0.\(client / 250).\(client % 250 + 1) - - [\(stamp) +0000] \"GET \(path) HTTP/1.1\" 200 \(bytes) \"-\" \"Mozilla/5.0\"\(status)\n"
    }
    let scratch = try Scratch()
    _ = try scratch.write(text.joined(), to: "edge.log")
    return scratch
  }

  /// A day on which 240 viewers watch one of five titles at 2 Mbit/s to its end.
  private func onDemand(lengthsS: [Double], bufferS: Double) -> [Line] {
    (0..<240).flatMap { viewer in
      var startS = 0.0
      return lengthsS.enumerated().map { number, lengthS -> Line in
        defer { startS += lengthS }
        let time = Double(360 * viewer) + max(0.1 * Double(number), startS + lengthS - bufferS)
        let path = "/dash/t\(viewer % 5)/720p/seg-\(Int(startS * 90_000)).m4s"
        return (time, viewer, path, Int(250_000 * lengthS) + number % 3 * 500)
      }
    }
  }

  @Test(
    "the buffer of clips is measured if they fill it, and else assumed",
    arguments: [(10.0, "players buffer 10"), (40, "players buffer 40"), (90, "s is assumed")])
  func buffer(seconds: Double, words: String) throws {
    let scratch = try folder(with: onDemand(lengthsS: Array(repeating: 4, count: 15), bufferS: seconds))
    #expect(try scratch.shell("simrun fit edge.log --no-html -o f/s.json").output.contains(words))
  }

  @Test("segments last from one time to the next", arguments: [[4, 4, 4, 4, 4, 1], [2, 6, 4, 3, 5, 4]] as [[Double]])
  func timeline(lengthsS: [Double]) throws {
    let all = (0..<48).map { lengthsS[$0 % 6] }
    let scratch = try folder(with: onDemand(lengthsS: all, bufferS: 20))
    let fit = try scratch.shell("simrun fit edge.log --no-html -o f/s.json")
    let lengthS = try #require(Double(scratch.rows("f/titles.csv")[0]["length_s"] ?? ""))
    #expect(abs(lengthS / all.reduce(0, +) - 1) < 0.05, "\(fit.output)")
    #expect(try scratch.rows("f/sessions.csv").count { $0["actions"] == "" } == 240)
  }

  /// 100 viewings of ten titles, with so many segments each.
  private func viewings(segments: Int, time: (_ viewer: Int, _ segment: Double) -> Double) -> [Line] {
    (0..<100 * segments).map { index -> Line in
      let (viewer, number) = index.quotientAndRemainder(dividingBy: segments)
      let path = "/vod/t\(viewer % 10)/720p/seg-\(number).ts"
      return (70.13 * Double(viewer) + time(viewer, Double(number)), viewer, path, 900_000 + number % 7 * 5_000)
    }
  }

  @Test("whole seconds and a deep buffer do not change the length of the segments", arguments: [2.5, 6])
  func wholeSeconds(segmentS: Double) throws {
    let scratch = try folder(
      with: viewings(segments: Int(330 / segmentS)) { max(0.15 * $1 * segmentS, $1 * segmentS - 160) })
    let fit = try scratch.shell("simrun fit edge.log --no-html -o f/s.json")
    #expect(try Set(scratch.rows("f/titles.csv").map { Double($0["segment_s"] ?? "") }) == [segmentS], "\(fit.output)")
  }

  @Test("a log in which no buffer gets full has a warning on the length of its segments")
  func onlyFilling() throws {
    let scratch = try folder(with: viewings(segments: 20) { $1 * (0.3 + 0.1 * Double($0 % 17)) })
    #expect(try scratch.shell("simrun fit edge.log --no-html -o f/s.json").errors.contains("few sessions confirm"))
  }

  @Test(
    "directories between which players switch are renditions",
    arguments: ["/video/T/index_R", "/vod/T/R/hls", "/vod/R/T"])
  func switches(folders: String) throws {
    let lines = (0..<2_000).map { index -> Line in
      let (viewer, number) = index.quotientAndRemainder(dividingBy: 20)
      let rung = number == 0 ? 1 : 1 << (viewer % 3)
      let own = folders.replacing("T", with: "t\(viewer % 10)").replacing("R", with: "\(800_000 * rung + viewer % 10)")
      return (Double(70 * viewer + 4 * number), viewer, "\(own)/seg\(number).ts", 400_000 * rung + number % 7 * 5_000)
    }
    let scratch = try folder(with: lines)
    let fit = try scratch.shell("simrun fit edge.log --no-html -o f/s.json")
    let titles = try scratch.rows("f/sessions.csv").map { $0["title"] }
    #expect(titles.count == 100 && Set(titles).count == 10, "\(fit.errors)")
  }

  /// Three broadcasts of 400 s, at 2, 4 and 6 Mbit/s, that each count from 0.
  private func broadcasts(viewers: Int, byTime: Bool) -> [Line] {
    var lines: [Line] = []
    for broadcast in 0..<3 {
      for number in 0..<100 {
        let name = byTime ? number * (4_000 + 33 * broadcast) : number
        for viewer in 0..<viewers where number >= 7 * viewer {
          let bytes = (broadcast + 1) * 1_000_000 + (number % 5 - 2) * 9_000
          lines.append((Double(500 * broadcast + 4 * number), 20 * broadcast + viewer, "/live/show-\(name).m4v", bytes))
        }
      }
    }
    return lines
  }

  @Test("a cache misses the segments of each broadcast, even if they have one viewer")
  func restartsWithOneViewer() throws {
    let scratch = try folder(with: broadcasts(viewers: 1, byTime: false))
    let result = try scratch.shell("simrun cache edge.log --policy lru --size 10GB > cache.csv")
    #expect(try scratch.rows("cache.csv").first?["n_miss"] == "300")
    #expect(!result.errors.contains("warning"), "\(result.errors)")
  }

  @Test("restarted numbers and times keep their live sessions and bit rates", arguments: [false, true])
  func restarts(byTime: Bool) throws {
    let fit = try folder(with: broadcasts(viewers: 10, byTime: byTime)).shell(
      "simrun fit edge.log --no-html -o f/s.json")
    #expect(fit.output.contains("30 sessions, 2.28 h, at 400"), "\(fit.output)")
    #expect(!fit.errors.contains("warning"), "\(fit.errors)")
  }

  @Test("live video and audio with their own timescales are one stream")
  func timescales() throws {
    var lines: [Line] = []
    for number in 0..<100 {
      for viewer in 0..<10 where number >= 7 * viewer {
        let audioTime = number * 192_000 / 1_024 * 1_024
        lines.append((Double(4 * number), viewer, "/dash/tv/chunk-stream0-\(number * 51_200).m4s", 1_000_000 + number))
        lines.append((Double(4 * number), viewer, "/dash/tv/chunk-stream1-\(audioTime).m4s", 64_000 + number))
      }
    }
    let fit = try folder(with: lines).shell("simrun fit edge.log --no-html -o f/s.json")
    #expect(fit.output.contains("10 sessions, 0.761 h, at 2000 kbit/s"), "\(fit.output)")
    #expect(fit.output.contains("128 kbit/s in segments of 4 s"))
  }

  @Test("a fit and a comparison say when today's design misses the logged hit ratio", arguments: [false, true])
  func missedHitRatio(isTooSmall: Bool) throws {
    let scratch = try folder(with: onDemand(lengthsS: Array(repeating: 4, count: 15), bufferS: 10), hasCache: true)
    let fit = try scratch.shell("simrun fit edge.log --no-html -o f/s.json --disk edge=\(isTooSmall ? 30 : 900)MB")
    #expect(fit.errors.contains("byte hit ratio -") == isTooSmall, "\(fit.errors)")
    let compared = try scratch.shell(
      "simrun compare f/s.json --days 2 --vary cdn.edge.policy=fifo,sieve --replications 1 --no-html -o c; cat c/run.json"
    )
    #expect(compared.output.contains("today's design has a byte hit ratio") == isTooSmall, "\(compared.errors)")
  }

  @Test("a scenario that would be invalid is not written")
  func invalidScenario() throws {
    let lines = (0..<200).map { number -> Line in
      (
        Double(50 * number), number / 20, "/vod/t\(number / 100)/720p/seg-\(number % 20 + number / 20 * 11_000).ts",
        900_000
      )
    }
    let scratch = try folder(with: lines)
    let fit = try scratch.shell("simrun fit edge.log --no-html -o f/s.json")
    #expect(fit.status == 65)
    #expect(fit.errors.contains("would be invalid"), "\(fit.errors)")
    #expect(!FileManager.default.fileExists(atPath: scratch.path + "/f/s.json"))
  }
}
