import Scenarios
import SimEngine
import Testing
import TextFormats

@testable import Findings
@testable import PlatformCore
@testable import PlatformRunners
@testable import ResultRows

/// Which players the viewers have.
@Suite("Players among the viewers")
struct PlayerMixTests {
  private static let fast = [#"viewers.access=[{ "share": 1, "rate": "50Mbit/s" }]"#, "catalog.complexity_cv=0"]

  @Test("every viewer has a player of their device, in proportion to its share")
  func byDevice() throws {
    let run = try TestPlatform.run(
      Self.fast + [
        #"viewers.devices=[{ "name": "phone", "share": 1 }, { "name": "tv", "share": 2 }]"#,
        #"player.mix=[{ "player": "fixed:q=0", "share": 1, "devices": ["phone"] }, "#
          + #"{ "player": "fixed:q=1", "share": 3, "devices": ["tv"] }, { "player": "fixed:q=2", "share": 1 }]"#,
      ])
    let viewed = run.sessions.filter { $0.played > .zero }
    let rates = Set(viewed.compactMap { $0.meanBitrateKbps.map { Int($0.rounded()) } }).sorted()
    #expect(rates.count == 3, "\(rates)")
    func share(of rate: Int, on device: String) -> Double {
      let here = viewed.filter { $0.device == device }
      return Double(here.count { Int(($0.meanBitrateKbps ?? 0).rounded()) == rate }) / Double(here.count)
    }
    #expect(abs(share(of: rates[0], on: "phone") - 0.5) < 0.1)
    #expect(share(of: rates[1], on: "phone") == 0)
    #expect(abs(share(of: rates[1], on: "tv") - 0.75) < 0.1)
  }

  @Test(
    "products play with their makers' buffers, and nothing is lost when segments are fetched again",
    arguments: ["dash.js@5.1", "hls.js@1.6", "shaka@5.2", "media3"])
  func products(name: String) throws {
    // Broken invariants fail the run.
    let run = try TestPlatform.run(["player.abr=\(name)", "output.session_sample=1"])
    #expect(run.value("hours_played") > 0)
    #expect(run.sessions.contains { ($0.meanBitrateKbps ?? 0) > 0 })
  }

  @Test("a mix leaves arrivals, titles and wishes as they are")
  func commonRandomNumbers() throws {
    func viewers(_ overrides: [String]) throws -> [String] {
      try TestPlatform.run(overrides).sessions.map {
        "\($0.site) \($0.process) \($0.number) \($0.arrivedAt) \($0.title) \($0.accessClass) \($0.offset)"
      }.sorted()
    }
    let mix = #"player.mix=[{ "player": "dash.js", "share": 1 }, { "player": "bola", "share": 1 }]"#
    #expect(try viewers([mix]) == viewers([]))
  }

  @Test(
    "a mix that leaves a viewer without a player is refused with its place",
    arguments: [
      ([#"player.mix=[{ "player": "dash.jx", "share": 1 }]"#], "did you mean"),
      ([#"player.mix=[{ "player": "bola", "share": 0 }]"#], "no player has a share"),
      ([#"player.mix=[{ "player": "bola", "share": 1, "devices": ["tv"] }]"#], "no class of 'viewers.devices'"),
      (
        [
          #"viewers.devices=[{ "name": "phone", "share": 1 }, { "name": "tv", "share": 2 }]"#,
          #"player.mix=[{ "player": "bola", "share": 1, "devices": ["tv"] }]"#,
        ], "the devices 'phone' have no player"
      ),
    ])
  func refusals(overrides: [String], message: String) {
    let error = #expect(throws: InputError.self) { try TestPlatform.scenario(overrides) }
    #expect(error?.description.contains(message) == true, "\(error?.description ?? "")")
  }
}
