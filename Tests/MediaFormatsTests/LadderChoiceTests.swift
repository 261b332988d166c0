// What a player chooses from in manifests with several periods, sets and codecs. The segments are those of scenarios/media.

import Foundation
import MediaFormats
import Testing
import TextFormats

@Suite("What a player chooses from")
struct LadderChoiceTests {
  /// A representation of the ladder's file `file`, 4 s a segment.
  private func rung(
    _ id: String, file: Int, bandwidth: Int, codecs: String = "avc1.640015"
  ) -> String {
    """
    <Representation id="\(id)" bandwidth="\(bandwidth)" codecs="\(codecs)"><SegmentTemplate duration="4" \
    initialization="init-\(file).mp4" media="seg-\(file)-$Number%03d$.m4s"/></Representation>
    """
  }

  private func set(_ attributes: String = "", _ content: String...) -> String {
    "<AdaptationSet contentType=\"video\" \(attributes)>\(content.joined())</AdaptationSet>"
  }

  private func ladder(_ text: String, named name: String = "manifest.mpd") throws -> MediaLadder {
    let folder = FileManager.default.temporaryDirectory.appending(path: "simrun-\(UUID().uuidString)")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let file = folder.appending(path: name)
    try Data(text.utf8).write(to: file)
    return try MediaLadder(manifest: file.path(percentEncoded: false))
  }

  /// A manifest of periods of 8 s each.
  private func dash(_ periods: String...) throws -> MediaLadder {
    try ladder(
      """
      <MPD mediaPresentationDuration="PT\(8 * periods.count)S"><BaseURL>\(repositoryFile("scenarios/media/"))</BaseURL>
      \(periods.map { "<Period duration=\"PT8S\">\n\($0)</Period>" }.joined(separator: "\n"))</MPD>
      """)
  }

  @Test("periods follow one another rung by rung, whatever their representations are called")
  func periods() throws {
    let ladder = try dash(
      set("", rung("0", file: 0, bandwidth: 100), rung("1", file: 1, bandwidth: 200)),
      // The identifiers of the first period in the other order, and other bandwidths.
      set("", rung("0", file: 1, bandwidth: 400), rung("1", file: 0, bandwidth: 150)))
    #expect(ladder.video.map(\.segments.count) == [4, 4])
    #expect(ladder.video.map(\.duration.seconds) == [16, 16])
    #expect(ladder.video[0].segments.map(\.bytes) == [37710, 40334, 37710, 40334])
    #expect(ladder.video[1].segments.map(\.start.seconds) == [0, 4, 8, 12])
    #expect(ladder.video.map(\.bandwidth) == [125, 300])
  }

  @Test("in a period with fewer rungs every rung has the segments of the best one that is not above it")
  func advertisement() throws {
    let ladder = try dash(
      set("", rung("0", file: 0, bandwidth: 100), rung("1", file: 1, bandwidth: 200)),
      set("", rung("0", file: 0, bandwidth: 100)))
    #expect(ladder.video.map(\.bandwidth) == [100, 200])
    #expect(ladder.video.map { $0.segments.suffix(2).map(\.bytes) } == [[37710, 40334], [37710, 40334]])
  }

  @Test("pictures for trick play are no rung, and a set that needs something unknown is not all there is")
  func trickPlay() throws {
    let trick = "<EssentialProperty schemeIdUri=\"http://dashif.org/guidelines/trickmode\" value=\"0\"/>"
    let colour = "<EssentialProperty schemeIdUri=\"urn:mpeg:mpegB:cicp:ColourPrimaries\" value=\"9\"/>"
    let pictures = set("id=\"9\"", trick, rung("t", file: 0, bandwidth: 10))
    let ladder = try dash(pictures + set("id=\"1\"", colour, rung("v", file: 1, bandwidth: 200)))
    #expect(ladder.video.map(\.id) == ["v"])
    #expect(throws: InputError.self) { try dash(pictures) }
  }

  @Test("a player stays in the first set of the highest priority, or in sets declared switchable that share its codec")
  func sets() throws {
    let first = rung("a", file: 0, bandwidth: 100)
    let second = rung("b", file: 1, bandwidth: 200)
    let switching = "<SupplementalProperty schemeIdUri=\"urn:mpeg:dash:adaptation-set-switching:2016\" value=\"2, 3\"/>"
    let hevc = rung("c", file: 2, bandwidth: 300, codecs: "hvc1.1.6.L90")
    #expect(try dash(set("id=\"1\"", first) + set("id=\"2\"", second)).video.map(\.id) == ["a"])
    #expect(
      try dash(set("id=\"1\"", first) + set("id=\"2\" selectionPriority=\"3\"", second)).video.map(\.id) == ["b"])
    #expect(
      try dash(set("id=\"1\"", switching, first) + set("id=\"2\"", second) + set("id=\"3\"", hevc)).video.map(\.id)
        == ["a", "b"])
  }

  @Test("a variant of sound alone is no rung below the pictures, nor the sound beside them")
  func soundVariant() throws {
    let media = repositoryFile("scenarios/media/")
    let ladder = try ladder(
      """
      #EXTM3U
      #EXT-X-MEDIA:TYPE=AUDIO,GROUP-ID="g",NAME="n",URI="\(media)media_5.m3u8"
      #EXT-X-STREAM-INF:BANDWIDTH=66337,CODECS="mp4a.40.2",AUDIO="g"
      \(media)media_5.m3u8
      #EXT-X-STREAM-INF:BANDWIDTH=140897,RESOLUTION=426x240,CODECS="mp4a.40.2,avc1.640015",AUDIO="g"
      \(media)media_0.m3u8
      #EXT-X-STREAM-INF:BANDWIDTH=212836,RESOLUTION=640x360,CODECS="avc1.640016,mp4a.40.2",AUDIO="g"
      \(media)media_1.m3u8
      #EXT-X-STREAM-INF:BANDWIDTH=212000,RESOLUTION=640x360,CODECS="hvc1.1.6.L90,mp4a.40.2",AUDIO="g"
      \(media)media_1.m3u8

      """, named: "master.m3u8")
    #expect(ladder.video.map(\.bandwidth) == [140_897, 212_836])
    #expect(ladder.audio.map(\.segments.count) == [5])
  }
}
