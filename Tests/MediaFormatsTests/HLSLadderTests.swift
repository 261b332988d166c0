@testable import MediaFormats
import Testing

@Suite("Ladders from HLS playlists")
struct HLSLadderTests {
  private func media(_ name: String, head: String = "", each: String = "") -> String {
    "#EXTM3U\n#EXT-X-TARGETDURATION:2\n\(head)" + (1...3).map { "#EXTINF:2,\n\(each)\(name)-\($0).ts\n" }.joined()
      + "#EXT-X-ENDLIST\n"
  }

  private func variant(_ uri: String, _ bandwidth: Int, _ height: Int, _ more: String = "") -> String {
    "#EXT-X-STREAM-INF:BANDWIDTH=\(bandwidth),RESOLUTION=426x\(height)\(more)\n\(uri)\n"
  }

  private func audio(_ uri: String, group: String, _ more: String = "") -> String {
    "#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"\(group)\",NAME=\"\(uri)\",URI=\"\(uri)\"\(more)\n"
  }

  /// Audio playlists that state their rates.
  private func folder(_ master: String) throws -> ScratchFolder {
    var files = ["m.m3u8": "#EXTM3U\n" + master, "lo.m3u8": media("lo"), "hi.m3u8": media("hi")]
    for name in ["aac", "dolby", "talk"] { files[name + ".m3u8"] = media(name, head: "#EXT-X-BITRATE:64\n") }
    return try ScratchFolder(files)
  }

  @Test("audio groups are no rungs, stereo is preferred, and its rate is taken off the variants' bandwidth")
  func groups() throws {
    let ladder = try folder(
      audio("dolby.m3u8", group: "d", ",CHANNELS=\"6\"") + audio("talk.m3u8", group: "a")
        + audio("aac.m3u8", group: "a", ",DEFAULT=YES")
        + variant("lo.m3u8", 584_000, 240, ",AUDIO=\"d\"") + variant("hi.m3u8", 984_000, 480, ",AUDIO=\"d\"")
        + variant("lo.m3u8", 264_000, 240, ",AUDIO=\"a\"")
        + variant("hi.m3u8", 900_000, 480, ",AVERAGE-BANDWIDTH=664000,AUDIO=\"a\"")
        + "#EXT-X-I-FRAME-STREAM-INF:BANDWIDTH=9,URI=\"frames.m3u8\"\n"
    ).ladder("m.m3u8")
    #expect(ladder.representations.map(\.id) == ["lo.m3u8", "hi.m3u8", "aac.m3u8"])
    #expect(ladder.representations.map { $0.segments[0].bytes } == [50_000, 150_000, 16_000])
    #expect(ladder.notes.contains("left out frames.m3u8: trick play"))
    #expect(ladder.notes.contains("left out talk.m3u8: not the default audio of its group"))
  }

  @Test("groups that each serve a part of the ladder make one ladder; backups and other video ranges do not join it")
  func complementaryGroups() throws {
    let ladder = try folder(
      audio("talk.m3u8", group: "low") + audio("aac.m3u8", group: "high")
        + variant("lo.m3u8", 200_000, 240, ",AUDIO=\"low\"")
        + variant("hi.m3u8", 600_000, 480, ",AUDIO=\"high\"")
        + variant("https://b.example/hi.m3u8", 600_000, 480, ",AUDIO=\"high\"")
        + variant("hdr.m3u8", 700_000, 480, ",VIDEO-RANGE=PQ,AUDIO=\"high\"")
    ).ladder("m.m3u8")
    #expect(ladder.representations.map(\.id) == ["lo.m3u8", "hi.m3u8", "aac.m3u8"])
  }

  @Test("a default rendition without a URI is in the video's segments")
  func muxedDefault() throws {
    let ladder = try folder(
      audio("talk.m3u8", group: "a") + "#EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID=\"a\",NAME=\"main\",DEFAULT=YES\n"
        + variant("lo.m3u8", 200_000, 240, ",AUDIO=\"a\"")
    ).ladder("m.m3u8")
    #expect(ladder.audio.isEmpty && ladder.video[0].segments[0].bytes == 50_000)
  }

  @Test("transport streams have the sizes of their files and the durations of the playlist")
  func transportStreams() throws {
    let folder = try folder(variant("lo.m3u8", 200_000, 240))
    for number in 1...3 { try folder.write("lo-\(number).ts", [UInt8](repeating: 0x47, count: 188 * number)) }
    for name in ["m.m3u8", "lo.m3u8"] {
      let ladder = try folder.ladder(name)
      #expect(ladder.video[0].segments.map(\.bytes) == [188, 376, 564] && ladder.isMeasured)
      #expect(ladder.video[0].duration.seconds == 6)
      #expect(try !MediaCheck(manifest: folder.path + name).hasErrors)
    }
  }

  @Test("playlists that are not on disk are cut like one that is, else as assumed")
  func missingPlaylists() throws {
    let remote = variant("https://cdn.example/hi.m3u8", 800_000, 480)
    #expect(
      try folder(variant("lo.m3u8", 200_000, 240) + remote).ladder("m.m3u8").video[1].segments.map(\.bytes) == [
        200_000, 200_000, 200_000,
      ])
    let alone = try folder(remote).ladder("m.m3u8")
    #expect(alone.video[0].segments.map(\.bytes) == Array(repeating: 600_000, count: 100))
    #expect(alone.notes == ["the media playlist is not on disk, so segments of 6 s and a length of 600 s are assumed"])
  }

  @Test("a media playlist alone needs byte ranges or bit rates")
  func mediaPlaylistAlone() throws {
    let folder = try ScratchFolder([
      "r.m3u8": "\u{FEFF}" + media("v", each: "#EXT-X-BYTERANGE:700@0\n"), "n.m3u8": media("v"),
    ])
    #expect(try folder.ladder("r.m3u8").video[0].segments.map(\.bytes) == [700, 700, 700])
    #expect(failure { try folder.ladder("n.m3u8") }.contains("the master playlist has the BANDWIDTH"))
  }

  @Test("variables are defined, imported, or taken from the query")
  func variables() throws {
    let head =
      "#EXT-X-DEFINE:IMPORT=\"a\"\n#EXT-X-DEFINE:QUERYPARAM=\"b\"\n#EXT-X-DEFINE:NAME=\"c\",VALUE=\"{$a}{$b}\"\n"
    let folder = try ScratchFolder([
      "m.m3u8": "#EXTM3U\n#EXT-X-DEFINE:NAME=\"a\",VALUE=\"v\"\n" + variant("{$a}.m3u8?x=1&b=2", 9, 240),
      "v.m3u8": media("{$c}", head: head + "#EXT-X-MAP:URI=\"{$a}.mp4\"\n"), "u.m3u8": media("{$nope}"),
    ])
    let segment = try Presentation(manifest: folder.path + "m.m3u8").tracks[0].representations[0].segments[2]
    #expect(segment.resource.url == "v2-3.ts" && segment.initialization?.url == "v.mp4")
    #expect(
      failure { try folder.ladder("u.m3u8") }.contains(
        "u.m3u8:4:1: no EXT-X-DEFINE before this line defines the variable nope"))
    #expect(failure { try folder.ladder("v.m3u8") }.contains("imports the variable a"))
  }

  @Test("variables that double each other are bounded")
  func variableExpansion() throws {
    let chain = (1...60).map {
      "#EXT-X-DEFINE:NAME=\"v\($0)\",VALUE=\"" + String(repeating: "{$v\($0 - 1)}", count: 500) + "\"\n"
    }
    let start = "#EXTM3U\n#EXT-X-DEFINE:NAME=\"v0\",VALUE=\"\(String(repeating: "x", count: 300))\"\n"
    #expect(failure { try Presentation(text: Array((start + chain.joined()).utf8), source: "p") }.contains("64 MiB"))
  }

  /// Audio groups a32, a64 and a128 of these rates, and variants as pairs of a video rate and a group.
  private func ladder(_ variants: [(video: Int, audio: Int)]) throws -> MediaLadder {
    var files: [String: String] = [:]
    var master = "#EXTM3U\n"
    for kbps in [32, 64, 128] {
      files["a\(kbps).m3u8"] = media("a\(kbps)", head: "#EXT-X-BITRATE:\(kbps)\n")
      master += audio("a\(kbps).m3u8", group: "a\(kbps)", ",DEFAULT=YES")
    }
    for (video, audio) in variants {
      files["v\(video).m3u8"] = media("v\(video)")
      master += variant("v\(video).m3u8", (video + audio) * 1_000, video, ",AUDIO=\"a\(audio)\"")
    }
    files["m.m3u8"] = master
    return try ScratchFolder(files).ladder("m.m3u8")
  }

  @Test("each variant plays its own audio group, whose rate is taken off its bandwidth")
  func pairedGroups() throws {
    let ladder = try ladder([(700, 64), (200, 32), (2_000, 128)])
    #expect(ladder.variantAudioRates == [32_000, 64_000, 128_000])
    #expect(ladder.video.map(\.measuredBandwidth) == [200_000, 700_000, 2_000_000])
    #expect(!ladder.notes.contains { $0.contains("left out") }, "\(ladder.notes)")
  }

  @Test("a video that is listed with several groups plays the best, in any order", arguments: [false, true])
  func crossedGroups(isReversed: Bool) throws {
    let all = [32, 64, 128].flatMap { [(200, $0), (700, $0)] }
    let crossed = try ladder(isReversed ? all.reversed() : all)
    #expect(crossed.audio.map(\.id) == ["a128.m3u8"] && crossed.variantAudioRates.isEmpty)
    let some = [(200, 32), (700, 32), (700, 64), (2_000, 64), (2_000, 128)]
    #expect(try ladder(isReversed ? some.reversed() : some).variantAudioRates == [32_000, 64_000, 128_000])
  }

  @Test(
    "media check counts a variant's audio in both declared bandwidths",
    arguments: [(1.0, 3.0, ""), (0.5, 3, "AVERAGE-BANDWIDTH"), (1, 0.8, "the mean exceeds")])
  func declaredBandwidth(average: Double, peak: Double, finding: String) throws {
    let folder = try ScratchFolder()
    try folder.copy("init-0.mp4", "seg-0-001.m4s")
    let head = "#EXTM3U\n#EXT-X-VERSION:7\n#EXT-X-TARGETDURATION:4\n"
    try folder.write(
      "v.m3u8", Array((head + "#EXT-X-MAP:URI=\"init-0.mp4\"\n#EXTINF:4,\nseg-0-001.m4s\n#EXT-X-ENDLIST\n").utf8))
    let video = try folder.ladder("v.m3u8").video[0].bytes
    try folder.write("a.aac", [0xFF, 0xF1] + [UInt8](repeating: 0, count: video - 2))
    try folder.write("a.m3u8", Array((head + "#EXTINF:4,\na.aac\n#EXT-X-ENDLIST\n").utf8))
    let sum = Double(video) * 4
    let master =
      "#EXTM3U\n" + audio("a.m3u8", group: "a")
      + "#EXT-X-STREAM-INF:BANDWIDTH=\(Int(sum * peak)),AVERAGE-BANDWIDTH=\(Int(sum * average)),AUDIO=\"a\"\nv.m3u8\n"
    try folder.write("m.m3u8", Array(master.utf8))
    let found = try MediaCheck(manifest: folder.path + "m.m3u8").findings.filter { $0.check == .bandwidth }.map(
      \.message)
    #expect(finding.isEmpty ? found.isEmpty : found.count == 1 && found[0].contains(finding), "\(found)")
  }
}
