import Foundation
import Testing

@Suite("Catalogs of packaged titles, and audio in logs")
struct PackagedTitleTests {
  private let scratch: Scratch

  init() throws {
    scratch = try Scratch()
    _ = try scratch.write(
      """
      {
        "name": "own", "duration": "5min", "warmup": "0s", "catalog": { "manifest": "titles" },
        "viewers": { "memberships": 2000, "sessions_per_day": 20, "complete_share": 1, "access": [{ "share": 1, "rate": "6Mbit/s" }] },
        "player": { "abr": "media3", "cmcd_sample": 1 },
        "cdn": { "edge": { "sites": 1, "disk": "100GB", "prefill": "empty" } }
      }
      """, to: "own.json")
  }

  private func shell(_ script: String) throws {
    let result = try scratch.shell("set -e\n" + script)
    try #require(result.status == 0, "\(result.errors)")
  }

  private func rows(_ table: String) throws -> [[String: String]] {
    let lines = try #require(try scratch.tables("out")[table]).split(separator: "\n").map {
      $0.components(separatedBy: ",")
    }
    return lines.dropFirst().map { Dictionary(zip(lines[0], $0)) { first, _ in first } }
  }

  private func value(_ metric: String) throws -> Double {
    try #require(try rows("summary.csv").first { $0["metric"] == metric }?["value"].flatMap(Double.init))
  }

  @Test(
    "the origin sends exactly the files that were requested",
    .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/ffmpeg"), "needs ffmpeg"))
  func slowTierFfmpeg() throws {
    try shell(
      """
      package() {
        mkdir -p titles/$1
        ffmpeg -v error -f lavfi -i $2=size=160x90:rate=10 -f lavfi -i sine -f lavfi -i anoisesrc -t $3 \\
          -map 0 -map 0 -map 1 -map 2 -c:v libx264 -pix_fmt yuv420p -preset ultrafast -g 20 -sc_threshold 0 \\
          -b:v:0 $4k -b:v:1 $5k -c:a aac -b:a:0 32k -b:a:1 48k -metadata:s:a:0 language=en -metadata:s:a:1 language=de \\
          -seg_duration 2 -adaptation_sets 'id=0,streams=v id=1,streams=2 id=2,streams=3' \\
          -media_seg_name '$RepresentationID$-$Number$.m4s' titles/$1/manifest.mpd
      }
      package 0 testsrc2 12 50 150; package 1 mandelbrot 9 80 300; package 2 testsrc 16 20 60
      simrun run own.json -o out --no-html --set 'catalog.audio.languages=[{"name":"en","share":2},{"name":"de","share":1}]'
      """)
    var files = Set(
      try rows("cmcd.csv").map { row in
        let segment = try #require(row["segment"].flatMap { Int($0) })
        return "\(row["title"] ?? "")/\(row["representation"] ?? "")-\(segment + 1).m4s"
      })
    #expect(files.count >= 19)
    // Each title is watched to its end in both languages.
    let all = try FileManager.default.subpathsOfDirectory(atPath: "\(scratch.path)/titles")
    files.formUnion(all.filter { $0.contains("/2-") || $0.contains("/3-") })
    let bytes = try files.map { try Data(contentsOf: URL(fileURLWithPath: "\(scratch.path)/titles/\($0)")).count }
    #expect(try value("origin_bytes") == Double(bytes.reduce(0, +)))
    let unknown = try scratch.shell(#"simrun run own.json --set 'catalog.audio.languages=[{"name":"fr","share":1}]'"#)
    #expect(unknown.status == 65 && unknown.errors.contains("no title has audio in 'fr'"))
  }

  /// A title of 100 segments whose rungs declare twice their mean rates.
  private func writeTitle(_ name: String, kbps: [Int]) throws {
    let sizes = Array(repeating: kbps.map { $0 * 2_000 }, count: 100)
    _ = try scratch.write(
      #"{"segment_duration_ms": 4000, "bitrates_kbps": \#(kbps), "segment_sizes_bits": \#(sizes)}"#, to: name)
  }

  @Test("players choose by the rates that each title of a table declares")
  func table() throws {
    try writeTitle("a.json", kbps: [1_000, 3_000, 6_000])
    try writeTitle("b.json", kbps: [500, 1_000, 2_000])
    _ = try scratch.write("name,length_s,weight,manifest\nb,,1,b.json\na,,2,a.json\n", to: "titles.csv")
    try shell(#"simrun run own.json -o out --no-html --set 'catalog={"titles": "titles.csv"}'"#)
    let settled = try rows("cmcd.csv").filter { $0["segment"] == "20" }
    #expect(Set(settled.map { [$0["title"], $0["bytes"]] }) == [["0", "750000"], ["1", "500000"]])
  }

  @Test("ladders of different lengths and empty folders are refused")
  func refusals() throws {
    try writeTitle("a.json", kbps: [1_000, 3_000, 6_000])
    try writeTitle("b.json", kbps: [500, 1_000])
    let uneven = try scratch.shell(#"simrun run own.json --set 'catalog.manifest=["a.json", "b.json"]'"#)
    #expect(uneven.status == 65 && uneven.errors.contains("a.json has 3 and b.json has 2"))
    let empty = try scratch.shell("mkdir titles; simrun run own.json")
    #expect(empty.status == 65 && empty.errors.contains("the folder 'titles' has no manifest"))
  }

  @Test("a fit finds two unnamed languages, and its replay has the requests of the log", arguments: [4, 2, 8])
  func languages(audioS: Int) throws {
    var lines: [(ms: Int, text: String)] = []
    for viewer in 0..<60 {
      let title = ["alpha", "beta", "gamma", "delta", "omega"][viewer % 5]
      let tracks: [(Int, Int, Int)] = [(viewer % 3, 800 << (viewer % 3), 4), (3 + viewer % 2, 128, audioS)]
      for (track, kbps, seconds) in tracks {
        for position in stride(from: 0, to: 240, by: seconds) {
          let due: Int = max(position * 200, (position - 20) * 1_000)
          let ms: Int = 1_797_008_400_000 + viewer * 55_100 + due + track
          let path = "/vod/\(title)/chunk-stream\(track)-\(position / seconds + 1).m4s"
          let request = #""GET \#(path) HTTP/1.1" 200 \#(kbps * seconds * 125) 0.300 HIT "-" "Mozilla/5.0""#
          lines.append((ms, String(format: "%.3f", Double(ms) / 1_000) + " 198.51.100.\(viewer + 1) \(request)\n"))
        }
      }
    }
    _ = try scratch.write(lines.sorted { $0.ms < $1.ms }.map(\.text).joined(), to: "edge.log")
    try shell(
      """
      simrun fit edge.log -o fit/fitted.json
      tr -d ' ' < fit/ladder.json | grep -qF '"bitrates_kbps":[800,1600,3200]'
      simrun run fit/fitted.json --set viewers.sessions=sessions.csv --against fit/measured -o out --no-html
      """)
    for (metric, logged) in [("requests", 3_600), ("audio_requests", 14_400 / audioS)] {
      let row = try rows("against.csv").first { $0["metric"] == metric }
      #expect(row?["measured"] == "\(logged)")
      #expect(try abs(value(metric) / Double(logged) - 1) < 0.05)
    }
  }
}
