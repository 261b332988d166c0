// Agreement with Pensieve's environment and its robustMPC, number for number.

@testable import AdaptivePlayers
@testable import PlayerModel
import ReferenceData
import Testing
import TextFormats

@Suite("Pensieve's sessions")
struct PensieveReferenceTests {
  private static let thirdParty = ConditionTrait.enabled(if: Reference.has("abr"), "\(Reference.absence)")

  private func play(_ trace: String, _ algorithm: String) throws -> (result: PensieveResult, log: [PensieveChunk]) {
    let path = "abr/pensieve/traces/\(trace).txt"
    let table = "abr/pensieve/envivio_chunk_bytes.csv"
    return try simulate(
      PlayTitle(chunkBytes: try Reference.bytes(table), source: table, segmentMs: 4000),
      RecordedNetwork(bytes: try Reference.bytes(path), source: path), algorithm)
  }

  private func playOwn(_ trace: String, _ algorithm: String) throws -> (result: PensieveResult, log: [PensieveChunk]) {
    try simulate(
      PlayTitle(sabreMovie: try Reference.bytes("real/players/title.json"), source: "title.json"),
      RecordedNetwork(bytes: try Reference.bytes("real/traces/\(trace).json"), source: trace), algorithm)
  }

  private func simulate(
    _ title: PlayTitle, _ network: RecordedNetwork, _ algorithm: String
  ) throws -> (result: PensieveResult, log: [PensieveChunk]) {
    let names: [String: AbrName] = [
      "bb": .bufferBased, "robustmpc": .robustMpc, "robustmpc_strict": .robustMpcStrict,
    ]
    var options = RuleOptions()
    if algorithm.hasPrefix("fixed") { options.fixedQuality = Int(algorithm.dropFirst(5)) ?? 0 }
    return PensieveProfile.play(
      title: title, samples: network.samples, rule: names[algorithm] ?? .fixed, ruleOptions: options)
  }

  @Test("sessions over real links agree in every quality and every figure")
  func ownSessions() throws { try compare(Reference.table("player/pensieve.csv"), count: 16, playOwn) }

  @Test("all sessions of the reference agree in every quality and every figure", thirdParty)
  func sessions() throws { try compare(Reference.table("abr/pensieve/expected/sessions.csv"), count: 72, play) }

  private func compare(
    _ rows: [[String: String]], count: Int,
    _ play: (_ trace: String, _ algorithm: String) throws -> (result: PensieveResult, log: [PensieveChunk])
  ) throws {
    #expect(rows.count == count)
    for row in rows {
      let name = "\(row["trace"] ?? "") \(row["algorithm"] ?? "")"
      let result = try play(row["trace"] ?? "", row["algorithm"] ?? "").result
      for (column, text) in zip(PensieveResult.columns, result.fields) {
        let expected = try #require(row[column], "\(column)")
        let agrees = column == "qualities" ? text == expected : Double(text) == Double(expected)
        #expect(agrees, "\(name): \(column) is \(text), expected \(expected)")
      }
    }
  }

  @Test(
    "every chunk agrees with the reference's log", thirdParty,
    arguments: [
      "norway_bus_12__bb", "norway_bus_12__robustmpc", "norway_bus_1__bb", "norway_bus_1__fixed0",
      "norway_bus_1__robustmpc", "norway_car_2__bb", "norway_car_2__robustmpc",
    ])
  func chunks(name: String) throws {
    let parts = name.split(separator: "__").map(String.init)
    let expected = try Reference.table("abr/pensieve/expected/chunks/\(name).csv")
    let log = try play(parts[0], parts[1]).log
    #expect(log.count == expected.count)
    for (chunk, row) in zip(log, expected) {
      for (column, text) in zip(PensieveChunk.columns, chunk.fields) {
        #expect(Double(text) == Double(row[column] ?? "?"), "\(column) of chunk \(chunk.chunk): \(text)")
      }
    }
  }
}
