import Testing

@testable import ScenarioFiles
@testable import SelfChecks

@Suite("Media of the swarms")
struct SwarmMediaTests {
  @Test("seeds draw the folder, or a list of the titles that have the same number of rungs")
  func listsAndFolders() throws {
    let file = try ScenarioFile.smoke([])
    let drawn = Set((1...40).map { SwarmMedia.override(around: file, seed: $0)?.value.filter { $0 != " " } })
    #expect(drawn == [nil, #"["media/"]"#, #"["media/manifest.mpd","media/five-rungs.json"]"#])
  }
}
