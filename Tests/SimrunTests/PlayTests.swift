import Foundation
import TestTiers
import Testing

@Suite("simrun play, and manifests and traces in scenarios")
struct PlayTests {
  /// A manifest without media: each rung is an id, a bandwidth and a height; timelines are lists of `S` elements.
  private func manifest(
    _ rungs: [(String, Int, Int)] = [("lo", 200_000, 240), ("hi", 600_000, 480)],
    timeline: String = #"<S d="2000" r="59"/>"#,
    audio: String? = nil, codec: String = "avc1.42c01e"
  ) -> String {
    func set(_ type: String, _ timeline: String, _ content: String) -> String {
      """
      <AdaptationSet contentType="\(type)"><SegmentTemplate timescale="1000" media="$RepresentationID$-$Number$.m4s">
      <SegmentTimeline>\(timeline)</SegmentTimeline></SegmentTemplate>\(content)</AdaptationSet>
      """
    }
    let video = rungs.map {
      #"<Representation id="\#($0)" bandwidth="\#($1)" width="\#($2 * 16 / 9)" height="\#($2)" codecs="\#(codec)"/>"#
    }
    let sound = audio.map { set("audio", $0, #"<Representation id="a" bandwidth="192000"/>"#) } ?? ""
    return "<MPD><Period>\(set("video", timeline, video.joined()))\(sound)</Period></MPD>"
  }

  private func play(_ title: String, _ options: String..., trace: String = "0 20\n60 20\n") throws -> (
    row: [String: String], errors: String
  ) {
    let scratch = try Scratch()
    let result = try Tool.call(
      ["play", "--title", try scratch.write(title, to: "m.mpd"), "--network", try scratch.write(trace, to: "n.txt")]
        + options)
    let lines = result.output.split(separator: "\n").map {
      $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    try #require(lines.count == 2, "\(result.errors)")
    return (Dictionary(uniqueKeysWithValues: zip(lines[0], lines[1])), result.errors)
  }

  /// The summary of a small run with this catalog.
  private func run(_ title: String, trace: String? = nil, _ options: String...) throws -> (
    summary: String, errors: String
  ) {
    let scratch = try Scratch()
    var arguments = [
      "run", Tool.path("scenarios/smoke.json"), "--out", scratch.path + "/r", "--set", "duration=9min",
      "--set", "catalog.rungs=[]", "--set", "catalog.manifest=" + (try scratch.write(title, to: "m.mpd")),
    ]
    if let trace { arguments += ["--set", "network.edge_trace=" + (try scratch.write(trace, to: "n.txt"))] }
    let result = try Tool.call(arguments + options)
    try #require(result.status == 0, "\(result.errors)")
    return (try #require(try scratch.tables("r")["summary.csv"]), result.errors)
  }

  @Test("a manifest alone plays, and the output says how it and the trace were read")
  func manifestAlone() throws {
    let (row, errors) = try play(
      manifest(codec: "hvc1.1.6.L90"), "--abr", "fixed:q=1", "--network-units", "kbit/s", trace: "0 900\n60 900\n")
    #expect(row["received_bytes"] == "9000000" && row["play_s"] == "120")
    for part in [
      "120 estimated as bandwidth times duration", "in s and kbit/s: 60 s, mean 900 kbit/s", "rate it as H.264",
    ] {
      #expect(errors.contains(part), "\(errors)")
    }
  }

  @Test("a seek after the last download happens, and what is watched again replaces nothing")
  func lateSeek() throws {
    let back = try play(manifest(), "--abr", "fixed:q=0", "--seek", "110s:10s").row
    #expect(abs(try #require(Double(back["play_s"] ?? "")) - 220) < 1e-6)
    #expect(back["replaced"] == "0" && back["segments"] == "115" && back["requests"] == "115")
    let forward = try play(manifest(), "--abr", "fixed:q=0", "--seek", "110s:116s").row
    #expect(abs(try #require(Double(forward["play_s"] ?? "")) - 114) < 1e-6 && forward["seek_wait_s"] == "0")
    #expect(try play(manifest(), "--profile", "sabre", "--seek", "119s:10s").errors.contains("--seek had no effect"))
  }

  @Test("--movie-length plays to the end of the segment that reaches it, whatever the segments last")
  func movieLength() throws {
    let title = manifest(timeline: #"<S d="2000" r="5"/><S d="40"/>"#)
    #expect(try play(title, "--movie-length", "60s").row["play_s"] == "60.16")
    #expect(try play(title, "--movie-length", "24.08s").row["segments"] == "14")
    #expect(try play(title, "--movie-length", "61s", "--seek", "62s:0s").row["outcome"] == "completed")
  }

  @Test("two renditions of equal bandwidth are both rungs, the larger picture above, for play and for a catalog")
  func equalBandwidths() throws {
    let rungs = [("lo", 200_000, 240), ("hd", 600_000, 720), ("sd", 600_000, 480)]
    let qualities = try (1...2).map {
      try Double(play(manifest(rungs), "--abr", "fixed:q=\($0)").row["picture_quality"] ?? "") ?? 0
    }
    #expect(abs(qualities[0] - 59.55) < 0.01 && abs(qualities[1] - 63.83) < 0.01)
    #expect(try play(manifest(rungs), "--abr", "shaka").row == play(manifest(rungs.reversed()), "--abr", "shaka").row)
    #expect(try run(manifest(rungs)).summary == run(manifest(rungs.reversed())).summary)
  }

  @Test("a catalog has the same traffic however its audio and its video are cut", .long)
  func slowTierCatalogCuts() throws {
    let (six, two) = (#"<S d="6000" r="3"/>"#, #"<S d="2000" r="11"/>"#)
    let even = try run(manifest(timeline: six, audio: six))
    #expect(even.errors.contains("estimated as bandwidth times duration"))
    // Audio segments of a third of the length are three times as many requests.
    let expected = even.summary.components(separatedBy: "\n").map { line -> String in
      let parts = line.components(separatedBy: ",audio_requests,,")
      return parts.count == 2 ? "\(parts[0]),audio_requests,,\(3 * (Int(parts[1]) ?? 0))" : line
    }.joined(separator: "\n")
    #expect(expected != even.summary)
    for timeline in [six, #"<S d="4000"/><S d="8000"/><S d="6000" r="1"/>"#] {
      #expect(try run(manifest(timeline: timeline, audio: two)).summary == expected)
    }
    #expect(try run(manifest(timeline: six)).summary != even.summary)
  }

  @Test("an edge trace begins with its first row, in the units that the scenario sets", .long)
  func slowTierEdgeTrace() throws {
    let link = "network.edge_link=300Mbit/s"
    let early = try run(manifest(), trace: "0 6\n5 0.5\n10 8\n", "--set", link)
    #expect(early.errors.unwrapped.contains("in s and Mbit/s: 10 s, mean 4.25 Mbit/s"))
    #expect(try run(manifest(), trace: "7200 6\n7205 0.5\n7210 8\n", "--set", link).summary == early.summary)
    #expect(
      try run(manifest(), trace: "0 6\n5000 0.5\n10000 8\n", "--set", link, "--set", "network.edge_trace_units=ms")
        .summary == early.summary)
  }

  @Test("P.1203 refuses a video codec that it does not rate; the Yin models do not care")
  func unratedCodec() throws {
    let scratch = try Scratch()
    let path = try scratch.write(
      #"{"I13": {"segments": [{"codec": "hevc", "bitrate": 1500, "duration": 60, "fps": 25, "resolution": "1920x1080"}]}}"#,
      to: "s.json")
    let refused = try Tool.call("qoe", path)
    #expect(refused.status == 65 && refused.errors.contains("H.264 only"))
    #expect(try Tool.call("qoe", path, "--model", "yin").status == 0)
  }

  @Test("OpenBLAS starts no thread")
  func noIdleThreads() throws {
    let scratch = try Scratch()
    // Opening the pipe for writing returns when the command is waiting for its input.
    let result = try Tool.shell(
      "mkfifo in; '\(Tool.executable.path)' qoe in & exec 3>in; ls /proc/$!/task | wc -l; exec 3>&-; wait",
      in: scratch.path)
    #expect(result.output == "1\n")
  }
}
