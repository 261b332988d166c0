import MediaFormats
import ReferenceData
import Synchronization
import Testing
import TextFormats

@testable import AdaptivePlayers
@testable import PlayerModel

@Suite("The inputs of simrun play")
struct PlayInputTests {
  private func firstRateWarnings(_ table: String) throws -> [String] {
    let trace = try ThroughputTrace(bytes: Array(table.utf8), source: "line.csv")
    let messages = Mutex<[String]>([])
    InputWarnings.handling(
      with: { warning in messages.withLock { $0.append(warning.message) } }, trace.warnOfUnusedFirstRate)
    return messages.withLock { $0 }
  }

  @Test(
    "a schedule that loses its first rate gets a warning",
    arguments: ["time_s,kbps\n0,20000\n60,450\n4000,450\n", "0 20\n2 1\n4 3\n"])
  func lostRate(table: String) throws {
    #expect(try firstRateWarnings(table).first?.contains("20 Mbit/s is not used") == true)
  }

  @Test("a repeated first rate, durations and dense recordings get none")
  func noLostRate() throws {
    let recording = (0..<100).map { "\($0) \($0 % 7 + 1)\n" }.joined()
    for table in ["0 20\n60 20\n400 1\n", "duration_s,kbps\n60,20000\n60,450\n", recording] {
      #expect(try firstRateWarnings(table).isEmpty)
    }
  }

  @Test("a network can be a constant rate", arguments: ["2.5Mbit/s", "2500kbps", "2.5 Mbps"])
  func constantRate(text: String) throws {
    #expect(try RecordedNetwork(constantRate: text)?.trace.periods.map(\.bandwidthKbps) == [2500])
  }

  @Test("a file name is not a rate", arguments: ["4g.csv", "5Mbps.json", "3g/bus", "-"])
  func fileName(text: String) throws { #expect(try RecordedNetwork(constantRate: text) == nil) }

  @Test("an unusable rate is refused", arguments: ["0Mbit/s", "-1Mbps", "5000", "5s"])
  func badRate(text: String) { #expect(throws: QuantityError.self) { try RecordedNetwork(constantRate: text) } }

  @Test(
    "a media file is not read as a table",
    arguments: ["Tests/Reference/media/files/vp9.mp4", "scenarios/media/seg-4-002.m4s"])
  func mediaFile(name: String) {
    let error = #expect(throws: InputError.self) { try PlayTitle(path: "\(Reference.repository)/\(name)") }
    #expect(String(describing: error).contains("simrun pipeline"))
  }

  @Test("a rendition that ends early does not shorten the title", arguments: [0, 1])
  func shortRendition(short: Int) throws {
    let rungs = (0...1).map { rung in
      """
      <Representation id="v\(rung)" bandwidth="\(rung + 1)00000"><SegmentTemplate timescale="1" media="$Number$.m4s">
      <SegmentTimeline><S d="2" r="\(rung == short ? 2 : 5)"/></SegmentTimeline></SegmentTemplate></Representation>
      """
    }
    let manifest = "<MPD><Period><AdaptationSet contentType=\"video\">\(rungs.joined())</AdaptationSet></Period></MPD>"
    let title = try PlayTitle(text: Array(manifest.utf8), path: "m.mpd")
    #expect(title.lengthSeconds == 12)
    #expect(title.shortRenditions == ["v\(short)"])
  }
}
