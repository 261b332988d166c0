import Foundation
import Testing

@Suite("What the players of a run consume")
struct ConsumedMediaTests {
  private static let run =
    "simrun \(Tool.path("scenarios/smoke.json")) -v --no-html -o out --set viewers.premiere=null "
    + "--set viewers.memberships=600 --set warmup=1min --until 6min"
  private static let clip = "--set catalog.manifest=clip/manifest.mpd --set catalog.scenes=true"
  private static let ownRates = "--set 'catalog.rungs=[]'"

  @Test("without scaling, a download is a video file of the clip and its audio", arguments: ["exact", "fast"])
  func realDownloads(mode: String) throws {
    let scratch = try Scratch()
    let options = "--set fidelity=\(mode) --set catalog.complexity_cv=0 --set player.cmcd_sample=1"
    let result = try scratch.shell("\(Self.run) \(Self.clip) \(Self.ownRates) \(options)")
    #expect(result.output.unwrapped.contains("Media real sizes from clip/manifest.mpd; no frame replay"))
    func size(_ rendition: Int, _ segment: Int) throws -> Int {
      try Data(contentsOf: URL(filePath: Tool.path("scenarios/clip/seg-\(rendition)-00\(segment).m4s"))).count
    }
    let files = try (0...4).flatMap { rung in try (1...8).map { "\(rung),\(try size(rung, $0) + size(5, $0))" } }
    let rows = try scratch.shell("cut -d, -f11,13 out/cmcd.csv").output.split(separator: "\n").map(String.init)
    let downloads = Set(rows.dropFirst())
    #expect(rows.first == "representation,bytes")
    #expect(downloads.count >= 8)
    #expect(downloads.subtracting(files) == [])
  }

  @Test(
    "the summary names the source of the sizes, and the frame replays",
    arguments: [
      ("--set catalog.manifest=none", "generated sizes for catalog.rungs;"),
      ("--set catalog.manifest=media/five-rungs.json", "sizes listed in media/five-rungs.json;"),
      ("--set catalog.manifest=media/five-rungs.json --set catalog.scenes=true", "generated sizes for media/five"),
      ("\(clip) --set player.frame_sample=1", "scaled real sizes from clip/manifest.mpd; frame replay of .* % dropped"),
    ])
  func summary(options: String, expected: String) throws {
    let output = try Scratch().shell("\(Self.run) \(options)").output.unwrapped
    #expect(output.contains(try Regex("Media \(expected)")), "\(output)")
    #expect(!output.contains("declared peak"))
  }

  @Test(
    "hls.js chooses by the declared average, and its bit rate is marked as a peak",
    arguments: ["exact", "fast", "caches"])
  func declaredRates(mode: String) throws {
    let scratch = try Scratch()
    _ = try scratch.shell(
      "cp -R \(Tool.path("scenarios/clip")) . && sed -E 's/,AVERAGE-BANDWIDTH=[0-9]+//' clip/master.m3u8 > clip/peaks.m3u8"
    )
    // The line carries the average of the top rung, and only the peak of the rung below. A short buffer makes
    // the players download at the rate of their rung.
    let viewers =
      #"--set player.abr=hls.js@1.6 --set player.buffer=30s --set 'viewers.access=[{"share": 1, "rate": "1400kbit/s"}]'"#
    let traffic = try ["master", "peaks"].map { name in
      let media = "--set catalog.complexity_cv=0 --set catalog.manifest=\(scratch.path)/clip/\(name).m3u8"
      let result = try scratch.shell("\(Self.run) \(Self.ownRates) \(viewers) \(media) --set fidelity=\(mode)")
      #expect(result.output.unwrapped.contains("bit/s (declared peak)") == (mode != "caches"), "\(result.errors)")
      let cell = try scratch.shell("grep -m1 ,all,edge_gbps, out/summary.csv | cut -d, -f9").output.unwrapped
      return try #require(Double(cell))
    }
    #expect((1.4...1.8).contains(traffic[0] / traffic[1]), "\(traffic)")
  }
}
