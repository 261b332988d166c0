@testable import MediaFormats
import Testing
import TextFormats

@Suite("Gaps, limits and advice of manifests")
struct ManifestLimitTests {
  private func refusal(_ text: String) -> String {
    #expect(throws: InputError.self) { try Presentation(text: Array(text.utf8), source: "m") }?.description ?? ""
  }

  @Test("a gap needs no file, and has no bytes")
  func gap() throws {
    let segments = "#EXTINF:4,\na.ts\n#EXT-X-GAP\n#EXTINF:4,\nb.ts\n#EXTINF:4,\na.ts\n"
    let folder = try ScratchFolder(["v.m3u8": "#EXTM3U\n#EXT-X-TARGETDURATION:4\n\(segments)#EXT-X-ENDLIST\n"])
    try folder.write(
      "a.ts", Array([[UInt8]](repeating: [0x47] + [UInt8](repeating: 0, count: 187), count: 10).joined()))
    #expect(try MediaCheck(manifest: folder.path + "v.m3u8").findings.allSatisfy { $0.severity != .error })
    #expect(try folder.ladder("v.m3u8").video.first?.segments.map(\.bytes) == [1880, 1880])
  }

  @Test("a list of segments is refused where it passes the limit, before a later mistake is met")
  func limits() {
    let count = SegmentSequence.limit
    let playlist = "#EXTM3U\n" + String(repeating: "a\n", count: count + 1) + "{$undefined}\n"
    #expect(refusal(playlist).hasPrefix("m:\(count + 2):1: more than 302400 segments"))
    #expect(
      refusal("<MPD><SegmentTimeline>" + String(repeating: "<S/>", count: count + 200) + "<").contains(
        "302400 segments"))
  }

  @Test("a refusal names what has to change")
  func advice() {
    #expect(refusal("# saved\n#EXTM3U\n").contains("the first line is not #EXTM3U"))
  }
}
