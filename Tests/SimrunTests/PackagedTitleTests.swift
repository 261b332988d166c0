import Foundation
import TestTiers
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
        "viewers": { "memberships": 2000, "sessions_per_day": 20, "complete_share": 1, "earlier": "0s",
          "access": [{ "share": 1, "rate": "6Mbit/s" }] },
        "player": { "abr": "media3", "cmcd_sample": 1 },
        "cdn": { "history": "0s", "edge": { "sites": 1, "disk": "100GB", "prefill": "empty" } }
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

  /// Packages three titles with two, three and five rungs, each in English, German and French.
  private func packageTitles(asHLS: Bool) throws {
    let output =
      asHLS
      ? #"-f hls -hls_time $4 -hls_playlist_type vod -start_number 1 -master_pl_name master.m3u8 -var_stream_map "$streams" -hls_segment_filename "titles/$1/%v-%d.seg" titles/$1/%v.m3u8"#
      : #"-seg_duration $4 -adaptation_sets "$sets" -media_seg_name '$RepresentationID$-$Number$.seg' titles/$1/manifest.mpd"#
    try shell(
      """
      # usage: package NAME SOURCE SECONDS SEGMENT KBPS LANGUAGES
      package() {
        mkdir -p titles/$1
        options= streams= sets=id=0,streams=v rungs=0 tracks=0
        for kbps in $5; do
          options="$options -map 0 -b:v:$rungs ${kbps}k" streams="$streams v:$rungs,agroup:aac" rungs=$((rungs + 1))
        done
        for language in $6; do
          options="$options -map 1 -b:a:$tracks $((24 + 12 * tracks))k -metadata:s:a:$tracks language=$language"
          streams="$streams a:$tracks,agroup:aac,language:$language"
          sets="$sets id=$((tracks + 1)),streams=$((rungs + tracks))" tracks=$((tracks + 1))
        done
        ffmpeg -v error -f lavfi -i $2=size=160x90:rate=10 -f lavfi -i anoisesrc=sample_rate=16000:seed=1 -t $3 $options \\
          -c:v libx264 -threads 1 -pix_fmt yuv420p -preset ultrafast -g 10 -sc_threshold 0 -c:a aac -aac_coder fast \(output)
      }
      package 0 testsrc2 24 2 '50 400' 'en de fr'
      package 1 mandelbrot 21 3 '40 150 400' 'eng ger fra'
      package 2 testsrc2 20 2 '30 70 140 280 500' 'en-US de-DE fr-FR'
      """)
  }

  @Test(
    "the origin sends exactly the files that were requested, and a cache run agrees", .long,
    .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/ffmpeg"), "needs ffmpeg"),
    arguments: [false, true])
  func slowTierFfmpeg(asHLS: Bool) throws {
    try packageTitles(asHLS: asHLS)
    let all = try FileManager.default.subpathsOfDirectory(atPath: "\(scratch.path)/titles")
    let rungs = [2, 3, 5]
    let access = [200, 400, 700, 6_000].map { #"{"share":1,"rate":"\#($0)kbit/s"}"# }.joined(separator: ",")
    for tracks in [[0, 1, 2], [2]] {
      let languages = tracks.map { #"{"name":"\#(["en", "de", "fr"][$0])","share":1}"# }.joined(separator: ",")
      let run =
        "simrun run own.json -o out --no-html --set 'viewers.access=[\(access)]' --set player.abr=throughput "
        + "--set 'catalog.audio.languages=[\(languages)]'"
      try shell(run)
      var files = Set(
        try rows("cmcd.csv").map { row in
          let segment = try #require(row["segment"].flatMap { Int($0) })
          return "\(row["title"] ?? "")/\(row["representation"] ?? "")-\(segment + 1).seg"
        })
      #expect(["0/1-", "1/2-", "2/4-"].allSatisfy { top in files.contains { $0.hasPrefix(top) } })
      // Each title is watched to its end in each language.
      for (title, count) in rungs.enumerated() {
        for track in tracks { files.formUnion(all.filter { $0.hasPrefix("\(title)/\(count + track)-") }) }
      }
      let sizes = try files.map { try Data(contentsOf: URL(fileURLWithPath: "\(scratch.path)/titles/\($0)")).count }
      let bytes = Double(sizes.reduce(0, +))
      #expect(try value("origin_bytes") == bytes)
      let edgeBytes = try value("edge_bytes")
      try shell(run + " --set fidelity=caches --set player.cmcd_sample=0")
      #expect(try abs(value("origin_bytes") / bytes - 1) < 0.05)
      #expect(try abs(value("edge_bytes") / edgeBytes - 1) < 0.05)
    }
    let unknown = try scratch.shell(#"simrun run own.json --set 'catalog.audio.languages=[{"name":"it","share":1}]'"#)
    #expect(unknown.status == 65 && unknown.errors.contains("no title has audio in 'it'"))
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

  /// A DASH title of two minutes without its media; the audio sets have 128 kbit/s.
  private func writeManifest(_ name: String, kbps: [Int], languages: [String]) throws {
    let rungs = kbps.map { #"<Representation id="\#($0)" bandwidth="\#($0)000"/>"# }
    let audio = languages.map {
      #"<AdaptationSet mimeType="audio/mp4" lang="\#($0)"><Representation id="\#($0)" bandwidth="128000"/></AdaptationSet>"#
    }
    try shell("mkdir -p titles")
    _ = try scratch.write(
      """
      <MPD mediaPresentationDuration="PT120S"><Period><SegmentTemplate duration="4" media="$RepresentationID$-$Number$"/>
      <AdaptationSet mimeType="video/mp4">\(rungs.joined())</AdaptationSet>\(audio.joined())</Period></MPD>
      """, to: "titles/\(name).mpd")
  }

  @Test("a comparison reports a missing language and each kind of note once")
  func reportsOnce() throws {
    try writeManifest("a", kbps: [500, 1_000], languages: ["en", "de"])
    try writeManifest("b", kbps: [500], languages: ["eng"])
    try writeManifest("c", kbps: [300, 600, 900], languages: ["en"])
    let result = try scratch.shell(
      """
      simrun compare own.json -o out --no-html --replications 1 --until 1min --vary cdn.edge.disk=1GB,2GB \\
        --set 'catalog.audio.languages=[{"name":"en","share":1},{"name":"de","share":1}]'
      """)
    for text in ["no audio in", "no audio in 'de' in 2 of 3 titles, such as titles/b.mpd", "segment sizes"] {
      #expect(result.errors.ranges(of: text).count == 1, "\(result.errors)")
    }
  }

  @Test("viewers of a dub fetch it, and those of audio within the video fetch none")
  func muxedDefault() throws {
    try shell(
      """
      mkdir titles; cd titles
      playlist() {
        printf '#EXTM3U\\n#EXT-X-TARGETDURATION:4\\n'
        for n in 1 2 3 4 5; do printf '#EXTINF:4,\\n#EXT-X-BYTERANGE:%s@0\\n%s.ts\\n' $1 $n; done
        echo '#EXT-X-ENDLIST'
      }
      playlist 300000 > v.m3u8; playlist 50000 > de.m3u8
      printf '%s\\n' '#EXTM3U' '#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="a",NAME="en",LANGUAGE="en",DEFAULT=YES' \\
        '#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="a",NAME="de",LANGUAGE="de",URI="de.m3u8"' \\
        '#EXT-X-STREAM-INF:BANDWIDTH=700000,RESOLUTION=640x360,AUDIO="a"' v.m3u8 > master.m3u8
      """)
    for fidelity in ["exact", "fast", "caches"] {
      try shell(
        "simrun run own.json -o out --no-html --set fidelity=\(fidelity) --set player.cmcd_sample=0 "
          + #"--set 'catalog.audio.languages=[{"name":"en","share":3},{"name":"de","share":1}]'"#)
      #expect(try value("origin_bytes") == 5 * 350_000)
      #expect(try abs(value("audio_requests") / value("requests") - 0.25) < 0.1)
    }
  }

  @Test("all configurations of a comparison share one reading of a title and a trace")
  func readsOnce() throws {
    try writeTitle("a.json", kbps: [1_000, 3_000])
    // A pipe is empty when it is read again.
    try shell(
      #"""
      printf '0 8\n10 8\n20 8\n' > trace.txt
      cat trace.txt | { cat a.json | simrun compare own.json -o out --no-html --replications 1 --until 1min \
        --set 'catalog.manifest=["/dev/stdin"]' --set network.edge_trace=/dev/fd/3 --set network.edge_trace_units=s,Mbit/s \
        --vary cdn.edge.disk=1GB,2GB; } 3<&0
      """#)
    #expect(try rows("ranking.csv").count >= 2)
  }

  @Test("a device's height gets a warning only where rungs have no heights")
  func heights() throws {
    try writeTitle("a.json", kbps: [1_000, 3_000])
    let command =
      #"simrun validate own.json --set 'catalog.manifest=["a.json"]' --set 'viewers.devices=[{"name":"phone","share":1,"height":360}]'"#
    #expect(try scratch.shell(command).errors.contains("has no effect, because the rungs have no heights"))
    #expect(try !scratch.shell(command + " --set catalog.heights=[360,720]").errors.contains("no effect"))
  }

  @Test("rates and heights for all titles name the title that they do not fit, and empty folders are refused")
  func refusals() throws {
    try writeTitle("a.json", kbps: [1_000, 3_000, 6_000])
    try writeTitle("b.json", kbps: [500, 1_000])
    for key in [#"rungs=["1Mbit/s","2Mbit/s","3Mbit/s"]"#, "heights=[360,720,1080]"] {
      let uneven = try scratch.shell(
        #"simrun run own.json --set 'catalog.manifest=["a.json", "b.json"]' --set 'catalog.\#(key)'"#)
      #expect(uneven.status == 65 && uneven.errors.contains("b.json has 2; the titles differ in their ladders"))
    }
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

  @Test("each HLS variant has the bytes of its own audio group, in play and in a run", arguments: [0, 1])
  func audioGroups(rung: Int) throws {
    try shell(
      """
      mkdir titles; cd titles
      playlist() {
        printf '#EXTM3U\\n#EXT-X-TARGETDURATION:4\\n'
        for n in 1 2 3 4 5; do printf '#EXTINF:4,\\n#EXT-X-BYTERANGE:%s@0\\n%s.ts\\n' $1 $n; done
        echo '#EXT-X-ENDLIST'
      }
      playlist 100000 > v0.m3u8; playlist 300000 > v1.m3u8; playlist 16000 > a0.m3u8; playlist 64000 > a1.m3u8
      echo '#EXTM3U' > master.m3u8
      for n in 0 1; do
        echo "#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\\"a$n\\",NAME=\\"en\\",DEFAULT=YES,URI=\\"a$n.m3u8\\""
        echo "#EXT-X-STREAM-INF:BANDWIDTH=$((232000 + 496000 * n)),AUDIO=\\"a$n\\""; echo v$n.m3u8
      done >> master.m3u8
      cd ..; mkdir played; printf 'duration_s,bandwidth_mbps\\n100,20\\n' > line.csv
      simrun play --title titles/master.m3u8 --network line.csv --abr fixed:q=\(rung) -f csv > played/play.csv
      simrun run own.json -o out --no-html --set player.abr=fixed:q=\(rung)
      """)
    let bytes = [580_000, 1_820_000][rung]
    #expect(try scratch.rows("played/play.csv").last?["received_bytes"] == "\(bytes)")
    #expect(try value("origin_bytes") == Double(bytes))
  }

  @Test("a folder of titles names all of its broken manifests at once")
  func brokenManifests() throws {
    let result = try scratch.shell(
      "mkdir -p titles/a titles/b titles/c; for t in a b c; do echo '<MPD' > titles/$t/m.mpd; done; simrun validate own.json"
    )
    #expect(
      result.status == 65 && ["a", "b", "c"].allSatisfy { result.errors.contains("titles/\($0)/m.mpd:") },
      "\(result.errors)")
  }
}
