import Foundation
@testable import MediaFormats
import TestTiers
import Testing

@Suite(
  "What ffmpeg packages", .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/ffmpeg"), "needs ffmpeg"))
struct FFmpegTests {
  private static let sets = [
    "-adaptation_sets", "id=0,streams=0,1 id=1,streams=2 id=2,streams=3", "-seg_duration", "2", "m.mpd",
  ]
  private static let variants = [
    "-var_stream_map", "v:0,agroup:g v:1,agroup:g a:0,agroup:g,default:yes a:1,agroup:g", "-hls_time", "2",
    "-hls_playlist_type", "vod", "-master_pl_name", "m.m3u8", "p%v.m3u8",
  ]
  private static let layouts = [
    ["-use_timeline", "0"] + sets, ["-use_timeline", "1"] + sets, ["-use_template", "0"] + sets,
    ["-single_file", "1"] + sets,
    variants, ["-hls_segment_type", "fmp4"] + variants, ["-hls_flags", "single_file"] + variants,
    ["-hls_segment_type", "fmp4", "-hls_flags", "single_file"] + variants,
  ]

  @Test("two video and two audio tracks give one ladder, with and without the media", .long, arguments: layouts)
  func slowTierLayouts(_ layout: [String]) throws {
    let folder = try ScratchFolder()
    let ffmpeg = Process()
    ffmpeg.executableURL = URL(filePath: "/usr/bin/ffmpeg")
    ffmpeg.currentDirectoryURL = URL(filePath: folder.path)
    ffmpeg.arguments =
      """
      -nostdin -v error -f lavfi -i testsrc2=s=160x90:r=25:d=7 -f lavfi -i sine=d=7 -map 0 -map 0 -map 1 -map 1 -c:v libx264 \
      -preset ultrafast -g 50 -b:v:0 100k -b:v:1 300k -c:a aac -b:a:0 32k -b:a:1 64k
      """.split(separator: " ").map(String.init) + layout
    try ffmpeg.run()
    ffmpeg.waitUntilExit()
    try #require(ffmpeg.terminationStatus == 0)
    let name = layout.last == "m.mpd" ? "m.mpd" : "m.m3u8"
    let measured = try folder.ladder(name)
    #expect(measured.isMeasured && measured.audio.count == 1, "\(measured.sizeNote) \(measured.notes)")
    #expect(measured.video.map { $0.segments.map(\.duration.seconds) } == [[2, 2, 2, 1], [2, 2, 2, 1]])
    let listed = try Presentation(manifest: folder.path + name).tracks.flatMap(\.representations)
    for rung in measured.representations {
      let sizes = try #require(listed.first { $0.id == rung.id }).segments.map { segment in
        try segment.resource.range?.count ?? Data(contentsOf: URL(filePath: folder.path + segment.resource.url)).count
      }
      #expect(rung.segments.map(\.bytes) == sizes)
    }

    for file in try FileManager.default.contentsOfDirectory(atPath: folder.path)
    where !file.hasSuffix(".mpd") && !file.hasSuffix(".m3u8") {
      try FileManager.default.removeItem(atPath: folder.path + file)
    }
    let alone = try folder.ladder(name)
    #expect(alone.video.map { $0.segments.map(\.duration.seconds) } == [[2, 2, 2, 1], [2, 2, 2, 1]])
    if layout.contains(where: { $0.contains("single_file") }) {
      #expect(alone.video.map(\.bytes) == measured.video.map(\.bytes))
    } else {
      #expect(alone.video.allSatisfy { abs($0.measuredBandwidth - $0.bandwidth) < 10 })
    }
  }
}
