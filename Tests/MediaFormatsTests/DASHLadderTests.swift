import Foundation
@testable import MediaFormats
import ReferenceData
import Testing

@Suite("Ladders from DASH manifests without their media")
struct DASHLadderTests {
  private static let template = #"<SegmentTemplate duration="2" media="$RepresentationID$-$Number$.m4s"/>"#

  private func rung(_ id: String, _ bandwidth: Int, height: Int = 240, _ content: String = "") -> String {
    #"<Representation id="\#(id)" bandwidth="\#(bandwidth)" width="426" height="\#(height)">\#(content)</Representation>"#
  }

  private func set(_ content: String..., type: String = "video", information: String = template) -> String {
    #"<AdaptationSet mimeType="\#(type)/mp4">\#(information)\#(content.joined())</AdaptationSet>"#
  }

  private func folder(_ periods: String, _ attributes: String = #"mediaPresentationDuration="PT12S""#) throws
    -> ScratchFolder
  {
    try ScratchFolder(["m.mpd": "<MPD \(attributes)>\(periods)</MPD>"])
  }

  private func ladder(_ sets: String...) throws -> MediaLadder {
    try folder("<Period>\(sets.joined())</Period>").ladder("m.mpd")
  }

  @Test("the last segment of a list with @duration is only as large as the rest of the Period")
  func shortLastSegment() throws {
    let list = #"<SegmentList duration="8"><SegmentURL media="1.m4s"/><SegmentURL media="2.m4s"/></SegmentList>"#
    #expect(try ladder(set(rung("v", 80_000), information: list)).video[0].segments.map(\.bytes) == [80_000, 40_000])
  }

  @Test("a size is that of the file, else of the byte range, else bandwidth times duration")
  func sources() throws {
    let list = """
      <SegmentList duration="4"><Initialization sourceURL="init-0.mp4?v=7"/><SegmentURL media="seg-0-001.m4s?v=7#a"/>
      <SegmentURL media="https://cdn.example/v.mp4" mediaRange="100-599"/><SegmentURL media="absent.m4s"/></SegmentList>
      """
    let folder = try folder("<Period>\(set(rung("v", 80_000), information: list))</Period>")
    try folder.copy("init-0.mp4", "seg-0-001.m4s")
    let ladder = try folder.ladder("m.mpd")
    #expect(
      LadderRows.rows(ladder).map { $0.suffix(2) } == [
        ["37710", "file"], ["500", "byte-range"], ["40000", "bandwidth"],
      ])
    #expect(
      ladder.sizeNote.contains("1 from the files, 1 from byte ranges, 1 estimated")
        && ladder.sizeNote.contains("absent.m4s"))
  }

  @Test("a file that should be MP4 and is not is an error, not a size")
  func damagedFile() throws {
    let folder = try folder("<Period>\(set(rung("v", 80_000)))</Period>")
    try folder.write("v-2.m4s", Array("<html>Not found</html>".utf8))
    #expect(failure { try folder.ladder("m.mpd") }.contains("v-2.m4s"))
  }

  @Test("an on-demand manifest is cut into assumed segments, and its representations are listed")
  func indexNotOnDisk() throws {
    let base = #"<BaseURL>https://cdn.example/v.mp4</BaseURL><SegmentBase indexRange="1000-1103"/>"#
    let folder = try folder(
      "<Period>\(set(rung("v", 80_000, base), information: ""))</Period>", #"mediaPresentationDuration="PT10S""#)
    let ladder = try folder.ladder("m.mpd")
    #expect(ladder.video[0].segments.map(\.bytes) == [40_000, 40_000, 20_000])
    #expect(ladder.notes == ["the segment index is not on disk, so segments of 4 s are assumed"])
    #expect(try SegmentRows.rows(manifest: folder.path + "m.mpd").map { $0.prefix(2) } == [["v", "80000"]])
  }

  @Test(
    "a live manifest gives the ladder of its time-shift window",
    arguments: [
      template,
      #"<SegmentTemplate media="$Time$"><SegmentTimeline><S t="900" d="2" r="-1"/></SegmentTimeline></SegmentTemplate>"#,
    ])
  func live(_ information: String) throws {
    let folder = try folder(
      "<Period>\(set(rung("v", 80_000), information: information))</Period>",
      #"type="dynamic" timeShiftBufferDepth="PT20S""#)
    #expect(try folder.ladder("m.mpd").video[0].segments.map(\.bytes) == Array(repeating: 20_000, count: 10))
    #expect(try !SegmentRows.rows(manifest: folder.path + "m.mpd").isEmpty)
  }

  @Test("trick play, other roles, thumbnails and subtitles are left out, each with its reason")
  func leftOut() throws {
    let ladder = try ladder(
      set(#"<SupplementalProperty schemeIdUri="http://dashif.org/guidelines/trickmode"/>"#, rung("fast", 9)),
      set(#"<Role value="sign"/>"#, rung("signer", 10)), set(rung("plain", 11)),
      set(#"<Role value="main"/>"#, rung("v", 12), rung("odd", 13, #"<EssentialProperty schemeIdUri="urn:x"/>"#)),
      set(#"<Role value="main"/><Accessibility value="1"/>"#, rung("described", 14), type: "audio"),
      set(rung("a", 15), type: "audio"), set(rung("tiles", 16), type: "image"), set(rung("de", 17), type: "text"))
    #expect(ladder.representations.map(\.id) == ["v", "a"])
    for (name, reason) in [
      ("fast", "trick play"), ("signer", "role sign"), ("plain", "another video"), ("odd", "urn:x"),
      ("described", "accessibility"), ("tiles", "thumbnails"), ("de", "subtitles"),
    ] {
      #expect(
        ladder.notes.contains { $0.hasPrefix("left out \(name):") && $0.contains(reason) }, "\(name): \(ladder.notes)")
    }
  }

  @Test("equal bandwidths are both rungs, the larger picture above; an identical one is a backup")
  func equalBandwidths() throws {
    let (sd, hd) = (rung("sd", 600, height: 480), rung("hd", 600, height: 720))
    #expect(try ladder(set(sd, hd)).video.map(\.id) == ["sd", "hd"])
    #expect(try ladder(set(hd, sd, rung("copy", 600, height: 720))).video.map(\.id) == ["sd", "hd"])
  }

  @Test(
    "endNumber names the last segment, of a template and of a timeline",
    arguments: [
      #"duration="2">"#, #"><SegmentTimeline><S d="2" r="9"/></SegmentTimeline>"#,
    ])
  func endNumber(_ rest: String) throws {
    let information = #"<SegmentTemplate media="$Number$" startNumber="3" endNumber="8" \#(rest)</SegmentTemplate>"#
    for length in ["PT12.04S", "P0Y0M0DT0H0M30.000S"] {
      let folder = try folder(
        "<Period>\(set(rung("v", 8), information: information))</Period>", "mediaPresentationDuration=\"\(length)\"")
      #expect(try SegmentRows.rows(manifest: folder.path + "m.mpd").map { $0[7] } == (3...8).map(String.init))
    }
  }

  @Test("a period shows only its part of a timeline; a segment across its end is fetched twice and shown once")
  func periodsCutTimeline() throws {
    func period(_ seconds: Int, offset: Int) -> String {
      let information = """
        <SegmentTemplate media="$Number$" presentationTimeOffset="\(offset)">
        <SegmentTimeline><S t="0" d="2" r="5"/></SegmentTimeline></SegmentTemplate>
        """
      return "<Period duration=\"PT\(seconds)S\">\(set(rung("v", 8000), information: information))</Period>"
    }
    let folder = try folder(period(0, offset: 0) + period(5, offset: 0) + period(7, offset: 5))
    #expect(try SegmentRows.rows(manifest: folder.path + "m.mpd").map { $0[7] } == ["1", "2", "3", "3", "4", "5", "6"])
    let segments = try folder.ladder("m.mpd").video[0].segments
    #expect(try folder.ladder("m.mpd").notes.contains("left out segments of v: outside their Period"))
    #expect(segments.map(\.duration.seconds) == [2, 2, 1, 1, 2, 2, 2] && segments.allSatisfy { $0.bytes == 2000 })
  }

  @Test("periods that cut one indexed file share its segments")
  func periodsCutFile() throws {
    let file = Reference.path("media") + "/dash-segmentbase/v0.mp4"
    let periods = [0, 8].map { offset in
      let base =
        #"<BaseURL>\#(file)</BaseURL><SegmentBase indexRange="770-857" presentationTimeOffset="\#(offset)"><Initialization range="0-769"/></SegmentBase>"#
      return "<Period duration=\"PT8S\">\(set(rung("v", 9, base), information: ""))</Period>"
    }
    let segments = try folder(periods.joined(), "").ladder("m.mpd").video[0].segments
    #expect(segments.map(\.bytes) == [37634, 40258, 41640, 30136])
    #expect(segments.map(\.start.seconds) == [0, 4, 8, 12])
  }

  @Test("an advertisement with other rungs and no audio plays within the ladder of the film")
  func advertisement() throws {
    let ad = set(rung("a0", 4000), rung("a1", 12_000), rung("a2", 40_000))
    let film = set(rung("lo", 8000), rung("hi", 16_000)) + set(rung("a", 800), type: "audio")
    let ladder = try folder(
      "<Period duration=\"PT2S\">\(ad)</Period><Period xlink:href=\"x\"/><Period duration=\"PT4S\">\(film)</Period>", ""
    ).ladder("m.mpd")
    #expect(ladder.video.map(\.id) == ["lo", "hi"] && ladder.video.map(\.bandwidth) == [8000, 16_000])
    #expect(ladder.video.map { $0.segments.map(\.bytes) } == [[1000, 2000, 2000], [3000, 4000, 4000]])
    #expect(ladder.audio[0].bytes(between: [0, 2, 4, 6]) == [0, 200, 200])
    #expect(ladder.notes.contains("left out Period 2: its content is in another document"))
  }

  @Test("what cannot be played is refused with the element and the reason")
  func refusals() throws {
    let needy = failure { try ladder(set(#"<EssentialProperty schemeIdUri="urn:x"/>"#, rung("v", 9))) }
    #expect(needy.contains("(AdaptationSet)") && needy.contains("urn:x"), "\(needy)")
    let empty = failure { try ladder() }
    #expect(empty.contains("(Period)") && empty.contains("no AdaptationSet"), "\(empty)")
    let huge = failure { try ladder(set(rung("v", Int.max))) }
    #expect(huge.contains("(Representation)") && huge.contains("1 TiB"), "\(huge)")
  }

  @Test("a manifest that expands to too many segments is refused against the limit")
  func limit() throws {
    let rungs = (0..<500).map { rung("v\($0)", 1000 + $0) }.joined()
    let many = try folder("<Period>\(set(rungs))</Period>", #"mediaPresentationDuration="P5D""#)
    #expect(failure { try SegmentRows.rows(manifest: many.path + "m.mpd") }.contains("more than 2000000 segments"))
    let base = #"<BaseURL>v.mp4</BaseURL><SegmentBase indexRange="1-2"/>"#
    let long = try folder(
      "<Period>\(set(rung("v", 9, base), information: ""))</Period>", #"mediaPresentationDuration="P9999D""#)
    #expect(failure { try long.ladder("m.mpd") }.contains("limit of 302400"))
  }

  @Test("thumbnails are checked as images, not as MP4")
  func thumbnailCheck() throws {
    let information = #"<SegmentTemplate duration="6" media="$Number$.jpg"/>"#
    let folder = try folder("<Period>\(set(rung("tiles", 9), type: "image", information: information))</Period>")
    try folder.write("1.jpg", [0xFF, 0xD8, 0xFF, 0xD9])
    let findings = try MediaCheck(manifest: folder.path + "m.mpd").findings
    #expect(findings.map(\.place) == ["2.jpg"] && findings.map(\.check) == [.file])
  }
}
