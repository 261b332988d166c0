import Foundation
import Testing

@Suite("The cache of a log decides what an object is")
struct ByteRangeTests {
  private let scratch: Scratch

  init() throws { scratch = try Scratch() }

  /// Ten viewers each read 20 successive ranges of 100 kB of a film of their own, which has 10 MB.
  ///
  /// - Parameter answer: the cache status of a viewer's request, by its number.
  private func writeLog(isCloudFront: Bool = false, segments: Int = 0, answer: (Int) -> String) throws {
    let status = isCloudFront ? "x-edge-result-type" : "cache_status"
    var lines = ["time,client,url,status,bytes,content_range,\(status)"]
    lines += (0..<segments).map {
      "\(1_772_409_000 + $0 / 10),10.0.1.1,/vod/clip/720p/seg-\($0).m4s,200,100000,-,\(answer(0))"
    }
    for step in 0..<20 {
      for film in 0..<10 {
        let range = "bytes \(900 + step * 100_000)-\(899 + (step + 1) * 100_000)/10000000"
        lines.append(
          "\(1_772_409_600 + 4 * step),10.0.0.\(film + 1),/vod/film\(film)/720p.mp4,206,100000,\(range),\(answer(step))"
        )
      }
    }
    _ = try scratch.write(lines.joined(separator: "\n"), to: "edge.log")
  }

  /// The megabytes that each row fetches, and what is said about the log.
  private func replay(_ options: String = "") throws -> (megabytes: [Double], said: String) {
    let result = try scratch.shell("simrun cache edge.log --size 1GB \(options) > out.csv")
    try #require(result.status == 0, "\(result.errors)")
    return (
      try scratch.rows("out.csv").map { ($0["miss_bytes"].flatMap(Double.init) ?? 0) / 1e6 }, result.errors.unwrapped
    )
  }

  @Test("if new ranges hit, the file is the object, also if it is stored only at its third request", arguments: [1, 3])
  func wholeFiles(misses: Int) throws {
    try writeLog { $0 < misses ? "MISS" : "HIT" }
    let (megabytes, said) = try replay()
    #expect(megabytes == [100 * Double(misses), 100])
    #expect(said.contains("cache key: path, whole files") && !said.contains("warning"), "\(said)")
    let fit = try scratch.shell("simrun fit edge.log --no-html -o m/s.json")
    #expect(fit.status == 0 && fit.errors.unwrapped.contains("this cache fetches whole files"), "\(fit.errors)")
  }

  @Test("if they miss, ranges stay apart, however few requests have one", arguments: [0, 1_000])
  func separateRanges(segments: Int) throws {
    try writeLog(segments: segments) { _ in "MISS" }
    let (megabytes, said) = try replay()
    #expect(megabytes == [20 + Double(segments) / 10] && said.contains("cache key: path, byte range"), "\(said)")
    #expect(try replay("--slice 1MB").megabytes == [30 + Double(segments) / 10])
  }

  @Test("one eviction does not make slices of whole files")
  func eviction() throws {
    try writeLog { $0 == 0 || $0 == 15 ? "MISS" : "HIT" }
    let (megabytes, said) = try replay()
    #expect(megabytes.last == 100 && said.contains("may store slices"), "\(said)")
  }

  @Test("mixed answers name --slice")
  func slices() throws {
    try writeLog { $0.isMultiple(of: 10) ? "MISS" : $0.isMultiple(of: 3) ? "MISS" : "HIT" }
    #expect(try replay().said.contains("give their size with --slice"))
    #expect(try !replay("--slice 1MB").said.contains("warning"))
  }

  @Test("a short log of an nginx with slices fetches those slices")
  func shortSlicedLog() throws {
    // Each viewer reads 20 ranges of 300 kB, and one jumps ahead. nginx logs the status of a response's first slice.
    var (lines, stored) = (["time,client,url,status,bytes,content_range,cache_status"], Set<[Int]>())
    for (film, first) in [(0, 0), (1, 0), (2, 0), (0, 28)] {
      for step in first..<first + 20 {
        let (start, end) = (step * 300_000, step * 300_000 + 299_999)
        let status = stored.contains([film, start >> 20]) ? "HIT" : "MISS"
        stored.formUnion([[film, start >> 20], [film, end >> 20]])
        lines.append(
          "\(1_772_409_600 + lines.count),10.0.0.1,/vod/film\(film).mp4,206,300000,bytes \(start)-\(end)/50000000,\(status)"
        )
      }
    }
    _ = try scratch.write(lines.joined(separator: "\n"), to: "edge.log")
    let (megabytes, said) = try replay()
    #expect(megabytes.last == Double(stored.count << 20) / 1e6 && said.contains("slice of 1MiB"), "\(said)")
    #expect(said.contains("give their size with --slice"))
  }

  @Test("without cache statuses, only CloudFront keeps ranges apart", arguments: [false, true])
  func noStatuses(isCloudFront: Bool) throws {
    try writeLog(isCloudFront: isCloudFront) { _ in "-" }
    #expect(try replay().megabytes == [isCloudFront ? 20 : 100])
  }

  @Test(
    "numbered MP4 files are segments only if they come at the pace of segments",
    arguments: [("seg-", 4), ("lesson-0", 300)])
  func progressiveDownloads(name: String, seconds: Int) throws {
    let lines = (0..<20).flatMap { viewer in
      (1...8).map {
        "\(1_772_409_600 + 7 * viewer + seconds * $0),10.0.0.\(viewer + 1),/vod/course\(viewer % 3)/\(name)\($0).mp4,200,\(3_000_000 + $0 * 1_000)"
      }
    }
    _ = try scratch.write((["time,client,url,status,bytes"] + lines).joined(separator: "\n"), to: "edge.log")
    let result = try scratch.shell("simrun fit edge.log --no-html -o m/s.json")
    #expect(seconds == 4 ? result.status == 0 : result.errors.contains("whole MP4 files"), "\(result.errors)")
  }
}
