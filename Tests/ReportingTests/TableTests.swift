import Glibc
import TestTiers
import TextFormats
import Testing

@testable import ReportData
@testable import Reporting

@Suite("Tables") struct TableTests {
  private var sample: Table {
    var table = Table(["policy", "miss_ratio", "hits"], text: ["policy"])
    table.append(["lru", .number(1.0 / 3), 12])
    table.append(["hot, \"new\"", 25.0, .empty])
    return table
  }

  @Test("a table is aligned on a terminal")
  func aligned() {
    #expect(
      sample.text(.table) == """
        policy      miss_ratio  hits
        ----------  ----------  ----
        lru            0.33333    12
        hot, "new"          25

        """)
  }

  @Test("a table is exact in CSV and JSON")
  func exact() {
    #expect(sample.text(.csv) == "policy,miss_ratio,hits\nlru,0.3333333333333333,12\n\"hot, \"\"new\"\"\",25,\n")
    #expect(
      sample.text(.json) == """
        [
          {
            "policy": "lru",
            "miss_ratio": 0.3333333333333333,
            "hits": 12
          },
          {
            "policy": "hot, \\"new\\"",
            "miss_ratio": 25,
            "hits": null
          }
        ]

        """)
    #expect(Table(["a"]).text(.json) == "[]\n")
  }

  @Test("fields are quoted only where they must be")
  func quotes() {
    let row = Table(["name"], texts: [["a"], ["b c"], [" d"], ["e,f"], ["g\"h"], [""]])
    #expect(row.text(.csv) == "name\na\nb c\n\" d\"\n\"e,f\"\n\"g\"\"h\"\n\n")
  }

  @Test("texts that are numbers keep their digits and are numbers in JSON")
  func texts() {
    let table = Table(["id", "ratio", "code"], texts: [["007x", "0.50", "007"], ["8", "", "-1e-5"]])
    #expect(table.columns.map(\.kind) == [.text, .number, .number])
    #expect(table.text(.csv) == "id,ratio,code\n007x,0.50,007\n8,,-1e-5\n")
    #expect(
      table.text(.json).filter { !$0.isWhitespace }
        == #"[{"id":"007x","ratio":0.50,"code":"007"},{"id":"8","ratio":null,"code":-1e-5}]"#)
    // A sequence of rungs is no number, however it looks.
    let rungs = Table(["qualities"], texts: [["34444"]], named: ["qualities"])
    #expect(rungs.text(.json).contains(#""34444""#))
  }

  @Test("fields come back from their bytes as they went in")
  func fields() {
    let integers: [Int64] = [0, 1, -1, 9, 10, 99, 100, 127, 128, -64, -65, 1 << 40, .max, .min]
    let numbers = [0, -0.0, 0.1, .infinity, .leastNonzeroMagnitude, -.greatestFiniteMagnitude]
    let texts = ["", "a", String(repeating: "é", count: 200)]
    let cells =
      integers.map(Table.Cell.integer) + numbers.map(Table.Cell.number) + texts.map(Table.Cell.text) + [.empty]
    var table = Table(cells.indices.map { "c\($0)" })
    for _ in 0..<3 { table.append(cells) }
    #expect(Array(table.rows) == [cells, cells, cells])
    #expect(table.rows.first { _ in true }?.map(\.plainText) == cells.map(\.plainText))
    #expect(table.text(.csv).contains("\n" + integers.map { "\($0)" }.joined(separator: ",") + ","))
  }

  @Test("a whole number beyond 64 bits keeps its digits")
  func large() {
    var table = Table(["seed"])
    table.append(UInt64.max)
    table.endRow()
    #expect(table.text(.csv) == "seed\n18446744073709551615\n")
  }

  /// Keeps what a writer writes, piece by piece.
  private final class Pieces: ByteOutput {
    var pieces: [[UInt8]] = []
    func write(_ bytes: [UInt8]) { pieces.append(bytes) }
  }

  @Test("rows that are written as they come make the text of the whole table", .long, arguments: TableFormat.allCases)
  func slowTierStreamed(format: TableFormat) throws {
    let output = Pieces()
    var whole = Table(["a", "b", "c"], text: ["c"])
    var writer = TableWriter(whole.columns, as: format, to: output)
    for index in 0..<30_000 {
      func fill(_ row: inout Table) {
        // Values of one width, so that the first rows say how wide the columns are.
        row.append(100_000 + index)
        row.append(Double(10_001 + index % 9) / 10)
        if index % 3 == 0 { row.append("x,\n\"\(index % 9)\"") } else { row.appendEmpty() }
      }
      fill(&whole)
      whole.endRow()
      try writer.row(fill)
    }
    try writer.end()
    #expect(output.pieces.count > 5)
    #expect(output.pieces.allSatisfy { $0.count < 1 << 20 })
    #expect(String(decoding: output.pieces.joined(), as: UTF8.self) == whole.text(format))
  }

  @Test("a written file reads back as it was, with what every row begins with")
  func file() throws {
    let folder = try TemporaryFolder()
    var table = Table(["b", "c"], text: ["c"])
    for index in 0..<5_000 { table.append([.number(Double(index) / 7), .text("x,\n\"\(index)\"")]) }
    let file = try AtomicFile("\(folder.path)/t.csv")
    var writer = TableWriter(Table(["run"]).columns + table.columns, as: .csv, to: file)
    for run in 0..<2 { try writer.rows(of: table, after: [.integer(Int64(run))]) }
    try writer.end()
    #expect(folder.names.allSatisfy { $0 != "t.csv" })
    try file.commit()
    let reader = try TableReader(TextInput(path: "\(folder.path)/t.csv"), columns: ["run"])
    let columns = try reader.header.find(["c", "run", "b"]).required
    var count = 0
    while let row = try reader.next() {
      #expect(try row.integer(columns[1]) == Int64(count / 5_000))
      #expect(try row.double(columns[2]) == Double(count % 5_000) / 7)
      #expect(row[columns[0]] == "x,\n\"\(count % 5_000)\"")
      count += 1
    }
    #expect(count == 10_000)
  }

  @Test(
    "numbers for people have few digits",
    arguments: [
      (0.0, "0"), (1.0, "1"), (0.1 + 0.2, "0.3"), (123456.789, "123460"), (1e20, "1e+20"),
      (0.000012345678, "1.2346e-05"),
      (-2.5, "-2.5"), (99999.5, "100000"), (1234.5678, "1234.6"), (.infinity, "inf"),
    ])
  func display(number: Double, expected: String) { #expect(DisplayNumber.significant(number) == expected) }

  @Test("the progress line tells share, speed and time left")
  func progress() {
    #expect(
      ProgressLine.text(title: "peak", fraction: 0.25, events: 3_000_000, elapsedSeconds: 10)
        == "peak  25%  300k events/s  30s left")
    #expect(ProgressLine.text(title: "p", fraction: 0, events: 0, elapsedSeconds: 0) == "p  0%")
  }
}

@Suite("Run") struct RunTests {
  @Test("run.json names scenario, seed and digest, and keeps the machine apart")
  func manifest() throws {
    let start = ProcessMeasure.start()
    let scenario: JSONValue = ["name": "peak"]
    let manifest = RunManifest(
      toolVersion: "1.0", gitRevision: "abc", arguments: ["run", "peak.json"], scenarioName: "peak",
      scenario: scenario, seed: .max, seedScheme: "1", replications: 1, digest: 0xAB, eventCount: 7, status: .complete,
      machine: ProcessMeasure(since: start))
    let json = try JSONText(parsing: manifest.text, source: "run.json").root
    #expect(json["digest"]?.value == "00000000000000ab")
    #expect(json["seed"]?.value == "18446744073709551615")
    #expect(json["scenario_sha256"]?.value == .text(SHA256.hexadecimal(of: #"{"name":"peak"}"#)))
    #expect(json["machine"]?["started_at"]?.kindPhrase.hasSuffix("Z'") == true)
    #expect(manifest.machine.peakMemoryBytes > 1 << 20)
  }

  @Test("a signal raises the flag that loops poll")
  func interruption() async {
    // In a process of its own: the flag would end whatever other tests simulate at that moment.
    await #expect(processExitsWith: .exitCode(3)) {
      Interruption.install()
      Interruption.startPolling()
      precondition(!Interruption.requested)
      kill(getpid(), SIGTERM)
      for _ in 0..<1000 where !Interruption.requested { usleep(1000) }
      #expect(throws: Interrupted.self) { try Interruption.check() }
      let wasRequested = Interruption.requested
      Interruption.install()
      exit(wasRequested && !Interruption.requested ? 3 : 1)
    }
  }
}
